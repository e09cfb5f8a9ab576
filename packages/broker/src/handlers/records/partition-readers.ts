/** Remembers where each open connection fetches. Lag diagnoses compare this with the committed offsets. */
import type { Clock } from '@kavka/kernel'
import type { ConnectionEnd, RequestContext } from '@kavka/network'
import { topicPartitionName } from '@kavka/protocol'
import type { PartitionReader, TopicPartition } from '@kavka/protocol'
import type { FetchPartition, FetchPartitionResult } from '@kavka/replication'

interface Position {
  offset: number
  fetchedMs: number
  /** The end of the readable records in the previous response. */
  endOffset: number
  isAtEnd: boolean
  /** The offset of the latest fetch that returned records. */
  servedOffset: number
  repeat: { readonly offset: number; readonly firstMs: number; lastMs: number; count: number } | null
}

interface Reader {
  readonly clientId: string
  readonly host: string
  isReadCommitted: boolean
  readonly topics: Map<string, Map<number, Position>>
  count: number
}

/** Further positions are not tracked, which leaves the diagnoses with less evidence. */
const POSITIONS_MAX = 200_000
const CLIENT_ID_LENGTH_MAX = 256

export class PartitionReaders {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #readers = new Map<ConnectionEnd, Reader>()
  #count = 0

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
  }

  /** `results` has one entry for each of `asked`. */
  fetched(
    context: Pick<RequestContext, 'connectionEnd' | 'clientId' | 'clientHost'>,
    isReadCommitted: boolean,
    asked: readonly Pick<FetchPartition, 'topicPartition' | 'fetchOffset'>[],
    results: readonly Pick<FetchPartitionResult, 'highWatermark' | 'lastStableOffset' | 'recordsSizeBytes'>[],
  ): void {
    const reader = this.#readerOf(context)
    if (reader === null) return
    reader.isReadCommitted = isReadCommitted
    const nowMs = this.#clock.monotonicMs()
    for (let index = 0; index < results.length; index++) {
      const { topicPartition, fetchOffset: offset } = asked[index]!
      const { highWatermark, lastStableOffset, recordsSizeBytes } = results[index]!
      const position = this.#positionOf(reader, topicPartition)
      if (position === null) continue
      const endOffset = isReadCommitted ? lastStableOffset : highWatermark
      position.isAtEnd = endOffset >= 0 && offset >= Math.min(position.endOffset, endOffset)
      position.endOffset = endOffset < 0 ? Infinity : endOffset
      position.offset = offset
      position.fetchedMs = nowMs
      if (recordsSizeBytes === 0) continue
      if (offset <= position.servedOffset) {
        if (position.repeat?.offset !== offset) position.repeat = { offset, firstMs: nowMs, lastMs: nowMs, count: 0 }
        position.repeat.lastMs = nowMs
        position.repeat.count++
      }
      position.servedOffset = offset
    }
  }

  /** The partitions in which a connection has fetched the same records again, as `topic-partition`. */
  repeatedPartitions(): Set<string> {
    const names = new Set<string>()
    for (const { topics } of this.#readers.values())
      for (const [topic, positions] of topics)
        for (const [partition, { repeat }] of positions)
          if (repeat !== null) names.add(topicPartitionName({ topic, partition }))
    return names
  }

  /** The readers of the wanted partitions, by `topic-partition`. */
  of(isWanted: (name: string) => boolean): Map<string, PartitionReader[]> {
    const nowMs = this.#clock.monotonicMs()
    const since = (timeMs: number): number => Math.round(nowMs - timeMs)
    const found = new Map<string, PartitionReader[]>()
    for (const { clientId, host, isReadCommitted, topics } of this.#readers.values()) {
      for (const [topic, positions] of topics) {
        for (const [partition, { offset, fetchedMs, isAtEnd, repeat }] of positions) {
          const name = topicPartitionName({ topic, partition })
          if (!isWanted(name)) continue
          if (!found.has(name)) found.set(name, [])
          found
            .get(name)!
            .push({
              clientId,
              host,
              isReadCommitted,
              offset,
              isAtEnd,
              idleMs: since(fetchedMs),
              repeat: repeat && {
                offset: repeat.offset,
                count: repeat.count,
                spanMs: Math.round(repeat.lastMs - repeat.firstMs),
                idleMs: since(repeat.lastMs),
              },
            })
        }
      }
    }
    return found
  }

  #readerOf({ connectionEnd, clientId, clientHost }: Parameters<PartitionReaders['fetched']>[0]): Reader | null {
    if (connectionEnd === undefined || connectionEnd.isOver) return null
    const known = this.#readers.get(connectionEnd)
    if (known !== undefined) return known
    const reader: Reader = {
      clientId: clientId.slice(0, CLIENT_ID_LENGTH_MAX),
      host: clientHost.replace(/^\//, ''),
      isReadCommitted: false,
      topics: new Map(),
      count: 0,
    }
    this.#readers.set(connectionEnd, reader)
    connectionEnd.on('partition-readers', () => {
      this.#readers.delete(connectionEnd)
      this.#count -= reader.count
    })
    return reader
  }

  #positionOf(reader: Reader, { topic, partition }: TopicPartition): Position | null {
    const known = reader.topics.get(topic)?.get(partition)
    if (known !== undefined || this.#count >= POSITIONS_MAX) return known ?? null
    const position = { offset: -1, fetchedMs: 0, endOffset: Infinity, isAtEnd: false, servedOffset: -1, repeat: null }
    reader.topics.set(topic, (reader.topics.get(topic) ?? new Map<number, Position>()).set(partition, position))
    reader.count++
    this.#count++
    return position
  }
}
