/** The result of looking up a topic of a request. */
import type { MetadataImage, TopicImage } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'

export type TopicLookup =
  | { readonly kind: 'found'; readonly topic: TopicImage }
  | { readonly kind: 'refused'; readonly errorCode: number }

/** Checks permission first, so that an unauthorized client cannot learn whether the topic exists. */
export function topicByName(name: string, isAllowed: boolean, services: { image(): MetadataImage }): TopicLookup {
  if (!isAllowed) return { kind: 'refused', errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED }
  const topic = services.image().topics.byName.get(name)
  if (topic === undefined) return { kind: 'refused', errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }
  return { kind: 'found', topic }
}

/** UNKNOWN_TOPIC_OR_PARTITION for a partition that the topic does not have, else NONE. */
export function errorOfPartition(topic: TopicImage, partition: number): number {
  return topic.partitions[partition] === undefined ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.NONE
}

interface WithErrorCode {
  readonly errorCode?: number | undefined
}

/** Like `errorCodesIn`, but several times as fast, for responses that can list every partition. */
export function errorCodesOfTopics(
  topics: readonly (WithErrorCode & { readonly partitions?: readonly WithErrorCode[] | undefined })[],
): number[] {
  const codes: number[] = []
  for (const { errorCode, partitions = [] } of topics) {
    if (errorCode) codes.push(errorCode)
    for (const partition of partitions) if (partition.errorCode) codes.push(partition.errorCode)
  }
  return codes
}
