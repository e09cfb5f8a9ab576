/**
 * Decides whether a dead-letter queue (DLQ) may receive the content of a record. A group can subscribe to any topic
 * later, so the controller stores the principal that configured the copies, and brokers check it on each write.
 *
 * The principal is a config of a resource type that no API reads or writes. Clients and cluster links therefore never
 * copy it, and earlier releases keep it in their snapshots.
 */
import { groupConfigValue } from '@kavka/kernel'
import { ConfigResourceType } from '@kavka/protocol'
import { authorizerOf, permissionsOf } from '../access/permissions.ts'
import type { AccessConfig } from '../access/permissions.ts'
import { mayMoveRecords } from '../access/record-moves.ts'
import { topicRulesOf } from '../access/topic-rules.ts'
import type { Requester } from '../acls/standard-authorizer.ts'
import type { DecisionContext, Overrides } from '../decision.ts'
import { resourceKey } from '../image.ts'
import type { MetadataImage } from '../image.ts'
import type { ConfigRecord } from '../records.ts'
import { COPY_ENABLE, TOPIC_NAME } from './dead-letter-access.ts'

/** Names the DLQ topic, because a controller of an earlier release can change that topic and keep the owner. */
interface CopyOwner extends Requester {
  readonly deadLetterTopic: string
}

const resourceType = ConfigResourceType.BROKER_LOGGER
const PREFIX = 'dead-letter-copies/'
const OWNER = 'owner'

export interface DeadLetterCopy {
  readonly groupId: string
  readonly sourceTopic: string
  readonly deadLetterTopic: string
}

export function mayCopyDeadLetters(image: MetadataImage, config: AccessConfig, copy: DeadLetterCopy): boolean {
  const authorizer = authorizerOf(config)
  if (authorizer === null) return true
  const { acls } = image
  const stored = storedOwner(image, copy.groupId)
  const owner = stored === null ? null : (JSON.parse(stored) as CopyOwner)
  return mayMoveRecords(
    [...topicRulesOf(acls, 'Read', copy.sourceTopic, config)],
    [...topicRulesOf(acls, 'Read', copy.deadLetterTopic, config)],
    owner?.deadLetterTopic === copy.deadLetterTopic ? permissionsOf(authorizer, acls, owner) : null,
  )
}

/**
 * A request that names a DLQ setting takes the ownership, even if it repeats the value. `after` is its result. Copies
 * that are enabled only by default have no owner, so they never give a record an additional reader.
 */
export function copyOwnerRecords(
  { image, requester }: DecisionContext,
  groupId: string,
  named: readonly { readonly name: string }[],
  after: Overrides,
): ConfigRecord[] {
  const deadLetterTopic = groupConfigValue('deadLetterTopicName', after, {})
  const copies =
    deadLetterTopic !== '' && after.has(COPY_ENABLE) && groupConfigValue('deadLetterCopyRecordEnable', after, {})
  if (copies && !named.some(({ name }) => name === TOPIC_NAME || name === COPY_ENABLE)) return []
  const owner: CopyOwner | null = copies && requester !== undefined ? { ...requester, deadLetterTopic } : null
  const value = owner && JSON.stringify(owner)
  if (value === storedOwner(image, groupId)) return []
  return [{ kind: 'config', resourceType, resourceName: PREFIX + groupId, name: OWNER, value }]
}

export function isCopyOwner(setting: { readonly resourceType: number; readonly resourceName: string }): boolean {
  return setting.resourceType === resourceType && setting.resourceName.startsWith(PREFIX)
}

function storedOwner({ configs }: MetadataImage, groupId: string): string | null {
  return configs.get(resourceKey(resourceType, PREFIX + groupId))?.get(OWNER) ?? null
}
