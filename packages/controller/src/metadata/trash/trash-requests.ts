/**
 * Decides ListTrash, RestoreTopic, PurgeTopic and UpdateTrash.
 *
 * ACLs apply to the topic's name at the time of its deletion. Listing needs Describe, and purging needs Delete.
 * Restoring needs Delete, and Create on the target name. Another name can have more readers, so restoring under another
 * name needs what copying the topic would need: Read and DescribeConfigs on the old name, and Write on the new name.
 * The name can have a new owner, so Describe and Delete must also have applied at the deletion, and `mayRestoreRecords`
 * compares the target's readers with those at the deletion.
 */
import { ErrorCode } from '@kavka/protocol'
import type {
  Encodable,
  ListTrashResponse,
  NodeId,
  PurgeTopicRequest,
  RestoreTopicRequest,
  RestoreTopicResponse,
  TrashedTopicSummary,
  UpdateTrashRequest,
} from '@kavka/protocol'
import { topicOf } from '../access/api-access.ts'
import type { Permissions } from '../access/permissions.ts'
import { mayRestoreRecords } from '../access/record-moves.ts'
import { rulesAllow, topicRulesOf } from '../access/topic-rules.ts'
import { CLUSTER_RESOURCE } from '../acls/operations.ts'
import type { AclOperation } from '../acls/operations.ts'
import { apiError, decided, decidedInParts } from '../decision.ts'
import type { ApiError, Decision, DecisionContext } from '../decision.ts'
import type { MetadataRecord } from '../records.ts'
import { tierBytes, tierOf } from '../tiers-part.ts'
import { checkTopicName } from '../topic-name-check.ts'
import { sourcesOf } from './restore-plan.ts'
import { currentTopicId } from './restored-topics-part.ts'
import { storedReport } from './stored-report.ts'
import { trashedOutcomeOf, trashStateRecord } from './trash-part.ts'
import type { TrashEntry } from './trash-part.ts'
import { openTransactionsIn } from './trash-upkeep.ts'
import { isCoordinatorTopic, restorableTopic, trashRetentionMs } from './trashed-topics.ts'

const DONE = apiError(ErrorCode.NONE)
const NOT_IN_TRASH = apiError(ErrorCode.UNKNOWN_TOPIC_ID, 'The trash has no topic with this ID.')
const NEEDS_DELETE =
  'needs the Delete permission on its former name, both now and when it was deleted, or the Delete permission on the cluster.'

/** `permissions` is null if authorization is disabled. */
function trashPermissions(permissions: Permissions | null): (operation: AclOperation, topic: string) => boolean {
  return (operation, topic) => {
    if (permissions === null || permissions.may(operation, topicOf(topic))) return true
    return (operation === 'Create' || operation === 'Delete') && permissions.may(operation, CLUSTER_RESOURCE)
  }
}

/** An ACL that is newer than the deletion can be meant for a later topic of that name, so it is not enough. */
function mayUseDeleted(
  permissions: Permissions | null,
  operation: 'Describe' | 'Delete',
  { topic }: TrashEntry,
): boolean {
  if (permissions === null) return true
  if (!trashPermissions(permissions)(operation, topic.name)) return false
  return (
    rulesAllow(operation === 'Delete' ? topic.deleteRules : topic.describeRules, permissions.requester) ||
    permissions.may('Delete', CLUSTER_RESOURCE) ||
    permissions.may('Alter', CLUSTER_RESOURCE)
  )
}

/** Appends a broker's reports and transaction outcomes, except those that are obsolete. */
export function decideUpdateTrash(
  { image }: DecisionContext,
  request: UpdateTrashRequest,
  sender: NodeId | null,
): Decision<unknown> {
  if (sender === null) return decided([], { errorCode: ErrorCode.INVALID_REQUEST })
  const reports = request.reports.flatMap((report) => {
    const entry = image.trash.get(report.topicId)
    const isCurrent = report.brokerId === sender && report.brokerEpoch === image.brokers.get(sender)?.epoch
    return entry !== undefined && isCurrent ? [storedReport(entry, report)] : []
  })
  const outcomes = request.outcomes.flatMap((outcome): MetadataRecord[] => {
    const entry = image.trash.get(outcome.topicId)
    if (entry === undefined) return []
    // Only a producer's first transaction to end after the deletion can be open in the deleted topic.
    const partitions = outcome.partitions.filter((one) => trashedOutcomeOf(entry, outcome.producerId, one) === null)
    return partitions.length === 0 ? [] : [{ ...outcome, kind: 'trash-outcome', partitions }]
  })
  return decidedInParts([...reports, ...outcomes], DONE)
}

