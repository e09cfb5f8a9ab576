/** A link only reads the source, so it cannot keep a producer from writing there after a cutover. */
import { listOffsets, OffsetTime } from '@kavka/client'
import { cutOffsetOf, storedStop } from '@kavka/controller'
import { success } from '@kavka/kernel'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { LinkLateWrite, LinkRecord, TopicPartition } from '@kavka/protocol'
import { partitionsOf } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { replacedBelowCut } from '../source/replaced-records.ts'
import { readReturns } from '../source/returned-topics.ts'
import type { Source } from '../source/source.ts'
import { copiesOf } from '../source/topic-identity.ts'
import { Ledger } from '../sync/ledger.ts'

export interface EndAfterCutover extends TopicPartition {
  readonly cutOffset: number
  /** The source's records from `cutOffset` on. Null after an error, or if its offsets do not continue the copy. */
  readonly records: number | null
  readonly error: string | null
}

/** The ledger keeps them for every broker's health check, and for the time after the source has been shut down. */
export function storedLateWrites(ports: LinkPorts, link: LinkRecord): LinkLateWrite[] {
  // An update adds the new count before it removes the old one.
  const entries = new Ledger(ports, link, 'lateWrite').entries.toSorted((a, b) => a.records - b.records)
  return [...new Map(entries.map((one) => [`${one.topic} ${one.partition}`, one])).values()]
}

export function lateWritesAmong(ends: readonly EndAfterCutover[]): LinkLateWrite[] {
  return ends.flatMap(({ topic, partition, cutOffset: offset, records }) =>
    records === null || records === 0 ? [] : { topic, partition, offset, records },
  )
}

/**
 * Reads the source's end of the named topics that are past their cutover. It skips those that the source has deleted or
 * copies back. If a topic has returned to the source, that later cutover counts. For the topics in `compared`, it
 * also checks that the source has not replaced the records below the cut.
 */
export async function endsAfterCutover(
  ports: LinkPorts,
  link: LinkRecord,
  source: Source,
  names: readonly string[],
  compared: ReadonlySet<string> = new Set(),
): Promise<EndAfterCutover[]> {
  if (names.length === 0) return []
  // A request for all topics would omit those that the link may no longer describe, as if they were deleted.
  const described = await source.topics(names)
  const returnOffsetOf = await readReturns(ports, source)
  const sources = new Map([...described].filter(([, one]) => one.errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION))
  const cuts = [...copiesOf(ports.image(), link, sources).values()]
    .filter(({ linkId, state, name }) => linkId === link.linkId && state !== 'linked' && sources.has(name))
    .flatMap((topic) => {
      const records = partitionsOf(topic)
      const length = Math.max(records.length, sources.get(topic.name)!.partitions.length)
      return Array.from({ length }, (_, partition) => {
        // The copy has no record of a partition that the source has added since.
        const record = records[partition]
        const cutOffset = record === undefined ? 0 : (cutOffsetOf(record) ?? Infinity)
        const stopReason = record && storedStop(record)?.reason
        const returnOffset = returnOffsetOf(topic, partition)
        const hasDiverged = returnOffset === null && (stopReason === 'truncated' || stopReason === 'recreated')
        return {
          topic: topic.name,
          partition,
          cutOffset: returnOffset ?? cutOffset,
          hasDiverged,
          record: returnOffset === null && compared.has(topic.name) ? record : undefined,
          time: OffsetTime.LATEST,
        }
      })
    })
    .filter(({ cutOffset }) => cutOffset !== Infinity)
  const ends = await listOffsets(source.client, cuts, { isLogEnd: true })
  const comparable = cuts.flatMap(({ record, cutOffset }, index) =>
    record !== undefined && (ends[index]!.value?.offset ?? -1) >= cutOffset ? { ...record, cutOffset } : [],
  )
  const results = await replacedBelowCut(ports, source.client, comparable)
  const replaced = new Map(Array.from(results, ([cut, result]) => [topicPartitionName(cut), result]))
  return cuts.map(({ topic, partition, cutOffset, hasDiverged }, index) => {
    const comparison = replaced.get(topicPartitionName({ topic, partition })) ?? success(false)
    const error = comparison.ok ? ends[index]!.error : comparison.error
    const records = (ends[index]!.value?.offset ?? -1) - cutOffset
    const isUnknown = hasDiverged || records < 0 || (comparison.ok ? comparison.value : records === 0)
    return { topic, partition, cutOffset, records: isUnknown ? null : records, error: error?.message ?? null }
  })
}
