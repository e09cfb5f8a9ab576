import { Option } from 'commander'
import type { Command } from 'commander'
import { appended } from '../../session/client-options.ts'
import { addRegistryOption } from '../../session/registry-options.ts'
import { changeCommand } from '../../session/run-change.ts'
import { runAndPrint } from '../../session/session.ts'
import type { CopyOptions, ImportOptions } from '../transfer/run-transfer.ts'
import { addSelectOptions } from './export.ts'

export function addImportTopicCommand(topic: Command): void {
  const description = 'write an export to a topic, from a file or standard input'
  addTargetOptions(changeCommand(topic, 'import <topic> [file]', description))
    .option('--logical-types', 'read the output of `kavka consume --logical-types`')
    .action(async (name: string, file: string | undefined, options: ImportOptions) => {
      const { importTopic } = await import('../transfer/run-transfer.ts')
      await runAndPrint(options, (client) => importTopic(client, name, file ?? '-', options))
    })
}

export function addCopyTopicCommand(topic: Command): void {
  const description = 'copy records and their schemas to another topic or cluster'
  addTargetOptions(addSelectOptions(changeCommand(topic, 'copy <source> <target>', description)))
    .option('--to-brokers <addresses>', 'bootstrap servers of the target cluster')
    .option('--to-profile <name>', 'profile of the target cluster')
    .option('--to-command-config <file>', 'client properties of the target cluster')
    .option('--to-registry <urls>', 'schema registry URL of the target cluster')
    .action(async (source: string, target: string, options: CopyOptions) => {
      const { copyTopic } = await import('../transfer/run-transfer.ts')
      await runAndPrint(options, (client) => copyTopic(client, source, target, options))
    })
}

function addTargetOptions(command: Command): Command {
  return addRegistryOption(command)
    .option('--create', 'create the topic if it does not exist')
    .option('-c, --config <key=value>', 'setting of the created topic; may be repeated', appended)
    .option('-z, --compression <type>', 'gzip, snappy, lz4 or zstd')
    .option('--repartition', 'choose partitions by key')
    .addOption(
      new Option('--keep-partitions', 'keep partition numbers although the counts differ').conflicts('repartition'),
    )
    .option('--new-timestamps', 'use the current time')
    .option('--allow-expired', 'write records that the retention deletes at once')
    .option('--keep-schema-ids', 'register no schemas and change no bytes')
    .option('--again', 'also write the records that an earlier run wrote')
}
