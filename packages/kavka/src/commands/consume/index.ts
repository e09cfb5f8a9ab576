import { Consumer } from '@kavka/client'
import { RecordPrinter, withTransactionMarks } from '@kavka/records'
import { Option } from 'commander'
import type { Command } from 'commander'
import { appendedPartition, clientCommand, wholeNumber } from '../../session/client-options.ts'
import { clientPropertiesOf } from '../../session/client-properties.ts'
import { withRemedy } from '../../session/denials.ts'
import { asUsageError, isGroupDenial, orUsageError } from '../../session/failures.ts'
import { reach } from '../../session/reach.ts'
import { addRegistryOption } from '../../session/registry-options.ts'
import { RETRY_NOTICES } from '../../session/retry-notices.ts'
import { UsageError } from '../../usage-error.ts'
import { readRecords } from './read-records.ts'
import { commandOutput, standardOutput } from './record-outputs.ts'
import { selectionOf } from './record-selection.ts'
import type { Selection, SelectionOptions } from './record-selection.ts'

interface ConsumeOptions extends SelectionOptions {
  readonly group?: string
  readonly offset: string
  readonly partition?: readonly number[]
  readonly num: number
  readonly end?: true
  readonly until?: string
  readonly regex?: true
  readonly readCommitted?: true
  readonly readUncommitted?: true
  readonly exec?: string
  readonly format?: string
  readonly null?: string
}

/** Without a group, nothing is committed between two polls, and fewer writes cost less. */
const POLL_RECORDS_MAX = 2_000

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
    .option('-F, --filter <filter>', "print only matching records, such as 'key = alice and value.cents > 100'")
    .option('--no-decode', 'with --filter, compare the stored bytes of records that have a schema ID')
    .option(
      '-x, --exec <command>',
      'run a shell command for each record, which is its standard input; commit after each success, and stop at a failure',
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
    .option('--read-committed', 'skip records of aborted transactions and wait for open ones (default)')
    .addOption(
      new Option('--read-uncommitted', 'also print records of aborted and open transactions').conflicts(
        'readCommitted',
      ),
    )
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
    'isolation.level': 'read_committed',
    ...(options.group === undefined ? { 'max.poll.records': String(POLL_RECORDS_MAX) } : {}),
    ...clientPropertiesOf(options),
    ...groupProperties(options),
    ...(options.readCommitted === true ? { 'isolation.level': 'read_committed' } : {}),
    ...(options.readUncommitted === true ? { 'isolation.level': 'read_uncommitted' } : {}),
    // Each success is committed before the next command starts.
    ...(options.exec === undefined ? {} : { 'max.poll.records': '1' }),
  }
  const isTerminal = process.stdout.isTTY && options.exec === undefined
  const template = RecordPrinter.ofTemplate(options.format ?? null, options.null ?? (isTerminal ? '<null>' : ''))
  if (!template.ok) throw new UsageError(`kavka: ${template.error}`)
  const selection = await selectionOf(options)
  const consumer = orUsageError(() => new Consumer(properties, RETRY_NOTICES))
  const stop = new AbortController()
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.once(signal, () => stop.abort())
  // A closed pipe, as in `kavka consume orders | head -1`, is not an error.
  process.stdout.once('error', () => stop.abort())
  // Startup can be slow, and aborting it loses nothing.
  let hasBegun = false
  stop.signal.addEventListener('abort', () => (hasBegun ? consumer.wakeup() : consumer.abort()))
  try {
    await reach(consumer.client, properties)
    const { client } = consumer
    const { signal } = stop
    const printer = options.json === true ? RecordPrinter.ofJsonLines() : template.value
    const output =
      options.exec === undefined
        ? standardOutput(printer, options.group === undefined ? null : { client, signal })
        : commandOutput(printer, options.exec, signal)
    const isMarked = options.json === true && consumer.config.isolationLevel === 'read_uncommitted'
    const select: Selection = isMarked ? async (all) => withTransactionMarks(client, await selection(all)) : selection
    const begun = (): void => {
      hasBegun = true
    }
    try {
      await readRecords(consumer, { ...options, topics, num: options.num ?? Infinity, signal, begun, select }, output)
    } catch (error) {
      if (error instanceof UsageError && hasBegun) await consumer.close()
      throw error
    }
    // Leave the group immediately, so that the next consumer does not wait for the session timeout.
    await consumer.close()
  } catch (error) {
    if (stop.signal.aborted && !hasBegun) return
    const about = isGroupDenial(error) ? options.group : topics.join(', ')
    throw withRemedy(asUsageError(error, about), consumer.client.config)
  } finally {
    consumer.abort()
  }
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
