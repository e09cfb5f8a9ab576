/** Deletes topics, to the trash or for good. */
import { BrokerError, deleteTopics, nullIfFailed } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { formatDuration } from '@kavka/kernel'
import {
  ErrorCode,
  isInternalTopic,
  TRASHED_PARTITIONS_MAX,
  TRASHED_TOPIC_PARTITIONS_MAX,
  TRASHED_TOPICS_MAX,
  ZERO_UUID,
} from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import { backupRequest } from '../../admin/backup-request.ts'
import { listTrash, purgeTopic, trashDisabledReason } from '../../admin/trash.ts'
import type { Change } from '../change.ts'
import type { Effect } from '../plan.ts'
import { existingTopics, READ_TIMEOUT, topicsText } from './existing-topics.ts'
import { countRecords, isComplete, recordsText, totalRecords, uncountedTexts } from './record-counts.ts'
import type { PartitionCount } from './record-counts.ts'
import { batchesOf, isFailure, limitOf, sendBatches } from './topic-batches.ts'
import type { BatchOptions, NamedOutcome } from './topic-batches.ts'
import { NO_READERS, readerEffects, topicReaders } from './topic-readers.ts'
import type { TopicReaders } from './topic-readers.ts'

export interface TopicDeletion extends BatchOptions {
  readonly topics: readonly string[]
  /** Erases the topics instead of keeping them in the trash. */
  readonly purge?: boolean | undefined
}

interface DeletedTopic {
  readonly name: string
  /** Zero if the principal may not describe the topic. Delete on the cluster still lets it delete by name. */
  readonly topicId: Uuid
}

export interface TopicDeletionEvidence {
  readonly topics: readonly DeletedTopic[]
  /** 0 if the records are not kept, and null if that is unknown. */
  readonly trashRetentionMs: number | null
  readonly counts: readonly PartitionCount[]
  readonly readers: TopicReaders
  /** Whether a restore may be loading topics from a backup. It is read only if some records were not counted. */
  readonly isRestoreLoading: boolean
}

/** The retention is a step, so that a plan that promised the trash is outdated once the trash is disabled. */
type Steps = Pick<TopicDeletionEvidence, 'topics' | 'trashRetentionMs'>

export const deleteTopicsChange: Change<TopicDeletion, TopicDeletionEvidence, Steps, readonly NamedOutcome[]> = {
  async read(client, input, isShown) {
    const names = [...new Set(input.topics)]
    const { topics: listed } = await client.refresh(names, limitOf(input))
    const denied = listed.filter(({ errorCode }) => errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED)
    const visible = names.filter((name) => !denied.some((topic) => topic.name === name))
    const views = await existingTopics(client, visible, input)
    const ids = new Map(views.map(({ name, topicId }) => [name, topicId]))
    const [trashRetentionMs, counts, readers] = await Promise.all([
      input.purge === true ? 0 : trashRetentionMsOf(client),
      isShown ? countRecords(client, views) : [],
      isShown && names.length > 0 ? topicReaders(client, names) : NO_READERS,
    ])
    const topics = names.map((name) => ({ name, topicId: ids.get(name) ?? ZERO_UUID }))
    // A loading topic serves no offsets.
    const isRestoreLoading = Boolean(trashRetentionMs) && !isComplete(counts) && (await mayRestoreBeLoading(client))
    return { topics, trashRetentionMs, counts, readers, isRestoreLoading }
  },

  plan({ purge }, evidence) {
    const { topics, trashRetentionMs, counts, readers } = evidence
    const countsByTopic = Map.groupBy(counts, ({ topic }) => topic)
    const unknownTrash = 'The state of the trash could not be read. The records may be erased for good.'
    return {
      summary: `Delete ${topicsText(topics.map(({ name }) => name))}${purge === true ? ' permanently' : ''}`,
      targets: topics.map(({ name, topicId }) => ({ type: 'topic', name, id: topicId })),
      effects: topics.flatMap(({ name }) => [
        effectOf(name, countsByTopic.get(name) ?? [], evidence, purge === true),
        ...readerEffects(readers, name),
      ]),
      unknown: [...(trashRetentionMs === null ? [unknownTrash] : []), ...uncountedTexts(counts), ...readers.unknown],
      refusals: [],
      steps: { topics, trashRetentionMs },
    }
  },

  apply: (client, { topics }, input) =>
    sendBatches(batchesOf(topics), input, 'Failed to delete topic', async (batch, options) => {
      const responses = await deleteTopics(client, batch, options)
      const outcomes = batch.map(async ({ name, topicId }): Promise<NamedOutcome> => {
        const response = responses.find(
          (one) => one.name === name || (topicId !== ZERO_UUID && one.topicId === topicId),
        )
        if (response === undefined || response.errorCode === ErrorCode.UNKNOWN_TOPIC_ID)
          return { name, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, errorMessage: null }
        if (isFailure(response) || input.purge !== true) return { ...response, name }
        const purged = await purgeTopic(client, topicId === ZERO_UUID ? response.topicId : topicId)
        const reason = new BrokerError(purged.errorCode, purged.errorMessage).message
        return {
          ...purged,
          name,
          errorMessage: isFailure(purged) ? `deleted, but still in the trash: ${reason}` : null,
        }
      })
      return Promise.all(outcomes)
    }),
}

