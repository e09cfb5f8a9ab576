/** Runs nodes in the test process, with real sockets and disks and short timeouts. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Route } from '@kavka/http'
import { createMetrics, layoutOf, loadBrokerConfig, silentLogger } from '@kavka/kernel'
import type { Logger, Metrics } from '@kavka/kernel'
import { freePorts, canarySecrets, secretsIn } from '@kavka/testkit'
import { secretWatch } from '@kavka/network/testing'
import type { NodeSettings, RunningNode } from '../assembly/node-settings.ts'
import { startNode } from '../start-node.ts'
import { machineWorld } from '../world/machine-world.ts'

const CLUSTER_ID = '4L6g3nShT-eMCtK--X86sw'
const ADDRESS = '127.0.0.1'

export interface TestNode {
  readonly nodeId: number
  readonly port: number
  readonly controllerPort: number
  readonly node: RunningNode
}

/** The dependencies of a test node: the real environment and its own metrics registry. */
export function nodeDependencies(logger: Logger = silentLogger): Parameters<typeof startNode>[1] {
  return { ...machineWorld, version: 'test', metrics: createMetrics(), logger: secretWatch.watched(logger) }
}

export class TestNodes {
  readonly #directory = mkdtempSync(join(tmpdir(), 'kavka-broker-test-'))
  readonly #overrides: Map<string, string>
  readonly #directoryCount: number
  readonly #rolesOf: (nodeId: number) => string
  readonly #controllerPorts: number[] = []
  readonly #clientPorts: number[] = []
  readonly #metrics = new Map<number, Metrics>()
  readonly nodes = new Map<number, TestNode>()
  logger: Logger = silentLogger
  clusterId = CLUSTER_ID
  extraRoutes: readonly Route[] = []

  /** `{node}` in an override is replaced with the node ID. */
  constructor(
    overrides: Readonly<Record<string, string>> = {},
    rolesOf: (nodeId: number) => string = () => 'broker,controller',
    directoryCount = 1,
  ) {
    this.#directoryCount = directoryCount
    this.#overrides = new Map(Object.entries(overrides))
    this.#rolesOf = rolesOf
  }

  /** Starts nodes 1 to `count` concurrently. With `only`, the others just get their ports. */
  async startAll(count: number, only?: readonly number[]): Promise<void> {
    const ports = await freePorts(count * 2)
    this.#controllerPorts.push(...ports.slice(0, count))
    this.#clientPorts.push(...ports.slice(count))
    await Promise.all((only ?? Array.from({ length: count }, (_, index) => index + 1)).map((id) => this.start(id)))
  }

  /** All nodes that start from now on have the `overrides` too. */
  async start(nodeId: number, overrides: Readonly<Record<string, string>> = {}): Promise<TestNode> {
    for (const [key, value] of Object.entries(overrides)) this.#overrides.set(key, value)
    const dependencies = { ...nodeDependencies(this.logger), extraRoutes: this.extraRoutes }
    const started = await startNode(this.settings(nodeId), dependencies)
    if (!started.ok) throw new Error(started.error)
    const [port, controllerPort] = [this.#clientPorts[nodeId - 1]!, this.#controllerPorts[nodeId - 1]!]
    this.#metrics.set(nodeId, dependencies.metrics)
    const node = { nodeId, port, controllerPort, node: started.value }
    this.nodes.set(nodeId, node)
    return node
  }

  async stop(nodeId: number): Promise<void> {
    secretWatch.look(await this.#metrics.get(nodeId)!.text(), `the metrics of node ${nodeId}`)
    await this.nodes.get(nodeId)!.node.stop()
    this.nodes.delete(nodeId)
  }

  /** Restarts a node. All nodes that start from now on have these settings too. */
  async restartWith(nodeId: number, overrides: Readonly<Record<string, string>>): Promise<void> {
    await this.stop(nodeId)
    await this.start(nodeId, overrides)
  }

  metricsText(nodeId: number): Promise<string> {
    return this.#metrics.get(nodeId)!.text()
  }

  /** Stops all nodes and removes their data. */
  async clear(): Promise<void> {
    await Promise.all([...this.nodes.keys()].map((nodeId) => this.stop(nodeId)))
    rmSync(this.#directory, { recursive: true, force: true })
  }

  /** The first directory also holds the metadata log. */
  directories(nodeId: number): string[] {
    return Array.from({ length: this.#directoryCount }, (_, i) =>
      join(this.#directory, `node-${nodeId}${i === 0 ? '' : `-disk-${i}`}`),
    )
  }

  settings(nodeId: number): NodeSettings {
    const loaded = loadBrokerConfig(this.#properties(nodeId))
    if (!loaded.ok) throw new Error(JSON.stringify(loaded.error))
    const { config, explicit } = loaded.value
    secretWatch.learn(secretsIn(explicit))
    const layout = layoutOf(config, ADDRESS)
    if (!layout.ok) throw new Error(JSON.stringify(layout.error))
    return { config, explicit, layout: layout.value, clusterId: this.clusterId, overwritesReleasedMemory: true }
  }

  #properties(nodeId: number): ReadonlyMap<string, string> {
    const roles = this.#rolesOf(nodeId)
    const voters = this.#controllerPorts
      .map((port, index) => `${index + 1}@${ADDRESS}:${port}`)
      .filter((_, index) => this.#rolesOf(index + 1).includes('controller'))
    const listeners = [
      ...(roles.includes('broker') ? [`PLAINTEXT://${ADDRESS}:${this.#clientPorts[nodeId - 1]}`] : []),
      ...(roles.includes('controller') ? [`CONTROLLER://${ADDRESS}:${this.#controllerPorts[nodeId - 1]}`] : []),
    ]
    return new Map([
      ['process.roles', roles],
      ['node.id', String(nodeId)],
      ['controller.quorum.voters', voters.join(',')],
      ['listeners', listeners.join(',')],
      ['controller.listener.names', 'CONTROLLER'],
      ['log.dirs', this.directories(nodeId).join(',')],
      ['kavka.http.port', '0'],
      ['offsets.topic.num.partitions', '3'],
      ['offsets.topic.replication.factor', String(this.#controllerPorts.length)],
      ['group.initial.rebalance.delay.ms', '0'],
      ...Object.entries(canarySecrets),
      ...Array.from(this.#overrides, ([key, value]) => [key, value.replaceAll('{node}', String(nodeId))] as const),
    ])
  }
}
