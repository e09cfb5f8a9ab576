/** Serves RestoreBackup: it checks and holds the point, and has the controller create its settings and topics. */
import { brokerConfigKeys, parseBucketUrl, success } from '@kavka/kernel'
import {
  clusterOverrides,
  grownReplicas,
  pointsOf,
  reservedSchemaIds,
  RESTORE_LOSSES_MAX,
  wholeClusterRestore,
} from '@kavka/controller'
import { ConfigResourceType, ErrorCode, TRANSACTION_STATE_TOPIC } from '@kavka/protocol'
import type {
  RestoreBackupRequest,
  RestoreBackupResponse,
  RestoreRecord,
  StartRestoreRequest,
  StartRestoreRequestTopic,
} from '@kavka/protocol'
import { sizeOf } from '@kavka/tiering'
import { askController, DONE, problem, updateRestore } from '../backup-context.ts'
import type { BackupContext, Work } from '../backup-context.ts'
import { holderOf, placeHold, releaseHold } from '../stored/holds.ts'
import type { PointContent } from '../stored/point-content.ts'
import { StoredBackup } from '../stored/stored-backup.ts'
import { gapsAfter, schemaIdGap } from './gaps.ts'
import { choosePoint, listBackups, readSummary, timeOf } from './point-choice.ts'
import { chooseTopics, inRequests, planTopics } from './restore-plan.ts'
import { intactPoint } from './intact-point.ts'
import type { IntactPoint } from './intact-point.ts'
import { isLostObject } from './restore-losses.ts'

type Restore = Omit<RestoreRecord, 'state'>
export type BegunRestore = Omit<RestoreBackupResponse, 'throttleTimeMs' | 'errorCode' | 'errorMessage'>

export async function beginRestore(context: BackupContext, request: RestoreBackupRequest): Work<BegunRestore> {
  const chosen = await chooseRestore(context, request)
  if (!chosen.ok) return chosen
  const stored = new StoredBackup(context.bucketAt(chosen.value.url), chosen.value.backupId)
  const allowsDataLoss = chosen.value.allowsDataLoss || request.allowDataLoss
  const read = await readPoint(context, stored, { ...chosen.value, allowsDataLoss }, request)
  if (!read.ok) return read
  const { point, losses } = read.value
  const restore = { ...chosen.value, allowsDataLoss, losses: losses.slice(0, RESTORE_LOSSES_MAX) }
  if (
    restore.isWholeCluster &&
    point.acls.length > 0 &&
    !request.skipAcls &&
    context.config().authorizerClassName === ''
  )
    return problem(
      'The restore point has ACLs, but this cluster would not enforce them. Set authorizer.class.name on every node, or add --skip-acls to let every client access the restored topics',
      ErrorCode.SECURITY_DISABLED,
    )
  const replicasMax = Math.max(1, grownReplicas(context.image(), [], context.image().brokers.size, {}).length)
  const gaps = gapsAfter(context.calendar.wallMs() - restore.timeMs)
  const topics = planTopics(point, request, { url: restore.url, replicasMax, gaps })
  if (!topics.ok) return topics
  const config = context.config()
  const { ceiling } = reservedSchemaIds(context.image(), config.kavkaSchemaRegistryReservedIds)
  const { others, reservation } = schemaIdGap(point.settings, ceiling, gaps.schemaIds)
  const hasSchemas =
    (restore.isWholeCluster && config.kavkaSchemaRegistryEnable) ||
    topics.value.some(({ name }) => name === config.kavkaSchemaRegistryTopic)
  const settings = [...(restore.isWholeCluster ? others : []), ...(hasSchemas ? [reservation] : [])]
  const requests = requestsOf(
    context,
    restore,
    { ...point, settings, acls: request.skipAcls ? [] : point.acls },
    topics.value,
  )
  const valid = await sendAll(
    context,
    requests.map((one) => ({ ...one, validateOnly: true })),
  )
  const created = valid.ok && !request.validateOnly ? await create(context, stored, restore, requests) : valid
  if (!created.ok) return created
  const retentionGraceMs = config.kavkaRestoreRetentionGraceMs
  const downloadBytesPerSecond = downloadLimitOf(context, settings)
  return success({
    ...restore,
    ...describePlan(point, topics.value, restore),
    losses,
    retentionGraceMs,
    downloadBytesPerSecond,
  })
}

