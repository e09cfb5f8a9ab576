/** Drives one core without a broker, and holds its log, clock and responses. For tests. */
import { assert } from '@kavka/kernel'
import { Writer, consumerProtocolSubscriptionCodec } from '@kavka/protocol'
import type { Correlation, Now, PendingAppend } from '../../runtime/coordinator-core.ts'
import { recordCountOf } from '../../runtime/coordinator-batch.ts'
import type { MetadataImage } from '@kavka/controller'
import { defaultGroupOptions } from '../group-options.ts'
import type { GroupOptions } from '../group-options.ts'
import type { GroupRequestContext } from '../group-coordinator-api.ts'
import type { GroupOperation, GroupRequest } from '../core/operation.ts'
import type { GroupDefaults } from '../core/group-context.ts'
import { GroupPartitionCore } from '../core/group-partition-core.ts'
import { defaultGroupDefaults } from './default-settings.ts'
import { withoutReplaced } from './replayed-log.ts'
import { imageWith } from './topics-image.ts'
import type { LogEvent } from '@kavka/kernel'
import { RebalanceHistory } from '../rebalance-history.ts'

export type LogEntry =
  | {
      readonly kind: 'record'
      readonly offset: number
      readonly key: Buffer
      readonly value: Buffer | null
      readonly producerId: number
    }
  | {
      readonly kind: 'marker'
      readonly offset: number
      readonly producerId: number
      readonly result: 'commit' | 'abort'
    }

interface InLog {
  readonly append: PendingAppend
  readonly firstOffset: number
}

export class CoreHarness {
  readonly options: GroupOptions
  core: GroupPartitionCore
  /** The topics that the core sees. */
  image: MetadataImage = imageWith({})
  defaults: GroupDefaults = defaultGroupDefaults
  /** For each partition with a local replica, whether its log is empty. */
  readonly emptyLogs = new Map<string, boolean>()
  log: LogEntry[] = []
  /** The next core loads the log as one from a backup. */
  isRestored = false
  /** Appends that the test has not completed yet. */
  pending: InLog[] = []
  readonly events: LogEvent[] = []
  readonly rebalances = new RebalanceHistory()
  readonly answers = new Map<number, unknown>()
  /** Responses and appends since the last `takeNews`, in order. */
  #news: News[] = []
  #nextCorrelation = 1
  #uuids = 0
  #nextOffset = 0
  #failovers = 0
  /** `commit`: appends are committed immediately. `hold`: the test completes them. */
  appends: 'commit' | 'hold' = 'commit'
  nowMs = 0

  constructor(options: Partial<GroupOptions> = {}) {
    // Assume that the previous coordinator is gone when the next one loads.
    this.options = { ...defaultGroupOptions, brokerSessionTimeoutMs: 0, ...options }
    this.core = this.#newCore()
    this.core.loaded(this.now)
  }

  get now(): Now {
    return { monotonicMs: this.nowMs, wallMs: 1_000_000 + this.nowMs }
  }

  call<Answer>(operation: (core: GroupPartitionCore, correlation: Correlation<Answer>, now: Now) => void): number {
    const correlation = this.#nextCorrelation++
    operation(this.core, correlation as Correlation<Answer>, this.now)
    this.drain()
    return correlation
  }

  /** Sends a request in the latest version. Returns the correlation ID of its response. */
  run<Request extends GroupRequest, Answer>(
    operation: GroupOperation<Request, Answer>,
    request: Request,
    client: Partial<GroupRequestContext> = {},
  ): number {
    const errorCode = operation.errorOf?.(request, this.options) ?? 0
    return this.call<Answer>((core, correlation, now) => {
      const atOnce =
        errorCode === 0 ? core.respondImmediately(operation, request, now) : operation.refused(errorCode, request)
      if (atOnce !== null) this.#recordResponse(correlation, atOnce)
      else
        core.run(operation, {
          correlation,
          client: { apiVersion: 9, clientId: 'client', clientHost: '/127.0.0.1', ...client },
          request,
          now,
        })
    })
  }

  /** Runs an operation that responds immediately, and returns its response. */
  answered<Request extends GroupRequest, Answer>(operation: GroupOperation<Request, Answer>, request: Request): Answer {
    const correlation = this.run(operation, request)
    assert(this.answers.has(correlation), 'the call is answered', { correlation })
    const answer = this.answers.get(correlation) as Answer
    this.#news = this.#news.filter((news) => news.kind !== 'answer' || news.correlation !== correlation)
    return answer
  }

