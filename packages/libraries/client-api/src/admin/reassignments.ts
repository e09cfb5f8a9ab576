/** Starts and lists partition reassignments. */
import type { KafkaClient } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'
import { checkObject } from '../base/options.ts'
import { KafkaJSAggregateError, KafkaJSAlterPartitionReassignmentsError } from '../errors/kafkajs-errors.ts'
import { protocolError } from '../errors/translate-error.ts'
import type { Admin, ListPartitionReassignmentsResponse } from '../types/admin.ts'
import { checkDistinct, integerOf, listOf, textOf, timeoutOf } from './admin-arguments.ts'

export async function alterPartitionReassignments(
  client: KafkaClient,
  options: Parameters<Admin['alterPartitionReassignments']>[0],
): Promise<void> {
  checkObject('alterPartitionReassignments', options)
  const topics = listOf('topics', options.topics, (path, { topic, partitionAssignment }) => ({
    name: textOf(`${path}.topic`, topic),
    partitions: listOf(`${path}.partitionAssignment`, partitionAssignment, (at, { partition, replicas }) => ({
      partitionIndex: integerOf(`${at}.partition`, partition),
      replicas: listOf(`${at}.replicas`, replicas, integerOf),
    })),
  }))
  const names = topics.map(({ name }) => name)
  checkDistinct('topics', names)
  const request = { topics, timeoutMs: timeoutOf(options.timeout) }
  const { responses } = await client.toController('AlterPartitionReassignments', request)
  const errors = responses.flatMap(({ name, partitions }) =>
    partitions
      .filter(({ errorCode }) => errorCode !== ErrorCode.NONE)
      .map(({ partitionIndex, errorCode, errorMessage }) => {
        return new KafkaJSAlterPartitionReassignmentsError(protocolError(errorCode, errorMessage), name, partitionIndex)
      }),
  )
  if (errors.length === 0) return
  const reasons = errors.map(({ message }) => message).join('; ')
  throw new KafkaJSAggregateError(`Errors altering partition reassignments: ${reasons}`, errors)
}

export async function listPartitionReassignments(
  client: KafkaClient,
  options: Parameters<Admin['listPartitionReassignments']>[0] = {},
): Promise<ListPartitionReassignmentsResponse> {
  checkObject('listPartitionReassignments', options)
  const wanted = listOf('topics', options.topics ?? [], (path, { topic, partitions }) => ({
    name: textOf(`${path}.topic`, topic),
    partitionIndexes: listOf(`${path}.partitions`, partitions, integerOf),
  }))
  const request = { topics: wanted.length === 0 ? null : wanted, timeoutMs: timeoutOf(options.timeout) }
  const { topics } = await client.toController('ListPartitionReassignments', request)
  // kafkajs declares `topic` and `partitionIndex`, but returns `name` and `partition`.
  return {
    topics: topics.map(({ name, partitions }) => ({
      name,
      topic: name,
      partitions: partitions.map(({ partitionIndex, replicas, addingReplicas, removingReplicas }) => ({
        partition: partitionIndex,
        partitionIndex,
        replicas: [...replicas],
        addingReplicas: [...addingReplicas],
        removingReplicas: [...removingReplicas],
      })),
    })),
  }
}
