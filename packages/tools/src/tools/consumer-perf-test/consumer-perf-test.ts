import { Consumer } from '@kavka/client'
import type { RebalanceListener } from '@kavka/client'
import { systemRandom, systemScheduler } from '@kavka/kernel'
import { checkedProperties } from '../../connection/checked-properties.ts'
import { CountedRun } from '../../counted-run.ts'
import { messageOf } from '../../errors/java-exception.ts'
import { log, NO_METRICS, warningsTo } from '../../log-line.ts'
import { readOptions, requireOneOf, requireOptions } from '../../options/option-checks.ts'
import type { ParsedOptions } from '../../options/parse-options.ts'
import { wholeName } from '../../text/include-list.ts'
import { ConsumptionMeter, MEBIBYTE, ratesOf } from '../../throughput/rates.ts'
import type { Amount } from '../../throughput/rates.ts'
import {
  checkReadingOptions,
  givenProperties,
  readUntilIdle,
  timeFormat,
  wantedCount,
  warnIfTooFew,
} from '../../throughput/reading-run.ts'
import { fail } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { consumerPerfTestOptions } from './options.ts'

type Options = ParsedOptions<typeof consumerPerfTestOptions>

/** `kafka-consumer-perf-test`: measures consumer throughput. */
export async function consumerPerfTest(args: readonly string[], terminal: Terminal): Promise<number> {
  const options = readOptions(consumerPerfTestOptions, args, 'This tool is used to verify the consumer performance.')
  requireOptions(options, 'bootstrap-server')
  requireOneOf(options, 'topic', 'include')
  checkReadingOptions(options, terminal)
  const isDetailed = options.has('show-detailed-stats')
  if (!options.has('hide-header')) {
    terminal.out(
      `${isDetailed ? 'time, threadId' : 'start.time, end.time'}, data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec, ` +
        'rebalance.time.ms, fetch.time.ms, fetch.MB.sec, fetch.nMsg.sec\n',
    )
  }
  await readAll(options, terminal).catch((error: unknown) => fail(messageOf(error)))
  return 0
}

async function readAll(options: Options, terminal: Terminal): Promise<void> {
  const [wanted, pattern, formatTime] = [wantedCount(options), options.value('include'), timeFormat(options)]
  const consumer = new Consumer(checkedProperties(propertiesOf(options), terminal), warningsTo(terminal))
  const [startMs, meter] = [systemScheduler.wallMs(), new ConsumptionMeter(options.value('reporting-interval'))]
  const run = new CountedRun(terminal, wanted, () => consumer.wakeup())
  const joins = new JoinTimer()
  consumer.subscribe(pattern === undefined ? [options.value('topic')!] : wholeName(pattern), joins)
  if (options.has('print-metrics')) log(terminal, 'WARN', NO_METRICS)
  const print = (head: readonly (string | number)[], amount: Amount, joinMs: number, isInterval: boolean): void => {
    const [megabyteRate, recordRate] = ratesOf(amount)
    const fetchMs = amount.endMs - amount.startMs - joinMs
    // Kafka prints rates of 0 for an interval without fetch time.
    const fetchRates = ratesOf(amount, isInterval && fetchMs <= 0 ? Infinity : fetchMs)
    const totals = [(meter.bytes / MEBIBYTE).toFixed(4), megabyteRate, meter.records, recordRate]
    terminal.out(`${[...head, ...totals, joinMs, fetchMs, ...fetchRates].join(', ')}\n`)
  }
  const isDetailed = options.has('show-detailed-stats')
  await readUntilIdle(run, options, consumer, (records) => {
    const interval = meter.add(records)
    if (interval === null || !isDetailed) return
    print([formatTime(interval.endMs), 0], interval, joins.takeMs(), true)
  })
  warnIfTooFew(run, options, terminal)
  const total = { records: meter.records, bytes: meter.bytes, startMs, endMs: systemScheduler.wallMs() }
  if (!isDetailed) print([formatTime(startMs), formatTime(total.endMs)], total, joins.takeMs(), false)
  await consumer.close()
}

/** Adds up the time in which the consumer had no partitions. */
class JoinTimer implements RebalanceListener {
  #assigned = 0
  #sinceMs = systemScheduler.wallMs()
  #joinMs = 0

  readonly revoked = (partitions: readonly unknown[]): void => {
    this.#assigned -= partitions.length
    if (this.#assigned <= 0) this.#sinceMs = systemScheduler.wallMs()
  }

  readonly assigned = (partitions: readonly unknown[]): void => {
    if (this.#assigned <= 0) this.#joinMs += systemScheduler.wallMs() - this.#sinceMs
    this.#assigned += partitions.length
  }

  /** Returns the time since the previous call. */
  takeMs(): number {
    const joinMs = this.#joinMs
    this.#joinMs = 0
    return joinMs
  }
}

function propertiesOf(options: Options): Readonly<Record<string, string | number | boolean>> {
  return {
    'client.id': 'perf-consumer-client',
    ...givenProperties(options),
    'bootstrap.servers': options.value('bootstrap-server')!,
    'group.id': options.has('group') ? options.value('group') : `perf-consumer-${systemRandom.below(100_000)}`,
    'max.partition.fetch.bytes': options.value('fetch-size'),
    'auto.offset.reset': options.has('from-latest') ? 'latest' : 'earliest',
  }
}
