import { Consumer } from '@kavka/client'
import type { ConsumerRecord } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import { checkedProperties } from '../../connection/checked-properties.ts'
import type { CountedRun } from '../../counted-run.ts'
import { warningsTo } from '../../log-line.ts'
import { propertiesIn } from '../../options/properties.ts'
import type { ParsedCommand } from '../../subcommands/parse-command.ts'
import { configFileOf, readCommandOrHelp } from '../../subcommands/read-command.ts'
import type { Terminal } from '../../tool.ts'
import { verifiableConsumerCommand } from './options.ts'
import { finishRun, outcomeOf, printEvent, printRecord, startRun } from './verifiable-run.ts'

const POLL_MS = 2 ** 31 - 1

/** `kafka-verifiable-consumer`: consumes a topic as a group member and prints each event as a JSON line. */
export async function verifiableConsumer(args: readonly string[], terminal: Terminal): Promise<number> {
  const command = readCommandOrHelp(verifiableConsumerCommand, args, terminal)
  const consumer = new Consumer(checkedProperties(propertiesOf(command, terminal), terminal), warningsTo(terminal))
  const run = startRun(command, terminal, () => {
    printEvent(terminal, 'shutdown_requested')
    consumer.wakeup()
  })
  await finishRun(readAll(consumer, run, command, terminal), consumer, 'consumer', terminal)
  return run.exitCode
}

function propertiesOf(command: ParsedCommand, terminal: Terminal): Readonly<Record<string, string | number | boolean>> {
  const configFile = configFileOf(verifiableConsumerCommand, command, 'consumer.config', terminal)
  const [sessionTimeout, instanceId] = [command.number('session_timeout'), command.text('group_instance_id')]
  const remoteAssignor = command.text('group_remote_assignor')
  return {
    ...propertiesIn(configFile),
    'group.protocol': command.text('group_protocol')!,
    ...(remoteAssignor === undefined ? {} : { 'group.remote.assignor': remoteAssignor }),
    'partition.assignment.strategy': command.text('assignment_strategy')!,
    ...(sessionTimeout === undefined ? {} : { 'session.timeout.ms': sessionTimeout }),
    ...(instanceId === undefined ? {} : { 'group.instance.id': instanceId }),
    'group.id': command.text('group_id')!,
    'bootstrap.servers': command.text('bootstrap_server')!,
    'enable.auto.commit': command.flag('enable_autocommit'),
    'auto.offset.reset': command.text('reset_policy')!,
  }
}

async function readAll(consumer: Consumer, run: CountedRun, command: ParsedCommand, terminal: Terminal): Promise<void> {
  consumer.subscribe([command.text('topic')!], {
    revoked: (partitions) => printEvent(terminal, 'partitions_revoked', { partitions }),
    lost: (partitions) => printEvent(terminal, 'partitions_revoked', { partitions }),
    assigned: (partitions) => printEvent(terminal, 'partitions_assigned', { partitions }),
  })
  while (run.isOn) {
    const records = await consumer.poll(POLL_MS)
    if (records.length === 0) continue
    const taken = records.slice(0, run.left)
    run.count += taken.length
    if (command.flag('verbose')) for (const record of taken) printRecord(terminal, record)
    const partitions = summariesOf(taken)
    printEvent(terminal, 'records_consumed', { count: records.length, partitions })
    if (command.flag('enable_autocommit')) continue
    const offsets = partitions.map(({ topic, partition, maxOffset }) => ({ topic, partition, offset: maxOffset + 1 }))
    const error = await consumer.commit(offsets).then(
      () => null,
      (reason: unknown) => reason,
    )
    printEvent(terminal, 'offsets_committed', { offsets, ...outcomeOf(error) })
  }
}

function summariesOf(records: readonly ConsumerRecord[]) {
  return Array.from(Map.groupBy(records, topicPartitionName).values(), (ofPartition) => {
    const { topic, partition, offset: minOffset } = ofPartition[0]!
    return { topic, partition, count: ofPartition.length, minOffset, maxOffset: ofPartition.at(-1)!.offset }
  })
}
