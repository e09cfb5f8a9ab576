import { alterLink } from '@kavka/operations'
import type { Command } from 'commander'
import { paragraphs } from '../../output/table.ts'
import { clientCommand } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import { absentTopics, readConnector } from './connector-file.ts'
import { shortList, warningList } from './texts.ts'
import { verificationText } from './verify.ts'

export function addVerifyReturnCommand(link: Command): void {
  clientCommand(
    link,
    'verify-return <link>',
    "compare the records of both clusters after MirrorMaker's copy to the source; exit code 1 unless it is complete",
  )
    .requiredOption('--connector <file>', 'JSON file that defines the MirrorSourceConnector')
    .action((name: string, options: ClientOptions & { readonly connector: string }) => {
      const connector = readConnector(options.connector)
      const { topicPattern, excludePattern } = connector
      return runAndPrint(options, async (client) => {
        const found = await alterLink(client, 'verify-return', { name, topicPattern, excludePattern })
        const { partitions, warnings } = found
        const topics = partitions.map(({ topic }) => topic)
        const obstacles = found.obstacles.length > 0 ? found.obstacles : absentTopics(connector, topics)
        const isComplete = obstacles.length === 0 && partitions.every(({ verdict }) => verdict === 'equal')
        if (!isComplete) process.exitCode = 1
        const text = paragraphs(
          partitions.length === 0 ? '' : verificationText(partitions),
          warningList(warnings),
          isComplete
            ? "The copy of the connector's topics is complete.\n"
            : `Do not move the clients yet.\n${shortList(obstacles)}`,
        )
        return { json: { ...found, obstacles }, text }
      })
    })
}
