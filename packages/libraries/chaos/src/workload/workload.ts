import { offsetsAt, OffsetTime } from '@kavka/client'
import { HistoryRecorder } from '../history/recorder.ts'
import { ClusterView } from './cluster-view.ts'
import type { ClientProcess, WorkloadContext } from './client-process.ts'
import { EndWatcher } from './end-watcher.ts'
import { GroupMember } from './group-member.ts'
import { GroupReader } from './group-reader.ts'
import type { GroupReaderOptions } from './group-reader.ts'
import { IdempotentProducer } from './idempotent-producer.ts'
import { OffsetCommitter, OffsetReader } from './offset-register.ts'
import { QuorumWatcher } from './quorum-watcher.ts'
import { PlainProducer } from './plain-producer.ts'
import { Reader } from './reader.ts'
import { setOffsetReset, settleEverything } from './share-group.ts'
import { ShareMember } from './share-member.ts'
import { createTestTopic } from './test-topic.ts'

export interface WorkloadOptions {
  readonly topic: string
  readonly partitions: number
  readonly replicationFactor: number
  /** Average pause of each producer between two rounds. */
  readonly everyMs: number
  readonly topicConfigs: Readonly<Record<string, string>>
}

const REGISTER_GROUPS = 3
const MEMBERS = 3
/**
 * The number of members in each group with server-side assignment. In the group `changing`, some members occasionally
 * use the classic protocol, so that group migrates back and forth. The group `…-counts` is a Kafka Streams group.
 */
const READERS = 3
const SHARERS = 3
/** The producers' pause at which the other clients poll at their full rate. */
const FULL_LOAD_EVERY_MS = 60
/** A slower group member would miss its rebalance timeout. */
const SLOWDOWN_MAX = 8
const FINAL_READ_MS_MAX = 120_000

/** All clients of a run: producers, consumers, offset and metadata watchers, offset committers and group members. */
export class Workload {
  readonly view: ClusterView
  readonly history: HistoryRecorder
  readonly context: WorkloadContext
  /** The partitions that the final read has not finished. */
  readonly unread: Set<string>
  readonly #options: WorkloadOptions
  readonly #keys: readonly string[]
  #processes: readonly ClientProcess[] = []
  #running: Promise<unknown> = Promise.resolve()
  #failure: unknown = null
  #hasSettings = false

