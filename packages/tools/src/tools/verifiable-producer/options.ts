import type { CommandTable } from '../../subcommands/command-table.ts'

/** The options of `kafka-verifiable-producer`. */
export const verifiableProducerCommand: CommandTable = {
  program: 'verifiable-producer',
  about:
    'This tool produces increasing integers to the specified topic and prints JSON metadata to stdout on each "send" request, making ' +
    'externally visible which messages have been acked and which have not.',
  arguments: [
    { flags: ['--topic'], called: 'TOPIC', required: true, help: 'Produce messages to this topic.' },
    {
      title: 'Connection Group',
      about: 'Group of arguments for connection to brokers',
      isExclusive: true,
      required: true,
      arguments: [
        {
          flags: ['--bootstrap-server'],
          called: 'HOST1:PORT1[,HOST2:PORT2[...]]',
          help: 'REQUIRED: The server(s) to connect to. Comma-separated list of Kafka brokers in the form HOST1:PORT1,HOST2:PORT2,...',
        },
      ],
    },
    {
      flags: ['--max-messages'],
      type: 'Integer',
      called: 'MAX-MESSAGES',
      defaultsTo: -1,
      help: 'Produce this many messages. If -1, produce messages until the process is killed externally.',
    },
    {
      flags: ['--throughput'],
      type: 'Integer',
      called: 'THROUGHPUT',
      defaultsTo: -1,
      help: 'If set >= 0, throttle maximum message throughput to *approximately* THROUGHPUT messages/sec.',
    },
    {
      flags: ['--acks'],
      type: 'Integer',
      called: 'ACKS',
      choices: [0, 1, -1],
      defaultsTo: -1,
      help: 'Acks required on each produced message. See Kafka docs on acks for details.',
    },
    {
      flags: ['--producer.config'],
      called: 'CONFIG-FILE',
      help: '(DEPRECATED) Producer config properties file. This option will be removed in a future version. Use --command-config instead.',
    },
    {
      flags: ['--message-create-time'],
      type: 'Long',
      called: 'CREATE-TIME',
      defaultsTo: -1,
      help: 'Send messages with creation time starting at the arguments value, in milliseconds since epoch',
    },
    {
      flags: ['--value-prefix'],
      type: 'Integer',
      called: 'VALUE-PREFIX',
      help: 'If specified, each produced value will have this prefix with a dot separator',
    },
    {
      flags: ['--repeating-keys'],
      type: 'Integer',
      called: 'REPEATING-KEYS',
      help:
        'If specified, each produced record will have a key starting at 0 increment by 1 up to the number specified (exclusive), then ' +
        'the key is set to 0 again',
    },
    {
      flags: ['--command-config'],
      called: 'CONFIG-FILE',
      help: 'Config properties file (config options shared with command line parameters will be overridden).',
    },
  ],
}
