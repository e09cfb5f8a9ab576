import type { Command } from 'commander'
import { emptyProgram } from './empty-program.ts'

type AddCommand = (program: Command) => void

/** A lazy loader for each command, grouped and ordered as in `kavka --help`. */
const GROUPS: Readonly<Record<string, Readonly<Record<string, () => Promise<AddCommand>>>>> = {
  'Run nodes:': {
    dev: async () => (await import('./commands/dev.ts')).addDevCommand,
    server: async () => (await import('./commands/server.ts')).addServerCommand,
    cluster: async () => (await import('./commands/cluster/index.ts')).addClusterCommands,
    secure: async () => (await import('./commands/secure.ts')).addSecureCommand,
    'install-service': async () => (await import('./commands/install-service.ts')).addInstallServiceCommand,
    healthcheck: async () => (await import('./commands/healthcheck.ts')).addHealthcheckCommand,
  },
  'Produce and consume:': {
    produce: async () => (await import('./commands/produce.ts')).addProduceCommand,
    consume: async () => (await import('./commands/consume/index.ts')).addConsumeCommand,
  },
  'Manage a cluster:': {
    apply: async () => (await import('./commands/apply.ts')).addApplyCommand,
    export: async () => (await import('./commands/apply.ts')).addExportCommand,
    topic: async () => (await import('./commands/topic/index.ts')).addTopicCommands,
    group: async () => (await import('./commands/group/index.ts')).addGroupCommands,
    queue: async () => (await import('./commands/queue/index.ts')).addQueueCommands,
    streams: async () => (await import('./commands/streams/index.ts')).addStreamsCommands,
    schema: async () => (await import('./commands/schema/index.ts')).addSchemaCommands,
    txn: async () => (await import('./commands/txn/index.ts')).addTxnCommands,
    broker: async () => (await import('./commands/broker/index.ts')).addBrokerCommands,
    quorum: async () => (await import('./commands/quorum/index.ts')).addQuorumCommands,
    link: async () => (await import('./commands/link/index.ts')).addLinkCommands,
    bucket: async () => (await import('./commands/bucket/index.ts')).addBucketCommands,
    backup: async () => (await import('./commands/backup/index.ts')).addBackupCommands,
    restore: async () => (await import('./commands/backup/restore.ts')).addRestoreCommand,
    config: async () => (await import('./commands/config/index.ts')).addConfigCommands,
    top: async () => (await import('./commands/top.ts')).addTopCommand,
    doctor: async () => (await import('./commands/doctor.ts')).addDoctorCommand,
    chaos: async () => (await import('./commands/chaos/index.ts')).addChaosCommands,
  },
  'Control access:': {
    user: async () => (await import('./commands/user/index.ts')).addUserCommands,
    rotate: async () => (await import('./commands/rotate.ts')).addRotateCommands,
    acl: async () => (await import('./commands/acl/index.ts')).addAclCommands,
    quota: async () => (await import('./commands/quota/index.ts')).addQuotaCommands,
  },
  'Configure the CLI:': {
    profile: async () => (await import('./commands/profile/index.ts')).addProfileCommands,
    completion: async () => (await import('./commands/completion.ts')).addCompletionCommand,
  },
}

/** Builds the program with all commands. If `word` names a command, only that command's code is loaded. */
export async function commandTree(word?: string): Promise<Command> {
  const program = emptyProgram()
  const isCommand = word !== undefined && Object.values(GROUPS).some((commands) => Object.hasOwn(commands, word))
  for (const [heading, commands] of Object.entries(GROUPS)) {
    program.commandsGroup(heading)
    for (const [name, load] of Object.entries(commands)) if (!isCommand || name === word) (await load())(program)
  }
  return program
}
