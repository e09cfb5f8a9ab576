import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { NodeProcess } from './node-process.ts'
import type { NodeProcessOptions } from './node-process.ts'
import { leakedSecrets } from './leaked-secrets.ts'
import { freePorts, canarySecrets } from '@kavka/testkit'

export interface ProcessClusterOptions {
  readonly nodes?: number
  /** Overrides the default properties of every node. An empty string removes a key. */
  readonly properties?: Readonly<Record<string, string>>
  /** Listeners in addition to the client and controller listeners, as `NAME://HOST:PORT`. */
  readonly moreListeners?: readonly string[]
  /** The parent directory for node data. Defaults to a temporary directory that `dispose` removes. */
  readonly directory?: string
  /** The listen address of each node. Defaults to loopback. */
  readonly hosts?: readonly string[]
  /** The controller port of each node. Defaults to free ports. */
  readonly controllerPorts?: readonly number[]
  /** How each node is launched (see NodeProcess). */
  readonly launching?: (nodeId: number) => Pick<NodeProcessOptions, 'wrapper' | 'environment'>
}

export interface AddedNodeOptions {
  /** Overrides the properties of this node. An empty string removes a key. */
  readonly properties?: Readonly<Record<string, string>>
  /** Whether the node adds itself to the voters. The default is true. */
  readonly autoJoin?: boolean
  /** The default is both roles. */
  readonly roles?: 'broker,controller' | 'broker' | 'controller'
}

/** The address and ports of one node. */
export interface MemberPorts {
  readonly host: string
  readonly client: number
  readonly controller: number
  readonly http: number
}

/** A cluster of real processes on free ports, with temporary directories. */
export class ProcessCluster {
  readonly nodes: NodeProcess[] = []
  readonly ports: MemberPorts[] = []
  readonly directory: string
  readonly #options: ProcessClusterOptions

  private constructor(options: ProcessClusterOptions) {
    this.directory = options.directory ?? mkdtempSync(join(tmpdir(), 'kavka-cluster-'))
    this.#options = options
  }

  /** Writes the properties files without starting the nodes. */
  static async create(options: ProcessClusterOptions = {}): Promise<ProcessCluster> {
    const cluster = new ProcessCluster(options)
    mkdirSync(cluster.directory, { recursive: true })
    await cluster.#reservePorts(options.nodes ?? 3)
    const voters = cluster.ports.map(({ host, controller }, index) => `${index + 1}@${host}:${controller}`).join(',')
    for (const index of cluster.ports.keys()) cluster.#define(index + 1, voters, {})
    return cluster
  }

  /** Starts a node with the next ID, which joins the running cluster. Resolves when it serves. */
  async addNode(options: AddedNodeOptions = {}): Promise<NodeProcess> {
    const node = await this.defineNode(options)
    node.launch()
    await node.serving()
    return node
  }

  /** Like `addNode`, but does not start the node. */
  async defineNode({
    properties,
    autoJoin = true,
    roles = 'broker,controller',
  }: AddedNodeOptions = {}): Promise<NodeProcess> {
    const servers = this.ports.map(({ host, controller }) => `${host}:${controller}`).join(',')
    await this.#reservePorts(1)
    const { host, client, controller } = this.ports.at(-1)!
    const listeners = { broker: `PLAINTEXT://${host}:${client}`, controller: `CONTROLLER://${host}:${controller}` }
    return this.#define(this.ports.length, '', {
      ...(roles === 'broker,controller' ? {} : { 'process.roles': roles, listeners: listeners[roles] }),
      'controller.quorum.bootstrap.servers': servers,
      'controller.quorum.auto.join.enable': String(autoJoin),
      ...properties,
    })
  }

  async #reservePorts(count: number): Promise<void> {
    const free = await freePorts(count * 3)
    for (let index = 0; index < count; index++) {
      const host = this.#options.hosts?.[this.ports.length] ?? '127.0.0.1'
      const controller = this.#options.controllerPorts?.[this.ports.length] ?? free[index * 3 + 1]!
      this.ports.push({ host, client: free[index * 3]!, controller, http: free[index * 3 + 2]! })
    }
  }

  #define(nodeId: number, voters: string, own: Readonly<Record<string, string>>): NodeProcess {
    const { nodes: count = 3, properties = {}, moreListeners = [], launching } = this.#options
    const propertiesFile = join(this.directory, `node-${nodeId}.properties`)
    const usual = defaults(nodeId, this.ports[nodeId - 1]!, voters, count, this.directory)
    const all = { ...usual, listeners: [usual['listeners'], ...moreListeners].join(','), ...properties, ...own }
    writeFileSync(
      propertiesFile,
      Object.entries(all)
        .flatMap(([key, value]) => (value === '' ? [] : [`${key}=${value}\n`]))
        .join(''),
    )
    const logFile = join(this.directory, `node-${nodeId}.log`)
    const node = new NodeProcess({ nodeId, propertiesFile, logFile, ...launching?.(nodeId) })
    this.nodes.push(node)
    return node
  }

  /** Creates and starts; resolves when every node serves. */
  static async start(options: ProcessClusterOptions = {}): Promise<ProcessCluster> {
    const cluster = await ProcessCluster.create(options)
    try {
      await cluster.startAll()
    } catch (error) {
      await cluster.dispose()
      throw error
    }
    return cluster
  }

  async startAll(): Promise<void> {
    for (const node of this.nodes) node.launch()
    await Promise.all(this.nodes.map((node) => node.serving()))
  }

  get bootstrap(): string {
    return this.ports.map(({ host, client }) => `${host}:${client}`).join(',')
  }

  node(nodeId: number): NodeProcess {
    const node = this.nodes.find((one) => one.nodeId === nodeId)
    if (node === undefined) throw new Error(`no node ${nodeId}`)
    return node
  }

  httpAddress(nodeId: number): string {
    return `http://127.0.0.1:${this.ports[nodeId - 1]!.http}`
  }

  dataDirectory(nodeId: number): string {
    return join(this.directory, `data-${nodeId}`)
  }

  /** Kills the remaining processes and removes the temporary directory. Throws if a node leaked a secret. */
  async dispose(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.signal('SIGKILL')))
    // This includes the logs of nodes started by `kavka cluster`.
    const logFiles = readdirSync(this.directory)
      .filter((name) => name.endsWith('.log'))
      .map((name) => join(this.directory, name))
    const leaks = this.nodes.flatMap((node) => leakedSecrets(node, logFiles))
    if (this.#options.directory === undefined) rmSync(this.directory, { recursive: true, force: true })
    if (leaks.length > 0) throw new Error(`configuration secrets were leaked:\n${leaks.join('\n')}`)
  }
}

function defaults(
  nodeId: number,
  port: MemberPorts,
  voters: string,
  count: number,
  home: string,
): Record<string, string> {
  const copies = String(Math.min(3, count))
  return {
    'process.roles': 'broker,controller',
    'node.id': String(nodeId),
    listeners: `PLAINTEXT://${port.host}:${port.client},CONTROLLER://${port.host}:${port.controller}`,
    'inter.broker.listener.name': 'PLAINTEXT',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': voters,
    'kavka.http.port': String(port.http),
    'log.dirs': join(home, `data-${nodeId}`),
    'default.replication.factor': copies,
    'min.insync.replicas': String(Math.min(2, count)),
    'offsets.topic.replication.factor': copies,
    'share.coordinator.state.topic.replication.factor': copies,
    'offsets.topic.num.partitions': '6',
    'group.initial.rebalance.delay.ms': '0',
    ...canarySecrets,
  }
}
