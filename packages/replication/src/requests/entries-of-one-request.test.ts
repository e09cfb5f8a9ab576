import { NO_LINEAGE } from '@kavka/controller'
import { ErrorCode, nodeId } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import type { Partition } from '../partition/partition.ts'
import { PartitionWaiters } from '../partition/partition-waiters.ts'
import { ProducePath } from './produce-path.ts'

/** A leader partition that accepts one record. `onAppend` runs during the append. */
function partition(onAppend: () => void = () => {}) {
  const waiters = new PartitionWaiters()
  const appendAsLeader = () => {
    onAppend()
    return { kind: 'appended', firstOffset: 0, lastOffset: 0, logAppendTimeMs: -1, logStartOffset: 0 }
  }
  const led = {
    waiters,
    appendAsLeader,
    highWatermark: 0,
    leaderState: { isUnderMinIsr: false, followerWithoutSpace: () => null },
    role: 'leader',
    lineage: NO_LINEAGE,
    integrity: { isHandingOver: false },
    store: { awaitsProducers: () => false },
    current: { kind: 'leader' },
    log: { space: 'available' },
    records: { startOffset: 0 },
  }
  return { waiters, led: led as unknown as Partition }
}

test('a log directory failure during a later entry fails only the entries in that directory', async () => {
  const failing = partition()
  const rolling = partition(() => failing.waiters.failAll(ErrorCode.KAFKA_STORAGE_ERROR, null))
  const sound = partition()
  const hosted = [failing, rolling, sound]
  const leaderOf = () => ({ leaderId: nodeId(1), leaderEpoch: 0 as never })
  const directory = { find: ({ partition: index }: { partition: number }) => hosted[index]!.led, leaderOf }
  const path = new ProducePath({ directory, scheduler: new VirtualScheduler() })
  const entries = hosted.map((_, index) => ({
    topicPartition: { topic: 't', partition: index },
    topicId: null,
    records: Buffer.alloc(0),
  }))
  let codes: number[] | null = null
  void path
    .append({ origin: 'client', acks: -1, timeoutMs: 5_000, transactionVersion: 0, entries } as never)
    .then((results) => {
      codes = results.map(({ errorCode }) => errorCode)
    })
  await Promise.resolve()
  rolling.waiters.highWatermarkMoved(1, ErrorCode.NONE)
  await Promise.resolve()
  expect(codes).toBeNull()
  sound.waiters.highWatermarkMoved(1, ErrorCode.NONE)
  await Promise.resolve()
  expect(codes).toEqual([ErrorCode.KAFKA_STORAGE_ERROR, ErrorCode.NONE, ErrorCode.NONE])
})
