import { connectClasspath } from '../../support/apache-kafka/kafka-tools.ts'
import type { CompatSuite } from '../check.ts'
import { copyFileThroughTopic } from './file-through-topic.ts'
import { moveFromKafka } from './move-from-kafka.ts'
import { publishOutbox } from './outbox.ts'

/** Kafka Connect, and MirrorMaker as `docs/start/moving-from-kafka.md` uses it. */
export const connectSuite: CompatSuite = {
  name: 'connect',
  pace: 'long',
  hasOwnClusters: true,
  install: () => Promise.resolve(void connectClasspath()),
  checks: [
    {
      name: 'a file goes through a topic into another one, each line once, while brokers are killed',
      run: copyFileThroughTopic,
    },
    { name: 'Debezium publishes each committed outbox event once, while brokers are killed', run: publishOutbox },
    { name: 'MirrorMaker moves topics, records and groups over from Apache Kafka', run: moveFromKafka },
  ],
}
