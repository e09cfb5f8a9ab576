import type { Command } from 'commander'
import type { KafkaClient } from '@kavka/client'
import { appendedPartition, clientCommand } from '../../session/client-options.ts'
import { addRegistryOption } from '../../session/registry-options.ts'
import { runAndPrint, withClient } from '../../session/session.ts'
import type { SelectOptions } from '../transfer/select-topic.ts'

export function addExportTopicCommand(topic: Command): void {
  const description = 'write records and their schemas as JSON Lines, to a file or standard output'
  addSelectOptions(addRegistryOption(clientCommand(topic, 'export <topic> [file]', description)))
    .option('--read-uncommitted', 'include and mark the records of aborted and open transactions')
    .action(async (name: string, file: string | undefined, options: SelectOptions) => {
      const { exportTopic } = await import('../transfer/export-topic.ts')
      const work = (client: KafkaClient) => exportTopic(client, name, file ?? '-', options)
      await ((file ?? '-') === '-' ? withClient(options, work) : runAndPrint(options, work))
    })
}

export function addSelectOptions(command: Command): Command {
  return command
    .option('-o, --offset <position>', 'start position, as for `kavka consume`', 'start')
    .option('-u, --until <position>', 'stop before this position', 'end')
    .option('-p, --partition <number>', 'read only this partition; may be repeated', appendedPartition)
    .option('-F, --filter <expression>', "select records with the console's filter language")
}
