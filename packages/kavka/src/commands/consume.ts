import { Option } from 'commander'
import type { Command } from 'commander'
import { Consumer } from '@kavka/client'
import type { DecodedRecord } from '@kavka/records'
import type { ConsumerRecord } from '@kavka/client'
import { isOutputPiped, print } from '../output/print.ts'
import { formatterOf } from '../output/record-format.ts'
import { appendedPartition, clientCommand, wholeNumber } from '../session/client-options.ts'
import { clientPropertiesOf } from '../session/client-properties.ts'
import { withRemedy } from '../session/denials.ts'
import { asUsageError, isGroupDenial } from '../session/failures.ts'
import { reach } from '../session/reach.ts'
import { addRegistryOption } from '../session/registry-options.ts'
import type { RegistryOptions } from '../session/registry-options.ts'
import { RETRY_NOTICES } from '../session/retry-notices.ts'
import { UsageError } from '../usage-error.ts'
import { readRecords } from './read-records.ts'

interface ConsumeOptions extends RegistryOptions {
  readonly decode?: true
  readonly logicalTypes?: true
  readonly group?: string
  readonly offset: string
  readonly partition?: readonly number[]
  readonly num: number
  readonly end?: true
  readonly until?: string
  readonly regex?: true
  readonly readCommitted?: true
  readonly format?: string
  readonly null?: string
}

/** `kavka consume TOPIC…`: prints records until Ctrl-C, `--num`, `--end` or `--until`. */
export function addConsumeCommand(program: Command): void {
  addRegistryOption(clientCommand(program, 'consume <topics...>', 'consume records and print one per line'))
    .option('-d, --decode', 'print keys and values that have a schema ID as JSON')
    .addOption(
      new Option(
        '--logical-types',
        'decode, and print Avro decimals as numbers, and dates and times in ISO 8601',
      ).implies({ decode: true }),
    )
    .option('-g, --group <name>', 'join this consumer group and commit offsets')
    .option(
      '-o, --offset <position>',
      'start position: start, end, an offset, -10 (the last ten) or a time (@2026-12-31T12:00, @-2h)',
      'start',
    )
    .addOption(
      new Option(
        '-u, --until <position>',
        'stop before this position, or at the end of the partitions if that comes first',
      ).conflicts('group'),
    )
    .option('-r, --regex', 'treat the topics as regular expressions that match whole topic names')
    .option('--read-committed', 'skip records of aborted transactions and wait for open ones')
    .option('-p, --partition <number>', 'consume only this partition; may be repeated', appendedPartition)
    .option('-n, --num <count>', 'stop after this many records', wholeNumber('--num', 1))
    .option('-e, --end', 'stop at the end of the partitions instead of waiting for new records')
    .option(
      '-f, --format <text>',
      'output format: %t topic, %p partition, %o offset, %d time, %k key, %v value, %h headers, \\n, \\t, and \\c at the end for no newline (default: key and value)',
    )
    .option(
      '--null <text>',
      'text for a null key, value or header value (default: <null> on a terminal, otherwise empty)',
    )
    .action((topics: readonly string[], options: ConsumeOptions) => consume(topics, options))
}

async function consume(topics: readonly string[], options: ConsumeOptions): Promise<void> {
  const properties = {
    ...clientPropertiesOf(options),
    ...groupProperties(options),
    ...(options.readCommitted === true ? { 'isolation.level': 'read_committed' } : {}),
  }
  const render = await rendererOf(options)
  const consumer = consumerOf(properties)
  const stop = new AbortController()
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.once(signal, () => stop.abort())
  // A closed pipe, as in `kavka consume orders | head -1`, is not an error.
  process.stdout.once('error', () => stop.abort())
  // Startup can be slow, and aborting it loses nothing.
  let hasBegun = false
  stop.signal.addEventListener('abort', () => (hasBegun ? consumer.wakeup() : consumer.abort()))
  try {
    await reach(consumer.client, properties)
    let failure: Error | null = null
    const begun = (): void => {
      hasBegun = true
    }
    await readRecords(
      consumer,
      { ...options, topics, num: options.num ?? Infinity, signal: stop.signal, begun, isPiped: isOutputPiped() },
      (records) =>
        render(records)
          .then(print)
          .catch((error: Error) => {
            failure = error
            return false
          }),
    )
    // Leave the group immediately, so that the next consumer does not wait for the session timeout.
    await consumer.close()
    if (failure !== null) throw failure as Error
  } catch (error) {
    if (stop.signal.aborted && !hasBegun) return
    const about = isGroupDenial(error) ? options.group : topics.join(', ')
    throw withRemedy(asUsageError(error, about), consumer.client.config)
  } finally {
    consumer.abort()
  }
}

async function rendererOf(options: ConsumeOptions): Promise<(records: readonly ConsumerRecord[]) => Promise<Buffer>> {
  const format = formatterOf(
    options.json === true ? 'json' : (options.format ?? null),
    options.null ?? (process.stdout.isTTY ? '<null>' : ''),
  )
  const decoder = options.decode && (await (await import('../registry/record-codecs.ts')).recordDecoder(options))
  return async (records) => Buffer.concat(((await decoder?.decodeAll(records))?.map(withJson) ?? records).map(format))
}

function withJson(record: DecodedRecord): ConsumerRecord {
  const partOf = (part: string, decoding: DecodedRecord['decodedKey']): object =>
    decoding?.json == null ? {} : { [part]: Buffer.from(decoding.json), [`${part}SchemaId`]: decoding.schemaId }
  return { ...record, ...partOf('key', record.decodedKey), ...partOf('value', record.decodedValue) }
}

/** Auto-commit is off: `readRecords` commits only printed records, so the others are consumed again. */
function groupProperties({ group, offset, partition }: ConsumeOptions): Record<string, string> {
  if (group === undefined) return {}
  const reset = { start: 'earliest', end: 'latest' }[offset]
  if (reset === undefined || partition !== undefined) {
    throw new UsageError(
      `kavka: --group cannot be combined with --partition or a specific --offset; to reset the group's offsets, run \`kavka group seek ${group} --to ${offset}\``,
    )
  }
  return { 'group.id': group, 'auto.offset.reset': reset, 'enable.auto.commit': 'false' }
}

function consumerOf(properties: ConstructorParameters<typeof Consumer>[0]): Consumer {
  try {
    return new Consumer(properties, RETRY_NOTICES)
  } catch (error) {
    throw asUsageError(error)
  }
}
