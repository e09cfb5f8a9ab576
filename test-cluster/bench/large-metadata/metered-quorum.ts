/** Runs the production quorum, loader and controller of several nodes in virtual time, and meters their CPU time. */
import { AuditTrail, MetadataLoader, QuorumController, QuorumDriver, VoterDirectory } from '@kavka/controller'
import type { RaftMessage } from '@kavka/controller'
import { loadBrokerConfig, seededRandom, silentLogger } from '@kavka/kernel'
import type { BrokerConfig, Logger, Scheduler } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import { MemoryKeyValueStore, VirtualScheduler } from '@kavka/testkit'
import { protobufRecordCodec as codec } from '@kavka/transport'
import { threadCpuMs } from '../thread-cpu.ts'

export const CLUSTER_ID = '4L6g3nShT-eMCtK--X86sw'
export const VOTER_IDS = [1001, 1002, 1003] as NodeId[]
export const SNAPSHOT_INTERVAL_MS = 300_000
const LATENCY_MS = 0.5
/** 1 Gbit/s. */
const BYTES_PER_MS = 125_000
const SYNC_MS = 1

export interface Member {
  readonly driver: QuorumDriver
  readonly loader: MetadataLoader
  readonly store: MemoryKeyValueStore
  readonly controller: QuorumController | null
  /** The CPU time of this node's events. */
  cpuMs: number
  /** The last snapshot that this node took. */
  snapshot: { readonly offset: number; readonly bytes: number } | null
  hasDownloadedSnapshot: boolean
}

export class MeteredQuorum {
  readonly scheduler = new VirtualScheduler()
  /** The running nodes. */
  readonly members = new Map<NodeId, Member>()
  /** The CPU time of the longest event. */
  stallMs = 0
  readonly #config = controllerConfig()
  #running: Member | undefined

  get active(): Member | undefined {
    return [...this.members.values()].find(({ controller }) => controller?.isActive === true)
  }

