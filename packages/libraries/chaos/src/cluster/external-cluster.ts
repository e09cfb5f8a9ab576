import { addressText } from '@kavka/client'
import type { ClientProperties, Connect } from '@kavka/client'
import { groupedByHost } from '@kavka/operations'
import { commandDeployment } from '../deployments/command-deployment.ts'
import type { NodeCommands } from '../deployments/command-deployment.ts'
import type { Deployment } from '../deployments/deployment.ts'
import { errorText } from '../error-text.ts'
import type { ChaosCluster } from './chaos-cluster.ts'
import { ClusterAccess } from './cluster-access.ts'
import { ExternalNode } from './external-node.ts'

/** A cluster that the user has deployed. */
export class ExternalCluster implements ChaosCluster {
  readonly isManaged = false
  readonly clientProperties: ClientProperties
  readonly connect: Connect | undefined
  readonly nodes: readonly ExternalNode[]
  readonly #access: ClusterAccess
  readonly #deployment: Deployment
  readonly #hosts: readonly (readonly number[])[]

  private constructor(access: ClusterAccess, deployment: Deployment) {
    const { cluster } = access.admin
    this.#access = access
    this.#deployment = deployment
    this.connect = deployment.connect
    // Clients also start while the node at the user's bootstrap address is down.
    this.clientProperties = { ...access.properties, 'bootstrap.servers': cluster.brokers.map(addressText).join(',') }
    this.#hosts = groupedByHost(cluster.brokers.map(({ nodeId, host }) => ({ id: nodeId, host })))
    const brokers = this.#hosts.map(([id]) => cluster.broker(id!)!)
    this.nodes = deployment.controlsOf(brokers).map((one, index) => new ExternalNode(brokers[index]!, one, access))
  }

  static async connect(properties: ClientProperties, control: Deployment | NodeCommands): Promise<ExternalCluster> {
    const deployment = 'controlsOf' in control ? control : commandDeployment(control)
    const access = new ClusterAccess({ clientProperties: properties, connect: deployment.connect, isManaged: false })
    try {
      await access.admin.refresh()
      return new ExternalCluster(access, deployment)
    } catch (error) {
      access.close()
      throw error
    }
  }

  nodeOf(brokerId: number): number {
    return this.#hosts.find((ids) => ids.includes(brokerId))?.[0] ?? brokerId
  }

  problems(): readonly string[] {
    return []
  }

  /** A failed query counts as not ready, so that it is repeated and no fault follows it. */
  async notReady(): Promise<readonly string[]> {
    return (await this.#deployment.notReady?.().catch((error: unknown) => [errorText(error)])) ?? []
  }

  /** The commands that bring back the nodes that are down now. */
  pendingCommands(): string[] {
    return this.nodes.flatMap(({ undoCommand }) => undoCommand ?? [])
  }

  /** For an early exit. No supervisor resumes a paused node. A failure remains in `pendingCommands`. */
  async resumePaused(): Promise<void> {
    await Promise.allSettled(this.nodes.filter(({ isPaused }) => isPaused).map((node) => node.resume()))
  }

  async restore(): Promise<string[]> {
    const failures: string[] = []
    for (const node of this.nodes)
      await node
        .restore()
        .catch((error: unknown) => failures.push(`Node ${node.nodeId} may still be down. ${errorText(error)}`))
    return failures
  }

  async dispose(): Promise<void> {
    this.#access.close()
  }
}
