import { Consumer, OffsetTime } from '@kavka/client'
import type { ConsumerRecord } from '@kavka/client'
import { topicPartitionName } from '@kavka/protocol'
import { checkedProperties } from '../../connection/checked-properties.ts'
import { CountedRun } from '../../counted-run.ts'
import { exceptionText } from '../../errors/java-exception.ts'
import { log, warningsTo } from '../../log-line.ts'
import { Exit, fail } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { logTermination, printAll } from './record-printing.ts'
import { readConsoleConsumerOptions } from './settings.ts'
import type { ConsoleConsumerSettings } from './settings.ts'

/** `kafka-console-consumer`: prints records, and their count on exit. */
export async function consoleConsumer(args: readonly string[], terminal: Terminal): Promise<number> {
  const settings = readConsoleConsumerOptions(args, terminal)
  let consumer: Consumer
  try {
    consumer = new Consumer(checkedProperties(settings.properties, terminal), warningsTo(terminal))
  } catch (error) {
    return fail((error as Error).message)
  }
  const run = new CountedRun(terminal, settings.countMax, () => consumer.wakeup())
  try {
    begin(consumer, settings)
    await readAll(consumer, run, settings, terminal)
    await consumer.close()
  } catch (error) {
    if (error instanceof Exit) throw error
    logTermination(terminal, exceptionText(error))
  } finally {
    consumer.abort()
  }
  if (settings.printsEvents) terminal.out('shutdown_complete\n')
  terminal.err(`Processed a total of ${run.count} messages\n`)
  return run.exitCode
}

function begin(consumer: Consumer, { topics, partition, start, properties }: ConsoleConsumerSettings): void {
  // A pager can block the output for any time, and a rejoin would repeat or skip records.
  const staysWhenIdle = !('max.poll.interval.ms' in properties)
  if (partition === null) return consumer.subscribe(topics, {}, { staysWhenIdle })
  const only = { topic: (topics as readonly string[])[0]!, partition }
  consumer.assign([only])
  if (start >= 0) consumer.seek(only, start)
  else consumer.seekToTime(only, start === OffsetTime.EARLIEST ? OffsetTime.EARLIEST : OffsetTime.LATEST)
}

async function readAll(consumer: Consumer, run: CountedRun, settings: ConsoleConsumerSettings, terminal: Terminal) {
  const textOf = (record: ConsumerRecord): Buffer => {
    try {
      return settings.format(record)
    } catch (error) {
      if (!settings.skipsErrors) throw error
      log(terminal, 'ERROR', `Error processing message, skipping this message: ${exceptionText(error)}`)
      return Buffer.alloc(0)
    }
  }
  /** Records that were fetched but not printed. Their offsets must not be committed. */
  let unread: readonly ConsumerRecord[] = []
  const print = async (records: readonly ConsumerRecord[]): Promise<boolean> => {
    const taken = records.slice(0, run.left)
    run.count += taken.length
    const isRead = await terminal.write(Buffer.concat(taken.map(textOf)))
    unread = isRead ? records.slice(taken.length) : records
    return isRead
  }
  await printAll(run, settings, terminal, (waitMs) => consumer.poll(waitMs), print)
  const first = new Map(unread.toReversed().map((record) => [topicPartitionName(record), record]))
  for (const record of first.values()) consumer.seek(record, record.offset)
}
