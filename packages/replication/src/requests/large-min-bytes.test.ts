import { NO_LINEAGE } from '@kavka/controller'
import { nodeId } from '@kavka/protocol'
import type { LogReadOutcome, LogReadRequest } from '@kavka/storage'
import { VirtualScheduler } from '@kavka/testkit'
import type { FetchParameters } from '../api.ts'
import { PartitionWaiters } from '../partition/partition-waiters.ts'
import type { Partition } from '../partition/partition.ts'
import { FetchPath } from './fetch-path.ts'

const READ_MS = 10

/** A partition with `sizeBytes` of readable data and slow reads. */
function world() {
  const scheduler = new VirtualScheduler()
  const state = { sizeBytes: 100, reads: 0, lent: 0 }
  const read = ({ endOffsetMax }: LogReadRequest): Promise<LogReadOutcome> => {
    state.reads++
    state.lent++
    const memory = {
      giveBack: () => {
        state.lent--
      },
    }
    const { sizeBytes } = state
    return new Promise((resolve) => {
      scheduler.after(READ_MS, () =>
        resolve({ kind: 'read', records: [Buffer.alloc(sizeBytes)], sizeBytes, nextOffset: endOffsetMax, memory }),
      )
    })
  }
  const waiters = new PartitionWaiters()
  const partition = {
    log: { logStartOffset: 0, logEndOffset: 100 },
    records: { startOffset: 0, read },
    waiters,
    role: 'leader',
    lineage: NO_LINEAGE,
    current: { kind: 'leader' },
    leaderEpoch: 3,
    highWatermark: 50,
    visibleEnd: () => 50,
    currentLeader: { leaderId: nodeId(1), leaderEpoch: 3 },
  } as unknown as Partition
  const directory = { find: () => partition, leaderOf: () => ({ leaderId: nodeId(1), leaderEpoch: 3 as never }) }
  const path = new FetchPath(
    { bytesMax: 1_000_000, parkedMax: 100 },
    { directory, preferredReadReplica: () => null, isAvoided: () => false, scheduler },
  )
  const topicPartition = { topic: 't', partition: 0 }
  const wanted = {
    topicPartition,
    topicId: null,
    fetchOffset: 0,
    bytesMax: 1_000_000,
    currentLeaderEpoch: -1,
    lastFetchedEpoch: -1,
  }
  const parameters: FetchParameters = {
    isolation: 'read_uncommitted',
    followerReads: 'refused',
    rack: '',
    bytesMin: 1_000,
    bytesMax: 1_000_000,
    waitMsMax: 60_000,
    partitions: [wanted],
  }
  /** Simulates one write per millisecond. */
  const writeFor = async (durationMs: number): Promise<void> => {
    for (let passedMs = 0; passedMs < durationMs; passedMs++) {
      waiters.wakeFetches()
      await scheduler.advance(1)
    }
  }
  return { state, path, parameters, writeFor }
}

test.each([1, 10])('%i fetches with a large minBytes spend about a tenth of the time on rechecks', async (count) => {
  const { state, path, parameters, writeFor } = world()
  for (let index = 0; index < count; index++) void path.fetch(parameters)
  await writeFor(3_000)
  expect(state.reads * READ_MS).toBeLessThan(3_000 / 5 + count * READ_MS * 3)
  expect(state.reads).toBeGreaterThan(count * 3)
})

test('a fetch with a large minBytes completes soon after enough data arrives', async () => {
  const { state, path, parameters, writeFor } = world()
  const answered: number[] = []
  void path.fetch(parameters).then(([result]) => answered.push(result!.recordsSizeBytes))
  await writeFor(200)
  expect([answered, state.lent]).toEqual([[], 0])
  state.sizeBytes = 2_000
  await writeFor(200)
  expect([answered, state.lent]).toEqual([[2_000], 1])
})
