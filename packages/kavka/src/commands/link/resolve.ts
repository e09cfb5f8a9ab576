import { alterLink, counted, LINK_CHOICE_EFFECTS } from '@kavka/operations'
import { LINK_CHOICES, topicPartitionName } from '@kavka/protocol'
import type { LinkChoice, LinkResults } from '@kavka/protocol'
import type { Command } from 'commander'
import { paragraphs } from '../../output/table.ts'
import { clientCommand } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import { selectedTopics, withPreviewOptions, withTopicOption } from './link-options.ts'
import type { PreviewOptions, SelectionOptions } from './link-options.ts'
import { runPreviewed } from './previewed.ts'
import { DRY_RUN, shortTable, statusHint, warningList } from './texts.ts'

export function addResolveCommand(link: Command): void {
  const command = clientCommand(link, 'resolve <link>', 'continue copying stopped partitions').addArgument(
    link.createArgument('<choice>', '`kavka link status` explains those that apply').choices(LINK_CHOICES),
  )
  withPreviewOptions(withTopicOption(command)).action(
    (name: string, choice: LinkChoice, options: SelectionOptions & PreviewOptions) =>
      runAndPrint(options, async (client) => {
        const resolved = await runPreviewed<LinkResults['resolve']>(
          choice === 'retry' ? { ...options, yes: true } : options,
          {
            run: (validateOnly, confirmed) => {
              const topics = confirmed?.partitions.map(({ topic }) => topic) ?? selectedTopics(options)
              return alterLink(client, 'resolve', { name, choice, topics: [...new Set(topics)], validateOnly })
            },
            questionOf: (preview) =>
              paragraphs(details(preview), warningList(preview.warnings), `${LINK_CHOICE_EFFECTS[choice]}?`),
            targetsOf: ({ partitions }) => partitions.map((one) => `${topicPartitionName(one)} ${one.reason}`),
          },
        )
        const effect = `${choice} to ${counted(resolved.partitions.length, 'stopped partition')}`
        const applied =
          resolved.partitions.length > 0
            ? `Applied ${effect}`
            : `The command was repeated after a broker failure, and no selected partition still needs ${choice}`
        const outcome =
          options.dryRun === true
            ? `The command would apply ${effect}. ${DRY_RUN}`
            : `${applied}.\n${statusHint(name, options)}`
        return { json: resolved, text: paragraphs(details(resolved), warningList(resolved.warnings), outcome) }
      }),
  )
}

function details({ partitions }: LinkResults['resolve']): string {
  return shortTable(
    ['TOPIC', 'PARTITION', 'REASON', 'MESSAGE'],
    partitions.map(({ topic, partition, reason, message }) => [topic, partition, reason, message]),
  )
}
