import { deleteRecords } from '@kavka/client'
import { readTextFile } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import { clientProperties, connectionOf, useClient } from '../../connection/with-client.ts'
import { exceptionText, messageOf } from '../../errors/java-exception.ts'
import { readOptions, requireOptions } from '../../options/option-checks.ts'
import { Exit, fail } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { parseOffsetsFile } from './offsets-file.ts'
import { deleteRecordsOptions } from './options.ts'

/** `kafka-delete-records`: deletes the records before the offsets in a JSON file. */
export async function deleteRecordsTool(args: readonly string[], terminal: Terminal): Promise<number> {
  const options = readOptions(
    deleteRecordsOptions,
    args,
    'This tool helps to delete records of the given partitions down to the specified offset.',
  )
  requireOptions(options, 'bootstrap-server', 'offset-json-file')
  try {
    const properties = clientProperties(connectionOf(options))
    const partitions = parseOffsetsFile(readTextFile(options.value('offset-json-file')!))
    await useClient(properties, terminal, async (client) => {
      terminal.out('Executing records delete operation\n')
      const answers = await deleteRecords(client, partitions)
      terminal.out('Records delete operation completed:\n')
      for (const { item, value, error } of answers) {
        terminal.out(
          `partition: ${topicPartitionName(item)}\t${error === null ? `low_watermark: ${value}` : `error: ${exceptionText(error)}`}\n`,
        )
      }
    })
    return 0
  } catch (error) {
    if (error instanceof Exit) throw error
    return fail(messageOf(error))
  }
}
