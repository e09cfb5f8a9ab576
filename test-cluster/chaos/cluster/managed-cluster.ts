import { appendFileSync, existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { alarmsIn } from '@kavka/chaos'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { LoopDisk } from '../machine/loop-disk.ts'
import type { Machine } from '../machine/machine.ts'
import { faketimeLibrary, NodeClock } from '../machine/node-clock.ts'
import { NodeNetwork } from '../machine/node-network.ts'
import { nodeOfBroker } from './chaos-cluster.ts'
import type { ChaosCluster, OperatedParts } from './chaos-cluster.ts'
import { ManagedNode } from './managed-node.ts'

export interface ManagedClusterOptions {
  readonly nodes: number
  /** `kavka.processes`. The default is 1. */
  readonly processes?: number
  readonly properties: Readonly<Record<string, string>>
  /** The host features to use. A feature is used if the selected nemeses need it and the host supports it. */
  readonly wants: { readonly network: boolean; readonly disks: boolean; readonly clocks: boolean }
  /** Adds a spare log directory to each node, a spare broker, and automatic joining of voters. */
  readonly isOperated?: boolean
}

const DISK_MEGABYTES = 512

/**
 * A cluster started by the harness. Where needed and supported, each node has its own network namespace, disk and
 * clock.
 */
export class ManagedCluster implements ChaosCluster {
  readonly isManaged = true
  readonly nodeOf = nodeOfBroker
  readonly nodes: readonly ManagedNode[]
  readonly network: NodeNetwork | null
  readonly bootstrap: string
  readonly operated?: OperatedParts
  /** Includes the spare broker. */
  readonly #all: readonly ManagedNode[]
  readonly #cluster: ProcessCluster
  readonly #directory: string

  private constructor(
    cluster: ProcessCluster,
    { nodes, spareBroker }: { readonly nodes: readonly ManagedNode[]; readonly spareBroker?: ManagedNode | undefined },
    network: NodeNetwork | null,
    directory: string,
  ) {
    this.#cluster = cluster
    this.nodes = nodes
    this.bootstrap = cluster.bootstrap.split(',').slice(0, nodes.length).join(',')
    this.#all = spareBroker === undefined ? nodes : [...nodes, spareBroker]
    if (spareBroker !== undefined) this.operated = { nodes, spareBroker }
    this.network = network
    this.#directory = directory
  }

  static async start(options: ManagedClusterOptions, machine: Machine): Promise<ManagedCluster> {
    const { nodes: count, processes = 1, properties, wants, isOperated = false } = options
    const directory = mkdtempSync(join(tmpdir(), 'kavka-chaos-'))
    const ids = Array.from({ length: isOperated ? count + 1 : count }, (_, index) => index + 1)
    const network = wants.network && machine.network === null ? NodeNetwork.create(ids.length) : null
    const library = wants.clocks ? faketimeLibrary() : null
    const clocks = ids.map((nodeId) =>
      library === null ? null : new NodeClock({ file: join(directory, `clock-${nodeId}`), library }),
    )
    const cluster = await ProcessCluster.create({
      nodes: count,
      properties: { ...properties, ...(processes > 1 ? { 'kavka.processes': String(processes) } : {}) },
      directory,
      ...(network === null ? {} : { hosts: ids.map((nodeId) => network.host(nodeId)) }),
      launching: (nodeId) => ({
        wrapper: network?.wrapper(nodeId) ?? [],
        environment: clocks[nodeId - 1]?.environment() ?? {},
      }),
    })
    if (isOperated) await cluster.defineNode({ roles: 'broker', autoJoin: false })
    const all = cluster.nodes.map((process, index) => {
      const dataDirectory = cluster.dataDirectory(process.nodeId)
      const disk =
        wants.disks && machine.disks === null && index < count
          ? LoopDisk.create(dataDirectory, join(directory, `disk-${process.nodeId}.img`), DISK_MEGABYTES)
          : null
      const { client, controller } = cluster.ports[index]!
      return new ManagedNode({
        process,
        dataDirectory,
        disk,
        clock: clocks[index] ?? null,
        ports: [client, controller],
      })
    })
    const nodes = all.slice(0, count)
    if (isOperated) for (const node of nodes) appendFileSync(node.propertiesFile, operatedProperties(node))
    const managed = new ManagedCluster(cluster, { nodes, spareBroker: all[count] }, network, directory)
    try {
      await Promise.all(nodes.map((node) => node.start()))
      return managed
    } catch (error) {
      await managed.dispose()
      throw error
    }
  }

  get clientProperties(): ChaosCluster['clientProperties'] {
    return { 'bootstrap.servers': this.bootstrap }
  }

  problems(): readonly string[] {
    return this.#all.flatMap((node) => [
      ...node.problems,
      ...alarmsIn(node.log()).map((alarm) => `node ${node.nodeId}: ${alarm}`),
    ])
  }

  async readCacheBytes(): Promise<number> {
    let bytes = 0
    for (const { host, http } of this.#cluster.ports) {
      const text = await fetch(`http://${host}:${http}/metrics`).then(
        (response) => response.text(),
        () => '', // the checks report a node that is down
      )
      bytes += Number(/^kavka_log_read_cache_hit_bytes_total\S* (\d+)$/m.exec(text)?.[1] ?? 0)
    }
    return bytes
  }

  /** Saves the logs of all nodes after a failed run. */
  saveLogs(file: string): void {
    for (const node of this.#all) appendFileSync(file, `=== node ${node.nodeId}\n${node.log()}\n`)
  }

  async dispose(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.kill()))
    await this.#cluster.dispose()
    for (const node of this.nodes) node.disk?.remove()
    this.network?.remove()
    if (existsSync(this.#directory)) rmSync(this.#directory, { recursive: true, force: true })
  }
}

function operatedProperties({ dataDirectory, spareDirectory }: ManagedNode): string {
  return [
    `log.dirs=${dataDirectory},${spareDirectory}`,
    `cordoned.log.dirs=${spareDirectory}`,
    // A voter that loses its disk after the quorum has become dynamic must be added again.
    'controller.quorum.auto.join.enable=true',
    // With 50 partitions each, an action would spend most of its time on moving empty logs.
    'transaction.state.log.num.partitions=6',
    'share.coordinator.state.topic.num.partitions=6',
    '',
  ].join('\n')
}
