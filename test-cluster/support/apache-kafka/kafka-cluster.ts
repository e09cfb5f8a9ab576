import { spawn } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { closeSync, existsSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { eventually } from '../process/eventually.ts'
import type { ProcessClusterOptions } from '../process/process-cluster.ts'
import type { NodeProcessOptions } from '../process/node-process.ts'
import { freePorts } from '@kavka/testkit'
import { javaArguments, loggingFlag, oldKafkaArguments, runTool } from './kafka-tools.ts'

/** JVM flags for a broker: those of Kafka's start script, or tuned for startup time. */
export const brokerFlags = {
  stock: [
    '-Xmx1g',
    '-Xms1g',
    '-server',
    '-XX:+UseG1GC',
    '-XX:MaxGCPauseMillis=20',
    '-XX:InitiatingHeapOccupancyPercent=35',
    '-XX:+ExplicitGCInvokesConcurrent',
  ],
  quickStart: [
    '-Xmx512m',
    '-Xms256m',
    '-Xss512k',
    '-XX:+UseSerialGC',
    '-XX:TieredStopAtLevel=1',
    '-XX:MaxDirectMemorySize=256m',
  ],
} as const

export interface KafkaClusterOptions extends Pick<ProcessClusterOptions, 'hosts' | 'launching'> {
  readonly nodes?: number
  readonly flags?: readonly string[]
  readonly properties?: Readonly<Record<string, string>>
  /** Listeners in addition to the client and controller listeners, as `NAME://HOST:PORT`. */
  readonly moreListeners?: readonly string[]
  /** Names of further listeners, which advertise the port of a proxy. The caller starts the proxies. */
  readonly proxiedListeners?: readonly string[]
  /** The address of a ZooKeeper server. With it, the cluster runs Kafka 2.1. */
  readonly zooKeeper?: string | undefined
}

export interface ProxiedListener {
  readonly name: string
  /** The advertised port. */
  readonly port: number
  readonly targetPort: number
}

interface Member extends Pick<NodeProcessOptions, 'wrapper' | 'environment'> {
  readonly host: string
  readonly proxied: readonly ProxiedListener[]
  readonly nodeId: number
  readonly port: number
  readonly controllerPort: number
  readonly propertiesFile: string
  readonly logFile: string
  readonly dataDirectory: string
}

/** An Apache Kafka cluster for comparison, run from its jars on free ports in a temporary directory. */
export class KafkaCluster {
  readonly directory: string
  readonly bootstrap: string
  /** Addresses of the controller listeners. */
  readonly controllers: string
  readonly #members: readonly Member[]
  /** The arguments of `java` before the properties file. */
  readonly #command: readonly string[]
  readonly #processes = new Map<number, ChildProcess>()

  private constructor(directory: string, members: readonly Member[], command: readonly string[]) {
    this.directory = directory
    this.bootstrap = members.map(({ host, port }) => `${host}:${port}`).join(',')
    this.controllers = members.map(({ host, controllerPort }) => `${host}:${controllerPort}`).join(',')
    this.#members = members
    this.#command = command
  }

  /** Formats the nodes' storage without starting them. */
  static async create({
    nodes = 3,
    flags = brokerFlags.quickStart,
    properties = {},
    moreListeners = [],
    proxiedListeners = [],
    zooKeeper,
    hosts = Array.from({ length: nodes }, () => '127.0.0.1'),
    launching,
  }: KafkaClusterOptions = {}): Promise<KafkaCluster> {
    const directory = mkdtempSync(join(tmpdir(), 'apache-kafka-'))
    const ports = await freePorts(nodes * 2 * (1 + proxiedListeners.length))
    const proxyPorts = ports.splice(nodes * 2)
    const voters = hosts.map((host, index) => `${index + 1}@${host}:${ports[nodes + index]!}`).join(',')
    const members = hosts.map((host, index): Member => {
      const nodeId = index + 1
      const dataDirectory = join(directory, `data-${nodeId}`)
      mkdirSync(dataDirectory)
      const usual = nodeProperties(
        nodeId,
        `${host}:${ports[index]!}`,
        `${host}:${ports[nodes + index]!}`,
        voters,
        dataDirectory,
        Math.min(3, nodes),
      )
      const proxied = proxiedListeners.map((name) => ({ name, port: proxyPorts.pop()!, targetPort: proxyPorts.pop()! }))
      const client = `PLAINTEXT://${host}:${ports[index]!}`
      const all: Record<string, string> = {
        ...usual,
        listeners: [
          zooKeeper === undefined ? usual['listeners'] : client,
          ...moreListeners,
          ...proxied.map(({ name, targetPort }) => `${name}://127.0.0.1:${targetPort}`),
        ].join(','),
        ...(proxied.length > 0 && proxyProperties(client, proxied)),
        ...(zooKeeper !== undefined && zooKeeperProperties(nodeId, zooKeeper)),
        ...properties,
      }
      const propertiesFile = join(directory, `node-${nodeId}.properties`)
      writeFileSync(
        propertiesFile,
        Object.entries(all)
          .map(([key, value]) => `${key}=${value}\n`)
          .join(''),
      )
      return {
        nodeId,
        host,
        ...launching?.(nodeId),
        proxied,
        port: ports[index]!,
        controllerPort: ports[nodes + index]!,
        propertiesFile,
        logFile: join(directory, `node-${nodeId}.log`),
        dataDirectory,
      }
    })
    if (zooKeeper !== undefined)
      return new KafkaCluster(directory, members, [...oldKafkaArguments(flags), 'kafka.Kafka'])
    const clusterId = (await runTool('kafka-storage', ['random-uuid'])).stdout.trim()
    for (const { propertiesFile } of members)
      await runTool('kafka-storage', ['format', '-t', clusterId, '-c', propertiesFile, '--ignore-formatted'])
    return new KafkaCluster(directory, members, javaArguments('kafka-server-start', [], [...flags, loggingFlag]))
  }

  /** Formats and starts the nodes; resolves when all are unfenced. */
  static async start(options: KafkaClusterOptions = {}): Promise<KafkaCluster> {
    const cluster = await KafkaCluster.create(options)
    try {
      for (const nodeId of cluster.nodeIds) cluster.launch(nodeId)
      await cluster.#ready()
      return cluster
    } catch (error) {
      await cluster.dispose()
      throw error
    }
  }

  get nodeIds(): readonly number[] {
    return this.#members.map(({ nodeId }) => nodeId)
  }

  /** Returns the listener of each node. */
  proxiedListeners(name: string): readonly ProxiedListener[] {
    return this.#members.flatMap(({ proxied }) => proxied.filter((one) => one.name === name))
  }

  /** Starts the process without waiting for it to serve. */
  launch(nodeId: number): void {
    const { propertiesFile, logFile, wrapper = [], environment } = this.#member(nodeId)
    const log = openSync(logFile, 'a')
    const [command, ...args] = [...wrapper, 'java', ...this.#command, propertiesFile]
    this.#processes.set(
      nodeId,
      spawn(command!, args, { stdio: ['ignore', log, log], env: { ...process.env, ...environment } }),
    )
    closeSync(log)
  }

  isRunning(nodeId: number): boolean {
    const running = this.#processes.get(nodeId)
    return running !== undefined && running.exitCode === null && running.signalCode === null
  }

  pid(nodeId: number): number {
    const pid = this.#processes.get(nodeId)?.pid
    if (pid === undefined || !this.isRunning(nodeId))
      throw new Error(`Apache Kafka's node ${nodeId} does not run:\n${this.log(nodeId).slice(-3000)}`)
    return pid
  }

  /** Sends the signal and resolves when the process has exited. */
  async end(nodeId: number, signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    const running = this.#processes.get(nodeId)
    if (running === undefined || !this.isRunning(nodeId)) return
    const exited = new Promise((resolve) => {
      running.once('exit', resolve)
    })
    running.kill(signal)
    await exited
  }

  dataDirectory(nodeId: number): string {
    return this.#member(nodeId).dataDirectory
  }

  log(nodeId: number): string {
    const { logFile } = this.#member(nodeId)
    return existsSync(logFile) ? readFileSync(logFile, 'utf8') : ''
  }

  async dispose(): Promise<void> {
    await Promise.all(this.nodeIds.map((nodeId) => this.end(nodeId, 'SIGKILL')))
    rmSync(this.directory, { recursive: true, force: true })
  }

  #member(nodeId: number): Member {
    const member = this.#members.find((one) => one.nodeId === nodeId)
    if (member === undefined) throw new Error(`no node ${nodeId}`)
    return member
  }

  async #ready(): Promise<void> {
    await eventually(
      async () => {
        const { stdout } = await runTool('kafka-broker-api-versions', ['--bootstrap-server', this.bootstrap])
        return [...stdout.matchAll(/\(id: \d+ rack/g)].length === this.#members.length
      },
      { what: `Apache Kafka serves: ${this.log(1).slice(-500)}`, withinMs: 90_000, everyMs: 500 },
    )
  }
}