/** A restored setting takes precedence over the properties files, but not over a dynamic setting of this cluster. */
function downloadLimitOf({ image, config }: BackupContext, restored: PointContent['settings']): number {
  const { name } = brokerConfigKeys.remoteLogManagerFetchMaxBytesPerSecond
  const brought = restored.find((one) => one.resourceType === ConfigResourceType.BROKER && one.name === name)
  const limit =
    brought === undefined || clusterOverrides(image()).has(name)
      ? config().remoteLogManagerFetchMaxBytesPerSecond
      : Number(brought.value)
  return limit < Number.MAX_SAFE_INTEGER ? limit : -1
}

/** A restore that is running was checked at its start, and its leaders report what has been lost since. */
async function readPoint(
  context: BackupContext,
  stored: StoredBackup,
  restore: Restore,
  request: RestoreBackupRequest,
): Work<IntactPoint> {
  const summary = await readSummary(stored.bucket, restore)
  const read = summary.ok ? await stored.point(summary.value) : summary
  if (!read.ok && isLostObject(read.error))
    return problem(
      `${read.error.message}. This point cannot be restored; select an earlier one with --at`,
      ErrorCode.KAFKA_STORAGE_ERROR,
    )
  if (!read.ok) return read
  const chosen = chooseTopics(read.value, request)
  if (!chosen.ok) return chosen
  const { state = 'creating' } = context.image().restores.byId.get(restore.restoreId) ?? {}
  if (state !== 'creating') return success({ point: read.value, losses: restore.losses })
  const names = new Map(chosen.value.map(([{ topicId }, name]) => [topicId, name]))
  return intactPoint(context, stored, read.value, { ...restore, names })
}

function describePlan(
  point: PointContent,
  topics: readonly StartRestoreRequestTopic[],
  { isWholeCluster }: Restore,
): Pick<BegunRestore, 'clusterId' | 'topics' | 'stale' | 'excludedTopics'> {
  const sources = new Map([...point.topics, point.transactionLog ?? []].flat().map((one) => [one.topicId, one]))
  const names = new Set(topics.map(({ sourceTopicId }) => sources.get(sourceTopicId)!.name))
  const stale = (point.stalePartitions ?? []).filter(
    ({ topic }) => names.has(topic) || topic === TRANSACTION_STATE_TOPIC,
  )
  return {
    clusterId: point.clusterId,
    topics: topics.map(({ name, partitions, replicationFactor, sourceTopicId }) => ({
      name,
      partitions: partitions.length,
      replicas: replicationFactor,
      backupReplicas: sources.get(sourceTopicId)!.replicationFactor,
      sizeBytes: sizeOf(partitions),
      tieredBytes: sizeOf(partitions.flatMap(({ tier }) => tier ?? [])),
    })),
    stale: stale.length === 0 ? null : { count: stale.length, partitions: stale },
    excludedTopics: isWholeCluster ? (point.excludedTopics ?? []) : [],
  }
}

