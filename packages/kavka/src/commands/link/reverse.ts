import { alterLink, counted } from '@kavka/operations'
import { topicPartitionName } from '@kavka/protocol'
import type { LinkRewinds } from '@kavka/protocol'
import type { Command } from 'commander'
import { willPrompt } from '../../output/confirm.ts'
import { paragraphs } from '../../output/table.ts'
import { clientCommand } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import { definitionFields, durationOf, withDefinitionOptions, withPreviewOptions } from './link-options.ts'
import type { DefinitionOptions, PreviewOptions } from './link-options.ts'
import { runPreviewed } from './previewed.ts'
import { DRY_RUN, shortTable, statusHint, total, warningList } from './texts.ts'

export function addReverseCommand(link: Command): void {
  const command = clientCommand(
    link,
    'reverse <name>',
    'follow --from again and set diverged records aside: on the old primary after a cutover, or on the standby after a drill; exit code 1 if a topic is not reversed',
  )
    .option('--quiet-period <duration>', 'how long this cluster must receive no records; 0s skips the check', '2s')
    .option('--drill', 'end a drill even if this cluster has received more records than --from since the failover')
  withPreviewOptions(withDefinitionOptions(command)).action(
    (
      name: string,
      options: DefinitionOptions & PreviewOptions & { readonly quietPeriod: string; readonly drill?: true },
    ) =>
      runAndPrint(options, async (client) => {
        const quietMs = durationOf(options.quietPeriod, '--quiet-period')
        // Other reversals need no --yes in a script.
        const choice = options.yes === true || willPrompt(options) ? 'rewind' : ''
        const accepted = options.drill === true ? ['drill'] : []
        const fields = { name, quietMs, choice, accepted, ...(await definitionFields(options)) }
        const rewinds = await runPreviewed(options, {
          run: (validateOnly) => alterLink(client, 'reverse', { ...fields, validateOnly }),
          questionOf: (preview) => paragraphs(details(preview), `Make ${effect(preview)}?`),
          targetsOf: ({ partitions }) => partitions.map((one) => `${topicPartitionName(one)} ${one.records > 0}`),
        })
        if (rewinds.skippedTopics.length > 0) process.exitCode = 1
        const outcome =
          options.dryRun === true
            ? `The command would make ${effect(rewinds)}. ${DRY_RUN}`
            : `Link ${name} has made ${effect(rewinds)}.\n${statusHint(name, options)}`
        return { json: rewinds, text: paragraphs(details(rewinds), outcome) }
      }),
  )
}

function effect({ partitions }: LinkRewinds): string {
  const topics = new Set(partitions.map(({ topic }) => topic)).size
  const diverged = total(partitions.map(({ records }) => records))!
  return `${counted(topics, 'topic')} of this cluster read-only and set ${counted(diverged, 'diverged record')} aside`
}

function details({ partitions, warnings }: LinkRewinds): string {
  const rows = partitions
    .filter(({ records }) => records > 0)
    .toSorted((a, b) => b.records - a.records)
    .map(({ topic, partition, offset, records }) => [topic, partition, offset, records])
  return paragraphs(shortTable(['TOPIC', 'PARTITION', 'DIVERGES-AT', 'RECORDS'], rows), warningList(warnings))
}