function proxyProperties(client: string, proxied: readonly ProxiedListener[]): Record<string, string> {
  const names = ['PLAINTEXT', 'CONTROLLER', ...proxied.map(({ name }) => name)]
  return {
    'advertised.listeners': [client, ...proxied.map(({ name, port }) => `${name}://127.0.0.1:${port}`)].join(','),
    'listener.security.protocol.map': names.map((name) => `${name}:PLAINTEXT`).join(','),
  }
}

/** Kafka 2.1 ignores the settings of KRaft. */
function zooKeeperProperties(id: number, address: string): Record<string, string> {
  return { 'broker.id': String(id), 'zookeeper.connect': address, 'zookeeper.connection.timeout.ms': '60000' }
}

function nodeProperties(
  id: number,
  address: string,
  controllerAddress: string,
  voters: string,
  data: string,
  copies: number,
): Record<string, string> {
  return {
    'process.roles': 'broker,controller',
    'node.id': String(id),
    'controller.quorum.voters': voters,
    listeners: `PLAINTEXT://${address},CONTROLLER://${controllerAddress}`,
    'controller.listener.names': 'CONTROLLER',
    'inter.broker.listener.name': 'PLAINTEXT',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'log.dirs': data,
    'default.replication.factor': String(copies),
    'offsets.topic.replication.factor': String(copies),
    'offsets.topic.num.partitions': '6',
    'transaction.state.log.replication.factor': String(copies),
    'transaction.state.log.min.isr': '1',
    'share.coordinator.state.topic.replication.factor': String(copies),
    'share.coordinator.state.topic.min.isr': '1',
    'group.initial.rebalance.delay.ms': '0',
    'log.cleaner.dedupe.buffer.size': '16777216',
  }
}
