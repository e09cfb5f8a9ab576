/** The high watermarks for consumer lag. Those of other leaders are requested at most every 5 s. */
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

/** By topic and partition index. An entry is absent if the leader did not respond. */
export type PartitionEnds = ReadonlyMap<string, readonly (PartitionEnd | undefined)[]>

type Wanted = ReadonlyMap<string, ReadonlySet<number>>
type Remote = TopicPartition & { readonly topicId: Uuid }
type RemoteOffsets = Map<string, (number | undefined)[]>

export class EndOffsetCache {
  readonly #deps: EndOffsetCacheDeps
  #remote: { readonly startedMs: number; readonly offsets: Promise<RemoteOffsets> } | null = null

  constructor(deps: EndOffsetCacheDeps) {
    this.#deps = deps
  }

  async of(wanted: Wanted): Promise<PartitionEnds> {
    const startedMs = this.#deps.scheduler.monotonicMs()
    if (this.#remote === null || startedMs - this.#remote.startedMs >= REFRESH_INTERVAL_MS)
      this.#remote = { startedMs, offsets: this.#request(wanted) }
    const remote = await this.#remote.offsets
    const slicer = new TimeSlicer(this.#deps.scheduler)
    const ends = new Map<string, PartitionEnd[]>()
    for (const [topic, partitions] of wanted) {
      const ofTopic: PartitionEnd[] = []
      ends.set(topic, ofTopic)
      for (const partition of partitions) {
        const offset = this.#deps.localEndOffset({ topic, partition }) ?? remote.get(topic)?.[partition]
        if (offset !== undefined) ofTopic[partition] = { offset, gaps: this.#deps.offsetGaps({ topic, partition }) }
      }
      if (slicer.isOver) await slicer.next()
    }
    return ends
  }

  async #request(wanted: Wanted): Promise<RemoteOffsets> {
    const offsets: RemoteOffsets = new Map(Array.from(wanted.keys(), (topic) => [topic, []]))
    const requestFromLeader = async (led: readonly Remote[]): Promise<void> => {
      for (let first = 0; first < led.length; first += PARTITIONS_PER_REQUEST) {
        const batch = led.slice(first, first + PARTITIONS_PER_REQUEST)
        const ends = await this.#deps.endOffsets.of(batch, TIMEOUT_MS)
        if (ends.size === 0) return
        for (const { topic, topicId, partition } of batch) {
          const end = ends.get(`${topicId}-${partition}`)
          if (end?.errorCode === ErrorCode.NONE && end.offset >= 0) offsets.get(topic)![partition] = end.offset
        }
      }
    }
    await Promise.all(Array.from(this.#byLeader(wanted).values(), requestFromLeader))
    return offsets
  }

  #byLeader(wanted: Wanted): Map<NodeId, Remote[]> {
    const { byName } = this.#deps.image().topics
    const byLeader = new Map<NodeId, Remote[]>()
    for (const [topic, partitions] of wanted) {
      const found = byName.get(topic)
      for (const partition of partitions) {
        const leader = found?.partitions[partition]?.leader ?? null
        if (leader === null || leader === this.#deps.nodeId) continue
        if (!byLeader.has(leader)) byLeader.set(leader, [])
        byLeader.get(leader)!.push({ topic, topicId: found!.id, partition })
      }
    }
    return byLeader
  }
}
