import { Producer, readPropertiesFile } from '@kavka/client'
import { systemScheduler } from '@kavka/kernel'
import { checkedProperties } from '../../connection/checked-properties.ts'
import { exceptionClass, messageOf } from '../../errors/java-exception.ts'
import { warningsTo } from '../../log-line.ts'
import type { ParsedCommand } from '../../subcommands/parse-command.ts'
import { configFileOf, readCommandOrHelp } from '../../subcommands/read-command.ts'
import { Throttle } from '../../throughput/throttle.ts'
import type { Terminal } from '../../tool.ts'
import { printEvent, startRun } from '../verifiable-consumer/verifiable-run.ts'
import { verifiableProducerCommand } from './options.ts'

/** `kafka-verifiable-producer`: produces 0, 1, 2, … and prints the outcome of each record as a JSON line. */
export async function verifiableProducer(args: readonly string[], terminal: Terminal): Promise<number> {
  const command = readCommandOrHelp(verifiableProducerCommand, args, terminal)
  const configFile = configFileOf(verifiableProducerCommand, command, 'producer.config', terminal)
  const producer = new Producer(
    {
      'bootstrap.servers': command.text('bootstrap_server')!,
      acks: command.number('acks')!,
      retries: 0,
      ...(configFile === undefined ? {} : checkedProperties(readPropertiesFile(configFile), terminal)),
    },
    warningsTo(terminal),
  )
  const startMs = systemScheduler.wallMs()
  const run = startRun(command, terminal)
  const perSecond = command.number('throughput')!
  const throttle = new Throttle(perSecond)
  const totals = { acked: 0 }
  while (run.isOn) {
    const { record, texts } = recordOf(command, run.count++, startMs)
    if (!producer.hasRoomFor(record)) await producer.roomFor(record)
    producer.deliver(record, (error, written) => {
      if (error !== null) {
        const exception = `class ${exceptionClass(error)}`
        return printEvent(terminal, 'producer_send_error', { ...texts, exception, message: messageOf(error) })
      }
      totals.acked++
      printEvent(terminal, 'producer_send_success', {
        ...texts,
        partition: written!.partition,
        offset: written!.offset,
      })
    })
    await throttle.wait(run.count)
    // Yield to the event loop, so that responses and Ctrl-C are handled.
    if (run.count % 100 === 0) await new Promise<void>((resolve) => systemScheduler.soon(resolve))
  }
  await producer.close()
  printEvent(terminal, 'shutdown_complete')
  const seconds = (systemScheduler.wallMs() - startMs) / 1_000
  printEvent(terminal, 'tool_data', {
    sent: run.count,
    acked: totals.acked,
    target_throughput: perSecond,
    avg_throughput: totals.acked / seconds,
  })
  return run.exitCode
}

function recordOf(command: ParsedCommand, index: number, startMs: number) {
  const [topic, createTimeMs] = [command.text('topic')!, command.number('message_create_time')!]
  const [prefix, keys] = [command.number('value_prefix'), command.number('repeating_keys')]
  const value = prefix === undefined ? String(index) : `${prefix}.${index}`
  const key = keys === undefined ? null : String(index % keys)
  const timestamp = createTimeMs === -1 ? {} : { timestamp: createTimeMs + systemScheduler.wallMs() - startMs }
  const record = { topic, key: key === null ? null : Buffer.from(key), value: Buffer.from(value), ...timestamp }
  return { record, texts: { key, value, topic } }
}
