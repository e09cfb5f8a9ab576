import { flag, integer, text } from '../../options/option-table.ts'
import { DEFAULT_FORMATTER, formerConfigOption, printingOptions } from '../console-consumer/options.ts'

/** The options of `kafka-console-share-consumer`. */
export const consoleShareConsumerOptions = {
  ...printingOptions(' print.delivery=true|false\n'),
  'consumer-config': formerConfigOption,
  formatter: text('The name of a class to use for formatting Kafka messages for display.', DEFAULT_FORMATTER),
  'timeout-ms': integer('If specified, exit if no message is available for consumption for the specified interval.', {
    called: 'timeout_ms',
  }),
  reject: flag('If specified, messages are rejected as they are consumed.'),
  release: flag('If specified, messages are released as they are consumed.'),
  'reject-message-on-error': flag('If there is an error when processing a message, reject it instead of halting.'),
  group: text('The share group id of the consumer.', { called: 'share group id' }),
  'enable-systest-events': flag(
    'Log lifecycle events of the share consumer in addition to logging consumed messages. (This is specific for system tests.)',
  ),
}
