/**
 * The effective settings of a share group. They come from the group configs, restricted to the broker limits, with the
 * broker defaults as fallback.
 */
import type { MetadataImage } from '@kavka/controller'
import type { GroupConfigDefaults } from '@kavka/kernel'
import { groupSetting, hasGroupSetting } from '../../runtime/group-setting.ts'
import type { ShareSettings } from './core/share-settings.ts'

export interface ShareGroupConfig extends ShareSettings {
  /** `earliest`, `latest`, or `by_duration:` followed by a duration. */
  readonly autoOffsetReset: string
  readonly isolation: 'read_uncommitted' | 'read_committed'
  readonly mayRenew: boolean
}

export type ShareGroupDefaults = GroupConfigDefaults<
  'shareDeliveryCountLimit' | 'sharePartitionMaxRecordLocks' | 'shareRecordLockDurationMs'
>

/** The default delivery limit applies only with `inheritsLimit`, so that records are never dropped by default. */
export function shareGroupConfig(
  groupId: string,
  image: MetadataImage,
  defaults: ShareGroupDefaults,
  inheritsLimit: boolean,
): ShareGroupConfig {
  const isLimited = inheritsLimit || hasGroupSetting(image, groupId, 'shareDeliveryCountLimit')
  return {
    deliveryCountMax: isLimited ? groupSetting(image, groupId, 'shareDeliveryCountLimit', defaults) : Infinity,
    recordLocksMax: groupSetting(image, groupId, 'sharePartitionMaxRecordLocks', defaults),
    lockDurationMs: groupSetting(image, groupId, 'shareRecordLockDurationMs', defaults),
    autoOffsetReset: groupSetting(image, groupId, 'shareAutoOffsetReset', defaults),
    isolation: groupSetting(image, groupId, 'shareIsolationLevel', defaults),
    mayRenew: groupSetting(image, groupId, 'shareRenewAcknowledgeEnable', defaults),
  }
}
