import { NO_LINEAGE } from '@kavka/controller'
import { ErrorCode, nodeId } from '@kavka/protocol'
import type { LogReadOutcome, LogReadRequest } from '@kavka/storage'
import { VirtualScheduler } from '@kavka/testkit'
import type { FetchParameters } from '../api.ts'
import { FetchRead } from './fetch-read.ts'
import type { Partition } from '../partition/partition.ts'

/** A log whose reads are completed by the test. */
class SlowLog {
  readonly logStartOffset = 0
  readonly logEndOffset = 100
  readonly reads: { readonly request: LogReadRequest; readonly answer: (sizeBytes: number) => void }[] = []
  lent = 0

  read(request: LogReadRequest): Promise<LogReadOutcome> {
    return new Promise((resolve) => {
      this.reads.push({ request, answer: (sizeBytes) => resolve(this.#outcome(request, sizeBytes)) })
    })
  }

  #outcome(request: LogReadRequest, sizeBytes: number): LogReadOutcome {
    this.lent++
    const memory = {
      giveBack: () => {
        this.lent--
      },
    }
    const nextOffset = sizeBytes === 0 ? request.startOffset : request.endOffsetMax
    return { kind: 'read', records: sizeBytes === 0 ? [] : [Buffer.alloc(sizeBytes)], sizeBytes, nextOffset, memory }
  }
}

function partitionOf(log: SlowLog): Partition {
  const partition = {
    log,
    records: { startOffset: 0, read: (request: LogReadRequest) => log.read(request) },
    role: 'leader',
    lineage: NO_LINEAGE,
    current: { kind: 'leader' },
    leaderEpoch: 3,
    highWatermark: 50,
    visibleEnd: () => 50,
    currentLeader: { leaderId: nodeId(1), leaderEpoch: 3 },
  }
  return partition as unknown as Partition
}

function fetching(limits: {
  readonly count: number
  readonly bytesMax: number
  readonly partitionBytesMax: number
  readonly bytesMin?: number
}) {
  const logs = Array.from({ length: limits.count }, () => new SlowLog())
  const hosted = new Map(logs.map((log, index) => [index, partitionOf(log)]))
  const parameters: FetchParameters = {
    isolation: 'read_uncommitted',
    followerReads: 'refused',
    rack: '',
    bytesMin: limits.bytesMin ?? 1,
    bytesMax: limits.bytesMax,
    waitMsMax: 0,
    partitions: logs.map((_, partition) => ({
      topicPartition: { topic: 't', partition },
      topicId: null,
      fetchOffset: 10,
      bytesMax: limits.partitionBytesMax,
      currentLeaderEpoch: -1,
      lastFetchedEpoch: -1,
    })),
  }
  const scheduler = new VirtualScheduler()
  const read = new FetchRead(parameters, 1_000_000, {
    scheduler,
    directory: {
      find: ({ partition }) => hosted.get(partition) ?? null,
      leaderOf: () => ({ leaderId: nodeId(2), leaderEpoch: 4 as never }),
    },
    preferredReadReplica: () => null,
    isAvoided: () => false,
  })
  return { logs, hosted, read, scheduler, done: read.run() }
}

const turn = () =>
  new Promise<void>((resolve) => {
    setImmediate(resolve)
  })

test('a fetch pauses after 500 partitions with records, and then reads the rest', async () => {
  const { logs, read, scheduler, done } = fetching({ count: 502, bytesMax: 1_000_000, partitionBytesMax: 1_000 })
  for (const log of logs) {
    log.reads[0]!.answer(100)
    await turn()
  }
  expect(read.results).toHaveLength(500)
  await scheduler.advance(0)
  await done
  expect(read.results.map(({ recordsSizeBytes }) => recordsSizeBytes)).toEqual(logs.map(() => 100))
})

test('reads three partitions ahead and keeps the response order', async () => {
  const { logs, read, done } = fetching({ count: 6, bytesMax: 6_000, partitionBytesMax: 1_000 })
  expect(logs.map(({ reads }) => reads.length)).toEqual([1, 1, 1, 1, 0, 0])
  logs[3]!.reads[0]!.answer(400)
  logs[1]!.reads[0]!.answer(200)
  await turn()
  expect(read.results).toHaveLength(0)
  logs[0]!.reads[0]!.answer(100)
  await turn()
  expect(logs.map(({ reads }) => reads.length)).toEqual([1, 1, 1, 1, 1, 1])
  for (const index of [2, 4, 5]) logs[index]!.reads[0]!.answer(100 * (index + 1))
  await done
  expect(read.results.map(({ recordsSizeBytes }) => recordsSizeBytes)).toEqual([100, 200, 300, 400, 500, 600])
  expect(logs.map(({ lent }) => lent)).toEqual([1, 1, 1, 1, 1, 1])
})

test("does not read ahead beyond the request's size limit", () => {
  const { logs } = fetching({ count: 4, bytesMax: 2_500, partitionBytesMax: 1_000 })
  expect(logs.map(({ reads }) => reads.length)).toEqual([1, 1, 0, 0])
})

test('stops reading once a batch does not fit in the response', async () => {
  const { logs, read, done } = fetching({ count: 5, bytesMax: 2_500, partitionBytesMax: 1_000 })
  logs[0]!.reads[0]!.answer(1_000)
  logs[1]!.reads[0]!.answer(1_000)
  await turn()
  logs[2]!.reads[0]!.answer(0)
  await done
  expect(logs.map(({ reads }) => reads.length)).toEqual([1, 1, 1, 0, 0])
  expect(read.results.map(({ recordsSizeBytes }) => recordsSizeBytes)).toEqual([1_000, 1_000, 0, 0, 0])
})

test('rereads a partition to get a whole first batch if the earlier partitions were empty', async () => {
  const { logs, read, done } = fetching({ count: 2, bytesMax: 2_000, partitionBytesMax: 1_000 })
  logs[0]!.reads[0]!.answer(0)
  logs[1]!.reads[0]!.answer(0)
  await turn()
  expect(logs[1]!.reads.map(({ request }) => request.minimum)).toEqual(['none', 'at-least-one-batch'])
  logs[1]!.reads[1]!.answer(5_000)
  await done
  expect(read.results.map(({ recordsSizeBytes }) => recordsSizeBytes)).toEqual([0, 5_000])
  expect(logs[1]!.lent).toBe(1)
})

test('an oversized first batch discards read-ahead results and releases their memory', async () => {
  const { logs, read, done } = fetching({ count: 2, bytesMax: 2_000, partitionBytesMax: 1_000 })
  logs[1]!.reads[0]!.answer(800)
  logs[0]!.reads[0]!.answer(5_000)
  await done
  expect(read.results.map(({ recordsSizeBytes }) => recordsSizeBytes)).toEqual([5_000, 0])
  expect(logs.map(({ lent }) => lent)).toEqual([1, 0])
})

test('a replica removed after read-ahead returns an error and releases its memory', async () => {
  const { logs, hosted, read, done } = fetching({ count: 2, bytesMax: 2_000, partitionBytesMax: 1_000 })
  logs[1]!.reads[0]!.answer(800)
  hosted.delete(1)
  logs[0]!.reads[0]!.answer(500)
  await done
  await turn()
  expect(read.results.map(({ errorCode }) => errorCode)).toEqual([ErrorCode.NONE, ErrorCode.NOT_LEADER_OR_FOLLOWER])
  expect(logs.map(({ lent }) => lent)).toEqual([1, 0])
})

test('does not wait for minBytes if a size limit excluded available data', async () => {
  const { logs, read, done } = fetching({ count: 2, bytesMax: 2_000, partitionBytesMax: 1_000, bytesMin: 500 })
  logs[0]!.reads[0]!.answer(100)
  logs[1]!.reads[0]!.answer(0)
  await done
  expect(read.results.map(({ recordsSizeBytes }) => recordsSizeBytes)).toEqual([100, 0])
  expect(read.isSatisfied).toBe(true)
})

test.each([-1, -8_192, -100_000])(
  'a partition limit of %i bytes returns no data and never issues a negative read',
  async (partitionBytesMax) => {
    const { logs, read, done } = fetching({ count: 3, bytesMax: 2_000, partitionBytesMax })
    for (const { reads } of logs) {
      for (const { request } of reads) expect(request.bytesMax).toBeGreaterThanOrEqual(0)
      reads.at(-1)!.answer(0)
      await turn()
    }
    await done
    expect(read.results.map(({ recordsSizeBytes }) => recordsSizeBytes)).toEqual([0, 0, 0])
  },
)

test('revalidates and rereads after a leader change, because the log may have been truncated', async () => {
  const { logs, hosted, read, done } = fetching({ count: 3, bytesMax: 3_000, partitionBytesMax: 1_000 })
  logs[1]!.reads[0]!.answer(800)
  for (const index of [0, 1])
    Object.assign(hosted.get(index)!, { leaderEpoch: 4, highWatermark: 20, visibleEnd: () => 20 })
  Object.assign(hosted.get(2)!, { leaderEpoch: 4, role: 'follower' })
  logs[0]!.reads[0]!.answer(500)
  await turn()
  logs[0]!.reads[1]!.answer(100)
  await turn()
  expect(logs.map(({ reads }) => reads.map(({ request }) => request.endOffsetMax))).toEqual([[50, 20], [50, 20], [50]])
  logs[1]!.reads[1]!.answer(200)
  logs[2]!.reads[0]!.answer(300)
  await done
  await turn()
  expect(read.results.map(({ recordsSizeBytes }) => recordsSizeBytes)).toEqual([100, 200, 0])
  expect(read.results[2]!.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
  expect(logs.map(({ lent }) => lent)).toEqual([1, 1, 0])
})
