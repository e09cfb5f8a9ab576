/** Stores the results of a verification, for the status and the cutover. */
import type { PartitionDifference } from '@kavka/controller'
import type { LinkRecord, LinkVerification, TopicPartition } from '@kavka/protocol'
import { attempt, chunksOf } from '../attempts.ts'
import { isFirstCopy } from '../copy/missed-tombstones.ts'
import { changeLink } from '../link-metadata.ts'
import type { NamedPartition } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'

type Verdict = Omit<LinkVerification['partitions'][number], keyof TopicPartition>

export interface Comparison {
  /** As it was before the comparison. */
  readonly record: NamedPartition
  readonly verdict: Verdict
  /** A difference within the compared offsets. The link itself reports different log start and end offsets. */
  readonly difference: string | null
  /** One cluster has committed records after the compared offsets. */
  readonly isPartial: boolean
  readonly hasSkippedReplicas: boolean
}

const PARTITIONS_PER_CHANGE = 1_000

/** Returns the verdicts. They mention a failure to store a difference, because a promotion then ignores it. */
export async function storeResults(
  ports: LinkPorts,
  { linkId }: LinkRecord,
  comparisons: readonly Comparison[],
): Promise<Map<NamedPartition, Verdict>> {
  const verdicts = new Map(comparisons.map(({ record, verdict }) => [record, verdict]))
  const changed = comparisons.filter((one) => changedDifference(one).length > 0)
  for (const chunk of chunksOf(changed, PARTITIONS_PER_CHANGE)) {
    const partitions = chunk.flatMap(changedDifference)
    const stored = await attempt(() => changeLink(ports, linkId, { kind: 'differences', partitions }))
    if (stored.ok) continue
    const failure = `Failed to store this result for the promotion: ${stored.error.message}`
    for (const { record, verdict } of chunk)
      verdicts.set(record, {
        ...verdict,
        message: verdict.message === null ? failure : `${verdict.message}. ${failure}`,
      })
  }
  const verified = comparisons
    .filter(coversGaps)
    .map(({ record: { topicId, partition, unverifiedVersion } }) => ({ topicId, partition, unverifiedVersion }))
  // After a failure, the checklist only asks again.
  for (const partitions of chunksOf(verified, PARTITIONS_PER_CHANGE))
    await attempt(() => changeLink(ports, linkId, { kind: 'verified', partitions }))
  return verdicts
}

function changedDifference({
  record,
  verdict: { endOffset },
  difference,
  isPartial,
}: Comparison): PartitionDifference[] {
  const { topicId, partition, differenceEnd } = record
  if (record.cutOffset >= 0) return []
  if (difference !== null) return [{ topicId, partition, difference, differenceEnd: endOffset, isRemoved: false }]
  // A missed marker ends each comparison at the same offset, and shows only while the copy has no lag.
  if (record.difference === '' || (isPartial && endOffset <= differenceEnd)) return []
  return [{ topicId, partition, difference: record.difference, differenceEnd, isRemoved: true }]
}

/** A running first copy can pass further gaps. A missed marker ends the comparison before the gap that hides it. */
function coversGaps({ record, hasSkippedReplicas, verdict: { verdict, endOffset } }: Comparison): boolean {
  if (record.unverifiedVersion < 0 || verdict !== 'equal' || hasSkippedReplicas) return false
  return record.cutOffset >= 0 || (!isFirstCopy(record) && endOffset >= record.tombstonesOffset)
}
