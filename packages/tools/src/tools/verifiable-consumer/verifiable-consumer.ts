import { Consumer, readPropertiesFile } from '@kavka/client'
import type { ConsumerRecord, OffsetToCommit } from '@kavka/client'
import { checkedProperties } from '../../connection/checked-properties.ts'
import { messageOf } from '../../errors/java-exception.ts'
import { printEvent } from '../../event-line.ts'
import { warningsTo } from '../../log-line.ts'
import { commandHelpOf, readCommand, refuseCommand } from '../../subcommands/read-command.ts'
import type { ParsedCommand } from '../../subcommands/parse-command.ts'
import type { Terminal } from '../../tool.ts'
import { verifiableConsumerCommand } from './options.ts'
import { VerifiableRun } from './verifiable-run.ts'

const POLL_MS = 2 ** 31 - 1

/** `kafka-verifiable-consumer`: consumes a topic as a group member and prints each event as a JSON line. */
export async function verifiableConsumer(args: readonly string[], terminal: Terminal): Promise<number> {
  if (args.length === 0) {
    terminal.out(commandHelpOf(verifiableConsumerCommand, terminal))
    return 0
  }
  const command = readCommand(verifiableConsumerCommand, args, terminal, 1)
  const consumer = new Consumer(checkedProperties(propertiesOf(command, terminal), terminal), warningsTo(terminal))
  return new Reading(consumer, command, terminal).runToCompletion()
}

function propertiesOf(command: ParsedCommand, terminal: Terminal): Readonly<Record<string, string | number | boolean>> {
  const [formerFile, file] = [command.text('consumer.config'), command.text('commandConfigFile')]
  if (formerFile !== undefined && file !== undefined) {
    refuseCommand(
      verifiableConsumerCommand,
      'Options --consumer.config and --command-config are mutually exclusive.',
      terminal,
    )
  }
  if (formerFile !== undefined) {
    terminal.out(
      'Option --consumer.config has been deprecated and will be removed in a future version. Use --command-config instead.\n',
    )
  }
  const configFile = file ?? formerFile
  const [sessionTimeout, instanceId] = [command.number('sessionTimeout'), command.text('groupInstanceId')]
  const remoteAssignor = command.text('groupRemoteAssignor')
  return {
    ...(configFile === undefined ? {} : readPropertiesFile(configFile)),
    'group.protocol': command.text('groupProtocol')!,
    ...(remoteAssignor === undefined ? {} : { 'group.remote.assignor': remoteAssignor }),
    'partition.assignment.strategy': command.text('assignmentStrategy')!,
    ...(sessionTimeout === undefined ? {} : { 'session.timeout.ms': sessionTimeout }),
    ...(instanceId === undefined ? {} : { 'group.instance.id': instanceId }),
    'group.id': command.text('groupId')!,
    'bootstrap.servers': command.text('bootstrapServer')!,
    'enable.auto.commit': command.flag('useAutoCommit'),
    'auto.offset.reset': command.text('resetPolicy')!,
  }
}

class Reading {
  readonly #consumer: Consumer
  readonly #command: ParsedCommand
  readonly #terminal: Terminal
  readonly #run: VerifiableRun

  constructor(consumer: Consumer, command: ParsedCommand, terminal: Terminal) {
    this.#consumer = consumer
    this.#command = command
    this.#terminal = terminal
    this.#run = new VerifiableRun(command, consumer, terminal)
  }

  runToCompletion(): Promise<number> {
    return this.#run.runToCompletion(
      'consumer',
      () => this.#readAll(),
      () => printEvent(this.#terminal, 'shutdown_requested'),
    )
  }

  async #readAll(): Promise<void> {
    this.#consumer.subscribe([this.#command.text('topic')!], {
      revoked: (partitions) => printEvent(this.#terminal, 'partitions_revoked', { partitions }),
      lost: (partitions) => printEvent(this.#terminal, 'partitions_revoked', { partitions }),
      assigned: (partitions) => printEvent(this.#terminal, 'partitions_assigned', { partitions }),
    })
    while (this.#run.isOn) {
      const records = await this.#consumer.poll(POLL_MS)
      if (records.length === 0) continue
      const offsets = this.#take(records)
      if (!this.#command.flag('useAutoCommit')) await this.#commit(offsets)
    }
  }

  /** Prints the records up to `--max-messages` and returns the offsets to commit. */
  #take(records: readonly ConsumerRecord[]): readonly OffsetToCommit[] {
    const taken = records.slice(0, this.#run.countMax - this.#run.count)
    this.#run.count += taken.length
    const summaries: { topic: string; partition: number; count: number; minOffset: number; maxOffset: number }[] = []
    for (const { topic, partition, offset, key, value } of taken) {
      const last = summaries.at(-1)
      if (last?.topic === topic && last.partition === partition) {
        last.count++
        last.maxOffset = offset
      } else {
        summaries.push({ topic, partition, count: 1, minOffset: offset, maxOffset: offset })
      }
      if (this.#command.flag('verbose')) {
        printEvent(this.#terminal, 'record_data', {
          key: key === null ? null : key.toString(),
          value: value === null ? null : value.toString(),
          topic,
          partition,
          offset,
        })
      }
    }
    printEvent(this.#terminal, 'records_consumed', { count: records.length, partitions: summaries })
    return summaries.map(({ topic, partition, maxOffset }) => ({ topic, partition, offset: maxOffset + 1 }))
  }

  async #commit(offsets: readonly OffsetToCommit[]): Promise<void> {
    const error = await this.#consumer.commit(offsets).then(
      () => null,
      (reason: unknown) => reason,
    )
    printEvent(this.#terminal, 'offsets_committed', {
      offsets,
      ...(error === null ? {} : { error: messageOf(error) }),
      success: error === null,
    })
  }
}
