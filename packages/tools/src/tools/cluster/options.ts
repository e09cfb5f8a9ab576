import type { Argument, ArgumentGroup, CommandTable } from '../../subcommands/command-table.ts'

const connection: readonly (Argument | ArgumentGroup)[] = [
  {
    isExclusive: true,
    required: true,
    arguments: [
      {
        flags: ['--bootstrap-server', '-b'],
        help: 'A list of host/port pairs to use for establishing the connection to the Kafka cluster.',
      },
      {
        flags: ['--bootstrap-controller', '-C'],
        help: 'A list of host/port pairs to use for establishing the connection to the KRaft controllers.',
      },
    ],
  },
  {
    flags: ['--config'],
    help:
      '(DEPRECATED) A property file containing configurations for the Admin client. This option will be removed in a future version. ' +
      'Use --command-config instead.',
  },
  { flags: ['--command-config', '-c'], help: 'Config properties file for the Admin client.' },
]

/** The options of `kafka-cluster`. */
export const clusterCommands: CommandTable = {
  program: 'kafka-cluster',
  about: 'The Kafka cluster tool.',
  arguments: [],
  subcommands: {
    'cluster-id': { help: 'Get information about the ID of a cluster.', arguments: connection },
    unregister: {
      help: 'Unregister a broker.',
      arguments: [
        ...connection,
        { flags: ['--id', '-i'], type: 'Integer', required: true, help: 'The ID of the broker to unregister.' },
      ],
    },
    'unregister-controller': {
      help: 'Unregister a controller.',
      arguments: [
        ...connection,
        { flags: ['--id', '-i'], type: 'Integer', required: true, help: 'The ID of the controller to unregister.' },
      ],
    },
    'list-endpoints': {
      help: 'List endpoints',
      arguments: [
        ...connection,
        {
          flags: ['--include-fenced-brokers'],
          takes: 'flag',
          help: 'Whether to include fenced brokers when listing broker endpoints',
        },
      ],
    },
    'api-versions': {
      help: 'Get information about the api versions of the brokers or controllers.',
      arguments: connection,
    },
  },
}
