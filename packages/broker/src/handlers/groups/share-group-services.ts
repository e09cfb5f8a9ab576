/** The node services that the share group handlers need. */
import { SHARE_VERSION } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { ShareGroups } from '@kavka/coordinator'
import type { EndOffsets } from '../../inter-broker/end-offsets.ts'
import type { GroupServices } from './group-services.ts'

export interface ShareGroupServices extends GroupServices {
  readonly shareGroups: ShareGroups
  readonly endOffsets: Pick<EndOffsets, 'of'>
}

/** Whether the feature level enables share groups. If it does, all brokers can read share group records. */
export function areShareGroupsOn({ image }: Pick<GroupServices, 'image'>): boolean {
  return (image().features.get(SHARE_VERSION) ?? 0) >= 1
}

export const SHARE_GROUPS_OFF = 'Share groups are disabled. Upgrade the feature share.version of the cluster to 1.'

/** Kafka's error messages, which its clients display. */
const ERROR_MESSAGES: Readonly<Record<number, string>> = {
  [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]: 'This server does not host this topic-partition.',
  [ErrorCode.INVALID_GROUP_ID]: 'The group id is invalid.',
  [ErrorCode.GROUP_AUTHORIZATION_FAILED]: 'Group authorization failed.',
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED]: 'Topic authorization failed.',
}

export function errorWithMessage(errorCode: number): {
  readonly errorCode: number
  readonly errorMessage: string | null
} {
  return { errorCode, errorMessage: ERROR_MESSAGES[errorCode] ?? null }
}
