/** Resolves and validates a group's dead-letter queue (DLQ) topic (KIP-1191). */
import type { BrokerConfig } from '@kavka/kernel'
import { resourceKey } from '@kavka/controller'
import type { AccessConfig, MetadataImage, TopicImage } from '@kavka/controller'
import { ConfigResourceType } from '@kavka/protocol'
import { groupSetting } from '../../../runtime/group-setting.ts'

export type DeadLetterDefaults = AccessConfig &
  Pick<
    BrokerConfig,
    | 'errorsDeadletterqueueTopicNamePrefix'
    | 'errorsDeadletterqueueAutoCreateTopicsEnable'
    | 'logCleanupPolicy'
    | 'socketRequestMaxBytes'
  >

export type DeadLetterTopic =
  | { readonly kind: 'topic'; readonly topic: TopicImage }
  | { readonly kind: 'missing'; readonly name: string }
  /** The topic cannot be used until the configuration is changed. */
  | { readonly kind: 'refused'; readonly reason: string }

/** Returns an empty string if the group has no DLQ topic. */
export function deadLetterTopicName(groupId: string, image: MetadataImage): string {
  return groupSetting(image, groupId, 'deadLetterTopicName', {})
}

/** Whether DLQ records copy the source record. Otherwise they only reference it. */
export function copiesRecords(groupId: string, image: MetadataImage): boolean {
  return groupSetting(image, groupId, 'deadLetterCopyRecordEnable', {})
}

export function isCompacted(topic: string, image: MetadataImage, defaults: DeadLetterDefaults): boolean {
  const policy =
    image.configs.get(resourceKey(ConfigResourceType.TOPIC, topic))?.get('cleanup.policy') ?? defaults.logCleanupPolicy
  return policy.includes('compact')
}

export function deadLetterTopicOf(
  groupId: string,
  image: MetadataImage,
  defaults: DeadLetterDefaults,
): DeadLetterTopic {
  const name = deadLetterTopicName(groupId, image)
  const prefix = defaults.errorsDeadletterqueueTopicNamePrefix
  if (name.startsWith('__')) return { kind: 'refused', reason: 'the name of a DLQ topic must not start with __' }
  if (!name.startsWith(prefix))
    return { kind: 'refused', reason: `errors.deadletterqueue.topic.name.prefix requires the prefix ${prefix}` }
  const topic = image.topics.byName.get(name)
  if (topic === undefined) {
    return defaults.errorsDeadletterqueueAutoCreateTopicsEnable
      ? { kind: 'missing', name }
      : { kind: 'refused', reason: 'the topic does not exist' }
  }
  const isAllowed =
    image.configs
      .get(resourceKey(ConfigResourceType.TOPIC, name))
      ?.get('errors.deadletterqueue.group.enable')
      ?.trim()
      .toLowerCase() === 'true'
  return isAllowed
    ? { kind: 'topic', topic }
    : { kind: 'refused', reason: 'errors.deadletterqueue.group.enable is not true on the topic' }
}