/** A repeated command continues the restore of the whole cluster with its point, even if the source has a newer one. */
async function chooseRestore(context: BackupContext, request: RestoreBackupRequest): Work<Restore> {
  const { restoreId, from, backupId, atMs, readOnly: isReadOnly } = request
  const image = context.image()
  const isWholeCluster = request.topics.length === 0
  const repeated = image.restores.byId.get(restoreId)
  if (repeated !== undefined) return success(repeated)
  const url = from ?? context.config().kavkaBucketUrl?.url
  if (url === undefined)
    return problem(`Broker ${context.nodeId} has no bucket (kavka.bucket.url). Name one with --from`)
  const location = parseBucketUrl(url)
  if (!location.ok) return problem(`Invalid bucket URL: ${location.error}`)
  const own = image.backup.current
  const ownPoints = own?.state === 'active' ? pointsOf(own).filter(({ isComplete }) => isComplete) : []
  const backups =
    from === null && backupId === null && !isWholeCluster && ownPoints.length > 0
      ? success(new Map([[own!.backupId, ownPoints.map((one) => ({ ...one, backupId: own!.backupId }))]]))
      : await listBackups(context.bucketAt(url))
  if (!backups.ok) return backups
  if (isWholeCluster && own !== null && backups.value.size > 1) backups.value.delete(own.backupId)
  const point = choosePoint(backups.value, { url, backupId, atMs })
  if (!point.ok) return point
  const { sequence, timeMs } = point.value
  const begun = isWholeCluster ? wholeClusterRestore(image) : null
  if (begun === null)
    return success({
      restoreId,
      url,
      backupId: point.value.backupId,
      sequence,
      timeMs,
      isWholeCluster,
      isReadOnly,
      allowsDataLoss: false,
      losses: [],
    })
  const isSame = begun.backupId === point.value.backupId && (atMs < 0 || begun.sequence === sequence)
  if (isSame && begun.isReadOnly === isReadOnly && begun.state !== 'complete') return success(begun)
  return problem(
    `This cluster was already restored${begun.isReadOnly ? ' read-only' : ''} from the point ${timeOf(begun)} of backup ${begun.backupId}. Use empty nodes for another restore of the whole cluster, or --topic for single topics`,
  )
}

/** The ACLs precede the topics. Single topics are created in one request, so their restore is never half created. */
function requestsOf(
  { image }: BackupContext,
  restore: Restore,
  point: PointContent,
  topics: readonly StartRestoreRequestTopic[],
): StartRestoreRequest[] {
  const nextProducerId = restore.backupId === image().backup.current?.backupId ? -1 : point.nextProducerId
  const empty = {
    ...restore,
    isLast: false,
    validateOnly: false,
    nextProducerId,
    records: [],
    settings: [],
    topics: [],
  }
  if (!restore.isWholeCluster) return [{ ...empty, settings: point.settings, topics, isLast: true }]
  const records = [...point.acls, ...point.users, ...point.quotas].map((text) => ({
    bytes: Buffer.from(text, 'base64'),
  }))
  return [
    { ...empty, records, settings: point.settings },
    ...inRequests(topics).map((some, index, all) => ({ ...empty, topics: some, isLast: index === all.length - 1 })),
  ]
}

async function create(
  context: BackupContext,
  stored: StoredBackup,
  restore: Restore,
  requests: readonly StartRestoreRequest[],
): Work {
  const { restoreId, sequence, isReadOnly } = restore
  const stateOf = (): string | undefined => context.image().restores.byId.get(restoreId)?.state
  if ((stateOf() ?? 'creating') !== 'creating')
    return restore.allowsDataLoss ? updateRestore(context, { action: 'allow-data-loss', restoreId }) : DONE
  if (isReadOnly) return sendAll(context, requests)
  const held = await placeHold(stored, sequence, holderOf(context, restoreId))
  if (!held.ok && held.error.errorCode === undefined)
    return problem(
      `Cannot protect the restore point from expiry: ${held.error.message}. A restore with --read-only needs no write`,
      ErrorCode.KAFKA_STORAGE_ERROR,
    )
  const kept = held.ok ? await readSummary(stored.bucket, restore) : held
  const created = kept.ok ? await sendAll(context, requests) : kept
  if (!created.ok && created.error.errorCode !== ErrorCode.REQUEST_TIMED_OUT && stateOf() === undefined)
    await releaseHold(stored, sequence, restoreId)
  return created
}

async function sendAll(context: BackupContext, requests: readonly StartRestoreRequest[]): Work {
  for (const request of requests) {
    const sent = await askController(context, 'StartRestore', request)
    if (!sent.ok) return sent
  }
  return DONE
}
