import { describeTop, TOP_ORDERS } from '@kavka/operations'
import type { Top, TopQuery } from '@kavka/operations'
import { Option } from 'commander'
import type { Command } from 'commander'
import { paragraphs, section, table } from '../output/table.ts'
import type { Cell } from '../output/table.ts'
import { watchableCommand, wholeNumber } from '../session/client-options.ts'
import type { ClientOptions } from '../session/client-options.ts'
import { runAndPrint } from '../session/session.ts'
import { formatSize } from '../units.ts'

export function addTopCommand(program: Command): void {
  watchableCommand(
    program,
    'top',
    'show the busiest clients, users, topics and partitions; the exit code is 1 if a broker is missing',
  )
    .option('--limit <count>', 'rows of each table', wholeNumber('--limit', 1), 10)
    .addOption(
      new Option('--sort <order>', 'by bytes and requests, bytes in, bytes out, or the count of requests or records')
        .choices(TOP_ORDERS)
        .default('load'),
    )
    .action((options: ClientOptions & TopQuery) =>
      runAndPrint(options, async (client) => {
        const top = await describeTop(client, options)
        process.exitCode = top.missingBrokers.length > 0 ? 1 : 0
        return { json: top, text: topText(top) }
      }),
    )
}

function topText({ clients, users, topics, partitions, brokers, missingBrokers }: Top): string {
  const notes = missingBrokers.map(({ broker, reason }) => `The traffic of broker ${broker} is missing: ${reason}.\n`)
  if (brokers.length === 0) return notes.join('')
  if (clients === null) notes.push('Clients and users are hidden: they require Describe on the cluster.\n')
  return paragraphs(
    clients &&
      rateSection('CLIENTS', ['CLIENT-ID', 'USER', 'HOST', 'REQUESTS/S'], clients, (one) => [
        one.clientId,
        one.user,
        one.host,
        one.requestsPerSecond,
      ]),
    users && rateSection('USERS', ['USER', 'REQUESTS/S'], users, (one) => [one.user, one.requestsPerSecond]),
    rateSection('TOPICS', ['TOPIC', 'RECORDS-IN/S'], topics, (one) => [one.topic, one.recordsInPerSecond]),
    rateSection('PARTITIONS', ['TOPIC', 'PARTITION', 'RECORDS-IN/S'], partitions, (one) => [
      one.topic,
      one.partition,
      one.recordsInPerSecond,
    ]),
    notes.join(''),
  )
}

function rateSection<Row extends { readonly bytesInPerSecond: number; readonly bytesOutPerSecond: number }>(
  title: string,
  heads: readonly string[],
  rows: readonly Row[],
  cellsOf: (row: Row) => readonly Cell[],
): string {
  const cells = rows.map((row) => [...cellsOf(row), ...[row.bytesInPerSecond, row.bytesOutPerSecond].map(formatSize)])
  return section(title, rows.length === 0 ? 'No traffic.\n' : table([...heads, 'IN/S', 'OUT/S'], cells))
}
