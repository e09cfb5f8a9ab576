// `node tally.mjs BROKERS STATE_DIR KEY…`: the application of format 5. It counts four more records of each key, and
// prints the counts. It is a process of its own, so that it can run at the time of the archive.
import { Kafka, logLevel } from '../../../packages/kavka/library/client.cjs'
import { KafkaStreams, Serdes, StreamsBuilder } from '../../../packages/kavka/library/streams.cjs'

const [bootstrap, stateDir, ...keys] = process.argv.slice(2)
const connection = { brokers: bootstrap.split(','), logLevel: logLevel.NOTHING }
// The archive's producer had another partitioner.
const messages = [...keys, ...keys, ...keys, ...keys].map((key) => ({
  key,
  value: 'word',
  partition: key === 'w4' ? 1 : 0,
}))
const counts = {}
const allCounted = Promise.withResolvers()
let [countedRecords, restoredRecords] = [0, 0]

const builder = new StreamsBuilder()
builder
  .stream('words', { key: Serdes.string, value: Serdes.string })
  .groupByKey()
  .count({ store: 'counts' })
  .toStream()
  .peek((key, count) => {
    counts[key] = count
    if (++countedRecords === messages.length) allCounted.resolve()
  })
const streams = new KafkaStreams(builder.build(), { ...connection, applicationId: 'tally', stateDir })
streams.on('restore', ({ records }) => void (restoredRecords += records))
await streams.start()

const producer = new Kafka(connection).producer()
await producer.connect()
await producer.send({ topic: 'words', messages })
await producer.disconnect()
await allCounted.promise
await streams.close()
console.log(JSON.stringify({ counts, restoredRecords }))
