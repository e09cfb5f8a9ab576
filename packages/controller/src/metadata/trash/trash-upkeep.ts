/** The active controller's background work on the trash: it completes restores, and expires and removes entries. */
import { ConfigResourceType, TRASHED_PARTITIONS_MAX, TRASHED_TOPICS_MAX } from '@kavka/protocol'
import type { DecisionContext } from '../decision.ts'
import type { MetadataImage } from '../image.ts'
import { isActive } from '../partitions/partition-changes.ts'
import type { MetadataRecord } from '../records.ts'
import { checkTopicName } from '../topic-name-check.ts'
import { newTopicId } from '../new-topic-id.ts'
import { rankedEntries } from './purge-order.ts'
import { restoredPartition, sourcesOf } from './restore-plan.ts'
import type { PartitionSources } from './restore-plan.ts'
import { restoredOffsets } from './restored-offsets.ts'
import { formerTopicIds } from './restored-topics-part.ts'
import { trashStateRecord } from './trash-part.ts'
import type { TrashEntry } from './trash-part.ts'

const TRASH_FULL = `the trash is full (${TRASHED_TOPICS_MAX} topics or ${TRASHED_PARTITIONS_MAX} partitions)`
const RECORDS_PER_PASS_MAX = 1_000
const PARTITIONS_NAMED_MAX = 10

/** Returns the next step as one atomic batch, or no records if nothing is due. */
export function trashUpkeep(context: DecisionContext, nowMs: number, expiryTimeMs = nowMs): MetadataRecord[] {
  const { image } = context
  const records: MetadataRecord[] = []
  let partitions = 0
  for (const [index, { entry, isExpendable }] of rankedEntries(image).entries()) {
    partitions += entry.topic.partitions.length
    // An offline broker must not keep purged entries in memory without a limit.
    const excess = Math.max((index + 1) / TRASHED_TOPICS_MAX, partitions / TRASHED_PARTITIONS_MAX)
    if (image.topics.byId.has(entry.topic.topicId)) records.push(trashStateRecord(entry, { state: 'removed' }))
    else if (entry.state === 'restoring') {
      const restore = restoreRecords(context, entry, nowMs)
      if (restore.length > 0) return restore
    } else if (entry.state === 'purged' && (isErased(image, entry) || excess > 2))
      records.push(trashStateRecord(entry, { state: 'removed' }))
    else if (entry.state === 'kept' && expiryTimeMs >= entry.topic.expiresAtMs)
      records.push(trashStateRecord(entry, { state: 'purged' }))
    else if (entry.state === 'kept' && excess > 1)
      records.push(trashStateRecord(entry, { state: 'purged', problem: isExpendable ? null : TRASH_FULL }))
  }
  for (const topicId of image.restoredTopics.byId.keys())
    if (!image.topics.byId.has(topicId) && !image.trash.has(topicId))
      records.push({ kind: 'restored-topic', topicId, formerIds: [], restoredAtMs: nowMs, partitions: [] })
  return records.slice(0, RECORDS_PER_PASS_MAX)
}

function isErased({ brokers }: MetadataImage, { brokerIds, reports }: TrashEntry): boolean {
  return brokerIds.every((id) => !brokers.has(id) || reports.get(id)?.replicas.length === 0)
}

/** Returns no records while the restore waits for a report or for an open transaction. */
function restoreRecords(context: DecisionContext, entry: TrashEntry, nowMs: number): MetadataRecord[] {
  const { image } = context
  const { topicId: deletedId, configs } = entry.topic
  const name = entry.restoreName!
  const failed = (problem: string): MetadataRecord[] => [trashStateRecord(entry, { state: 'kept', problem })]
  const error = checkTopicName(context, name)
  if (error !== null) return failed(error.errorMessage!)
  if (!hasCurrentReports(image, entry)) return []
  const sources = sourcesOf(context, entry)
  const incomplete = sources.filter(({ complete }) => complete === null)
  if (incomplete.length > 0 && !entry.allowDataLoss) return failed(incompleteProblem(image, entry, incomplete))
  if (openTransactionsIn(sources) > 0) return []
  const topicId = newTopicId(context)
  const partitions = sources.flatMap((one) => restoredPartition(context, entry, topicId, one) ?? [])
  if (partitions.length < sources.length) return failed('All brokers that could lead a partition are offline.')
  const resource = { kind: 'config', resourceType: ConfigResourceType.TOPIC, resourceName: name } as const
  return [
    trashStateRecord(entry, { state: 'removed' }),
    {
      kind: 'restored-topic',
      topicId,
      formerIds: [...formerTopicIds(image, deletedId), deletedId],
      restoredAtMs: nowMs,
      partitions: restoredOffsets(context, entry, sources),
    },
    { kind: 'topic', topicId, name },
    ...partitions,
    ...configs.map((config) => ({ ...resource, name: config.name, value: config.value })),
  ]
}

/** A broker does not evict what it has reported for this attempt. A restarted broker must verify its replicas again. */
function hasCurrentReports(image: MetadataImage, { brokerIds, reports, attempt }: TrashEntry): boolean {
  return brokerIds.every((id) => {
    const report = reports.get(id)
    return !isActive(image, id) || (report?.attempt === attempt && report.brokerEpoch === image.brokers.get(id)!.epoch)
  })
}

/** Counts the open transactions in the logs that would lead, once per partition. */
export function openTransactionsIn(sources: readonly PartitionSources[]): number {
  return sources.reduce((sum, { complete, holders }) => sum + ((complete ?? holders[0])?.openTransactions ?? 0), 0)
}

function incompleteProblem(image: MetadataImage, entry: TrashEntry, incomplete: readonly PartitionSources[]): string {
  const numbers = incomplete.map(({ partition }) => partition)
  const named = numbers.slice(0, PARTITIONS_NAMED_MAX).join(', ')
  const more = numbers.length > PARTITIONS_NAMED_MAX ? ` and ${numbers.length - PARTITIONS_NAMED_MAX} more` : ''
  const eligible = new Set(numbers.flatMap((partition) => entry.topic.partitions[partition]!.eligible))
  const offline = entry.brokerIds.filter((id) => eligible.has(id) && image.brokers.has(id) && !isActive(image, id))
  const cause =
    offline.length > 0
      ? `Broker ${offline.join(' or ')} may have one, but is offline. Start it and try again.`
      : 'The in-sync replicas were evicted under disk pressure, are corrupt, or were on a removed disk or broker.'
  return `No online broker has a complete replica of partition${numbers.length > 1 ? 's' : ''} ${named}${more}. ${cause} To restore the remaining records, use --allow-data-loss.`
}
