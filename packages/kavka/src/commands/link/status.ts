import { cutoverChecklist, describeLinks, linkFindings, linkProblemsOf } from '@kavka/operations'
import type { Command } from 'commander'
import { objectTable, paragraphs } from '../../output/table.ts'
import { watchableCommand } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import { statusText, stoppedCount, unreachableText } from './status-text.ts'
import type { StatusOptions } from './status-text.ts'
import { lagText, total } from './texts.ts'

const NO_LINKS = 'There are no cluster links yet: kavka link create NAME --from HOST:PORT creates one.\n'

export function addListLinksCommand(link: Command): void {
  watchableCommand(link, 'list', 'list the cluster links').action((options: ClientOptions) =>
    runAndPrint(options, async (client) => {
      const links = await describeLinks(client)
      const rows = links.map((status) => ({
        link: status.name,
        state: status.state,
        source: status.bootstrapServers,
        topics: status.topics.length,
        lagRecords: status.lagRecords,
        lagMs: status.lagMs,
        stoppedPartitions: total(status.topics.map((topic) => stoppedCount(topic))),
        problems: linkProblemsOf(status).length,
      }))
      const heads = ['LINK', 'STATE', 'SOURCE', 'TOPICS', 'LAG', 'TIME-LAG', 'STOPPED', 'PROBLEMS']
      const shown = rows.map((row) => ({ ...row, lagMs: lagText(row.lagMs) }))
      const json = rows.map((row, index) => ({ ...row, unreachableBrokers: links[index]!.unreachableBrokers ?? [] }))
      return {
        json,
        text: rows.length === 0 ? NO_LINKS : paragraphs(objectTable(heads, shown), unreachableText(links)),
      }
    }),
  )
}

export function addLinkStatusCommand(link: Command): void {
  watchableCommand(link, 'status [link]', 'show the lag, verification, groups, findings and cutover checklist of links')
    .option('--partitions', 'list every partition')
    .action((name: string | undefined, options: StatusOptions) =>
      runAndPrint(options, async (client) => {
        const links = await describeLinks(client, name)
        const json = links.map((status) => ({
          ...status,
          findings: linkFindings(status),
          checklist: cutoverChecklist(status),
        }))
        return {
          json: name === undefined ? json : json[0],
          text: paragraphs(...links.map((status) => statusText(status, options))) || NO_LINKS,
        }
      }),
    )
}
