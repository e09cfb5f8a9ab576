/** Keeps this node's copy of the registry's contents up to date with the committed records of the topic. */
import { failure, RejectionLog, success } from '@kavka/kernel'
import { Mutex } from 'async-mutex'
import type { RegistryNode, RegistryOptions, SchemasTopic } from '../registry-node.ts'
import type { RegistryResult } from '../schema-registry.ts'
import { rejected } from '../state/errors.ts'
import { loadableBytesMax, mebibytes } from '../state/memory-use.ts'
import { ParsedSchemas } from '../state/parsed-schemas.ts'
import type { Contents } from '../state/queries.ts'
import { RegistryState } from '../state/registry-state.ts'
import { unavailable } from './leader-client.ts'
import type { LeaderClient, LeaderReply, LogSlice } from './leader-client.ts'
import { topicInTrash } from './trashed-topic.ts'

/** The contents after the records before `offset`. */
export interface Replay extends Contents {
  /** Null while the topic does not exist. */
  readonly topicId: string | null
  offset: number
  /** The leader epoch of the offset before `offset`, if known. */
  lastEpoch?: number | undefined
  readonly problems: string[]
  hasOwnRecords: boolean
  hasForeignRecords: boolean
  /** The timestamp of the last record if another writer wrote it, or else null. */
  foreignTailMs: number | null
}

/** The time without progress after which a catch-up fails. */
const CATCH_UP_TIMEOUT_MS = 10_000
const READ_TIMEOUT_MS = 3_000
const KEPT_PROBLEMS_MAX = 100

export class LogFollower {
  readonly #options: RegistryOptions
  readonly #node: RegistryNode
  readonly #leaderClient: LeaderClient
  readonly #problems: RejectionLog
  #current: Replay
  /** Replaces `#current` when it reaches the end of the log, so that readers never see a partial load. */
  #loading: Replay | null = null
  readonly #reads = new Mutex()
  #waiting: Promise<RegistryResult<void>> | null = null
  #isUsed = false
  /** A topic whose contents do not fit into the heap is not read again. */
  #oversizedTopicId: string | null = null
  revision = 0

  constructor(options: RegistryOptions, node: RegistryNode, leaderClient: LeaderClient) {
    this.#options = options
    this.#current = emptyReplay(null, options)
    this.#node = node
    this.#leaderClient = leaderClient
    this.#problems = new RejectionLog({ logger: node.logger, clock: node.scheduler }, 'warn')
  }

  get current(): Replay {
    return this.#current
  }

