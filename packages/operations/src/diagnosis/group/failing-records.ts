/** Records that a share group keeps redelivering, as the partition leaders report them. */
import { topicPartitionName } from '@kavka/protocol'
import { counted } from '../wording.ts'
import { diagnosis, named } from './assessment.ts'
import type { Rule } from './assessment.ts'

const LISTED_MAX = 5

export const failingRecords: Rule = ({ partitions }) => {
  const affected = partitions
    .flatMap(({ topic, partition, position }) => (position?.failing ? [{ topic, partition, ...position.failing }] : []))
    .toSorted((a, b) => b.count - a.count)
  if (affected.length === 0) return null
  const total = affected.reduce((sum, { count }) => sum + count, 0)
  const blocked = affected.filter(({ blocksNewRecords }) => blocksNewRecords)
  const effect =
    blocked.length === 0
      ? 'Other records are still delivered.'
      : `Too many records wait in ${named(blocked)}, so no new records are delivered there.`
  const where = affected.length === 1 ? `of ${named(affected)}` : `in ${affected.length} partitions`
  return diagnosis('failing-records', affected, {
    summary: `The members repeatedly fail to process ${counted(total, 'record')} ${where}. ${effect}`,
    advice:
      'Check the logs of the members. The broker redelivers a record until a member accepts or rejects it. To set such records aside, configure errors.deadletterqueue.topic.name on the group.',
    evidence: affected
      .slice(0, LISTED_MAX)
      .map(
        (one) =>
          `${topicPartitionName(one)} has ${counted(one.count, 'failing record')}. The first is at offset ${one.firstOffset} and was delivered ${one.deliveryCount} times.`,
      ),
  })
}
