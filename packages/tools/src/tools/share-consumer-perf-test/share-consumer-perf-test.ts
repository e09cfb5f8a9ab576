import { ShareConsumer } from '@kavka/client'
import type { ClientProperties } from '@kavka/client'
import { systemScheduler } from '@kavka/kernel'
import { checkedProperties } from '../../connection/checked-properties.ts'
import { messageOf } from '../../errors/java-exception.ts'
import { log, NO_METRICS, warningsTo } from '../../log-line.ts'
import { readOptions, requireOptions } from '../../options/option-checks.ts'
import type { ParsedOptions } from '../../options/parse-options.ts'
import {
  checkReadingOptions,
  givenProperties,
  timeFormat,
  tooFewWarning,
  wantedCount,
} from '../../throughput/reading-options.ts'
import type { Terminal } from '../../tool.ts'
import { shareConsumerPerfTestOptions } from './options.ts'
import { amountLine, ShareReading } from './share-reading.ts'

type Options = ParsedOptions<typeof shareConsumerPerfTestOptions>

const POLL_MS = 100

/** `kafka-share-consumer-perf-test`: measures share consumer throughput. */
export async function shareConsumerPerfTest(args: readonly string[], terminal: Terminal): Promise<number> {
  const options = readOptions(
    shareConsumerPerfTestOptions,
    args,
    'This tool is used to verify the share consumer performance.',
  )
  requireOptions(options, 'topic', 'bootstrap-server')
  checkReadingOptions(options, terminal)
  if (!options.has('hide-header')) {
    terminal.out('start.time, end.time, data.consumed.in.MB, MB.sec, nMsg.sec, data.consumed.in.nMsg, fetch.time.ms\n')
  }
  try {
    const run = new Run(options, terminal)
    terminal.onInterrupt(() => run.stop())
    await run.runToCompletion()
    return 0
  } catch (error) {
    terminal.err(`${messageOf(error)}\n`)
    return 1
  }
}

interface Member {
  readonly clientId: string
  readonly consumer: ShareConsumer
  readonly reading: ShareReading
}

class Run {
  readonly #options: Options
  readonly #terminal: Terminal
  readonly #members: readonly Member[]
  readonly #wanted: number
  #count = 0
  #isStopped = false

  constructor(options: Options, terminal: Terminal) {
    this.#options = options
    this.#terminal = terminal
    this.#wanted = wantedCount(options)
    const properties = propertiesOf(options)
    const threads = options.value('threads')
    this.#members = Array.from({ length: threads }, (_, index) => {
      const clientId = threads === 1 ? String(properties['client.id']) : `${properties['client.id']}-${index + 1}`
      return {
        clientId,
        consumer: new ShareConsumer(
          checkedProperties({ ...properties, 'client.id': clientId }, terminal),
          [options.value('topic')!],
          warningsTo(terminal),
        ),
        reading: new ShareReading(systemScheduler, options.value('reporting-interval'), timeFormat(options)),
      }
    })
  }

  stop(): void {
    this.#isStopped = true
    for (const { consumer } of this.#members) consumer.wakeup()
  }

  async runToCompletion(): Promise<void> {
    const startMs = systemScheduler.wallMs()
    if (this.#options.has('print-metrics')) log(this.#terminal, 'WARN', NO_METRICS)
    try {
      await Promise.all(this.#members.map((member, index) => this.#read(member, index + 1)))
      this.#report(startMs, systemScheduler.wallMs())
      await Promise.all(this.#members.map(({ consumer }) => consumer.commit()))
      await Promise.all(this.#members.map(({ consumer }) => consumer.close()))
    } finally {
      for (const { consumer } of this.#members) consumer.abort()
    }
  }

  async #read({ consumer, reading }: Member, number: number): Promise<void> {
    const timeoutMs = this.#options.value('timeout')
    let lastReadMs = systemScheduler.wallMs()
    while (!this.#isStopped && this.#count < this.#wanted && systemScheduler.wallMs() - lastReadMs <= timeoutMs) {
      const records = await consumer.poll(POLL_MS)
      if (records.length === 0) continue
      lastReadMs = systemScheduler.wallMs()
      this.#count += records.length
      const line = reading.add(records)
      if (line !== null && this.#options.has('show-detailed-stats'))
        this.#terminal.out(`${line} for share consumer ${number}\n`)
    }
  }

  #report(startMs: number, endMs: number): void {
    const lineOf = (amount: ShareReading['read']): string =>
      amountLine(amount, amount, startMs, endMs, timeFormat(this.#options))
    if (this.#options.has('show-consumer-stats')) {
      for (const [index, { clientId, reading }] of this.#members.entries()) {
        this.#terminal.out(
          `Share consumer ${index + 1} having client id ${clientId} consumption metrics- ${lineOf(reading.read)}\n`,
        )
      }
    }
    if (!this.#isStopped && this.#count < this.#wanted) this.#terminal.out(tooFewWarning(this.#options))
    const bytes = this.#members.reduce((sum, { reading }) => sum + reading.read.bytes, 0)
    this.#terminal.out(`${lineOf({ records: this.#count, bytes })}\n`)
  }
}

function propertiesOf(options: Options): ClientProperties {
  return {
    'client.id': 'perf-share-consumer-client',
    ...givenProperties(options),
    'bootstrap.servers': options.value('bootstrap-server')!,
    'group.id': options.value('group'),
    'fetch.max.bytes': options.value('fetch-size'),
  }
}