  /** A request in flight may predate the write that the caller must see, so the caller shares the next one. */
  catchUp(): Promise<RegistryResult<void>> {
    this.#isUsed = true
    return (this.#waiting ??= this.#reads.runExclusive(() => {
      this.#waiting = null
      return this.#run()
    }))
  }

  /** Lets synchronous readers notice deletions. A registry that nobody has used reads nothing. */
  refresh(): void {
    if (this.#isUsed && !this.#reads.isLocked() && (this.#node.topic() ?? this.#current.topicId) !== null)
      void this.catchUp()
  }

  async #run(): Promise<RegistryResult<void>> {
    const { scheduler } = this.#node
    let deadlineMs = scheduler.monotonicMs() + CATCH_UP_TIMEOUT_MS
    for (;;) {
      const topic = this.#node.topic()
      if (topic !== null && topic.id === this.#oversizedTopicId) return rejected('STORE_FAILED', this.#oversized())
      const step = await (topic === null ? this.#confirmAbsence() : this.#readFrom(topic))
      if (step.ok && step.value === 'done') return success(undefined)
      if (step.ok && step.value === 'trashed') return topicInTrash(this.#options)
      if (step.ok) deadlineMs = scheduler.monotonicMs() + CATCH_UP_TIMEOUT_MS
      else if (!(await this.#leaderClient.pause(deadlineMs)).ok)
        return failure({ code: step.error.code, message: step.error.message })
    }
  }

  async #confirmAbsence(): Promise<LeaderReply<'done' | 'more' | 'trashed'>> {
    if (!(await this.#node.confirmMetadata())) return this.#unconfirmed()
    if (this.#node.topic() !== null) return success('more')
    // The contents stay in memory, so that running applications continue.
    if (this.#node.isTopicInTrash()) return success('trashed')
    if (this.#current.topicId !== null) this.#publish(emptyReplay(null, this.#options))
    return success('done')
  }

  async #readFrom(topic: SchemasTopic): Promise<LeaderReply<'done' | 'more'>> {
    if ((this.#loading ?? this.#current).topicId !== topic.id) this.#loading = emptyReplay(topic.id, this.#options)
    const replay = this.#loading ?? this.#current
    const request = { kind: 'read', topicId: topic.id, offset: replay.offset } as const
    const reply = await this.#leaderClient.call(topic, request, READ_TIMEOUT_MS)
    if (!reply.ok) return reply
    const slice = reply.value
    const hasDiverged = !continues(slice, replay)
    // A former leader may lag behind this node. A confirmed leader differs only if the log was truncated.
    if (hasDiverged && !slice.isConfirmed) return this.#unconfirmed()
    // Compaction may have removed a tombstone that this node has not applied.
    if (hasDiverged || (slice.hasGaps && replay === this.#current)) {
      this.#loading = emptyReplay(topic.id, this.#options)
      return success('more')
    }
    this.#apply(replay, slice, topic)
    if (!this.#fits(replay) || replay.offset < slice.endOffset) return success('more')
    if (replay !== this.#current) this.#publish(replay)
    return slice.isConfirmed ? success('done') : this.#unconfirmed()
  }

  #apply(replay: Replay, { records, nextOffset, epochs }: LogSlice, { cutOffset = 0 }: SchemasTopic): void {
    const { topic } = this.#options
    for (const record of records) {
      const problem = replay.state.apply(record)
      if (problem !== null) {
        const message = `Record at offset ${record.offset} of ${topic}: ${problem}`
        this.#problems.write({ topic, offset: record.offset }, message)
        if (replay.problems.length < KEPT_PROBLEMS_MAX) replay.problems.push(message)
      }
      replay.hasOwnRecords ||= record.isOwn
      replay.hasForeignRecords ||= !record.isOwn
      // The writer of a copied record is in another cluster.
      const writtenMs = cutOffset < 0 || record.offset < cutOffset ? -Infinity : record.timestampMs
      replay.foreignTailMs = record.isOwn ? null : writtenMs
    }
    replay.offset = nextOffset
    replay.lastEpoch = nextOffset > 0 ? epochs?.last : undefined
    if (replay === this.#current) this.revision += records.length
  }

  #fits(replay: Replay): boolean {
    const bytesMax = loadableBytesMax(this.#options.heapBytesMax)
    if (replay.state.bytes > bytesMax) {
      this.#oversizedTopicId = replay.topicId
      this.#loading = null
      this.#node.logger.error({ topic: this.#options.topic }, this.#oversized())
      return false
    }
    // Without room for two copies, readers wait for a reload as they do for the first load.
    if (replay !== this.#current && replay.state.bytes + this.#current.state.bytes > bytesMax) {
      this.#current = emptyReplay(null, this.#options)
      this.revision++
    }
    return true
  }

  #oversized(): string {
    const { topic, nodeId, heapBytesMax } = this.#options
    return `Failed to load topic ${topic}: its schemas need more than ${mebibytes(loadableBytesMax(heapBytesMax))}. The topic is intact; restart broker ${nodeId} with a larger heap`
  }

  #publish(replay: Replay): void {
    this.#current = replay
    this.#loading = null
    this.revision++
  }

  #unconfirmed(): LeaderReply<never> {
    return unavailable(
      'NO_LEADER',
      `Cannot confirm the leader of ${this.#options.topic}-0: no active controller responded`,
    )
  }
}

/** After an unclean election or a cluster link's rewind, the log can have grown again before the next read. */
function continues({ endOffset, epochs }: LogSlice, { offset, lastEpoch }: Replay): boolean {
  return offset <= endOffset && (epochs === undefined || lastEpoch === undefined || epochs.previous === lastEpoch)
}

function emptyReplay(topicId: string | null, { heapBytesMax }: RegistryOptions): Replay {
  const state = new RegistryState()
  const parsed = new ParsedSchemas(state, heapBytesMax)
  return {
    state,
    parsed,
    topicId,
    offset: 0,
    problems: [],
    hasOwnRecords: false,
    hasForeignRecords: false,
    foreignTailMs: null,
  }
}
