/** Remembers where each open connection fetches. Lag diagnoses compare this with the committed offsets. */
import type { Clock } from '@kavka/kernel'
import type { ConnectionEnd, RequestContext } from '@kavka/network'
import { topicPartitionName } from '@kavka/protocol'
import type { LeaderPosition, PartitionReader, PositionQuery, TopicPartition } from '@kavka/protocol'
import type { FetchPartition, FetchPartitionResult } from '@kavka/replication'

interface Position {
  readonly reader: Reader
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
  /** The positions of `#readers` by topic and partition. Invariant: no map or set in it is empty. */
  readonly #byPartition = new Map<string, Map<number, Set<Position>>>()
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

  /** The readers that the queries ask for, by `topic-partition`. `results` has one entry for each query. */
  *of(
    queries: readonly PositionQuery[],
    results: readonly (Pick<LeaderPosition, 'records'> | null)[],
  ): Generator<void, [string, PartitionReader[]][]> {
    const found = new Map<string, Set<Position>>()
    for (let index = 0; index < queries.length; index++) {
      const { 0: topic, 1: partition, 4: scope } = queries[index]!
      const all = this.#byPartition.get(topic)?.get(partition)
      if (all === undefined || scope === 'brief') continue
      yield
      const positions = [...all]
      // A group that is stuck before its first commit has no lag, so only its repeated fetches show it.
      if (results[index]?.records === 0 && positions.every(({ repeat }) => repeat === null)) continue
      const name = topicPartitionName({ topic, partition })
      const wanted = found.get(name) ?? new Set()
      found.set(name, wanted)
      for (const one of positions) if (scope?.includes(one.reader.clientId) !== false) wanted.add(one)
    }
    const nowMs = this.#clock.monotonicMs()
    return Array.from(found, ([name, positions]) => [name, Array.from(positions, (one) => reportOf(one, nowMs))])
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
      this.#removeFromIndex(reader)
    })
    return reader
  }

  #removeFromIndex({ topics }: Reader): void {
    for (const [topic, positions] of topics) {
      const ofTopic = this.#byPartition.get(topic)!
      for (const [partition, position] of positions) {
        const all = ofTopic.get(partition)!
        all.delete(position)
        if (all.size === 0) ofTopic.delete(partition)
      }
      if (ofTopic.size === 0) this.#byPartition.delete(topic)
    }
  }

  #positionOf(reader: Reader, { topic, partition }: TopicPartition): Position | null {
    const known = reader.topics.get(topic)?.get(partition)
    if (known !== undefined || this.#count >= POSITIONS_MAX) return known ?? null
    const position = {
      reader,
      offset: -1,
      fetchedMs: 0,
      endOffset: Infinity,
      isAtEnd: false,
      servedOffset: -1,
      repeat: null,
    }
    reader.topics.set(topic, (reader.topics.get(topic) ?? new Map<number, Position>()).set(partition, position))
    const ofTopic = this.#byPartition.get(topic) ?? new Map<number, Set<Position>>()
    this.#byPartition.set(topic, ofTopic.set(partition, (ofTopic.get(partition) ?? new Set<Position>()).add(position)))
    reader.count++
    this.#count++
    return position
  }
}

function reportOf({ reader, offset, fetchedMs, isAtEnd, repeat }: Position, nowMs: number): PartitionReader {
  const { clientId, host, isReadCommitted } = reader
  return {
    clientId,
    host,
    isReadCommitted,
    offset,
    isAtEnd,
    idleMs: Math.round(nowMs - fetchedMs),
    repeat: repeat && {
      offset: repeat.offset,
      count: repeat.count,
      spanMs: Math.round(repeat.lastMs - repeat.firstMs),
      idleMs: Math.round(nowMs - repeat.lastMs),
    },
  }
}
