import { alterConfigs, readPropertiesFile, ShareConsumer } from '@kavka/client'
import type { ClientProperties, ShareRecord } from '@kavka/client'
import { ConfigResourceType } from '@kavka/protocol'
import { checkedProperties } from '../../connection/checked-properties.ts'
import { messageOf } from '../../errors/java-exception.ts'
import { printEvent } from '../../event-line.ts'
import { warningsTo } from '../../log-line.ts'
import type { ParsedCommand } from '../../subcommands/parse-command.ts'
import { commandHelpOf, readCommand } from '../../subcommands/read-command.ts'
import { Exit } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { VerifiableRun } from '../verifiable-consumer/verifiable-run.ts'
import { verifiableShareConsumerCommand } from './options.ts'

const POLL_MS = 5_000
const MODES = ['auto', 'async', 'sync']
const RESET_STRATEGIES = ['earliest', 'latest']

/** `kafka-verifiable-share-consumer`: consumes a topic as a share group member and prints each event as a JSON line. */
export async function verifiableShareConsumer(args: readonly string[], terminal: Terminal): Promise<number> {
  if (args.length === 0) {
    terminal.out(commandHelpOf(verifiableShareConsumerCommand, terminal))
    return 0
  }
  const command = readCommand(verifiableShareConsumerCommand, args, terminal, 1)
  const mode = command.text('acknowledgementMode')!
  if (!MODES.includes(mode.toLowerCase())) {
    throw new Exit(
      1,
      `No enum constant org.apache.kafka.tools.VerifiableShareConsumer.AcknowledgementMode.${mode.toUpperCase()}\n`,
    )
  }
  return new Reading(
    new ShareConsumer(
      checkedProperties(propertiesOf(command), terminal),
      [command.text('topic')!],
      warningsTo(terminal),
    ),
    command,
    terminal,
  ).runToCompletion()
}

function propertiesOf(command: ParsedCommand): ClientProperties {
  const file = command.text('commandConfig')
  return {
    ...(file === undefined ? {} : readPropertiesFile(file)),
    'group.id': command.text('groupId')!,
    'bootstrap.servers': command.text('bootstrapServer')!,
  }
}

class Reading {
  readonly #consumer: ShareConsumer
  readonly #command: ParsedCommand
  readonly #terminal: Terminal
  /** Counts the records whose acknowledgment succeeded. */
  readonly #run: VerifiableRun

  constructor(consumer: ShareConsumer, command: ParsedCommand, terminal: Terminal) {
    this.#consumer = consumer
    this.#command = command
    this.#terminal = terminal
    this.#run = new VerifiableRun(command, consumer, terminal)
  }

  runToCompletion(): Promise<number> {
    return this.#run.runToCompletion('share consumer', () => this.#readAll())
  }

  async #readAll(): Promise<void> {
    this.#consumer.onAcknowledged(({ topic, partition }, offsets, error) => {
      const count = offsets.length
      if (error === null) this.#run.count += count
      printEvent(this.#terminal, 'offsets_acknowledged', {
        count,
        partitions: [{ topic, partition, count, offsets }],
        ...(error === null ? {} : { error: messageOf(error) }),
        success: error === null,
      })
    })
    await this.#setOffsetReset(this.#command.text('offsetResetStrategy')!.toLowerCase())
    while (this.#run.isOn) {
      const records = await this.#consumer.poll(POLL_MS)
      if (records.length > 0) await this.#take(records)
    }
  }

  async #setOffsetReset(strategy: string): Promise<void> {
    if (strategy === '') return
    if (!RESET_STRATEGIES.includes(strategy)) throw new Error(`Unknown auto offset reset strategy: ${strategy}`)
    const group = { type: ConfigResourceType.GROUP, name: this.#command.text('groupId')! }
    await alterConfigs(this.#consumer.client, group, [['share.auto.offset.reset', strategy]])
    printEvent(this.#terminal, 'offset_reset_strategy_set', { offsetResetStrategy: strategy })
  }

  async #take(records: readonly ShareRecord[]): Promise<void> {
    const byPartition = Map.groupBy(records, ({ topic, partition }) => `${topic}-${partition}`)
    const partitions = Array.from(byPartition.values(), (ofPartition) => {
      const { topic, partition } = ofPartition[0]!
      return { topic, partition, count: ofPartition.length, offsets: ofPartition.map(({ offset }) => offset) }
    })
    if (this.#command.flag('verbose')) {
      for (const { key, value, topic, partition, offset } of records) {
        printEvent(this.#terminal, 'record_data', {
          key: key?.toString() ?? null,
          value: value?.toString() ?? null,
          topic,
          partition,
          offset,
        })
      }
    }
    printEvent(this.#terminal, 'records_consumed', { count: records.length, partitions })
    const mode = this.#command.text('acknowledgementMode')!.toLowerCase()
    if (mode === 'sync') await this.#consumer.commit()
    else if (mode === 'async') void this.#consumer.commit()
  }
}
