import { setTimeout } from 'node:timers/promises'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import type { MetadataResponseMetadataResponsePartition } from '@kavka/protocol'
import { eventually } from '../../support/process/eventually.ts'
import type { NodeProcess } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

/** Generous, because the clients share the host with the starting node. */
const START_MS_MAX = 60_000

export interface RollingKillOptions {
  readonly properties?: Readonly<Record<string, string>>
  /** The minimum time between kills. */
  readonly killIntervalMs?: number
  /** If true, every second node is stopped gracefully instead, as in a rolling restart. */
  readonly alsoRestarts?: boolean
}

/** A three-node cluster whose nodes are killed with `kill -9` and restarted in rotation while a workload runs. */
export class RollingKillCluster {
  readonly client: ClusterClient
  readonly #cluster: ProcessCluster
  readonly #killIntervalMs: number
  readonly #alsoRestarts: boolean
  #ended = 0

  private constructor(cluster: ProcessCluster, { killIntervalMs = 0, alsoRestarts = false }: RollingKillOptions) {
    this.#cluster = cluster
    this.#killIntervalMs = killIntervalMs
    this.#alsoRestarts = alsoRestarts
    this.client = new ClusterClient(cluster.bootstrap)
  }

  static async start(options: RollingKillOptions = {}): Promise<RollingKillCluster> {
    const cluster = await ProcessCluster.create({
      properties: { 'transaction.state.log.num.partitions': '6', ...options.properties },
    })
    try {
      for (const node of cluster.nodes) node.launch()
      await Promise.all(cluster.nodes.map((node) => node.serving(START_MS_MAX)))
      return new RollingKillCluster(cluster, options)
    } catch (error) {
      await cluster.dispose()
      throw error
    }
  }

  get bootstrap(): string {
    return this.#cluster.bootstrap
  }

  /**
   * Kills each node once, or keeps killing in rotation until `work` completes. If `work` fails, the error includes the
   * nodes' logs.
   */
  async killWhile<T>(extent: 'each once' | 'until it is done', work: (bootstrap: string) => Promise<T>): Promise<T> {
    const state = { isWorking: true }
    const working = work(this.bootstrap).finally(() => {
      state.isWorking = false
    })
    working.catch(() => {})
    const goesOn = (): boolean => extent === 'until it is done' && state.isWorking
    try {
      do
        for (const node of this.#cluster.nodes)
          await Promise.all([this.#killAndRestart(node), Promise.race([working, setTimeout(this.#killIntervalMs)])])
      while (goesOn())
      return await working
    } catch (error) {
      throw new Error(
        `${String(error)}\n${this.#cluster.nodes.map((node) => `--- node ${node.nodeId}\n${node.log().slice(-3000)}`).join('\n')}`,
        { cause: error },
      )
    }
  }

  async dispose(): Promise<void> {
    this.client.close()
    await this.#cluster.dispose()
  }

  async #killAndRestart(node: NodeProcess): Promise<void> {
    const { nodeId } = node
    await this.#allInSync()
    await node.signal(this.#alsoRestarts && this.#ended++ % 2 === 0 ? 'SIGTERM' : 'SIGKILL')
    await this.#partitions(
      ({ leaderId }) => leaderId >= 0 && leaderId !== nodeId,
      `others lead what node ${nodeId} led`,
    )
    node.launch()
    await node.serving(START_MS_MAX)
  }

  #allInSync(): Promise<void> {
    return this.#partitions(
      ({ isrNodes, replicaNodes }) => isrNodes.length === replicaNodes.length,
      'every replica is in sync',
    )
  }

  async #partitions(
    matches: (partition: MetadataResponseMetadataResponsePartition) => boolean,
    what: string,
  ): Promise<void> {
    await eventually(
      async () => {
        const { topics } = await this.client.metadata(null)
        return topics.every(({ partitions }) => partitions.every(matches))
      },
      { what, withinMs: 60_000, everyMs: 50 },
    )
  }
}
