import { AcknowledgeType, ShareConsumer } from '@kavka/client'
import type { ShareRecord } from '@kavka/client'
import { checkedProperties } from '../../connection/checked-properties.ts'
import { exceptionText } from '../../errors/java-exception.ts'
import { log, warningsTo } from '../../log-line.ts'
import type { Terminal } from '../../tool.ts'
import { readConsoleShareConsumerOptions } from './settings.ts'
import type { ConsoleShareConsumerSettings } from './settings.ts'

const POLL_MS_MAX = 2 ** 31 - 1

/**
 * `kafka-console-share-consumer`: prints and acknowledges records as a share group member, and prints their count on
 * exit.
 */
export async function consoleShareConsumer(args: readonly string[], terminal: Terminal): Promise<number> {
  const settings = readConsoleShareConsumerOptions(args, terminal)
  let consumer: ShareConsumer | null = null
  let exitCode = 0
  try {
    consumer = new ShareConsumer(
      checkedProperties(settings.properties, terminal),
      [settings.topic],
      warningsTo(terminal),
    )
    const reading = new Reading(consumer, settings, terminal)
    terminal.onInterrupt((code) => {
      exitCode = code
      reading.stop()
    })
    try {
      await reading.printAll()
    } finally {
      await consumer.close().finally(() => terminal.err(`Processed a total of ${reading.count} messages\n`))
    }
  } catch (error) {
    log(terminal, 'ERROR', `Unknown error when running consumer: ${exceptionText(error)}`)
    exitCode ||= 1
  } finally {
    consumer?.abort()
  }
  if (settings.printsEvents) terminal.out('shutdown_complete\n')
  return exitCode
}

class Reading {
  count = 0
  readonly #consumer: ShareConsumer
  readonly #settings: ConsoleShareConsumerSettings
  readonly #terminal: Terminal
  #isStopped = false

  constructor(consumer: ShareConsumer, settings: ConsoleShareConsumerSettings, terminal: Terminal) {
    this.#consumer = consumer
    this.#settings = settings
    this.#terminal = terminal
  }

  stop(): void {
    this.#isStopped = true
    this.#consumer.wakeup()
  }

  async printAll(): Promise<void> {
    const { countMax } = this.#settings
    while (!this.#isStopped && this.count < countMax) {
      const records = await this.#receive()
      if (records === null) return
      if (!(await this.#print(records.slice(0, countMax - this.count)))) {
        this.#terminal.err('Unable to write to standard out, closing consumer.\n')
        return
      }
    }
  }

  /** Returns null after a timeout or an error. */
  async #receive(): Promise<readonly ShareRecord[] | null> {
    const { timeoutMs } = this.#settings
    try {
      const records = await this.#consumer.poll(Math.min(timeoutMs, POLL_MS_MAX))
      if (records.length > 0 || this.#isStopped || timeoutMs > POLL_MS_MAX) return records
      this.#logTermination('org.apache.kafka.common.errors.TimeoutException')
    } catch (error) {
      this.#logTermination(exceptionText(error))
    }
    return null
  }

  /** Acknowledges records only after printing them. Returns false if the output is closed. */
  async #print(records: readonly ShareRecord[]): Promise<boolean> {
    const printed: Buffer[] = []
    const types: AcknowledgeType[] = []
    let failure: unknown = null
    for (const record of records) {
      this.count++
      try {
        printed.push(this.#settings.format(record))
        types.push(this.#settings.acknowledgeType)
      } catch (error) {
        if (!this.#settings.rejectsErrors) {
          failure = error
          break
        }
        log(this.#terminal, 'ERROR', `Error processing message, rejecting this message: ${exceptionText(error)}`)
        types.push(AcknowledgeType.REJECT)
      }
    }
    const isRead = await this.#terminal.write(Buffer.concat(printed))
    if (isRead) for (const [index, type] of types.entries()) this.#consumer.acknowledge(records[index]!, type)
    if (failure !== null) throw failure as Error
    return isRead
  }

  #logTermination(reason: string): void {
    log(this.#terminal, 'ERROR', `Error processing message, terminating consumer process: ${reason}`)
  }
}
