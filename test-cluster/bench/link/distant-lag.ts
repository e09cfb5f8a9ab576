/** The time from a record's creation for a distant source until a consumer of the linked topic receives it. */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { Consumer, Producer } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'
import type { KafkaCluster } from '../../support/apache-kafka/kafka-cluster.ts'
import { eventually } from '../../support/process/eventually.ts'
import { startDelayingProxy } from '../delaying-proxy.ts'
import { Latencies } from '../latencies.ts'
import { createTopic, linkTopic, recordsIn, withTarget } from './linked-target.ts'

export const DISTANT_LISTENER = 'DISTANT'
const TOPIC = 'distant'
const RECORDS_PER_MS = 10
const WARM_UP_MS = 5000
const DURATION_MS = 25_000
const RECORDS = RECORDS_PER_MS * DURATION_MS

export async function measureDistantLag(source: KafkaCluster): Promise<string> {
  const partitions = await createTopic(source.bootstrap, TOPIC, 12)
  const listener = source.proxiedListeners(DISTANT_LISTENER)[0]!
  const closeProxy = await startDelayingProxy({ ...listener, roundTripMs: 100 })
  return withTarget(3, async (target, client) => {
    await linkTopic(client, `127.0.0.1:${listener.port}`, TOPIC, 3)
    await eventually(() => recordsIn(client, partitions), { what: 'the linked topic exists' })
    const [lags] = await Promise.all([consume(target.bootstrap, partitions), produce(source.bootstrap, partitions)])
    return `Lag at 100 ms RTT and ${RECORDS_PER_MS} MB/s: p50 ${lags.at(0.5)} ms, p99 ${lags.at(0.99)} ms, maximum ${lags.at(1)} ms`
  }).finally(closeProxy)
}

/** Each timestamp is the time when the record was due, so a stalled producer cannot hide lag. */
async function produce(bootstrap: string, partitions: readonly TopicPartition[]): Promise<void> {
  const producer = new Producer({ 'bootstrap.servers': bootstrap })
  const value = Buffer.alloc(1000, 'kavka ')
  const startedMs = Date.now()
  try {
    for (let sent = 0; sent < RECORDS;) {
      const pending: Promise<unknown>[] = [sleep(20)]
      for (const due = Math.min(RECORDS, (Date.now() - startedMs) * RECORDS_PER_MS); sent < due; sent++) {
        const timestamp = startedMs + Math.floor(sent / RECORDS_PER_MS)
        pending.push(producer.send({ ...partitions[sent % partitions.length]!, key: null, value, timestamp }))
      }
      await Promise.all(pending)
    }
  } finally {
    await producer.close()
  }
}

async function consume(bootstrap: string, partitions: readonly TopicPartition[]): Promise<Latencies> {
  const consumer = new Consumer({ 'bootstrap.servers': bootstrap, 'auto.offset.reset': 'earliest' })
  const lags = new Latencies()
  const startedMs = Date.now()
  try {
    consumer.assign(partitions)
    for (let read = 0; read < RECORDS;) {
      const records = await consumer.poll(1000)
      const nowMs = Date.now()
      assert.ok(nowMs < startedMs + 4 * DURATION_MS, `Only ${read} of ${RECORDS} records arrived`)
      for (const { timestamp } of records) if (timestamp > startedMs + WARM_UP_MS) lags.add(nowMs - timestamp)
      read += records.length
    }
    return lags
  } finally {
    await consumer.close()
  }
}
