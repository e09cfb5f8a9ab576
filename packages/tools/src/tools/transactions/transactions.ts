import { existsSync } from 'node:fs'
import { describeProducers, describeTransaction, listTransactions, terminateTransaction } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { withClient } from '../../connection/with-client.ts'
import type { ParsedCommand } from '../../subcommands/parse-command.ts'
import { readCommand } from '../../subcommands/read-command.ts'
import { inHashOrder, topicPartitionHash } from '../../text/java-hash-order.ts'
import { formatTable } from '../../text/print-table.ts'
import { fail } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { abortTransaction } from './abort-transaction.ts'
import { orFail } from './fail.ts'
import { findHanging } from './find-hanging.ts'
import { transactionsCommands } from './options.ts'

/** Kafka's tool exits with 1 after printing its help. */
const HELP_EXIT_CODE = 1

const commands: Readonly<
  Record<string, (client: KafkaClient, command: ParsedCommand, terminal: Terminal) => Promise<void>>
> = {
  list: printTransactions,
  describe: printTransaction,
  'describe-producers': printProducers,
  abort: abortTransaction,
  'find-hanging': findHanging,
  forceTerminateTransaction: terminate,
}

/** `kafka-transactions`: lists and describes transactions, and finds and aborts hanging ones. */
export async function transactions(args: readonly string[], terminal: Terminal): Promise<number> {
  const command = readCommand(transactionsCommands, args, terminal, HELP_EXIT_CODE)
  const commandConfig = command.text('command_config')
  if (commandConfig !== undefined && !existsSync(commandConfig)) {
    fail(`Failed to load admin client properties: ${commandConfig}. Enable debug logging for additional detail.`)
  }
  await withClient({ bootstrapServers: command.text('bootstrap_server'), commandConfig }, terminal, (client) =>
    commands[command.subcommand]!(client, command, terminal),
  )
  return 0
}

async function printTransactions(client: KafkaClient, command: ParsedCommand, terminal: Terminal): Promise<void> {
  const durationFilter = command.number('duration_filter')
  const pattern = command.text('transactional_id_pattern') ?? ''
  const listed = await orFail(
    'Failed to list transactions',
    listTransactions(client, {
      ...(durationFilter === undefined ? {} : { durationFilter }),
      ...(pattern === '' ? {} : { transactionalIdPattern: pattern }),
    }),
  )
  const text = formatTable(listed, {
    TransactionalId: (one) => one.transactionalId,
    Coordinator: (one) => one.coordinatorId,
    ProducerId: (one) => one.producerId,
    TransactionState: (one) => one.state,
  })
  terminal.out(text)
}

async function printTransaction(client: KafkaClient, command: ParsedCommand, terminal: Terminal): Promise<void> {
  const transactionalId = command.text('transactional_id')!
  const found = await orFail(
    `Failed to describe transaction state of transactional-id \`${transactionalId}\``,
    describeTransaction(client, transactionalId),
  )
  const nowMs = Math.trunc(client.scheduler.wallMs())
  const text = formatTable([found], {
    CoordinatorId: (one) => one.coordinatorId,
    TransactionalId: () => transactionalId,
    ProducerId: (one) => one.producerId,
    ProducerEpoch: (one) => one.producerEpoch,
    TransactionState: (one) => one.state,
    TransactionTimeoutMs: (one) => one.timeoutMs,
    CurrentTransactionStartTimeMs: ({ startTimeMs }) => (startTimeMs < 0 ? 'None' : startTimeMs),
    TransactionDurationMs: ({ startTimeMs }) => (startTimeMs < 0 ? 'None' : nowMs - startTimeMs),
    TopicPartitions: (one) => inHashOrder(one.partitions, topicPartitionHash).map(topicPartitionName).join(','),
  })
  terminal.out(text)
}

async function printProducers(client: KafkaClient, command: ParsedCommand, terminal: Terminal): Promise<void> {
  const partition: TopicPartition = { topic: command.text('topic')!, partition: command.number('partition')! }
  const brokerId = command.number('broker_id')
  const asked = describeProducers(client, [partition], brokerId)
  const where = brokerId === undefined ? 'leader' : `broker ${brokerId}`
  const [found] = await orFail(
    `Failed to describe producers for partition ${partition.topic}-${partition.partition} on ${where}`,
    asked,
  )
  const text = formatTable(found!.producers, {
    ProducerId: (one) => one.producerId,
    ProducerEpoch: (one) => one.producerEpoch,
    LatestCoordinatorEpoch: (one) => one.coordinatorEpoch,
    LastSequence: (one) => one.lastSequence,
    LastTimestamp: (one) => one.lastTimestamp,
    CurrentTransactionStartOffset: (one) => (one.currentTxnStartOffset < 0 ? 'None' : one.currentTxnStartOffset),
  })
  terminal.out(text)
}

async function terminate(client: KafkaClient, command: ParsedCommand): Promise<void> {
  const transactionalId = command.text('transactionalId')!
  await orFail(
    `Failed to force terminate transactionalId \`${transactionalId}\``,
    terminateTransaction(client, transactionalId),
  )
}
