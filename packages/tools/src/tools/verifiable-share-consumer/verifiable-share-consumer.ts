import { alterConfigs, ShareConsumer } from '@kavka/client'
import { ConfigResourceType, topicPartitionName } from '@kavka/protocol'
import { checkedProperties } from '../../connection/checked-properties.ts'
import type { CountedRun } from '../../counted-run.ts'
import { warningsTo } from '../../log-line.ts'
import { propertiesIn } from '../../options/properties.ts'
import type { ParsedCommand } from '../../subcommands/parse-command.ts'
import { readCommandOrHelp } from '../../subcommands/read-command.ts'
import { fail } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { finishRun, outcomeOf, printEvent, printRecord, startRun } from '../verifiable-consumer/verifiable-run.ts'
import { verifiableShareConsumerCommand } from './options.ts'

const POLL_MS = 5_000
const MODES = ['auto', 'async', 'sync']
const RESET_STRATEGIES = ['earliest', 'latest']

/** `kafka-verifiable-share-consumer`: consumes a topic as a share group member and prints each event as a JSON line. */
export async function verifiableShareConsumer(args: readonly string[], terminal: Terminal): Promise<number> {
  const command = readCommandOrHelp(verifiableShareConsumerCommand, args, terminal)
  const mode = command.text('acknowledgement_mode')!
  if (!MODES.includes(mode.toLowerCase()))
    fail(`No enum constant org.apache.kafka.tools.VerifiableShareConsumer.AcknowledgementMode.${mode.toUpperCase()}`)
  const properties = {
    ...propertiesIn(command.text('command_config')),
    'group.id': command.text('group_id')!,
    'bootstrap.servers': command.text('bootstrap_server')!,
  }
  const topics = [command.text('topic')!]
  const consumer = new ShareConsumer(checkedProperties(properties, terminal), topics, warningsTo(terminal))
  const run = startRun(command, terminal, () => consumer.wakeup())
  await finishRun(readAll(consumer, run, command, terminal), consumer, 'share consumer', terminal)
  return run.exitCode
}

/** The run counts the records whose acknowledgment succeeded. */
async function readAll(consumer: ShareConsumer, run: CountedRun, command: ParsedCommand, terminal: Terminal) {
  consumer.onAcknowledged(({ topic, partition }, offsets, error) => {
    const count = offsets.length
    if (error === null) run.count += count
    const partitions = [{ topic, partition, count, offsets }]
    printEvent(terminal, 'offsets_acknowledged', { count, partitions, ...outcomeOf(error) })
  })
  const strategy = command.text('offset_reset_strategy')!.toLowerCase()
  if (strategy !== '') {
    if (!RESET_STRATEGIES.includes(strategy)) throw new Error(`Unknown auto offset reset strategy: ${strategy}`)
    const group = { type: ConfigResourceType.GROUP, name: command.text('group_id')! }
    await alterConfigs(consumer.client, group, [['share.auto.offset.reset', strategy]])
    printEvent(terminal, 'offset_reset_strategy_set', { offsetResetStrategy: strategy })
  }
  const mode = command.text('acknowledgement_mode')!.toLowerCase()
  while (run.isOn) {
    const records = await consumer.poll(POLL_MS)
    if (records.length === 0) continue
    const partitions = Array.from(Map.groupBy(records, topicPartitionName).values(), (ofPartition) => {
      const { topic, partition } = ofPartition[0]!
      return { topic, partition, count: ofPartition.length, offsets: ofPartition.map(({ offset }) => offset) }
    })
    if (command.flag('verbose')) for (const record of records) printRecord(terminal, record)
    printEvent(terminal, 'records_consumed', { count: records.length, partitions })
    if (mode === 'sync') await consumer.commit()
    else if (mode === 'async') void consumer.commit()
  }
}
