/** Validates the dynamic settings of the backup. */
import { ErrorCode } from '@kavka/protocol'
import { apiError } from '../decision.ts'
import type { ApiError, DecisionContext, Overrides } from '../decision.ts'
import type { MetadataImage } from '../image.ts'
import { BUCKET_FEATURE, isTrue } from '../tiers/tier-settings.ts'

const BACKUP_ENABLE = 'kavka.backup.enable'

/** Returns the reason why this cluster cannot have a backup, or null. */
export function obstacleToBackup(image: MetadataImage): string | null {
  const without = image.brokers.values().find(({ features }) => !features.has(BUCKET_FEATURE.name))
  return without === undefined ? null : `Broker ${without.id} has no bucket; set kavka.bucket.url on every broker.`
}

/** Checks a broker resource's overrides before they are written. */
export function checkBackupSettings(
  { image }: DecisionContext,
  broker: string,
  before: Overrides,
  after: Overrides,
): ApiError | null {
  const own = broker === '' ? undefined : after.keys().find((name) => name.startsWith('kavka.backup.'))
  if (own !== undefined)
    return apiError(ErrorCode.INVALID_CONFIG, `Cannot set ${own} on broker ${broker}: set it for the whole cluster.`)
  const isEnabling = isTrue(after.get(BACKUP_ENABLE)) && !isTrue(before.get(BACKUP_ENABLE))
  const obstacle = isEnabling ? obstacleToBackup(image) : null
  return obstacle === null ? null : apiError(ErrorCode.INVALID_CONFIG, `Cannot set ${BACKUP_ENABLE}=true. ${obstacle}`)
}
