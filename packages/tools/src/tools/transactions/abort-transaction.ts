import { BrokerError, describeProducers, writeAbortMarker } from '@kavka/client'
import type { KafkaClient, OpenTransaction } from '@kavka/client'
import { ErrorCode, errorMessage } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import type { ParsedCommand } from '../../subcommands/parse-command.ts'
import { fail } from '../../tool.ts'
import { orFail } from './fail.ts'

/** `abort`: writes an abort marker directly, bypassing the coordinator. */
export async function abortTransaction(client: KafkaClient, command: ParsedCommand): Promise<void> {
  const transaction = await transactionToAbort(client, command)
  const { topic, partition, producerId, producerEpoch, coordinatorEpoch } = transaction
  const name =
    `AbortTransactionSpec(topicPartition=${topic}-${partition}, producerId=${producerId}, producerEpoch=${producerEpoch}, ` +
    `coordinatorEpoch=${coordinatorEpoch})`
  await orFail(
    `Failed to abort transaction ${name}`,
    writeAbortMarker(client, transaction).then((errorCode) => {
      if (errorCode !== ErrorCode.NONE)
        throw new BrokerError(
          errorCode,
          `WriteTxnMarkers request with ${name} failed ${reasonOf(errorCode, coordinatorEpoch)}`,
        )
    }),
  )
}

async function transactionToAbort(client: KafkaClient, command: ParsedCommand): Promise<OpenTransaction> {
  const topicPartition: TopicPartition = { topic: command.text('topic')!, partition: command.number('partition')! }
  const startOffset = command.number('start_offset')
  if (startOffset !== undefined) return transactionAt(client, topicPartition, startOffset)
  const producerId =
    command.number('producer_id') ??
    fail(
      'The transaction to abort must be identified either with --start-offset (for brokers on 3.0 or above) or with ' +
        '--producer-id, --producer-epoch, and --coordinator-epoch (for older brokers)',
    )
  const producerEpoch = command.number('producer_epoch') ?? fail('Missing required argument --producer-epoch')
  const coordinatorEpoch = command.number('coordinator_epoch') ?? fail('Missing required argument --coordinator-epoch')
  return { ...topicPartition, producerId, producerEpoch, coordinatorEpoch: Math.max(0, coordinatorEpoch) }
}

async function transactionAt(
  client: KafkaClient,
  topicPartition: TopicPartition,
  startOffset: number,
): Promise<OpenTransaction> {
  const name = `${topicPartition.topic}-${topicPartition.partition}`
  const [found] = await orFail(
    `Failed to validate producer state for partition ${name}`,
    describeProducers(client, [topicPartition]),
  )
  const { producerId, producerEpoch, coordinatorEpoch } =
    found!.producers.find(({ currentTxnStartOffset }) => currentTxnStartOffset === startOffset) ??
    fail(`Could not find any open transactions starting at offset ${startOffset} on partition ${name}`)
  return { ...topicPartition, producerId, producerEpoch, coordinatorEpoch: Math.max(0, coordinatorEpoch) }
}

function reasonOf(errorCode: number, coordinatorEpoch: number): string {
  switch (errorCode) {
    case ErrorCode.CLUSTER_AUTHORIZATION_FAILED:
      return 'due to cluster authorization error'
    case ErrorCode.INVALID_PRODUCER_EPOCH:
      return 'due an invalid producer epoch'
    case ErrorCode.TRANSACTION_COORDINATOR_FENCED:
      return `since the provided coordinator epoch ${coordinatorEpoch} has been fenced by the active coordinator`
    default:
      return `due to unexpected error: ${errorMessage(errorCode)}`
  }
}
