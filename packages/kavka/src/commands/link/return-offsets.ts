import { alterLink } from '@kavka/operations'
import type { LinkReturn } from '@kavka/protocol'
import type { Command } from 'commander'
import { jsonText } from '../../output/print.ts'
import { clientCommand } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import { readConnector, selectionObstacles } from './connector-file.ts'
import { shortList, warningList } from './texts.ts'

export function addReturnOffsetsCommand(link: Command): void {
  clientCommand(
    link,
    'return-offsets <link>',
    'print the Kafka Connect offsets from which MirrorMaker appends the newer records to the source; exit code 1 if that would lose, duplicate or mix records',
  )
    .requiredOption('--connector <file>', 'JSON file that defines the MirrorSourceConnector')
    .action((name: string, options: ClientOptions & { readonly connector: string }) => {
      const connector = readConnector(options.connector)
      const { alias, topicPattern, excludePattern } = connector
      return runAndPrint(options, async (client) => {
        const found = await alterLink(client, 'return', { name, topicPattern, excludePattern })
        const selected = [...new Set(found.partitions.map(({ topic }) => topic))]
        const obstacles = found.obstacles.length > 0 ? found.obstacles : selectionObstacles(connector, selected)
        const result = obstacles.length === 0 ? found : { obstacles, warnings: [], partitions: [] }
        // Standard output goes to the file for Kafka Connect.
        process.stderr.write(warningList(result.warnings))
        if (result.obstacles.length === 0) return { json: result, text: connectOffsets(alias, result) }
        process.exitCode = 1
        process.stderr.write(`Cannot return to the source of link ${name}:\n${shortList(result.obstacles)}`)
        return { json: result, text: '' }
      })
    })
}

/** MirrorMaker stores the offset of the last copied record. Null starts it at the beginning. */
function connectOffsets(cluster: string, { partitions }: LinkReturn): string {
  const offsets = partitions.map(({ topic, partition, offset }) => ({
    partition: { cluster, topic, partition },
    offset: offset === 0 ? null : { offset: offset - 1 },
  }))
  return jsonText({ offsets })
}
