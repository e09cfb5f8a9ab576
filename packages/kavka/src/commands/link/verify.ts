import { alterLink, counted } from '@kavka/operations'
import { topicPartitionName } from '@kavka/protocol'
import type { LinkVerification } from '@kavka/protocol'
import type { Command } from 'commander'
import { paragraphs } from '../../output/table.ts'
import { clientCommand } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import { selectedTopics, withTopicOption } from './link-options.ts'
import type { SelectionOptions } from './link-options.ts'
import { shortList, shortTable, total } from './texts.ts'

type Partitions = LinkVerification['partitions']

/** Worst first. */
const VERDICTS = ['different', 'unknown', 'equal'] as const

export function addVerifyCommand(link: Command): void {
  withTopicOption(
    clientCommand(
      link,
      'verify <link>',
      'compare all records of both clusters now, as the link does in the background; exit code 1 unless all are equal',
    ),
  ).action((name: string, options: SelectionOptions) =>
    runAndPrint(options, async (client) => {
      const verification = await alterLink(client, 'verify', { name, topics: selectedTopics(options) })
      const { partitions } = verification
      if (partitions.length === 0 || partitions.some(({ verdict }) => verdict !== 'equal')) process.exitCode = 1
      const text =
        partitions.length === 0 ? `Link ${name} has no partitions to compare.\n` : verificationText(partitions)
      return { json: verification, text }
    }),
  )
}

export function verificationText(partitions: Partitions): string {
  const sorted = partitions.toSorted((a, b) => VERDICTS.indexOf(a.verdict) - VERDICTS.indexOf(b.verdict))
  const recordsOf = (some: Partitions): number => total(some.map(({ records }) => records))!
  const rows = [...Map.groupBy(sorted, ({ topic }) => topic)].map(([topic, own]) => [
    topic,
    own.length,
    recordsOf(own),
    own[0]!.verdict,
  ])
  const counts = [...Map.groupBy(sorted, ({ verdict }) => verdict)].map(([verdict, own]) => `${own.length} ${verdict}`)
  return paragraphs(
    shortTable(['TOPIC', 'PARTITIONS', 'RECORDS', 'RESULT'], rows),
    shortList(
      sorted.flatMap((one) =>
        one.message === null ? [] : [`${topicPartitionName(one)} (${one.verdict}): ${one.message}`],
      ),
    ),
    `Compared ${counted(recordsOf(sorted), 'record')} in ${counted(sorted.length, 'partition')}: ${counts.join(', ')}.\n`,
  )
}
