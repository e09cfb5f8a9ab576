import type { CommandTable } from '../../subcommands/command-table.ts'
import { brokersGroup } from '../verifiable-consumer/options.ts'

/** The options of `kafka-verifiable-share-consumer`. */
export const verifiableShareConsumerCommand: CommandTable = {
  program: 'verifiable-share-consumer',
  about:
    'This tool creates a share group and consumes messages from a specific topic and emits share consumer events (e.g. share consumer startup, ' +
    'received messages, and offsets acknowledged) as JSON objects to STDOUT.',
  arguments: [
    brokersGroup,
    { flags: ['--topic'], called: 'TOPIC', required: true, help: 'Consumes messages from this topic.' },
    { flags: ['--group-id'], called: 'GROUP-ID', required: true, help: 'The group id of the share group' },
    {
      flags: ['--max-messages'],
      type: 'Integer',
      called: 'MAX-MESSAGES',
      defaultsTo: -1,
      help: 'Consume this many messages. If -1 (the default), the share consumers will consume until the process is killed externally',
    },
    { flags: ['--verbose'], takes: 'flag', help: 'Enable to log individual consumed records' },
    {
      flags: ['--acknowledgement-mode'],
      called: 'ACKNOWLEDGEMENT-MODE',
      defaultsTo: 'auto',
      help: "Acknowledgement mode for the share consumers (must be either 'auto', 'sync' or 'async')",
    },
    {
      flags: ['--offset-reset-strategy'],
      called: 'OFFSET-RESET-STRATEGY',
      defaultsTo: '',
      help: "Share group offset reset strategy (must be either 'earliest' or 'latest')",
    },
    {
      flags: ['--command-config'],
      called: 'CONFIG-FILE',
      help: 'Config properties file (config options shared with command line parameters will be overridden).',
    },
  ],
}
