import assert from 'node:assert/strict'
import { Producer, throwUnlessNone } from '@kavka/client'
import { batchesIn, batchLastOffset } from '@kavka/protocol'
import { comparedTopic } from '../../compare/compared-topic.ts'
import { counted, scaled } from '../feature.ts'
import type { ClusterFeature, FeatureBench, Timing } from '../feature.ts'
import { FIRST_TIMESTAMP, logShapes, readAll, sharedLog } from '../filled-log.ts'
import { repeated } from '../stopwatch.ts'

const READ_COMMITTED = 1
/** A prime, so that the lookups visit the whole log. */
const LOOKUP_STRIDE = 7919

export const reads: ClusterFeature = {
  name: 'reads',
  title: 'Fetch from the page cache, and look up offsets by time',
  async measure(bench) {
    const timings: Timing[] = []
    for (const shape of logShapes) {
      const { topic, records } = await sharedLog(bench, shape)
      const read = await repeated(bench, () => readAll(bench, topic, records))
      timings.push({ job: `Fetch ${shape.title}, per record`, ...read })
      const { connection } = (await bench.client.leader(topic, 0))!
      let lookups = 0
      const lookup = await repeated(bench, async () => {
        const offset = (lookups++ * LOOKUP_STRIDE) % records
        const partitions = [{ partitionIndex: 0, currentLeaderEpoch: -1, timestamp: FIRST_TIMESTAMP + offset }]
        const request = { replicaId: -1, isolationLevel: 0, topics: [{ name: topic, partitions }] }
        const { topics } = await connection.requestInVersion('ListOffsets', 7, request)
        assert.equal(topics[0]!.partitions[0]!.offset, offset)
        return 1
      })
      timings.push({ job: `Lookup by time in ${shape.title}`, ...lookup })
    }
    return timings
  },
}

export const abortedReads: ClusterFeature = {
  name: 'aborted',
  title: 'Fetch aborted transactions with read_committed',
  async measure(bench) {
    const timings: Timing[] = []
    for (const [records, count] of [
      [1, scaled(bench, 200)],
      [500, scaled(bench, 40)],
    ] as const) {
      const topic = await comparedTopic(bench, `aborted-${records}`, { partitions: 1 })
      const end = await writeAborted(bench, topic, count, records)
      const { connection } = (await bench.client.leader(topic, 0))!
      const cost = await repeated(bench, async () => {
        const aborted = new Set<number>()
        for (let fetchOffset = 0; fetchOffset < end;) {
          const { responses } = await connection.requestInVersion('Fetch', 12, {
            replicaId: -1,
            maxWaitMs: 500,
            minBytes: 1,
            isolationLevel: READ_COMMITTED,
            topics: [{ topic, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 2 ** 20 }] }],
          })
          const partition = responses[0]!.partitions[0]!
          throwUnlessNone(partition.errorCode, null)
          for (const { firstOffset } of partition.abortedTransactions ?? []) aborted.add(firstOffset)
          const data = partition.records as Buffer
          for (const step of batchesIn(data))
            if (step.kind === 'complete') fetchOffset = batchLastOffset(data, step.at) + 1
        }
        assert.equal(aborted.size, count)
        return count
      })
      timings.push({ job: `Fetch past an aborted transaction of ${counted(records, 'record')}`, ...cost })
    }
    return timings
  },
}

/** Returns the offset after the last record. The last marker follows it. */
async function writeAborted({ cluster }: FeatureBench, topic: string, count: number, records: number): Promise<number> {
  const producer = new Producer({
    'bootstrap.servers': cluster.bootstrap,
    'transactional.id': topic,
    'linger.ms': '0',
    'retry.backoff.ms': '2',
  })
  const record = { topic, value: Buffer.alloc(1024, 'kavka ') }
  let end = 0
  try {
    await producer.initTransactions()
    for (let index = 0; index < count; index++) {
      producer.beginTransaction()
      end = (await Promise.all(Array.from({ length: records }, () => producer.send(record)))).at(-1)!.offset + 1
      await producer.abortTransaction()
    }
  } finally {
    await producer.close()
  }
  return end
}