  #recordResponse(correlation: number, body: unknown): void {
    this.answers.set(correlation, body)
    this.#news.push({ kind: 'answer', correlation, body })
  }

  drain(): void {
    for (let effects = this.core.takeEffects(); effects.length > 0; effects = this.core.takeEffects()) {
      for (const effect of effects) {
        if (effect.kind === 'reply') {
          this.#recordResponse(effect.correlation, effect.body)
        } else if (effect.kind === 'event') {
          this.events.push(effect.event)
        } else {
          this.#write(effect.append)
        }
      }
      if (this.appends === 'commit') this.#tell(this.pending.length)
    }
  }

  /** Commits the oldest appends that are held. */
  commit(count = this.pending.length): void {
    this.#tell(count)
    this.drain()
  }

  /** Fails the oldest held append and removes it from the log. */
  fail(errorCode: number): void {
    const first = this.pending.shift()
    assert(first !== undefined, 'an append is held')
    const end = first.firstOffset + recordCountOf(first.append.payload)
    this.log = this.log.filter(({ offset }) => offset < first.firstOffset || offset >= end)
    first.append.failed(errorCode, this.now)
    this.drain()
  }

  timeOut(): void {
    assert(this.pending.length > 0, 'an append is held')
    this.pending[0]!.append.timedOut(this.now)
    this.drain()
  }

  advance(durationMs: number): void {
    const endMs = this.nowMs + durationMs
    for (let next = this.core.nextDeadlineMs(); next !== null && next <= endMs; next = this.core.nextDeadlineMs()) {
      this.nowMs = Math.max(this.nowMs, next)
      this.core.expire(this.now)
      this.drain()
    }
    this.nowMs = endMs
  }

  /**
   * Simulates a failover: a new core replays the log. `held` selects whether the held appends are kept or lost. If it
   * is a number, only that many records are kept.
   */
  failover(held: 'kept' | 'lost' | number = 'lost'): void {
    const keptRecords = { kept: Infinity, lost: 0 }[held as string] ?? (held as number)
    const firstLost = (this.pending[0]?.firstOffset ?? Infinity) + keptRecords
    this.log = this.log.filter(({ offset }) => offset < firstLost)
    this.pending = []
    this.core = this.#newCore()
    for (const entry of this.#failovers++ % 2 === 0 ? withoutReplaced(this.log) : this.log) {
      if (entry.kind === 'marker') this.core.replayMarker(entry)
      else this.core.replay(entry)
    }
    this.core.loaded(this.now)
    this.drain()
  }

  takeNews(): News[] {
    const news = this.#news
    this.#news = []
    return news
  }

  #newCore(): GroupPartitionCore {
    return new GroupPartitionCore(this.options, {
      newUuid: () => String(++this.#uuids),
      image: () => this.image,
      isEmptyLog: (topic, partition) => this.emptyLogs.get(`${topic}-${partition}`) ?? null,
      groupDefaults: () => this.defaults,
      rebalances: this.rebalances,
      isRestored: this.isRestored,
      shareGroupRebalanced: () => {},
    })
  }

  #write(append: PendingAppend): void {
    const firstOffset = this.#nextOffset
    const { payload } = append
    if (payload.kind === 'marker') {
      this.log.push({
        kind: 'marker',
        offset: this.#nextOffset++,
        producerId: payload.producerId,
        result: payload.result,
      })
    } else {
      const producerId = payload.kind === 'transactional' ? payload.producerId : -1
      for (const { key, value } of payload.records) {
        this.log.push({ kind: 'record', offset: this.#nextOffset++, key, value, producerId })
        this.#news.push({ kind: 'append', key, value, producerId })
      }
    }
    this.pending.push({ append, firstOffset })
  }

  #tell(count: number): void {
    for (const { append, firstOffset } of this.pending.splice(0, count)) append.committed(this.now, firstOffset)
  }
}

export type News =
  | { readonly kind: 'answer'; readonly correlation: number; readonly body: unknown }
  | { readonly kind: 'append'; readonly key: Buffer; readonly value: Buffer | null; readonly producerId: number }

/** Metadata of a consumer that subscribes to the topics. */
export function subscription(topics: readonly string[], userData = ''): Buffer {
  const writer = new Writer()
  writer.int16(0)
  consumerProtocolSubscriptionCodec.encode(writer, { topics: [...topics], userData: Buffer.from(userData) }, 0)
  return writer.toBuffer()
}
