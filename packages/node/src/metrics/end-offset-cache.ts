/**
 * The high watermarks for consumer lag. A remote one is requested every 5 s at most, and at once from a new leader. The
 * last known value is kept while the leader does not respond, because a sum without it would show a falling lag.
 */
import { TimeSlicer } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import type { MetadataImage } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { NodeId, OffsetGap, TopicPartition, Uuid } from '@kavka/protocol'
import type { EndOffsets } from '@kavka/broker'

const REFRESH_INTERVAL_MS = 5_000
/** An unresponsive leader must not delay the scrape. */
const TIMEOUT_MS = 1_000
/** A leader handles a request in one event-loop tick. */
const PARTITIONS_PER_REQUEST = 1_000

export interface EndOffsetCacheDeps {
  readonly nodeId: NodeId
  readonly scheduler: Scheduler
  readonly endOffsets: Pick<EndOffsets, 'of'>
  image(): MetadataImage
  /** Null unless this broker is the leader. */
  localEndOffset(topicPartition: TopicPartition): number | null
  offsetGaps(topicPartition: TopicPartition): readonly OffsetGap[]
}

export interface PartitionEnd {
  readonly offset: number
  readonly gaps: readonly OffsetGap[]
}

/** By topic and partition index. An entry is absent until a leader has responded. */
export type PartitionEnds = ReadonlyMap<string, readonly (PartitionEnd | undefined)[]>

type Wanted = ReadonlyMap<string, ReadonlySet<number>>

interface Entry extends TopicPartition {
  readonly topicId: Uuid
  offset: number | null
  /** The leader at `requestedMs`. */
  leader: NodeId | null
  requestedMs: number
}

export class EndOffsetCache {
  readonly #deps: EndOffsetCacheDeps
  /** By topic ID, so that a recreated topic starts empty. Holds only the topics of the last call. */
  #entries = new Map<Uuid, (Entry | undefined)[]>()
  /** Concurrent callers share this refresh. */
  #refreshing: Promise<void> | null = null

  constructor(deps: EndOffsetCacheDeps) {
    this.#deps = deps
  }

  async of(wanted: Wanted): Promise<PartitionEnds> {
    await (this.#refreshing ??= this.#refresh(wanted).finally(() => (this.#refreshing = null)))
    const slicer = new TimeSlicer(this.#deps.scheduler)
    const ends = new Map<string, PartitionEnd[]>()
    for (const [topic, partitions] of wanted) {
      const ofTopic: PartitionEnd[] = []
      ends.set(topic, ofTopic)
      const found = this.#deps.image().topics.byName.get(topic)
      const entries = found && this.#entries.get(found.id)
      for (const partition of partitions) {
        const entry = entries?.[partition]
        if (entry === undefined) continue
        entry.offset = this.#deps.localEndOffset(entry) ?? entry.offset
        if (entry.offset !== null) ofTopic[partition] = { offset: entry.offset, gaps: this.#deps.offsetGaps(entry) }
      }
      if (slicer.isOver) await slicer.next()
    }
    return ends
  }

  async #refresh(wanted: Wanted): Promise<void> {
    const { byName } = this.#deps.image().topics
    const nowMs = this.#deps.scheduler.monotonicMs()
    const before = this.#entries
    this.#entries = new Map()
    const byLeader = new Map<NodeId, Entry[]>()
    for (const [topic, partitions] of wanted) {
      const found = byName.get(topic)
      if (found === undefined) continue
      const topicId = found.id
      const entries = before.get(topicId) ?? []
      this.#entries.set(topicId, entries)
      for (const partition of partitions) {
        const leader = found.partitions[partition]?.leader ?? null
        const entry = (entries[partition] ??= {
          topic,
          topicId,
          partition,
          leader,
          offset: null,
          requestedMs: -Infinity,
        })
        if (entry.leader === leader && nowMs - entry.requestedMs < REFRESH_INTERVAL_MS) continue
        entry.leader = leader
        entry.requestedMs = nowMs
        if (leader === null || leader === this.#deps.nodeId) continue
        byLeader.getOrInsert(leader, []).push(entry)
      }
    }
    await Promise.all(Array.from(byLeader.values(), (led) => this.#requestFromLeader(led)))
  }

  async #requestFromLeader(led: readonly Entry[]): Promise<void> {
    for (let first = 0; first < led.length; first += PARTITIONS_PER_REQUEST) {
      const batch = led.slice(first, first + PARTITIONS_PER_REQUEST)
      const ends = await this.#deps.endOffsets.of(batch, TIMEOUT_MS)
      if (ends.size === 0) return
      for (const entry of batch) {
        const end = ends.get(`${entry.topicId}-${entry.partition}`)
        if (end?.errorCode === ErrorCode.NONE && end.offset >= 0) entry.offset = end.offset
        // A new leader returns errors only for a moment, so the next scrape retries.
        else if (entry.offset === null) entry.requestedMs = -Infinity
      }
    }
  }
}
