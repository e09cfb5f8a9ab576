import { Consumer, OffsetTime } from '@kavka/client'
import type { ConsumerRecord } from '@kavka/client'
import { checkedProperties } from '../../connection/checked-properties.ts'
import { exceptionText } from '../../errors/java-exception.ts'
import { log, warningsTo } from '../../log-line.ts'
import { Exit } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import type { Format } from './format.ts'
import { readConsoleConsumerOptions } from './settings.ts'
import type { ConsoleConsumerSettings } from './settings.ts'

const POLL_MS_MAX = 2 ** 31 - 1

/** `kafka-console-consumer`: prints records, and their count on exit. */
export async function consoleConsumer(args: readonly string[], terminal: Terminal): Promise<number> {
  const settings = readConsoleConsumerOptions(args, terminal)
  let consumer: Consumer
  try {
    consumer = new Consumer(checkedProperties(settings.properties, terminal), warningsTo(terminal))
  } catch (error) {
    terminal.err(`${(error as Error).message}\n`)
    return 1
  }
  const reading = new Reading(consumer, settings, terminal)
  let exitCode = 0
  terminal.onInterrupt((code) => {
    exitCode = code
    reading.stop()
  })
  try {
    reading.begin()
    await reading.printAll()
    await reading.end()
  } catch (error) {
    if (error instanceof Exit) throw error
    log(terminal, 'ERROR', `Error processing message, terminating consumer process: ${exceptionText(error)}`)
  } finally {
    consumer.abort()
  }
  if (settings.printsEvents) terminal.out('shutdown_complete\n')
  terminal.err(`Processed a total of ${reading.count} messages\n`)
  return exitCode
}

class Reading {
  count = 0
  readonly #consumer: Consumer
  readonly #settings: ConsoleConsumerSettings
  readonly #terminal: Terminal
  #isStopped = false
  /** Records that were fetched but not printed. Their offsets must not be committed. */
  #unread: readonly ConsumerRecord[] = []

  constructor(consumer: Consumer, settings: ConsoleConsumerSettings, terminal: Terminal) {
    this.#consumer = consumer
    this.#settings = settings
    this.#terminal = terminal
  }

  begin(): void {
    const { topics, partition, start } = this.#settings
    // A pager can block the output for any time, and a rejoin would repeat or skip records.
    const staysWhenIdle = !('max.poll.interval.ms' in this.#settings.properties)
    if (partition === null) return this.#consumer.subscribe(topics, {}, { staysWhenIdle })
    const only = { topic: (topics as readonly string[])[0]!, partition }
    this.#consumer.assign([only])
    if (start >= 0) this.#consumer.seek(only, start)
    else this.#consumer.seekToTime(only, start === OffsetTime.EARLIEST ? OffsetTime.EARLIEST : OffsetTime.LATEST)
  }

  stop(): void {
    this.#isStopped = true
    this.#consumer.wakeup()
  }

  async printAll(): Promise<void> {
    const { countMax, timeoutMs } = this.#settings
    while (!this.#isStopped && this.count < countMax) {
      const records = await this.#consumer.poll(Math.min(timeoutMs, POLL_MS_MAX))
      if (records.length === 0) {
        if (this.#isStopped || timeoutMs > POLL_MS_MAX) continue
        log(
          this.#terminal,
          'ERROR',
          'Error processing message, terminating consumer process: org.apache.kafka.common.errors.TimeoutException',
        )
        return
      }
      const taken = records.slice(0, countMax - this.count)
      this.#unread = records.slice(taken.length)
      this.count += taken.length
      if (!(await this.#terminal.write(this.#textOf(taken)))) {
        this.#unread = records
        this.#terminal.err('Unable to write to standard out, closing consumer.\n')
        return
      }
    }
  }

  async end(): Promise<void> {
    const first = new Map(this.#unread.toReversed().map((record) => [`${record.topic}-${record.partition}`, record]))
    for (const record of first.values()) this.#consumer.seek(record, record.offset)
    await this.#consumer.close()
  }

  #textOf(records: readonly ConsumerRecord[]): Buffer {
    const { format, skipsErrors } = this.#settings
    return Buffer.concat(records.map((record) => (skipsErrors ? this.#formatOrSkip(format, record) : format(record))))
  }

  #formatOrSkip(format: Format, record: ConsumerRecord): Buffer {
    try {
      return format(record)
    } catch (error) {
      log(this.#terminal, 'ERROR', `Error processing message, skipping this message: ${exceptionText(error)}`)
      return Buffer.alloc(0)
    }
  }
}
