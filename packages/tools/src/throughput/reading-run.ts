/** The options and the loop that the two consumer performance tests have in common. */
import type { ClientProperties } from '@kavka/client'
import { systemScheduler } from '@kavka/kernel'
import type { CountedRun } from '../counted-run.ts'
import { forbidWith, requireOneOf } from '../options/option-checks.ts'
import { flag, helpOptions, integer, long, text } from '../options/option-table.ts'
import type { ParsedOptions } from '../options/parse-options.ts'
import { keyValues, propertiesIn } from '../options/properties.ts'
import { formatDate } from '../text/date-format.ts'
import type { Terminal } from '../tool.ts'

const readingOptions = {
  ...helpOptions,
  'command-property': text('', { called: 'prop1=val1' }),
  'socket-buffer-size': integer('The size of the tcp RECV size.', { called: 'size', defaultsTo: 2097152 }),
  'consumer.config': text('', { called: 'config file' }),
  'command-config': text('Config properties file.', { called: 'config file' }),
  'print-metrics': flag('Print out the metrics.'),
  'show-detailed-stats': flag(
    'If set, stats are reported for each reporting interval as configured by reporting-interval.',
  ),
  timeout: long('The maximum allowed time in milliseconds between returned records.', {
    called: 'milliseconds',
    defaultsTo: 10000,
    optional: true,
  }),
  messages: long(
    '(DEPRECATED) The number of records to consume. This option will be removed in a future version. Use --num-records instead.',
    { called: 'count' },
  ),
  'num-records': long('REQUIRED: The number of records to consume.', { called: 'count' }),
  'reporting-interval': long('Interval in milliseconds at which to print progress info.', {
    called: 'interval_ms',
    defaultsTo: 5000,
  }),
  'date-format': text(
    'The date format to use for formatting the time field. See java.text.SimpleDateFormat for options.',
    { called: 'date format', defaultsTo: 'yyyy-MM-dd HH:mm:ss:SSS' },
  ),
  'hide-header': flag('If set, skips printing the header for the stats.'),
}

/** `called` holds the names of the consumer type for use in the help texts. */
export function readingOptionsFor(called: {
  readonly properties: string
  readonly config: string
}): typeof readingOptions {
  return {
    ...readingOptions,
    'command-property': text(
      `Kafka ${called.properties} related configuration properties like client.id. These configs take precedence over those passed via --command-config or --consumer.config.`,
      { called: 'prop1=val1' },
    ),
    'consumer.config': text(
      `(DEPRECATED) ${called.config} config properties file. This option will be removed in a future version. Use --command-config instead.`,
      { called: 'config file' },
    ),
  }
}

const POLL_MS = 100

type Options = ParsedOptions<typeof readingOptions>

export function checkReadingOptions(options: Options, terminal: Terminal): void {
  requireOneOf(options, 'messages', 'num-records')
  forbidWith(options, 'consumer.config', 'command-config')
  if (options.has('messages')) terminal.out('Warning: --messages is deprecated. Use --num-records instead.\n')
  if (options.has('consumer.config'))
    terminal.out('Warning: --consumer.config is deprecated. Use --command-config instead.\n')
}

/** The consumer properties from the configuration file and `--command-property`. */
export function givenProperties(options: Options): ClientProperties {
  const file = options.value('command-config') ?? options.value('consumer.config')
  return { ...propertiesIn(file), ...keyValues(options.values('command-property')) }
}

export function wantedCount(options: Options): number {
  return options.value('messages') ?? options.value('num-records')!
}

export function timeFormat(options: Options): (timeMs: number) => string {
  const pattern = options.value('date-format')
  return (timeMs) => formatDate(timeMs, pattern)
}

/** Polls until the run has its records, or none has arrived for `--timeout`. */
export async function readUntilIdle<Item>(
  run: CountedRun,
  options: Options,
  consumer: { poll(waitMs: number): Promise<readonly Item[]> },
  take: (records: readonly Item[]) => void,
): Promise<void> {
  const timeoutMs = options.value('timeout')
  let lastReadMs = systemScheduler.wallMs()
  while (run.isOn && systemScheduler.wallMs() - lastReadMs <= timeoutMs) {
    const records = await consumer.poll(POLL_MS)
    if (records.length === 0) continue
    lastReadMs = systemScheduler.wallMs()
    run.count += records.length
    take(records)
  }
}

export function warnIfTooFew(run: CountedRun, options: Options, terminal: Terminal): void {
  if (!run.isOn) return
  terminal.out(
    `WARNING: Exiting before consuming the expected number of records: timeout (${options.value('timeout')} ms) exceeded. ` +
      'You can use the --timeout option to increase the timeout.\n',
  )
}
