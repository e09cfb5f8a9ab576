/** A consumer instance on the node that runs it. It serves one request at a time. */
import { randomUUID } from 'node:crypto'
import { BrokerError, ClientError, fetchCommitted, offsetsAt } from '@kavka/client'
import type { OffsetToCommit } from '@kavka/client'
import type { HttpClient } from '@kavka/http'
import { assertNever, sleep } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { Mutex } from 'async-mutex'
import { mediaTypeOf } from '../formats/format.ts'
import { RecordRenderer } from '../formats/record-renderer.ts'
import { authorize } from '../requests/proxy-node.ts'
import type { ProxyDeps } from '../requests/proxy-node.ts'
import { fetchUntilEnds, knownEnds } from '../requests/read-positions.ts'
import type { PartitionOffset } from '../requests/read-positions.ts'
import { firstRecordsOf } from '../requests/record-feed.ts'
import { RestCode, RestError } from '../requests/rest-error.ts'
import { GroupReader } from './group-reader.ts'
import type { ReaderOptions } from './group-reader.ts'
import type { InstanceOperation, Poll } from './instance-calls.ts'
import { NO_PROGRESS } from './instance-state.ts'
import type { Progress, Source } from './instance-state.ts'

export interface InstanceReply {
  readonly body?: string | Buffer
  readonly type?: string
  readonly cursor?: string
  /**
   * Present for a response with records. The instance serves no other request until this is called. A second call
   * reports that the connection was reset after the response had been sent.
   */
  readonly settle?: (isDelivered: boolean) => void
}

export interface InstanceDeps extends ProxyDeps {
  /** Stores the progress unless it is unchanged. Rejects if the instance has moved to another node. */
  readonly save: (progress: Progress) => Promise<void>
}

/** The longest time that a request waits for a rebalance. */
export const JOIN_WAIT_MS = 15_000
/** A rebalance waits this long for the client to confirm its last records, which avoids delivering them twice. */
const CONFIRMATION_WAIT_MS = 10_000
/** The first poll at a new position waits at least this long, which covers a fetch that was already in flight. */
const FIRST_POLL_MS = 1_000
/** The first poll also waits this long for the responses of the other brokers. */
const FIRST_POLL_LINGER_MS = 50
const STEP_MS = 100
/** Some proxies end every connection with a reset, so resets cause only this many redeliveries in a row. */
const RESETS_MAX = 2
/** An instance that is idle for this time frees its fetched records. */
const CACHE_MS = 5_000
const REBALANCE_CODES: readonly number[] = [
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.UNKNOWN_MEMBER_ID,
]

export class ConsumerInstance {
  readonly #options: ReaderOptions
  readonly #deps: InstanceDeps
  readonly #mutex = new Mutex()
  #reader: GroupReader
  /** The waiting requests that end a long poll early. */
  #urgent = 0
  #isFresh = true
  /** A failure between two requests, for the next request. */
  #failure: Error | null = null
  #deliveredMs = -Infinity
  /** Identifies the last response with records. */
  #cursor: string = randomUUID()
  /** The client sends cursors, so a sent response does not count as received. */
  #usesCursor = false
  /** The connection of the last response was reset. The next operation moves back to the unconfirmed records. */
  #isReset = false
  #resets = 0
  #usedMs: number

  constructor(options: ReaderOptions, progress: Progress, deps: InstanceDeps) {
    this.#options = options
    this.#deps = deps
    this.#reader = new GroupReader(options, progress, deps)
    this.#usedMs = this.#nowMs
  }

  get idleMs(): number {
    return this.#mutex.isLocked() ? 0 : this.#nowMs - this.#usedMs
  }

