import { flag, helpOptions, integer, long, text } from '../../options/option-table.ts'

const CONFIG_FILE = 'Consumer config properties file. Note that [command-property] takes precedence over this config.'

export const formerConfigOption = text(
  `(DEPRECATED) ${CONFIG_FILE} This option will be removed in a future version. Use --command-config instead.`,
  { called: 'config file' },
)

export const DEFAULT_FORMATTER = {
  called: 'class',
  defaultsTo: 'org.apache.kafka.tools.consumer.DefaultMessageFormatter',
}

/** The options of both console consumers. `more` lists a tool's own formatter properties. */
export function printingOptions(more: string) {
  const properties = `The properties to initialize the message formatter. Default properties include: \n print.timestamp=true|false\n print.key=true|false\n print.offset=true|false\n${more} print.epoch=true|false\n print.partition=true|false\n print.headers=true|false\n print.value=true|false\n key.separator=<key.separator>\n line.separator=<line.separator>\n headers.separator=<headers.separator>\n null.literal=<null.literal>\n key.deserializer=<key.deserializer>\n value.deserializer=<value.deserializer>\n header.deserializer=<header.deserializer>\n\nUsers can also pass in customized properties for their formatter; more specifically, users can pass in properties keyed with 'key.deserializer.', 'value.deserializer.' and 'headers.deserializer.' prefixes to configure their deserializers.`
  return {
    ...helpOptions,
    topic: text('The topic to consume from.', { called: 'topic' }),
    'consumer-property': text(
      '(DEPRECATED) Consumer config properties in the form key=value. This option will be removed in a future version. Use --command-property instead.',
      { called: 'consumer_prop' },
    ),
    'command-property': text('Consumer config properties in the form key=value.', { called: 'consumer_prop' }),
    'command-config': text(CONFIG_FILE, { called: 'config file' }),
    property: text(
      `(DEPRECATED) ${properties} \nThis option will be removed in a future version. Use --formatter-property instead.`,
      { called: 'prop' },
    ),
    'formatter-property': text(properties, { called: 'prop' }),
    'formatter-config': text(
      'Config properties file to initialize the message formatter. Note that [formatter-property] takes precedence over this config.',
      { called: 'config file' },
    ),
    'max-messages': integer(
      'The maximum number of messages to consume before exiting. If not set, consumption is continual.',
      { called: 'num_messages' },
    ),
    'bootstrap-server': text('REQUIRED: The server(s) to connect to.', { called: 'server to connect to' }),
    'key-deserializer': text('The name of the class to use for deserializing keys.', {
      called: 'deserializer for keys',
    }),
    'value-deserializer': text('The name of the class to use for deserializing values.', {
      called: 'deserializer for values',
    }),
  }
}

/** The options of `kafka-console-consumer`. */
export const consoleConsumerOptions = {
  ...printingOptions(''),
  include: text('Regular expression specifying list of topics to include for consumption.', {
    called: 'Java regex (String)',
  }),
  partition: integer(
    "The partition to consume from. Consumption starts from the end of the partition unless '--offset' is specified.",
    { called: 'partition' },
  ),
  offset: text(
    "The offset to consume from (a non-negative number), or 'earliest' which means from beginning, or 'latest' which means from end",
    { called: 'consume offset', defaultsTo: 'latest' },
  ),
  'consumer.config': formerConfigOption,
  formatter: text('The name of a class to use for formatting kafka messages for display.', DEFAULT_FORMATTER),
  'from-beginning': flag(
    'If the consumer does not already have an established offset to consume from, start with the earliest message present in the log rather than the latest message.',
  ),
  'timeout-ms': long('If specified, exit if no message is available for consumption for the specified interval.', {
    called: 'timeout_ms',
  }),
  'skip-message-on-error': flag('If there is an error when processing a message, skip it instead of halt.'),
  'enable-systest-events': flag(
    'Log lifecycle events of the consumer in addition to logging consumed messages. (This is specific for system tests.)',
  ),
  'isolation-level': text(
    'Set to read_committed in order to filter out transactional messages which are not committed. Set to read_uncommitted to read all messages.',
    { defaultsTo: 'read_uncommitted' },
  ),
  group: text('The consumer group id of the consumer.', { called: 'consumer group id' }),
}
