import type { ArgumentGroup, CommandTable } from '../../subcommands/command-table.ts'

/** The connection arguments, which have their own section in the help. */
export const brokersGroup: ArgumentGroup = {
  title: 'Connection Group',
  about: 'Group of arguments for connection to brokers',
  isExclusive: true,
  required: true,
  arguments: [
    {
      flags: ['--bootstrap-server'],
      called: 'HOST1:PORT1[,HOST2:PORT2[...]]',
      required: true,
      help: 'The server(s) to connect to. Comma-separated list of Kafka brokers in the form HOST1:PORT1,HOST2:PORT2,...',
    },
  ],
}

/** The options of `kafka-verifiable-consumer`. */
export const verifiableConsumerCommand: CommandTable = {
  program: 'verifiable-consumer',
  about:
    'This tool consumes messages from a specific topic and emits consumer events (e.g. group rebalances, received messages, and offsets ' +
    'committed) as JSON objects to STDOUT.',
  arguments: [
    brokersGroup,
    { flags: ['--topic'], called: 'TOPIC', required: true, help: 'Consumes messages from this topic.' },
    {
      flags: ['--group-protocol'],
      called: 'GROUP-PROTOCOL',
      defaultsTo: 'classic',
      help: 'Group protocol (must be one of CLASSIC, CONSUMER)',
    },
    {
      flags: ['--group-remote-assignor'],
      called: 'GROUP-REMOTE-ASSIGNOR',
      help: 'Group remote assignor; only used if the group protocol is CONSUMER',
    },
    { flags: ['--group-id'], called: 'GROUP-ID', required: true, help: 'The group id of the consumer group' },
    {
      flags: ['--group-instance-id'],
      called: 'GROUP-INSTANCE-ID',
      help: 'A unique identifier of the consumer instance',
    },
    {
      flags: ['--max-messages'],
      type: 'Integer',
      called: 'MAX-MESSAGES',
      defaultsTo: -1,
      help: 'Consume this many messages. If -1 (the default), the consumer will consume until the process is killed externally',
    },
    {
      flags: ['--session-timeout'],
      type: 'Integer',
      called: 'TIMEOUT-MS',
      help: "Set the consumer's session timeout, note that this configuration is not supported when group protocol is consumer",
    },
    { flags: ['--verbose'], takes: 'flag', help: 'Enable to log individual consumed records' },
    { flags: ['--enable-autocommit'], takes: 'flag', help: 'Enable offset auto-commit on consumer' },
    {
      flags: ['--reset-policy'],
      called: 'RESET-POLICY',
      defaultsTo: 'earliest',
      help: "Set reset policy (must be either 'earliest', 'latest', or 'none')",
    },
    {
      flags: ['--assignment-strategy'],
      called: 'ASSIGNMENT-STRATEGY',
      defaultsTo: 'org.apache.kafka.clients.consumer.RangeAssignor',
      help:
        'Set assignment strategy (e.g. org.apache.kafka.clients.consumer.RoundRobinAssignor); only used if the group protocol is ' +
        'CLASSIC',
    },
    {
      flags: ['--consumer.config'],
      called: 'CONFIG-FILE',
      help: '(DEPRECATED) Consumer config properties file. This option will be removed in a future version. Use --command-config instead',
    },
    {
      flags: ['--command-config'],
      called: 'CONFIG-FILE',
      help: 'Config properties file (config options shared with command line parameters will be overridden).',
    },
  ],
}