  constructor(options: WorkloadOptions, deps: Pick<WorkloadContext, 'access' | 'profile' | 'random'>) {
    const nowMs = (): number => performance.now()
    const slowdown = Math.min(SLOWDOWN_MAX, Math.max(1, options.everyMs / FULL_LOAD_EVERY_MS))
    this.#options = options
    this.#keys = Array.from({ length: options.partitions }, (_, partition) => `${options.topic}-${partition}`)
    this.unread = new Set(this.#keys)
    this.history = new HistoryRecorder(nowMs)
    this.view = new ClusterView(options.topic, deps.access, this.history)
    this.context = { ...deps, view: this.view, history: this.history, nowMs, slowdown, errors: new Map() }
  }

  async start(): Promise<void> {
    const { topic: name, partitions, replicationFactor, topicConfigs: configs } = this.#options
    const { access, profile } = this.context
    await createTestTopic(access.admin, { name, partitions, replicationFactor, configs })
    if (profile.groups.share) await setOffsetReset(access.admin, shareGroupOf(this.#options), 'earliest')
    this.#hasSettings = profile.groups.share
    this.#processes = await processesOf(this.#options, this.context)
    this.view.watch(profile.brokers)
    this.#running = Promise.all(
      this.#processes.map((one) => one.run().catch((error: unknown) => (this.#failure ??= error))),
    )
  }

  async removeSettings(): Promise<void> {
    if (this.#hasSettings) await setOffsetReset(this.context.access.admin, shareGroupOf(this.#options), null)
  }

  /** Throws if a client stopped unexpectedly or lacks a permission. */
  assertAlive(): void {
    if (this.#failure !== null) throw this.#failure
    const denied = this.context.errors.keys().find((error) => error.endsWith('AUTHORIZATION_FAILED'))
    if (denied !== undefined)
      throw new Error(
        `A request was denied (${denied}). Grant all operations on the topics, groups and transactional IDs with the prefix chaos-`,
      )
  }

  /** Describes the partitions that lack a leader or an in-sync replica. */
  outOfSync(): string[] {
    return this.#keys.flatMap((key, partition) => {
      const known = this.view.partition(key)
      if (known === null || known.leader < 0) return [`partition ${partition} has no leader`]
      return known.isr.length === this.#options.replicationFactor
        ? []
        : [`partition ${partition} has the ISR [${known.isr.join(',')}]`]
    })
  }

  /** Describes the partitions that have acknowledged no write sent after `sinceMs`. */
  unwritten(sinceMs: number): string[] {
    return this.#keys.flatMap((key, partition) =>
      this.history.lastWriteMs(key) >= sinceMs ? [] : [`writes to partition ${partition} stall`],
    )
  }

  offsets(which: 'EARLIEST' | 'LATEST'): Promise<readonly number[]> {
    const partitions = this.#keys.map((_, partition) => ({ topic: this.#options.topic, partition }))
    return offsetsAt(this.context.access.admin, partitions, OffsetTime[which])
  }

  async stop(): Promise<void> {
    for (const one of this.#processes) one.stop()
    await this.#running
    this.assertAlive()
  }

  /** Lists, for each group, the partitions that have had no confirmed owner since `sinceMs`. */
  unowned(sinceMs: number): string[] {
    const readers = this.#processes.filter((one) => one instanceof GroupReader)
    return [...Map.groupBy(readers, ({ group }) => group)].flatMap(([group, members]) => {
      const left = this.view
        .partitions()
        .filter(({ key }) => !members.some((member) => member.sureAtMs(key) >= sinceMs))
      return left.map(({ key }) => `${group}/${key}`)
    })
  }

  /**
   * Reads everything with new clients and drains the share group. Returns the partitions that did not finish in time.
   */
  async readEverything(ends: readonly number[]): Promise<string[]> {
    const deadlineMs = this.context.nowMs() + FINAL_READ_MS_MAX
    // Records below the log start offset count as lost.
    const starts = await this.offsets('EARLIEST')
    const unread = await Promise.all(
      ends.map(async (end, partition) => {
        const reader = new Reader({ name: `final ${partition}`, partition, moves: 'tail', final: true }, this.context)
        const key = this.#keys[partition]!
        if (!(await reader.readRange(starts[partition]!, end, deadlineMs)))
          return [`the final read of ${key} stops at offset ${reader.position} of ${end}`]
        this.unread.delete(key)
        return []
      }),
    )
    for (const register of registersOf(this.#options)) {
      const reader = new OffsetReader(register, this.context)
      for (let tries = 0; tries < 50 && !(await reader.read()); tries++);
    }
    if (!this.context.profile.groups.share) return unread.flat()
    return [...unread.flat(), ...(await settleEverything(shareGroupOf(this.#options), ends, this.context))]
  }
}

async function processesOf(options: WorkloadOptions, context: WorkloadContext): Promise<ClientProcess[]> {
  const { topic, partitions, everyMs } = options
  const { groups, hasQuorum } = context.profile
  const processes: ClientProcess[] = []
  for (let partition = 0; partition < partitions; partition++) {
    const { producerId, producerEpoch } = await context.access.admin.toAnyBroker('InitProducerId', {
      transactionalId: null,
      transactionTimeoutMs: 60_000,
      producerId: -1,
      producerEpoch: -1,
    })
    processes.push(
      new IdempotentProducer({ writer: partition * 2, partition, everyMs, producerId, producerEpoch }, context),
      new PlainProducer({ writer: partition * 2 + 1, partition, everyMs }, context),
      new Reader({ name: `tail ${partition}`, partition, moves: 'tail' }, context),
      new Reader({ name: `anywhere ${partition}`, partition, moves: 'anywhere' }, context),
    )
  }
  for (const register of registersOf(options))
    processes.push(new OffsetCommitter(register, context), new OffsetReader(register, context))
  for (let member = 0; member < MEMBERS; member++)
    processes.push(new GroupMember({ group: `${topic}-members`, name: `member ${member}`, partitions }, context))
  const addReaders = (name: string, speaks: GroupReaderOptions['speaks']): void => {
    for (let reader = 0; reader < READERS; reader++)
      processes.push(
        new GroupReader({ group: `${topic}-${name}`, name: `${name} ${reader}`, partitions, speaks }, context),
      )
  }
  addReaders('readers', groups.consumer ? 'consumer' : 'classic')
  if (groups.consumer) addReaders('changing', 'either')
  if (groups.streams) addReaders('counts', 'streams')
  for (let sharer = 0; groups.share && sharer < SHARERS; sharer++)
    processes.push(
      new ShareMember({ group: shareGroupOf(options), name: `sharer ${sharer}`, manner: 'fickle' }, context),
    )
  if (hasQuorum) processes.push(new QuorumWatcher(null, context))
  processes.push(
    new EndWatcher({ name: 'ends 1', partitions }, context),
    new EndWatcher({ name: 'ends 2', partitions }, context),
  )
  return processes
}

function shareGroupOf({ topic }: WorkloadOptions): string {
  return `${topic}-sharers`
}

function registersOf({ topic, partitions }: WorkloadOptions): { group: string; partition: number }[] {
  return Array.from({ length: REGISTER_GROUPS }, (_, group) => ({
    group: `${topic}-register-${group}`,
    partition: group % partitions,
  }))
}
