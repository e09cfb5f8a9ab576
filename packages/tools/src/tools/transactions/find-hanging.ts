import { describeProducers, findTransaction, listTransactions } from '@kavka/client'
import type { KafkaClient, ProducerState } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'
import { describeFromMetadata } from '../../admin/describe-topics.ts'
import type { ParsedCommand } from '../../subcommands/parse-command.ts'
import { formatTable } from '../../text/print-table.ts'
import { fail } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { orFail } from './fail.ts'

const MINUTE_MS = 60_000

interface Candidate extends TopicPartition {
  readonly producer: ProducerState
}

/**
 * `find-hanging`: finds transactions that have been open longer than the maximum timeout and are unknown to their
 * coordinator.
 */
export async function findHanging(client: KafkaClient, command: ParsedCommand, terminal: Terminal): Promise<void> {
  const [topic, partition, brokerId] = [command.text('topic'), command.number('partition'), command.number('broker_id')]
  if (topic === undefined && brokerId === undefined)
    fail('The `find-hanging` command requires either --topic or --broker-id to limit the scope of the search')
  if (partition !== undefined && topic === undefined) fail('The --partition argument requires --topic to be provided')
  const partitions =
    partition === undefined ? await partitionsOf(client, topic, brokerId) : [{ topic: topic!, partition }]
  const nowMs = Math.trunc(client.scheduler.wallMs())
  const found = await orFail(
    `Failed to describe producers for ${partitions.length} partitions on broker ${brokerId === undefined ? 'Optional.empty' : `Optional[${brokerId}]`}`,
    describeProducers(client, partitions, brokerId),
  )
  const oldestMs = nowMs - command.number('max_transaction_timeout')! * MINUTE_MS
  const candidates = found.flatMap(({ producers, ...where }) =>
    producers
      .filter(({ currentTxnStartOffset, lastTimestamp }) => currentTxnStartOffset >= 0 && lastTimestamp < oldestMs)
      .map((producer) => ({ ...where, producer })),
  )
  const hanging = candidates.length === 0 ? [] : await withoutCoordinator(client, candidates)
  const text = formatTable(hanging, {
    Topic: (one) => one.topic,
    Partition: (one) => one.partition,
    ProducerId: ({ producer }) => producer.producerId,
    ProducerEpoch: ({ producer }) => producer.producerEpoch,
    CoordinatorEpoch: ({ producer }) => producer.coordinatorEpoch,
    StartOffset: ({ producer }) => producer.currentTxnStartOffset,
    LastTimestamp: ({ producer }) => producer.lastTimestamp,
    'Duration(min)': ({ producer }) => Math.trunc((nowMs - producer.lastTimestamp) / MINUTE_MS),
  })
  terminal.out(text)
}

async function partitionsOf(
  client: KafkaClient,
  topic: string | undefined,
  brokerId: number | undefined,
): Promise<TopicPartition[]> {
  const names = topic === undefined ? await orFail('Failed to list topics', allTopics(client)) : [topic]
  const described = await orFail(`Failed to describe ${names.length} topics`, describeFromMetadata(client, names))
  return described.flatMap(({ name, partitions }) =>
    partitions
      .filter(({ replicas }) => brokerId === undefined || replicas.includes(brokerId))
      .map(({ partition }) => ({ topic: name, partition })),
  )
}

async function allTopics(client: KafkaClient): Promise<string[]> {
  return (await client.refresh('all')).topics.map(({ name }) => name!)
}

/**
 * Returns the candidates that no coordinator tracks: either the producer has no transactional ID, or its transaction
 * does not include the partition.
 */
async function withoutCoordinator(client: KafkaClient, candidates: readonly Candidate[]): Promise<Candidate[]> {
  const producerIds = [...new Set(candidates.map(({ producer }) => producer.producerId))]
  const listed = await orFail(
    `Failed to list transactions for ${producerIds.length} producers`,
    listTransactions(client, { producerIdFilters: producerIds }),
  )
  const described = new Map(
    await orFail(
      `Failed to describe ${listed.length} transactions`,
      Promise.all(
        listed.map(
          async ({ producerId, transactionalId }) =>
            [producerId, await findTransaction(client, transactionalId)] as const,
        ),
      ),
    ),
  )
  return candidates.filter(
    ({ topic, partition, producer }) =>
      described
        .get(producer.producerId)
        ?.partitions.some((one) => one.topic === topic && one.partition === partition) !== true,
  )
}