  async run(operation: InstanceOperation, client: HttpClient, signal: AbortSignal): Promise<InstanceReply> {
    const unlock = await this.#lock(operation.name !== 'poll', 'cursor' in operation && operation.cursor !== undefined)
    const finish = (): void => {
      this.#usedMs = this.#nowMs
      this.#reader.feed.settle()
      unlock()
    }
    try {
      const failure = this.#failure
      this.#failure = null
      if (failure !== null && operation.name === 'poll') throw failure
      const { settle, ...reply } = await this.#perform(operation, client, signal)
      if (settle === undefined) {
        finish()
        return reply
      }
      let isSettled = false
      return {
        ...reply,
        settle: (isDelivered) => {
          if (isSettled) return void (this.#isReset ||= !isDelivered && reply.cursor === this.#cursor)
          isSettled = true
          settle(isDelivered)
          finish()
        },
      }
    } catch (error) {
      finish()
      throw error
    }
  }

  /** Takes part in a rebalance between requests, so that the group does not wait for the next poll. */
  tick(): void {
    const reader = this.#reader
    if (this.idleMs > CACHE_MS) reader.feed.drop()
    if (this.#mutex.isLocked() || this.#failure !== null || reader.isReady) return
    if (reader.hasUnconfirmed && this.#nowMs - this.#deliveredMs < CONFIRMATION_WAIT_MS) return
    this.#mutex
      .runExclusive(async () => {
        await reader.maintain()
        await this.#deps.save(reader.progress)
      })
      .catch((error: Error) => (this.#failure = error))
  }

  /** Leaves the group. `isConfirmed` means that the client has processed all delivered records. */
  async close(isConfirmed: boolean): Promise<void> {
    const unlock = await this.#lock(true)
    // An instance that has just changed nodes can commit only after it has rejoined.
    const mustRejoin = isConfirmed && this.#options.settings.autoCommit && this.#reader.assignment.length === 0
    if (mustRejoin && this.#reader.progress.positions.length > 0) await this.#ready().catch(() => {})
    if (isConfirmed) this.#reader.confirm()
    await this.#reader.close().finally(unlock)
  }

  /** Stops without leaving the group, and resolves with the progress from which another node continues. */
  async handOver(): Promise<Progress> {
    const unlock = await this.#lock(true)
    // The client has received these records, so the next node must not repeat them.
    if (!this.#usesCursor) this.#reader.confirm()
    const { progress } = this.#reader
    this.abort()
    unlock()
    return progress
  }

  abort(): void {
    this.#reader.abort()
  }

  get #nowMs(): number {
    return this.#deps.scheduler.monotonicMs()
  }

  async #lock(isUrgent: boolean, hasCursor = false): Promise<() => void> {
    this.#urgent += Number(isUrgent)
    const unlock = await this.#mutex.acquire()
    this.#urgent -= Number(isUrgent)
    if (this.#isReset && !hasCursor && this.#reader.hasUnconfirmed && this.#resets++ < RESETS_MAX) this.#redeliver()
    this.#isReset = false
    return unlock
  }

  #redeliver(): void {
    this.#reader.redeliver()
    this.#isFresh = true
  }

  /** A poll confirms the previous response, unless its cursor shows that the client has not received it. */
  #confirm({ cursor }: Poll): void {
    this.#usesCursor = cursor !== undefined
    if (!this.#reader.hasUnconfirmed) return
    if (cursor !== undefined && cursor !== this.#cursor) return this.#redeliver()
    this.#reader.confirm()
    this.#resets = 0
  }

  async #perform(operation: InstanceOperation, client: HttpClient, signal: AbortSignal): Promise<InstanceReply> {
    const { source, kafka } = this.#reader
    switch (operation.name) {
      case 'poll':
        return this.#poll(operation, client, signal)
      case 'subscription': {
        const assigned = [...new Set(this.#reader.assignment.map(({ topic }) => topic))]
        return json({
          topics: source === null || 'partitions' in source ? [] : 'topics' in source ? source.topics : assigned,
        })
      }
      case 'assignments':
        await this.#ready()
        return json({ partitions: this.#reader.assignment.map(({ topic, partition }) => ({ topic, partition })) })
      case 'committed': {
        const offsets = await fetchCommitted(kafka, this.#options.group, operation.partitions)
        return json({ offsets: offsets.map(({ leaderEpoch: _epoch, ...committed }) => committed) })
      }
      case 'read-from':
        await this.#readFrom(operation.source)
        break
      case 'commit':
        await this.#commit(operation.offsets)
        break
      case 'seek':
        await this.#seek(operation.offsets)
        break
      case 'seek-to-time': {
        const { partitions, time } = operation
        const offsets = await offsetsAt(kafka, partitions, time, this.#options.settings)
        await this.#seek(partitions.map((partition, index) => ({ ...partition, offset: offsets[index]! })))
        break
      }
      default:
        assertNever(operation)
    }
    await this.#deps.save(this.#reader.progress)
    return {}
  }

  async #poll(poll: Poll, client: HttpClient, signal: AbortSignal): Promise<InstanceReply> {
    const reader = this.#reader
    const { format, timeoutMs } = this.#options.settings
    const type = mediaTypeOf(format)
    if (poll.formats.length > 0 && !poll.formats.includes(format))
      throw new RestError(RestCode.WRONG_FORMAT, `The consumer instance has the format ${format}; accept ${type}`)
    if (reader.source === null)
      throw new RestError(RestCode.ILLEGAL_STATE, 'The consumer instance has no subscription and no assignment')
    if (poll.isProbe === true) return { type, body: '[]' }
    const renderer = new RecordRenderer(format, client, this.#deps)
    this.#confirm(poll)
    await Promise.all([reader.autoCommit(), this.#deps.save(reader.progress)])
    const isEnded = (): boolean => signal.aborted || this.#urgent > 0
    await this.#ready(isEnded)
    await this.#fetch(poll.timeoutMs ?? timeoutMs, poll.bytesMax, signal, isEnded)
    // A position that `auto.offset.reset` chose must be stored before the client can depend on it.
    await this.#deps.save(reader.progress)
    // The records may have been fetched before a change of the ACLs, or for another address of the client.
    for (const { topic } of firstRecordsOf(reader.feed.records).values())
      authorize(this.#deps, client, 'Read', 'Topic', topic)
    const { body, count } = await renderer.renderFirst(reader.feed.records, poll.bytesMax)
    if (count === 0 || signal.aborted) return { type, body: '[]', cursor: this.#cursor }
    reader.deliver(count)
    this.#cursor = randomUUID()
    const settle = (isDelivered: boolean): void => {
      this.#deliveredMs = this.#nowMs
      if (isDelivered) this.#deps.counts.delivered.consumer += count
      else this.#redeliver()
    }
    return { type, body, cursor: this.#cursor, settle }
  }

  async #fetch(timeoutMs: number, bytesMax: number, signal: AbortSignal, isEnded: () => boolean): Promise<void> {
    const reader = this.#reader
    const { clients, scheduler } = this.#deps
    const isThrottled = (): boolean => clients.throttleMs(this.#options.client, 'fetch') > 0
    const isOver = (): boolean => reader.feed.records.length > 0 || isEnded()
    const startedMs = this.#nowMs
    const deadlineMs = startedMs + Math.max(timeoutMs, this.#isFresh ? FIRST_POLL_MS : 0)
    while (!isOver()) {
      const stepMs = Math.max(0, Math.min(deadlineMs - this.#nowMs, STEP_MS))
      await (isThrottled()
        ? Promise.all([reader.maintain(), sleep(scheduler, stepMs)])
        : reader.fetch(stepMs, bytesMax, signal))
      if (this.#nowMs >= deadlineMs) break
    }
    if (!isOver() && !isThrottled()) {
      const fetch = (stepMs: number): Promise<boolean> =>
        reader.fetch(stepMs, bytesMax, signal).then(() => isOver() || isThrottled())
      const ends = await this.#ends().catch(() => [])
      await fetchUntilEnds({ fetch, position: (one) => reader.position(one) }, { ends, startedMs }, scheduler)
    }
    const { records } = reader.feed
    if (
      this.#isFresh &&
      records.length > 0 &&
      records.reduce((sum, one) => sum + (one.value?.length ?? 0), 0) < bytesMax
    ) {
      await sleep(scheduler, FIRST_POLL_LINGER_MS)
      await reader.fetch(0, bytesMax, signal)
    }
    this.#isFresh &&= !reader.isReady
  }

  /** On the consumer's own connections, the lookup would wait behind its fetches. */
  async #ends(): Promise<readonly PartitionOffset[]> {
    const done = new AbortController()
    const { kafka } = this.#deps.clients.accessFor(this.#options.client, done.signal)
    return knownEnds(kafka, this.#reader.assignment, this.#options.settings).finally(() => done.abort())
  }

  /** Waits for the assignment and the positions. Resolves with false if they take too long. */
  async #ready(isEnded = (): boolean => false): Promise<boolean> {
    const deadlineMs = this.#nowMs + JOIN_WAIT_MS
    for (let delayMs = 2; ; delayMs = Math.min(2 * delayMs, STEP_MS / 2)) {
      await this.#reader.maintain().catch(explainMissingOffset)
      if (this.#reader.isReady) return true
      this.#isFresh = true
      if (this.#nowMs >= deadlineMs || isEnded()) return false
      await sleep(this.#deps.scheduler, delayMs)
    }
  }

  async #readyOrThrow(): Promise<void> {
    if (await this.#ready()) return
    throw new RestError(RestCode.UNAVAILABLE, `Group ${this.#options.group} is rebalancing or unavailable; retry`)
  }

  async #readFrom(source: Source | null): Promise<void> {
    const before = this.#reader
    if (JSON.stringify(source) === JSON.stringify(before.source)) return
    if (source !== null && before.source !== null && 'partitions' in source !== 'partitions' in before.source)
      throw new RestError(
        RestCode.ILLEGAL_STATE,
        'A subscription and a manual assignment are mutually exclusive; delete the subscription first',
      )
    before.confirm()
    // As in Kafka, a partition that stays assigned keeps its position.
    const { positions, topicIds } = source !== null && 'partitions' in source ? before.progress : NO_PROGRESS
    try {
      await before.close()
    } finally {
      this.#reader = new GroupReader(this.#options, { ...NO_PROGRESS, source, positions, topicIds }, this.#deps)
      this.#isFresh = true
    }
    // After the response, the client expects to receive every record that is produced. The next poll reports an error.
    await this.#ready().catch(() => {})
  }

  async #commit(offsets: readonly OffsetToCommit[] | null): Promise<void> {
    // A member that still owns its partitions commits first: joining the rebalance would revoke them.
    if (this.#reader.assignment.length === 0) await this.#readyOrThrow()
    try {
      await this.#reader.commit(offsets)
    } catch (error) {
      if (!(error instanceof BrokerError) || !REBALANCE_CODES.includes(error.code)) throw error
      throw new RestError(
        RestCode.SUBSCRIPTION_CONFLICT,
        `Failed to commit offsets, because the membership of group ${this.#options.group} has changed (${error.errorName}); poll again`,
      )
    }
  }

  async #seek(offsets: readonly OffsetToCommit[]): Promise<void> {
    // Seeking is the remedy for a partition without a position.
    if (this.#reader.assignment.length === 0) await this.#ready().catch(() => {})
    const { assignment } = this.#reader
    const isAssigned = (one: TopicPartition): boolean =>
      assignment.some(({ topic, partition }) => topic === one.topic && partition === one.partition)
    const other = offsets.find((one) => !isAssigned(one))
    if (other !== undefined)
      throw new RestError(
        RestCode.ILLEGAL_STATE,
        `No current assignment for partition ${other.topic}-${other.partition}`,
      )
    for (const position of offsets) this.#reader.seek(position)
    // Discards the error of a position lookup from before the seek. A lasting error occurs again in the next poll.
    await this.#reader.maintain().catch(() => {})
    this.#isFresh = true
  }
}

function json(value: unknown): InstanceReply {
  return { body: JSON.stringify(value) }
}

function explainMissingOffset(error: unknown): never {
  const isMissing = error instanceof ClientError && error.message.startsWith('Undefined offset')
  throw isMissing ? new RestError(RestCode.ILLEGAL_STATE, error.message) : error
}
