/** The first stage of Produce. It authorizes each topic and validates each batch without reading its records. */
import { deliveryDelayMs } from '@kavka/coordinator'
import { failure } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import { ErrorCode, isInternalTopic, REST_PROXY_STATE_TOPIC } from '@kavka/protocol'
import type { TopicImage } from '@kavka/controller'
import { topicSchemaRules } from '../../schema-validation/schema-validation.ts'
import { checkClientBatch } from './client-batch.ts'
import type { BatchRejection } from './client-batch.ts'
import { deliveryAfterRetention } from './delivery-after-retention.ts'
import type { ProduceState, TopicRequest } from './produce-state.ts'

/** The client ID with which Kafka's own admin tools may write to internal topics. */
const ADMIN_CLIENT_ID = '__admin_client'

/** Fills `rejections`, `entries` and `unvalidated`, unless that was done while the request waited at the gate. */
export function checkPartitions(produce: ProduceState): void {
  const { request, rejections, entries, services } = produce
  if (rejections.length > 0) return
  for (const topic of request.topicData) {
    const found = produce.find(topic)
    const name = found?.name ?? topic.name
    const topicId = produce.usesTopicIds ? topic.topicId : null
    const rejection = topicRejection(produce, name, found !== undefined)
    const rules = rejection === null ? topicSchemaRules(name, services.image()) : null
    const delayMs = rejection === null ? deliveryDelayMs(name, services.image()) : null
    for (const partition of topic.partitionData) {
      const checked = rejection === null ? checkBatch(produce, found!, partition, delayMs) : failure(rejection)
      rejections.push(checked.ok ? null : checked.error)
      if (!checked.ok) continue
      const entry = { topicPartition: { topic: name, partition: partition.index }, topicId, records: checked.value }
      entries.push(entry)
      if (rules !== null) (produce.unvalidated ??= []).push({ entry, rules, at: rejections.length - 1 })
    }
  }
}

function topicRejection(produce: ProduceState, name: string, exists: boolean): BatchRejection | null {
  const { context, may } = produce
  if (!exists && produce.usesTopicIds) return coded(ErrorCode.UNKNOWN_TOPIC_ID)
  if (!may('Write Topic', name)) return coded(ErrorCode.TOPIC_AUTHORIZATION_FAILED)
  if (!exists) return coded(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  if (isInternalTopic(name) && context.clientId !== ADMIN_CLIENT_ID) return coded(ErrorCode.INVALID_TOPIC_EXCEPTION)
  // A forged record would move the positions of another user's consumer instance.
  if (name === REST_PROXY_STATE_TOPIC && context.principal.type !== 'Node' && !context.isFromBroker)
    return { errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION, message: `Only brokers can write to the topic ${name}` }
  return null
}

function checkBatch(
  { request, context, services }: ProduceState,
  { name, partitions }: TopicImage,
  { index, records }: TopicRequest['partitionData'][number],
  delayMs: number | null,
): Result<Buffer, BatchRejection> {
  if (index < 0 || index >= partitions.length) return failure(coded(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION))
  const checked = checkClientBatch(records, context.apiVersion, request.transactionalId)
  if (!checked.ok || delayMs === null) return checked
  const config = services.replicas.partition({ topic: name, partition: index })?.log.config
  const rejection =
    config === undefined ? null : deliveryAfterRetention(checked.value, delayMs, config, services.scheduler.wallMs())
  return rejection === null ? checked : failure(rejection)
}

function coded(errorCode: number): BatchRejection {
  return { errorCode, message: null }
}