export function decideListTrash(
  context: DecisionContext,
  _request: object,
  permissions: Permissions | null,
): Decision<Encodable<ListTrashResponse>> {
  const { image } = context
  const topics = [...image.trash.keys()]
    .flatMap((topicId) => restorableTopic(image, topicId) ?? [])
    .filter((entry) => mayUseDeleted(permissions, 'Describe', entry))
    .map((entry) => summaryOf(context, entry))
    .toSorted((one, other) => other.deletedAtMs - one.deletedAtMs)
  return decided([], { ...DONE, retentionMs: trashRetentionMs(context), topics })
}

export function decidePurgeTopic(
  context: DecisionContext,
  request: PurgeTopicRequest,
  permissions: Permissions | null,
): Decision<unknown> {
  return decisionOf(purge(context, request, permissions))
}

export function decideRestoreTopic(
  context: DecisionContext,
  request: RestoreTopicRequest,
  permissions: Permissions | null,
): Decision<unknown> {
  return decisionOf(restore(context, request, permissions))
}

function decisionOf(outcome: MetadataRecord[] | object): Decision<unknown> {
  return Array.isArray(outcome) ? decided(outcome, DONE) : decided([], outcome)
}

function summaryOf(context: DecisionContext, entry: TrashEntry): TrashedTopicSummary {
  const { topicId, name, deletedAtMs, expiresAtMs, partitions } = entry.topic
  const sources = sourcesOf(context, entry)
  const replicas = [...entry.reports.values()].flatMap((report) => report.replicas)
  return {
    topicId,
    name,
    deletedAtMs,
    expiresAtMs,
    partitionCount: partitions.length,
    sizeBytes: replicas.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
    incompletePartitionCount: sources.filter(({ complete }) => complete === null).length,
    restore:
      entry.restoreName === null ? null : { name: entry.restoreName, openTransactions: openTransactionsIn(sources) },
    problem: entry.problem,
    remoteBytes: tierBytes(tierOf(context.image, topicId)),
  }
}

function purge(
  { image, settings }: DecisionContext,
  { topicId }: PurgeTopicRequest,
  permissions: Permissions | null,
): MetadataRecord[] | ApiError {
  const entry = image.trash.get(topicId)
  if (entry === undefined || image.topics.byId.has(topicId)) return NOT_IN_TRASH
  if (!mayUseDeleted(permissions, 'Delete', entry)) return denied(`Purging a topic ${NEEDS_DELETE}`)
  if (!settings.config.deleteTopicEnable)
    return apiError(ErrorCode.TOPIC_DELETION_DISABLED, 'Topic deletion is disabled (delete.topic.enable=false).')
  return entry.state === 'purged' ? [] : [trashStateRecord(entry, { state: 'purged' })]
}

function restore(
  context: DecisionContext,
  { topicId, name, allowDataLoss }: RestoreTopicRequest,
  permissions: Permissions | null,
): MetadataRecord[] | Encodable<RestoreTopicResponse> {
  const { image, settings } = context
  const may = trashPermissions(permissions)
  if (!may('Create', name)) return denied('Restoring a topic needs the Create permission on the target name.')
  // A client repeats the request after the restore has completed, to learn the new ID.
  const restored = image.topics.byId.get(currentTopicId(image, topicId))
  if (restored?.name === name) return { ...DONE, restoredTopicId: restored.id }
  const entry = restorableTopic(image, topicId)
  if (entry === null) return NOT_IN_TRASH
  const former = entry.topic.name
  if (!mayUseDeleted(permissions, 'Delete', entry)) return denied(`Restoring a topic ${NEEDS_DELETE}`)
  if (name !== former && !(may('Read', former) && may('DescribeConfigs', former) && may('Write', name)))
    return denied(
      'Restoring a topic under another name needs the Read and DescribeConfigs permissions on its former name, and the Write permission on the new name.',
    )
  const readers = [...topicRulesOf(image.acls, 'Read', name, settings.config)]
  if (permissions !== null && !mayRestoreRecords(entry.topic.readRules, readers, permissions))
    return denied(
      `Restoring the topic could show its records to principals that could not read ${former} when it was deleted. The restore needs a principal that had the Read permission then, or the Alter permission on the cluster.`,
    )
  if (isCoordinatorTopic(name))
    return apiError(ErrorCode.INVALID_TOPIC_EXCEPTION, `A topic cannot be restored as the internal topic ${name}.`)
  const error = checkTopicName(context, name)
  if (error !== null) return error
  if (entry.restoreName === name && entry.allowDataLoss === allowDataLoss) return []
  return [trashStateRecord(entry, { state: 'restoring', attempt: entry.attempt + 1, restoreName: name, allowDataLoss })]
}

function denied(message: string): ApiError {
  return apiError(ErrorCode.TOPIC_AUTHORIZATION_FAILED, message)
}
