/** Creates, expands and deletes topics. */
import {
  DeadlineError,
  deleteTopicsRequest,
  RequestTimeoutError,
  throwFirstError,
  throwUnlessNone,
} from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { ErrorCode, errorCodesIn, errorRow } from '@kavka/protocol'
import { checkObject } from '../base/options.ts'
import { KafkaJSAggregateError, KafkaJSCreateTopicError, KafkaJSTimeout } from '../errors/kafkajs-errors.ts'
import { protocolError } from '../errors/translate-error.ts'
import type { Admin, ITopicConfig } from '../types/admin.ts'
import { checkDistinct, integerOf, listOf, nonEmptyListOf, textOf, timeoutOf } from './admin-arguments.ts'
import { configEntryOf } from './configs.ts'

const BROKER_DEFAULT = -1
const LEADER_POLL_MS = 50

export async function createTopics(
  client: KafkaClient,
  options: Parameters<Admin['createTopics']>[0],
): Promise<boolean> {
  checkObject('createTopics', options)
  const topics = listOf('topics', options.topics, newTopicOf)
  const names = topics.map(({ name }) => name)
  checkDistinct('topics', names)
  const request = { topics, timeoutMs: timeoutOf(options.timeout), validateOnly: Boolean(options.validateOnly) }
  const response = await client.toController('CreateTopics', request).catch(unwrapTimeout)
  const errors = response.topics
    .filter(({ errorCode }) => errorCode !== ErrorCode.NONE)
    .map(
      ({ name, errorCode, errorMessage }) => new KafkaJSCreateTopicError(protocolError(errorCode, errorMessage), name),
    )
  if (errors.some(({ code }) => code !== ErrorCode.TOPIC_ALREADY_EXISTS))
    throw new KafkaJSAggregateError(`Topic creation errors: ${errors.map(({ message }) => message).join('; ')}`, errors)
  const created = response.topics.filter(({ errorCode }) => errorCode === ErrorCode.NONE).map(({ name }) => name)
  if ((options.waitForLeaders ?? true) && !request.validateOnly)
    await waitForLeaders(client, created, Math.max(request.timeoutMs, client.config.requestTimeoutMs))
  return errors.length === 0
}

function newTopicOf(path: string, config: ITopicConfig) {
  checkObject(path, config)
  const countOf = (key: 'numPartitions' | 'replicationFactor'): number =>
    integerOf(`${path}.${key}`, config[key] ?? BROKER_DEFAULT, BROKER_DEFAULT)
  return {
    name: textOf(`${path}.topic`, config.topic),
    numPartitions: countOf('numPartitions'),
    replicationFactor: countOf('replicationFactor'),
    assignments: listOf(`${path}.replicaAssignment`, config.replicaAssignment ?? [], (at, { partition, replicas }) => ({
      partitionIndex: integerOf(`${at}.partition`, partition),
      brokerIds: listOf(`${at}.replicas`, replicas, integerOf),
    })),
    configs: listOf(`${path}.configEntries`, config.configEntries ?? [], configEntryOf),
  }
}

/** A broker learns of a new topic some time after the controller has responded. */
async function waitForLeaders(client: KafkaClient, names: readonly string[], timeoutMs: number): Promise<void> {
  const deadlineMs = client.scheduler.monotonicMs() + timeoutMs
  for (let waiting = names; waiting.length > 0;) {
    const { topics } = await client.refresh(waiting)
    for (const { errorCode } of topics) if (!errorRow(errorCode).retriable) throwUnlessNone(errorCode)
    waiting = topics
      .filter(({ partitions }) => partitions.length === 0 || partitions.some(({ leaderId }) => leaderId < 0))
      .map(({ name }) => name!)
    if (waiting.length === 0) return
    if (client.scheduler.monotonicMs() >= deadlineMs)
      throw new KafkaJSTimeout(`Timed out after ${timeoutMs} ms waiting for the leaders of ${waiting.join(', ')}`)
    await client.pause(LEADER_POLL_MS)
  }
}

export async function createPartitions(
  client: KafkaClient,
  options: Parameters<Admin['createPartitions']>[0],
): Promise<boolean> {
  checkObject('createPartitions', options)
  const topics = nonEmptyListOf('topicPartitions', options.topicPartitions, (path, config) => {
    checkObject(path, config)
    const assignments = listOf(`${path}.assignments`, config.assignments ?? [], (at, brokerIds) => ({
      brokerIds: listOf(at, brokerIds, integerOf),
    }))
    return {
      name: textOf(`${path}.topic`, config.topic),
      count: integerOf(`${path}.count`, config.count),
      assignments: assignments.length === 0 ? null : assignments,
    }
  })
  const names = topics.map(({ name }) => name)
  checkDistinct('topicPartitions', names)
  const request = { topics, timeoutMs: timeoutOf(options.timeout), validateOnly: Boolean(options.validateOnly) }
  throwFirstError((await client.toController('CreatePartitions', request).catch(unwrapTimeout)).results)
  return true
}

export async function deleteTopics(client: KafkaClient, options: Parameters<Admin['deleteTopics']>[0]): Promise<void> {
  checkObject('deleteTopics', options)
  const names = [...new Set(listOf('topics', options.topics, textOf))]
  const request = deleteTopicsRequest(names, timeoutOf(options.timeout))
  await client
    .toController('DeleteTopics', request, { errorOf: (response) => errorCodesIn(response)[0] ?? ErrorCode.NONE })
    .catch(unwrapTimeout)
  for (const name of names) client.cluster.forgetTopic(name)
}

/** kafkajs does not retry these requests after a timeout, so applications expect the timeout's own error class. */
function unwrapTimeout(error: unknown): never {
  throw error instanceof DeadlineError && error.cause instanceof RequestTimeoutError ? error.cause : error
}
