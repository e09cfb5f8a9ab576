import { existsSync } from 'node:fs'
import type { KafkaClient } from '@kavka/client'
import { withClient } from '../../connection/with-client.ts'
import type { ParsedCommand } from '../../subcommands/parse-command.ts'
import { readCommand } from '../../subcommands/read-command.ts'
import { parseJavaUuid } from '../../text/uuid.ts'
import { fail } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { addController } from './add-controller.ts'
import { metadataQuorumCommands } from './options.ts'
import { printReplication, printStatus } from './quorum-report.ts'

/** `kafka-metadata-quorum`: describes the controller quorum and changes its voters. */
export async function metadataQuorum(args: readonly string[], terminal: Terminal): Promise<number> {
  const command = readCommand(metadataQuorumCommands, args, terminal)
  const file = command.text('command_config')
  if (file !== undefined && !existsSync(file)) fail(`Properties file ${file} does not exists!`)
  const bootstrapServers = command.text('bootstrap_server') ?? command.text('bootstrap_controller')
  await withClient({ bootstrapServers, commandConfig: file }, terminal, async (client) => {
    if (command.subcommand === 'describe') return describe(client, command, terminal)
    if (command.subcommand === 'remove-controller') return removeController(client, command, terminal)
    if (file === undefined)
      fail('You must supply the configuration file of the controller you are adding when using add-controller.')
    return addController(client, file, command.flag('dry_run'), terminal)
  })
  return 0
}

async function describe(client: KafkaClient, command: ParsedCommand, terminal: Terminal): Promise<void> {
  const [isStatus, isReplication, isReadable] = ['status', 'replication', 'human_readable'].map((name) =>
    command.flag(name),
  )
  if (isStatus && isReplication)
    fail('Only one of --status or --replication should be specified with describe sub-command')
  if (isReplication) return printReplication(client, isReadable!, terminal)
  if (!isStatus) fail('One of --status or --replication must be specified with describe sub-command')
  if (isReadable) fail('The option --human-readable is only supported along with --replication')
  return printStatus(client, terminal)
}

async function removeController(client: KafkaClient, command: ParsedCommand, terminal: Terminal): Promise<void> {
  const voterId = command.number('controller_id')!
  if (voterId < 0) fail(`Invalid negative --controller-id: ${voterId}`)
  const voterDirectoryId = parseDirectoryId(command.text('controller_directory_id')!)
  const isDryRun = command.flag('dry_run')
  if (!isDryRun) await client.toController('RemoveRaftVoter', { clusterId: null, voterId, voterDirectoryId })
  terminal.out(
    `${isDryRun ? 'DRY RUN of removing ' : 'Removed '} KRaft controller ${voterId} with directory id ${voterDirectoryId}\n`,
  )
}

function parseDirectoryId(text: string): ReturnType<typeof parseJavaUuid> {
  try {
    return parseJavaUuid(text)
  } catch (error) {
    return fail(`Failed to parse --controller-directory-id: ${(error as Error).message}`)
  }
}
