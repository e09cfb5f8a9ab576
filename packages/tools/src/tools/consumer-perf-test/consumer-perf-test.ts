import { Consumer } from '@kavka/client'
import { systemRandom, systemScheduler } from '@kavka/kernel'
import { checkedProperties } from '../../connection/checked-properties.ts'
import { messageOf } from '../../errors/java-exception.ts'
import { log, NO_METRICS, warningsTo } from '../../log-line.ts'
import { readOptions, requireOneOf, requireOptions } from '../../options/option-checks.ts'
import type { ParsedOptions } from '../../options/parse-options.ts'
import {
  checkReadingOptions,
  givenProperties,
  timeFormat,
  tooFewWarning,
  wantedCount,
} from '../../throughput/reading-options.ts'
import { wholeName } from '../../text/include-list.ts'
import type { Terminal } from '../../tool.ts'
import { consumerPerfTestOptions } from './options.ts'
import { ReadingStats } from './reading-stats.ts'

type Options = ParsedOptions<typeof consumerPerfTestOptions>

const POLL_MS = 100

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
  try {
    await readAll(options, terminal)
    return 0
  } catch (error) {
    terminal.err(`${messageOf(error)}\n`)
    return 1
  }
}

async function readAll(options: Options, terminal: Terminal): Promise<void> {
  const wanted = wantedCount(options)
  const [timeoutMs, pattern] = [options.value('timeout'), options.value('include')]
  const consumer = new Consumer(checkedProperties(propertiesOf(options), terminal), warningsTo(terminal))
  const stats = new ReadingStats(systemScheduler, {
    reportingIntervalMs: options.value('reporting-interval'),
    formatTime: timeFormat(options),
  })
  const stopped = new AbortController()
  terminal.onInterrupt(() => {
    stopped.abort()
    consumer.wakeup()
  })
  consumer.subscribe(pattern === undefined ? [options.value('topic')!] : wholeName(pattern), stats.listener)
  if (options.has('print-metrics')) log(terminal, 'WARN', NO_METRICS)
  let lastReadMs = systemScheduler.wallMs()
  while (!stopped.signal.aborted && stats.records < wanted && systemScheduler.wallMs() - lastReadMs <= timeoutMs) {
    const records = await consumer.poll(POLL_MS)
    if (records.length === 0) continue
    lastReadMs = systemScheduler.wallMs()
    const line = stats.add(records)
    if (line !== null && options.has('show-detailed-stats')) terminal.out(`${line}\n`)
  }
  if (!stopped.signal.aborted && stats.records < wanted) terminal.out(tooFewWarning(options))
  if (!options.has('show-detailed-stats')) terminal.out(`${stats.total()}\n`)
  await consumer.close()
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
