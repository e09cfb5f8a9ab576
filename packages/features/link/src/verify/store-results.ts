/** Stores the results of a verification, for the status and the cutover. */
import type { PartitionDifference } from '@kavka/controller'
import type { LinkRecord, LinkVerification, TopicPartition } from '@kavka/protocol'
import { attempt, chunksOf } from '../attempts.ts'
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
  /** The offset at which a further comparison continues. */
  readonly nextOffset: number
  /** One cluster has committed records after the compared offsets. */
  readonly isPartial: boolean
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
  return verdicts
}

function changedDifference({
  record,
  verdict: { endOffset },
  difference,
  isPartial,
}: Comparison): PartitionDifference[] {
  const { topicId, partition } = record
  if (difference !== null)
    return record.state === 'copying' && !record.history.hasAcceptedDifference
      ? [{ topicId, partition, difference, differenceEnd: endOffset, isRemoved: false }]
      : []
  if (record.state !== 'stopped' || record.stop.reason !== 'different') return []
  const { message, offset } = record.stop
  // A missed marker ends each comparison at the same offset, and shows only while the copy has no lag.
  if (isPartial && endOffset <= offset!) return []
  return [{ topicId, partition, difference: message, differenceEnd: offset!, isRemoved: true }]
}
