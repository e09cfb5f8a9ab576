import { flag, integer, text } from '../../options/option-table.ts'
import { readingOptionsFor } from '../../throughput/reading-run.ts'

/** The options of `kafka-share-consumer-perf-test`. */
export const shareConsumerPerfTestOptions = {
  ...readingOptionsFor({ properties: 'share consumer', config: 'Share consumer' }),
  'bootstrap-server': text('REQUIRED. The server(s) to connect to.', { called: 'server to connect to' }),
  topic: text('REQUIRED: The topic to consume from.', { called: 'topic' }),
  group: text('The group id to consume on.', { called: 'gid', defaultsTo: 'perf-share-consumer' }),
  'fetch-size': integer('The amount of data to fetch in a single request.', { called: 'size', defaultsTo: 1048576 }),
  threads: integer('The number of share consumers to use for sharing the load.', { called: 'count', defaultsTo: 1 }),
  'show-consumer-stats': flag('If set, stats are reported for each share consumer depending on the no. of threads.'),
}