/** Returns 0 if the trash is disabled or the cluster has none, and null if that is unknown. */
export async function trashRetentionMsOf(client: KafkaClient): Promise<number | null> {
  try {
    const listing = await listTrash(client, READ_TIMEOUT)
    return trashDisabledReason(listing) === null ? listing.retentionMs : 0
  } catch (error) {
    return error instanceof BrokerError && error.code === ErrorCode.UNSUPPORTED_VERSION ? 0 : nullIfFailed(error)
  }
}

async function mayRestoreBeLoading(client: KafkaClient): Promise<boolean> {
  const response = await backupRequest(client, 'DescribeBackup', {}, READ_TIMEOUT).catch(nullIfFailed)
  return response?.restores.some(({ loadingTopics }) => loadingTopics > 0) ?? true
}

function effectOf(
  name: string,
  counts: readonly PartitionCount[],
  all: TopicDeletionEvidence,
  isPurged: boolean,
): Effect {
  const keptMs = all.trashRetentionMs
  const what = `topic ${name} with ${recordsText(counts)}`
  const count = counts.length > 0 && isComplete(counts) ? { count: totalRecords(counts) } : {}
  if (keptMs === null) return { kind: 'deletes', text: `Deletes ${what}.`, ...count }
  const reason = isPurged
    ? 'Restore points of a backup keep the records until they expire.'
    : bypassReason(name, counts.length, keptMs)
  if (reason !== null) return { kind: 'erases', text: `Erases ${what} for good. ${reason}`, ...count }
  const doubt = possibleBypassReason(counts, all)
  if (doubt !== null) return { kind: 'erases', text: `May erase ${what} for good. ${doubt}`, ...count }
  const text = `Moves ${what} to the trash. It can be restored for ${formatDuration(keptMs)}, unless a disk runs low.`
  return { kind: 'deletes', text, ...count }
}

function bypassReason(name: string, partitions: number, keptMs: number): string | null {
  if (keptMs === 0) return 'The trash is not enabled.'
  if (isInternalTopic(name)) return 'The trash does not keep internal topics.'
  if (partitions <= TRASHED_TOPIC_PARTITIONS_MAX) return null
  return `The trash does not keep a topic with more than ${TRASHED_TOPIC_PARTITIONS_MAX} partitions.`
}

function possibleBypassReason(counts: readonly PartitionCount[], all: TopicDeletionEvidence): string | null {
  if (all.isRestoreLoading && !isComplete(counts))
    return 'It may still be loading from a backup, and the trash does not keep such a topic.'
  if (all.topics.length <= TRASHED_TOPICS_MAX && all.counts.length <= TRASHED_PARTITIONS_MAX) return null
  return `The trash keeps only ${TRASHED_TOPICS_MAX} topics and ${TRASHED_PARTITIONS_MAX} partitions.`
}
