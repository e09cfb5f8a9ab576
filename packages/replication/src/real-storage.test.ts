/** Runs the replica managers on real storage, with an in-memory disk that loses unsynced writes. */
import { buildBatch, ErrorCode } from '@kavka/protocol'
import { topicDefaults } from '@kavka/testkit'
import type { VirtualScheduler } from '@kavka/testkit'
import type { AppendResult } from './api.ts'
import { TOPIC } from './testing/simulation/model-controller.ts'
import { storageCluster } from './testing/storage-cluster.ts'
import type { SimulatedBroker } from './testing/simulation/simulated-broker.ts'

const orders = { topic: TOPIC, partition: 0 }
const config = { ...topicDefaults, minInsyncReplicas: 1 }

async function cluster() {
  const started = await storageCluster({ brokers: 2 })
  return { ...started, one: started.brokers[0]!, two: started.brokers[1]! }
}

function batch(text: string): Buffer {
  return buildBatch([{ timestamp: 1_700_000_000_000, key: null, value: Buffer.from(text), headers: [] }])
}

async function produce(
  broker: SimulatedBroker,
  text: string,
  scheduler: VirtualScheduler,
  acks: -1 | 0 = -1,
): Promise<AppendResult> {
  const entries = [{ topicPartition: orders, topicId: null, records: batch(text) }]
  const answer = broker.manager.append({ acks, timeoutMs: 1000, origin: 'client', entries })
  let results: readonly AppendResult[] | null = null
  void answer.then((value) => (results = value))
  await scheduler.runUntil(() => results !== null, 2000)
  return results![0]!
}

test('replicates, commits, and serves on both brokers', async () => {
  const { scheduler, one, two } = await cluster()
  for (let at = 0; at < 3; at++)
    expect(await produce(one, `v${at}`, scheduler)).toMatchObject({ errorCode: 0, baseOffset: at })
  await scheduler.advance(10)
  for (const { manager } of [one, two]) {
    const view = manager.partition(orders)!
    expect([view.log.logEndOffset, view.log.durableEndOffset, view.log.highWatermark]).toEqual([3, 3, 3])
  }
})

test('truncates records that only the old leader had', async () => {
  const { scheduler, one, two, controller, publish, streams } = await cluster()
  await produce(one, 'committed', scheduler)
  streams.cut(one.id, two.id)
  await scheduler.advance(50)
  await produce(one, 'alone', scheduler, 0)
  controller.moveLeader(0, two.id)
  streams.heal()
  await publish(2000)
  expect(await produce(two, 'new', scheduler)).toMatchObject({ errorCode: 0, baseOffset: 1 })
  expect(one.manager.partition(orders)!.log.logEndOffset).toBe(2)
  expect(one.manager.metrics.troubledPartitionCount).toBe(0)
})

test('a leader that wrote nothing in its epoch follows the next one', async () => {
  const { scheduler, one, two, controller, publish } = await cluster()
  await produce(one, 'committed', scheduler)
  // Only broker 1 learns that it is leader again (2 → 1). It records the start of an epoch in which it never writes.
  controller.moveLeader(0, two.id)
  controller.moveLeader(0, one.id)
  one.publish(controller.image)
  await scheduler.advance(50)
  controller.moveLeader(0, two.id)
  await publish(2000)
  expect(await produce(two, 'new', scheduler)).toMatchObject({ errorCode: 0, baseOffset: 1 })
  expect(one.manager.partition(orders)!.log.logEndOffset).toBe(2)
  expect(one.manager.metrics.troubledPartitionCount).toBe(0)
})

test('an append fails immediately, not by timeout, if the log cannot roll a segment', async () => {
  const { scheduler, one, disks } = await cluster()
  one.manager.partition(orders)!.log.reconfigure({ ...config, segmentBytes: 100 })
  expect(await produce(one, 'v0', scheduler)).toMatchObject({ errorCode: ErrorCode.NONE })
  disks[0]!.inject({ operation: 'open', code: 'EIO', pathIncludes: '00000000000000000001.log' })
  expect(await produce(one, 'v1', scheduler)).toMatchObject({ errorCode: ErrorCode.KAFKA_STORAGE_ERROR })
})