  /** A node that is not a voter follows the log as a broker does. */
  start(nodeId: NodeId, stored?: MemoryKeyValueStore): Member {
    const scheduler = this.#schedulerOf(nodeId)
    const store = stored ?? new MemoryKeyValueStore({ writeDelayMs: SYNC_MS }, { scheduler })
    const random = seededRandom(nodeId)
    const isController = VOTER_IDS.includes(nodeId)
    const loader = new MetadataLoader({ codec, scheduler, log: silentLogger })
    const info = (fields: NonNullable<Member['snapshot']>, message: string): void => {
      if (message.startsWith('Took a snapshot')) member.snapshot = fields
    }
    const logger: Logger = { ...silentLogger, info, child: () => logger } as unknown as Logger
    const voters = new VoterDirectory(new Map(VOTER_IDS.map((voter) => [voter, null])))
    const driver = new QuorumDriver(
      // Without a retained log, a new node always starts from the snapshot.
      {
        nodeId,
        clusterId: CLUSTER_ID,
        voters,
        isController,
        snapshotAfterMs: SNAPSHOT_INTERVAL_MS,
        logRetainedBytes: 0,
      },
      {
        scheduler,
        random,
        logger,
        stateMachine: loader,
        store,
        peers: { send: (to, message) => this.#send(to, message) },
        onFatal: (error) => {
          throw error as Error
        },
      },
    )
    const controller = isController ? this.#controllerOf(nodeId, driver, loader) : null
    const member: Member = { driver, loader, store, controller, cpuMs: 0, snapshot: null, hasDownloadedSnapshot: false }
    this.members.set(nodeId, member)
    void driver.start()
    return member
  }

  /** Stops all nodes and starts them from their stored snapshots. */
  async restartAll(): Promise<void> {
    let isStopped = false
    for (const { controller } of this.members.values()) controller?.stop()
    void Promise.all([...this.members.values()].map(({ driver }) => driver.stop())).then(() => (isStopped = true))
    await this.until(() => isStopped)
    for (const [nodeId, { store }] of [...this.members]) this.start(nodeId, store)
    await this.until(() => this.active !== undefined)
  }

  /** As after `kill -9`, the other nodes see that the port refuses connections. */
  kill(nodeId: NodeId): void {
    this.members.delete(nodeId)
    for (const { driver } of this.members.values()) driver.peerUnreachable(nodeId)
  }

  async until(isDone: () => boolean): Promise<void> {
    let sinceMs = threadCpuMs()
    const afterEvent = (): boolean => {
      const spentMs = threadCpuMs() - sinceMs
      if (this.#running !== undefined) {
        this.#running.cpuMs += spentMs
        this.stallMs = Math.max(this.stallMs, spentMs)
      }
      this.#running = undefined
      sinceMs += spentMs
      return isDone()
    }
    if (!(await this.scheduler.runUntil(afterEvent, 2 * SNAPSHOT_INTERVAL_MS)))
      throw new Error('the simulated quorum made no progress')
  }

  sleep(durationMs: number): Promise<void> {
    const endMs = this.scheduler.monotonicMs() + durationMs
    return this.until(() => this.scheduler.monotonicMs() >= endMs)
  }

  /** Sends a request to the active controller and runs the simulation until the response arrives. */
  async request<Response>(apiKey: number, apiVersion: number, body: object): Promise<Response> {
    const request = { apiKey, apiVersion, body, principal: 'User:a', clientId: '', clientHost: '', listener: '' }
    const replied = this.active!.controller!.handle(request)
    let isReplied = false
    void replied.then(() => (isReplied = true))
    await this.until(() => isReplied)
    const reply = await replied
    if (reply.kind !== 'answered') throw new Error(`a request with API key ${apiKey} failed: ${reply.kind}`)
    return reply.body as Response
  }

  #controllerOf(nodeId: NodeId, quorum: QuorumDriver, loader: MetadataLoader): QuorumController {
    const scheduler = this.#schedulerOf(nodeId)
    return new QuorumController(
      { clusterId: CLUSTER_ID, nodeId, config: this.#config },
      {
        quorum,
        loader,
        codec,
        scheduler,
        probe: { probe: () => Promise.resolve('answered') },
        addresses: { endpointsOf: () => [], verify: () => Promise.resolve(null) },
        random: seededRandom(nodeId),
        log: silentLogger,
        audit: new AuditTrail({ logger: silentLogger, clock: scheduler }),
      },
    )
  }

  #send(to: NodeId, message: RaftMessage): void {
    const result = 'result' in message ? message.result : null
    const payloads = result !== null && 'entries' in result ? result.entries.map(({ payload }) => payload) : []
    const piece = result?.kind === 'piece' ? result : null
    const bytes = payloads.reduce((sum, { length }) => sum + length, piece?.bytes.length ?? 0)
    this.#schedulerOf(to).after(LATENCY_MS + bytes / BYTES_PER_MS, () => {
      const member = this.members.get(to)!
      member.driver.receive(message)
      if (piece !== null && piece.position + bytes === piece.totalBytes) member.hasDownloadedSnapshot = true
    })
  }

  #schedulerOf(nodeId: NodeId): Scheduler {
    const { scheduler } = this
    const after: Scheduler['after'] = (delayMs, callback) =>
      scheduler.after(delayMs, () => {
        this.#running = this.members.get(nodeId)
        if (this.#running !== undefined) callback()
      })
    return {
      wallMs: () => scheduler.wallMs(),
      monotonicMs: () => scheduler.monotonicMs(),
      after,
      soon: (callback) => void after(0, callback),
    }
  }
}

function controllerConfig(): BrokerConfig {
  const loaded = loadBrokerConfig(
    new Map([
      ['process.roles', 'controller'],
      ['node.id', '1001'],
      ['controller.quorum.voters', '1001@localhost:9093'],
      ['listeners', 'CONTROLLER://localhost:9093'],
      ['controller.listener.names', 'CONTROLLER'],
      // The simulated brokers send heartbeats only in the operations that measure them.
      ['broker.session.timeout.ms', '86400000'],
    ]),
  )
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error))
  return loaded.value.config
}
