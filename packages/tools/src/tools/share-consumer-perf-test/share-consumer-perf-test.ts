import { ShareConsumer } from '@kavka/client'
import type { ClientProperties } from '@kavka/client'
import { systemScheduler } from '@kavka/kernel'
import { checkedProperties } from '../../connection/checked-properties.ts'
import { CountedRun } from '../../counted-run.ts'
import { messageOf } from '../../errors/java-exception.ts'
import { log, NO_METRICS, warningsTo } from '../../log-line.ts'
import { readOptions, requireOptions } from '../../options/option-checks.ts'
import type { ParsedOptions } from '../../options/parse-options.ts'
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
import { shareConsumerPerfTestOptions } from './options.ts'

type Options = ParsedOptions<typeof shareConsumerPerfTestOptions>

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
  await readAll(options, terminal).catch((error: unknown) => fail(messageOf(error)))
  return 0
}

async function readAll(options: Options, terminal: Terminal): Promise<void> {
  const [wanted, properties, threads] = [wantedCount(options), propertiesOf(options), options.value('threads')]
  const members = Array.from({ length: threads }, (_, index) => {
    const clientId = threads === 1 ? String(properties['client.id']) : `${properties['client.id']}-${index + 1}`
    const own = checkedProperties({ ...properties, 'client.id': clientId }, terminal)
    const consumer = new ShareConsumer(own, [options.value('topic')!], warningsTo(terminal))
    return { number: index + 1, clientId, consumer, meter: new ConsumptionMeter(options.value('reporting-interval')) }
  })
  const run = new CountedRun(terminal, wanted, () => members.forEach(({ consumer }) => consumer.wakeup()))
  const formatTime = timeFormat(options)
  const lineOf = ({ records, bytes }: Pick<Amount, 'records' | 'bytes'>, period: Amount): string => {
    const { startMs, endMs } = period
    const times = [formatTime(startMs), formatTime(endMs)]
    return [...times, (bytes / MEBIBYTE).toFixed(4), ...ratesOf(period), records, endMs - startMs].join(', ')
  }
  const startMs = systemScheduler.wallMs()
  if (options.has('print-metrics')) log(terminal, 'WARN', NO_METRICS)
  try {
    const readings = members.map(({ number, consumer, meter }) =>
      readUntilIdle(run, options, consumer, (records) => {
        const interval = meter.add(records)
        if (interval !== null && options.has('show-detailed-stats'))
          terminal.out(`${lineOf(meter, interval)} for share consumer ${number}\n`)
      }),
    )
    await Promise.all(readings)
    const endMs = systemScheduler.wallMs()
    const totalLine = (records: number, bytes: number) => lineOf({ records, bytes }, { records, bytes, startMs, endMs })
    for (const { number, clientId, meter } of options.has('show-consumer-stats') ? members : []) {
      const line = totalLine(meter.records, meter.bytes)
      terminal.out(`Share consumer ${number} having client id ${clientId} consumption metrics- ${line}\n`)
    }
    warnIfTooFew(run, options, terminal)
    const bytes = members.reduce((sum, { meter }) => sum + meter.bytes, 0)
    terminal.out(`${totalLine(run.count, bytes)}\n`)
    await Promise.all(members.map(({ consumer }) => consumer.commit()))
    await Promise.all(members.map(({ consumer }) => consumer.close()))
  } finally {
    for (const { consumer } of members) consumer.abort()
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
