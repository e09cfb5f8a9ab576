import { flag, integer, text } from '../../options/option-table.ts'
import { readingOptionsFor } from '../../throughput/reading-run.ts'

/** The options of `kafka-consumer-perf-test`. */
export const consumerPerfTestOptions = {
  ...readingOptionsFor({ properties: 'consumer', config: 'Consumer' }),
  'bootstrap-server': text('REQUIRED: The server(s) to connect to.', { called: 'server to connect to' }),
  topic: text('The topic to consume from.', { called: 'topic' }),
  include: text('Regular expression specifying list of topics to include for consumption.', {
    called: 'Java regex (String)',
  }),
  group: text('The group id to consume on.', { called: 'gid', defaultsTo: 'perf-consumer-6400' }),
  'fetch-size': integer('The maximum amount of data to fetch from a single partition per request.', {
    called: 'size',
    defaultsTo: 1048576,
  }),
  'from-latest': flag(
    'If the consumer does not already have an established offset to consume from, start with the latest record present in the log rather than the earliest record.',
  ),
}
