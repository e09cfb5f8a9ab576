import { NO_LINEAGE } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import { PartitionWaiters } from '../partition/partition-waiters.ts'
import { ProducePath } from './produce-path.ts'

/** Writes one record to a leader that may have been fenced early, and whose followers are stalled. */
function write(acks: 1 | -1, durableEndOffset = 1) {
  const scheduler = new VirtualScheduler()
  const waiters = new PartitionWaiters()
  const leader = {
    waiters,
    appendAsLeader: () => ({ kind: 'appended', firstOffset: 0, lastOffset: 0, logAppendTimeMs: -1, logStartOffset: 0 }),
    highWatermark: 0,
    leaderState: { isUnderMinIsr: false, followerWithoutSpace: () => null },
    role: 'leader',
    registration: {},
    lineage: NO_LINEAGE,
    integrity: { isHandingOver: false },
    store: { awaitsProducers: () => false },
    current: { kind: 'leader' },
    log: { space: 'available', durableEndOffset },
    records: { startOffset: 0 },
  }
  const broker = { mayBeFencedEarly: true }
  const directory = { find: () => leader } as never
  const path = new ProducePath({ directory, scheduler, mayBeFencedEarly: () => broker.mayBeFencedEarly })
  const entries = [{ topicPartition: { topic: 't', partition: 0 }, topicId: null, records: Buffer.alloc(0) }]
  let errorCode: number | null = null
  void path
    .append({ origin: 'client', acks, timeoutMs: 30_000, transactionVersion: 0, entries } as never)
    .then(([result]) => (errorCode = result!.errorCode))
  const resultAfter = async (delayMs: number): Promise<number | null> => {
    await scheduler.advance(delayMs)
    await Promise.resolve()
    return errorCode
  }
  return { broker, waiters, resultAfter }
}

describe('a write to a leader that may have been fenced early', () => {
  test('is acknowledged without the followers once that is ruled out', async () => {
    const { broker, resultAfter } = write(1)
    expect(await resultAfter(1_000)).toBeNull()
    broker.mayBeFencedEarly = false
    expect(await resultAfter(20)).toBe(ErrorCode.NONE)
  })

  test('still waits for the local sync', async () => {
    const { broker, waiters, resultAfter } = write(1, 0)
    broker.mayBeFencedEarly = false
    expect(await resultAfter(1_000)).toBeNull()
    waiters.madeDurable(1)
    expect(await resultAfter(0)).toBe(ErrorCode.NONE)
  })

  test('is acknowledged when it is committed', async () => {
    const { waiters, resultAfter } = write(1)
    waiters.highWatermarkMoved(1, ErrorCode.NONE)
    expect(await resultAfter(0)).toBe(ErrorCode.NONE)
  })

  test('fails if the leader was replaced', async () => {
    const { broker, waiters, resultAfter } = write(1)
    waiters.failAll(ErrorCode.NOT_LEADER_OR_FOLLOWER, null)
    broker.mayBeFencedEarly = false
    expect(await resultAfter(20)).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
  })

  test('keeps waiting for the followers with acks=all', async () => {
    const { broker, resultAfter } = write(-1)
    broker.mayBeFencedEarly = false
    expect(await resultAfter(1_000)).toBeNull()
  })
})
