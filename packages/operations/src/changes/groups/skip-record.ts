/** Skips the one record at which a streams application has stopped. */
import { commitOffsets, fetchCommitted, offsetsAt, OffsetTime } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import type { Change } from '../change.ts'
import type { Target } from '../plan.ts'
import { chosenPartitions, existingTopics, topicTarget } from '../topics/existing-topics.ts'
import { groupTarget, stoppedApplication } from './group-state.ts'
import type { StoredOffset } from '../../admin/stored-offsets.ts'
import { nextRecordOffset } from './next-record.ts'

/** Written by `sortedEntries` of kavka/streams. */
const FAILED_ENTRY = ':sorted-failed-offset'

export interface RecordSkip extends TopicPartition {
  readonly application: string
  readonly offset: number
}

export interface SkipEvidence {
  readonly targets: readonly Target[]
  /** The topics that the application reads. */
  readonly topics: readonly string[]
  readonly logStartOffset: number
  /** The offset at which the application continues. */
  readonly from: number
  /** It has the task's times and its emitted windows, so a skip must keep it. */
  readonly metadata: string
  /** The offset of the first committed record from there. */
  readonly next: number | null
}

export const skipRecordChange: Change<RecordSkip, SkipEvidence, StoredOffset, void> = {
  async read(client, { application, topic, partition }) {
    const { inputTopics, repartitionTopics } = await stoppedApplication(client, application)
    const views = await existingTopics(client, [topic])
    const partitions = chosenPartitions(views, [partition])
    const committed = await fetchCommitted(client, application, partitions)
    const [logStartOffset = 0] = await offsetsAt(client, partitions, OffsetTime.EARLIEST)
    const { offset: from = logStartOffset, metadata = '' } = committed[0] ?? {}
    return {
      targets: [groupTarget(application, 'streams', committed), ...views.map(topicTarget)],
      topics: [...inputTopics, ...repartitionTopics],
      logStartOffset,
      from,
      metadata,
      next: await nextRecordOffset(client, { topic, partition }, from, 'read_committed'),
    }
  },

  plan(input, evidence) {
    const { application, topic, partition, offset } = input
    const record = `offset ${offset} of ${topicPartitionName(input)}`
    const reason = obstacleOf(input, evidence)
    return {
      summary: `Skip a record of streams application ${application}`,
      targets: evidence.targets,
      effects:
        reason === null
          ? [{ kind: 'skips', text: `Skips ${record}, so that ${application} never processes it.`, count: 1 }]
          : [],
      unknown: [],
      refusals: reason === null ? [] : [{ code: 'INVALID_REQUEST', text: `Cannot skip ${record}: ${reason}.` }],
      steps: { topic, partition, offset: offset + 1, metadata: evidence.metadata },
    }
  },

  apply: (client, steps, { application }) => commitOffsets(client, application, [steps]),
}

function obstacleOf({ application, topic, offset }: RecordSkip, evidence: SkipEvidence): string | null {
  const { topics, logStartOffset, from, metadata, next } = evidence
  if (!topics.includes(topic)) return `${application} does not read topic ${topic}; it reads ${topics.join(', ')}`
  if (from > offset) return `${application} is already at offset ${from}`
  const failed = failedOffsetOf(metadata)
  if (failed !== null && failed < from)
    return `offset ${failed} was just skipped, and earlier records are not processed. Run the application first`
  if (from < logStartOffset)
    return `unprocessed records before offset ${logStartOffset} were deleted; pass them with kavka group seek`
  if (next === offset) return null
  if (next === null || next > offset) return 'it has no committed record'
  return `the records from offset ${next} are not processed and would be lost. Run the application until it stops again`
}

/** A table join takes its input in the order of time. If it has stopped at a record, the metadata names that record. */
function failedOffsetOf(metadata: string): number | null {
  const bytes = Buffer.from(metadata, 'base64')
  const at = bytes.indexOf(FAILED_ENTRY)
  return at < 0 ? null : Number(bytes.readBigInt64BE(at + FAILED_ENTRY.length))
}
