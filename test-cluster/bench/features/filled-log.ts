/** The two inputs of the features that move records: a log of single records, and one of large batches. */
import assert from 'node:assert/strict'
import { throwUnlessNone } from '@kavka/client'
import { buildBatch } from '@kavka/protocol'
import type { ClusterClient } from '../../support/client/cluster-client.ts'
import { eventually } from '../../support/process/eventually.ts'
import { RECORD_BYTES } from '../compare/measurements/produce-shapes.ts'
import { consumeLoad } from '../load/consume-load.ts'
import { scaled } from './feature.ts'
import type { FeatureBench } from './feature.ts'

export interface LogShape {
  readonly name: string
  readonly title: string
  readonly recordsPerBatch: number
  readonly batches: number
}

export const logShapes: readonly LogShape[] = [
  { name: 'single', title: 'batches of 1 record', recordsPerBatch: 1, batches: 30_000 },
  { name: 'bulk', title: '128 KiB batches', recordsPerBatch: 128, batches: 1_500 },
]

/** Record N of a filled log has this timestamp plus N. */
export const FIRST_TIMESTAMP = Date.now() - 3_600_000
const IN_FLIGHT = 64
const VALUE = Buffer.alloc(RECORD_BYTES, 'kavka ')

/** Writes to partition 0 of an empty topic, with acks=1. Returns the number of records. */
export async function fill(
  bench: Pick<FeatureBench, 'client' | 'scale'>,
  topic: string,
  { recordsPerBatch, batches }: LogShape,
): Promise<number> {
  await bench.client.listOffset(topic, 0, -1)
  const { connection } = (await bench.client.leader(topic, 0))!
  const total = scaled(bench, batches) * recordsPerBatch
  let next = 0
  const write = async (): Promise<void> => {
    while (next < total) {
      const first = FIRST_TIMESTAMP + next
      next += recordsPerBatch
      const records = buildBatch(
        Array.from({ length: recordsPerBatch }, (_, index) => ({ timestamp: first + index, key: null, value: VALUE })),
      )
      const { responses } = await connection.requestInVersion('Produce', 9, {
        acks: 1,
        timeoutMs: 30_000,
        topicData: [{ name: topic, partitionData: [{ index: 0, records }] }],
      })
      throwUnlessNone(responses[0]!.partitionResponses[0]!.errorCode, null)
    }
  }
  await Promise.all(Array.from({ length: IN_FLIGHT }, write))
  return total
}

/** Returns a filled topic with one replica. It lasts as long as its cluster, so that several features share it. */
export async function sharedLog(
  bench: Pick<FeatureBench, 'client' | 'scale'>,
  shape: LogShape,
  configs: Readonly<Record<string, string>> = {},
): Promise<{ readonly topic: string; readonly records: number }> {
  const topic = `log-${shape.name}`
  await bench.client.createTopic(topic, { partitions: 1, replicationFactor: 1, configs })
  const records = (await bench.client.listOffset(topic, 0, -1)) || (await fill(bench, topic, shape))
  await untilEnd(bench.client, topic, records)
  return { topic, records }
}

export async function untilEnd(client: ClusterClient, topic: string, records: number): Promise<void> {
  await until(`${topic} has ${records} records`, async () => (await client.listOffset(topic, 0, -1)) === records)
}

/** Polls often enough to time the condition. */
export async function until(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
  await eventually(condition, { what, withinMs: 120_000, everyMs: 10 })
}

/** Reads the whole topic, and throws unless it has that many records. */
export async function readAll({ cluster }: FeatureBench, topic: string, records: number): Promise<number> {
  const read = await consumeLoad({ bootstrap: cluster.bootstrap, topic, secondsMax: 120 })
  assert.equal(read.records, records, `Read ${read.records} of the ${records} records of ${topic}`)
  return records
}
