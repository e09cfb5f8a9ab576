/** Serves CheckBucket, the request of `kavka bucket check` and `kavka bucket adopt`. */
import { BACKUP_POSITION, oldestTierManifest, PointCheck, reportLosses } from '@kavka/backup'
import type { Backup } from '@kavka/backup'
import { CLUSTER } from '@kavka/broker'
import type { BrokerServices, ExtensionHandler } from '@kavka/broker'
import { failure, success } from '@kavka/kernel'
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { CheckBucketRequest, CheckBucketResponse, Encodable, Uuid } from '@kavka/protocol'
import { checkBucket, isLost, tieredTopics } from '@kavka/tiering'
import type { Tiering } from '@kavka/tiering'

const CATCH_UP_ATTEMPTS = 5

export const checkBucketHandler = (tiering: Tiering, backup: Backup): ExtensionHandler<'CheckBucket'> => ({
  apiKey: ApiKey.CheckBucket,
  versions: [0, 1],
  access: {
    needs: ({ topic, deleteOrphans, adopt }) => [
      [deleteOrphans || adopt ? 'Alter Cluster' : 'Describe Cluster', CLUSTER],
      ...(topic === null ? [] : [['Describe Topic', topic] as const]),
    ],
    refused: (errorCode) => ({ errorCode }),
  },
  async handle(request, _context, services, may) {
    const body = await respond(request, services, { tiering, backup }, (topic) => may('Describe Topic', topic))
    const faults = (body.faults ?? []) as CheckBucketResponse['faults']
    if (faults.length > 0) reportLosses(backup.context, faults)
    return { kind: 'response', body }
  },
})

async function respond(
  request: CheckBucketRequest,
  services: BrokerServices,
  { tiering, backup }: { readonly tiering: Tiering; readonly backup: Backup },
  isVisible: (topic: string) => boolean,
): Promise<Encodable<CheckBucketResponse>> {
  const { nodeId, config, logger } = services
  const bucket = config.kavkaBucketUrl?.url
  if (bucket === undefined)
    return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: `Broker ${nodeId} has no bucket (kavka.bucket.url)` }
  const { identity } = tiering.context
  const identified = await (request.adopt ? identity.adopt() : identity.check('read'))
  if (!identified.ok) return { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, errorMessage: identified.error.message }
  if (request.adopt) return { bucket }
  if (request.from?.tierId === BACKUP_POSITION.tierId) {
    const isWanted = (topic: string): boolean => (request.topic ?? topic) === topic && isVisible(topic)
    const point = await new PointCheck(backup.context, request.verify).run(request.from, isWanted)
    if (!point.ok && isLost(point.error)) reportLosses(backup.context, [])
    return point.ok
      ? { ...point.value, bucket }
      : { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, errorMessage: point.error.message }
  }
  const hasBackup = services.image().backup.current !== null
  const isBackedUp = hasBackup && services.image().topics.byName.has(request.topic ?? '')
  const all = tieredTopics(services.image()).filter(({ topic }) => (request.topic ?? topic) === topic)
  if (request.topic !== null && request.from === null && all.length === 0 && !isBackedUp)
    return {
      errorCode: ErrorCode.INVALID_REQUEST,
      errorMessage: `Topic ${request.topic} does not exist or is not tiered`,
    }
  const visible = all.filter(({ topic }) => isVisible(topic))
  const ports = {
    ...tiering.context,
    catchUp: () => catchUp(services),
    oldestManifest: (tierId: Uuid, partition: number) => oldestTierManifest(backup.context, tierId, partition),
  }
  const checked = await checkBucket(ports, request, visible)
  if (!checked.ok) return { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, errorMessage: checked.error.message }
  const { length: objects } = checked.value.orphans
  if (request.deleteOrphans && objects > 0)
    logger.info({ event: 'orphans-deleted', objects }, `Deleted ${objects} orphaned objects from the bucket`)
  const next = checked.value.next ?? (hasBackup ? BACKUP_POSITION : null)
  return { ...checked.value, next, bucket, hiddenTopics: request.from === null ? all.length - visible.length : 0 }
}

async function catchUp({ metadata, nodeId }: BrokerServices) {
  for (let attempt = 0; attempt < CATCH_UP_ATTEMPTS; attempt++)
    if ((await metadata.catchUp()) === 'current') return success(undefined)
  const message = `Broker ${nodeId} cannot confirm with the active controller that its metadata is fresh. Run \`kavka cluster health\``
  return failure({ kind: 'unavailable', message } as const)
}
