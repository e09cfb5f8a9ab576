/** Turns the query of a records route into offset ranges. A cursor lists `partition.offset` pairs in base 36. */
import type { KafkaClient } from '@kavka/client'
import { HttpError } from '@kavka/http'
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { isTimeZone, parseFilter, predicateOf } from '@kavka/records'
import type { RecordPredicate, ScanPlan } from '@kavka/records'
import { partitionsOf, resolve } from '../admin/partitions.ts'
import type { RecordQuery } from '../contracts/records.ts'

const CURSOR = /^[\da-z]{1,6}\.[\da-z]{1,10}(_[\da-z]{1,6}\.[\da-z]{1,10})*$/

export function cursorOf(positions: ReadonlyMap<number, number> | null): string | null {
  return positions && Array.from(positions, (pair) => pair.map((number) => number.toString(36)).join('.')).join('_')
}

function positionsIn(cursor: string): ReadonlyMap<number, number> {
  if (!CURSOR.test(cursor))
    throw new HttpError(400, 'INVALID_REQUEST', 'Invalid cursor: use the one of the previous page')
  const pairs = cursor.split('_').map((pair) => pair.split('.').map((digits) => Number.parseInt(digits, 36)))
  return new Map(pairs.map(([partition, offset]) => [partition!, offset!]))
}

/** The end of each range is exclusive. */
function boundsIn(ranges: string): ReadonlyMap<number, readonly [number, number]> {
  const triples = ranges.split(',').map((range) => range.split(/[:-]/).map(Number))
  const bounds = new Map(triples.map(([partition, first, last]) => [partition!, [first!, last! + 1] as const]))
  if (bounds.size < triples.length)
    throw new HttpError(400, 'INVALID_REQUEST', 'Invalid ranges: name each partition only once')
  return bounds
}

function predicateIn(text = '', timeZone = 'UTC'): RecordPredicate {
  if (text !== '' && !isTimeZone(timeZone))
    throw new HttpError(400, 'INVALID_REQUEST', `Unknown timeZone ${timeZone}; use a name such as Europe/Prague`)
  const filter = parseFilter(text, timeZone)
  if (!filter.ok) throw new HttpError(400, 'INVALID_REQUEST', filter.error)
  return predicateOf(filter.value)
}

export async function planScan(kafka: KafkaClient, topic: string, query: RecordQuery): Promise<ScanPlan> {
  const { from, isolation, limit } = query
  const matches = predicateIn(query.filter, query.timeZone)
  const cursor = query.cursor === undefined ? null : positionsIn(query.cursor)
  const bounds = query.ranges === undefined ? null : boundsIn(query.ranges)
  const wanted = (cursor ?? bounds)?.keys().toArray() ?? query.partitions?.split(',').map(Number)
  const isBackward = from === 'newest'
  const partitions = await partitionsOf(kafka, topic, wanted)
  requireLeaders(kafka, partitions)
  const resolved = await resolve(kafka, partitions, isBackward ? 'end' : from, isolation)
  const untils = query.until === undefined ? null : await resolve(kafka, partitions, query.until, isolation)
  const ranges = resolved.map(({ partition, offset, ...log }, index) => {
    const [low, high] = bounds?.get(partition) ?? [0, Infinity]
    const start = Math.max(log.start, low)
    const end = Math.max(start, Math.min(log.end, high, untils?.[index]!.offset ?? Infinity))
    const position = Math.min(end, Math.max(start, cursor?.get(partition) ?? offset))
    return isBackward ? { topic, partition, start, end: position } : { topic, partition, start: position, end }
  })
  return { ranges, isBackward, isolation, matches, limit }
}

/** Leaving an offline partition out silently would make a search miss records, so the user has to choose that. */
function requireLeaders({ cluster }: KafkaClient, partitions: readonly TopicPartition[]): void {
  const offline = partitions.filter(
    ({ topic, partition }) => (cluster.topic(topic)?.partitions[partition]?.leaderId ?? -1) < 0,
  )
  if (offline.length === 0) return
  const names = offline.slice(0, 10).map(topicPartitionName).join(', ')
  throw new HttpError(
    503,
    'LEADER_NOT_AVAILABLE',
    `No leader for ${names}; start the broker that is down, or select other partitions`,
  )
}
