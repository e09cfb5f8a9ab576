/** Tests the frames exchanged between one real side of a stream and a scripted peer. */
import { seededRandom, silentLogger } from '@kavka/kernel'
import { buildBatch, ErrorCode, leaderEpoch, nodeId, setBaseOffsetAndLeaderEpoch } from '@kavka/protocol'
import type { LogManager } from '@kavka/storage'
import { VirtualScheduler, topicDefaults } from '@kavka/testkit'
import { RetryBackoff } from '../core/retry-backoff.ts'
import { BACKLOG_READS_MAX, LIVE_MS } from './backlog-reads.ts'
import { FollowerFetcher } from './follower-fetcher.ts'
import { LeaderStreams } from './leader-streams.ts'
import { NO_LINEAGE_RULES } from '../feature-ports.ts'
import { Partition } from '../partition/partition.ts'
import type { FollowerFrame, FollowerHello, FollowerPosition, FollowerStreamEvents, LeaderFrame } from '../ports.ts'
import { createReplicationCounters } from '../replication-counters.ts'
import { decodeBatches, encodeBatch } from '../testing/simulation/model-batch.ts'
import type { ModelBatch } from '../testing/simulation/model-batch.ts'
import { changed, newPartition, TOPIC_ID } from '../testing/simulation/model-controller.ts'
import { SimulatedDisk } from '../testing/simulation/simulated-disk.ts'
import { NOT_THROTTLED } from './replication-throttle.ts'

const [one, two] = [nodeId(1), nodeId(2)]

function openLogs(id: typeof one, scheduler: VirtualScheduler): Promise<LogManager> {
  return new SimulatedDisk({ syncDelayMs: () => 0 }, { scheduler }).openLogs(
    { id, logConfig: topicDefaults },
    scheduler,
  )
}

function partitionAt(localId: typeof one, number: number, logs: LogManager, scheduler: VirtualScheduler) {
  const topicPartition = { topic: 'orders', partition: number }
  const created = logs.getOrCreate(topicPartition, TOPIC_ID, topicDefaults)
  if (!created.ok) throw new Error(created.error.message)
  const log = created.value
  const acknowledged: string[] = []
  const partition: Partition = new Partition(
    { topicPartition, topicId: TOPIC_ID, localId, lagMsMax: 30_000 },
    newPartition(number, [one, two]),
    {
      scheduler,
      logger: silentLogger,
      lineageRules: NO_LINEAGE_RULES,
      isEligible: () => true,
      isAlive: () => true,
      isRegistered: () => true,
      hasOnlineDirectory: () => true,
      brokerEpochOf: () => 7,
      readReplica: () => Promise.resolve({ kind: 'unknown' }),
      isDemoted: () => false,
      events: {
        appended: () => {},
        receivedBacklog: () => {},
        proposed: () => {},
        failed: () => {},
        corruptionChanged: () => {},
        emptied: () => {},
        verified: () => {},
        handoverChanged: () => {},
        acknowledge: ({ name }) => acknowledged.push(name),
      },
    },
  )
  partition.openLog(log, 0, null)
  partition.follow(newPartition(number, [one, two]))
  return { partition, log }
}

async function serving(partitionCount = 1, throttle = NOT_THROTTLED.leader) {
  const scheduler = new VirtualScheduler()
  const logs = await openLogs(one, scheduler)
  const hosted = Array.from({ length: partitionCount }, (_, number) => partitionAt(one, number, logs, scheduler))
  const streams = new LeaderStreams(
    { clusterId: 'c', localId: one, frameBytesMax: 1000, backlogFrameBytesMax: 4000 },
    {
      scheduler,
      logger: silentLogger,
      counters: createReplicationCounters(),
      throttle,
      find: ({ partition }) => hosted[partition]?.partition ?? null,
      brokerEpochOf: () => 7,
    },
  )
  const sent: LeaderFrame[] = []
  const closed: string[] = []
  let isFull = false
  const connect = (change: Partial<FollowerHello> = {}) =>
    streams.accept(
      { clusterId: 'c', followerId: two, followerBrokerEpoch: 7, leaderId: one, ...change },
      {
        send: (frame) => sent.push(frame) > 0 && !isFull,
        unsentBytes: Infinity,
        close: (reason) => closed.push(reason),
      },
    )
  const take = (): LeaderFrame[] => {
    scheduler.advanceSync(1)
    return sent.splice(0)
  }
  const setFull = (full: boolean): void => {
    isFull = full
  }
  return { scheduler, hosted, streams, connect, closed, take, setFull }
}

function position(change: Partial<FollowerPosition> = {}): FollowerPosition {
  return {
    topicId: TOPIC_ID,
    partition: 0,
    currentLeaderEpoch: leaderEpoch(0),
    fetchOffset: 0,
    lastFetchedEpoch: -1,
    durableEndOffset: 0,
    logStartOffset: 0,
    highWatermark: 0,
    intent: 'restart',
    ...change,
  }
}

const frameOf = (positions: readonly FollowerPosition[], creditFrames = 0): FollowerFrame => ({
  creditFrames,
  positions,
  removed: [],
})
const bases = (frames: readonly LeaderFrame[]) =>
  frames.map(({ partitions }) => partitions.map((p) => `${p.partition}@${p.baseOffset}+${p.records.length}`))

function append(partition: Partition, count: number, paddingBytes = 0): void {
  for (let at = 0; at < count; at++) partition.appendAsLeader(encodeBatch(at, 1, paddingBytes), 'client')
}

describe('a backlog', () => {
  /** A frame takes one batch, or four if it is large. The last partition is empty, and the follower is in its ISR. */
  async function behind(partitionCount: number, throttle = NOT_THROTTLED.leader) {
    const leader = await serving(partitionCount + 1, throttle)
    const { hosted, scheduler } = leader
    for (const { partition } of hosted.slice(0, -1)) {
      partition.follow(changed(partition.registration, { isr: [one] }))
      append(partition, 100, 900)
    }
    await scheduler.advance(5)
    const follower = leader.connect()
    follower.frame(frameOf(hosted.map((_, partition) => position({ partition }))))
    const sent: ModelBatch[] = []
    /** Grants one credit at a time, and returns the number of batches in each frame. */
    const frames = (count: number, roundTripMs = 1): number[] =>
      Array.from({ length: count }, () => {
        follower.frame(frameOf([], 1))
        const pieces = leader.take().flatMap(({ partitions }) => partitions.flatMap(({ records }) => records))
        const batches = decodeBatches(Buffer.concat(pieces))
        sent.push(...batches)
        scheduler.advanceSync(roundTripMs - 1)
        return batches.length
      })
    return { ...leader, follower, frames, sent }
  }

  test('gets large frames after a while, and every batch is sent once', async () => {
    const { frames, sent } = await behind(1)
    expect(frames(15)).toEqual([...Array.from({ length: 13 }, () => 1), 4, 4])
    frames(30)
    expect(sent.map(({ baseOffset }) => baseOffset)).toEqual(Array.from({ length: 100 }, (_, offset) => offset))
  })

  test('gets no large frames while the stream carries live records', async () => {
    const { frames, hosted, scheduler } = await behind(1)
    frames(15)
    append(hosted[1]!.partition, 1)
    expect(frames(6).slice(2)).toEqual([1, 1, 1, 1])
    scheduler.advanceSync(LIVE_MS)
    expect(frames(6).at(-1)).toBe(4)
  })

  test('gets no large frames if they would be late', async () => {
    const { frames } = await behind(1)
    frames(5)
    expect(new Set(frames(20, 20))).toEqual(new Set([1]))
  })

  test('gets no large frames under a throttle', async () => {
    const { frames } = await behind(1, { waitMs: () => 0, take: () => true })
    expect(new Set(frames(30))).toEqual(new Set([1]))
  })

  test('of many partitions is read a few at a time, also if the readers leave the stream', async () => {
    const { frames, hosted, follower, scheduler } = await behind(6)
    frames(6)
    const reads: { partition: number; complete: () => void }[] = []
    for (const [partition, { log }] of hosted.entries()) {
      const read = log.read.bind(log)
      log.read = (request) =>
        new Promise((resolve) => reads.push({ partition, complete: () => resolve(read(request)) }))
    }
    frames(6)
    expect(reads.length).toBe(BACKLOG_READS_MAX)
    const first = reads.splice(0)
    follower.frame({ ...frameOf([]), removed: first.map(({ partition }) => ({ topicId: TOPIC_ID, partition })) })
    await scheduler.advance(1)
    for (const { complete } of first) complete()
    await scheduler.advance(1)
    await scheduler.advance(1)
    expect(reads.length).toBe(BACKLOG_READS_MAX)
    expect(new Set([...first, ...reads].map(({ partition }) => partition)).size).toBe(2 * BACKLOG_READS_MAX)
  })
})

describe('the leader side', () => {
  test('responds to a new position once, even without data', async () => {
    const { connect, take } = await serving()
    connect().frame(frameOf([position()], 4))
    expect(bases(take())).toEqual([['0@0+0']])
    expect(take()).toEqual([])
  })

  test('sends data frames only with credit and never resends bytes', async () => {
    const { connect, take, hosted } = await serving()
    const follower = connect()
    append(hosted[0]!.partition, 5, 900)
    follower.frame(frameOf([position()], 2))
    expect(bases(take())).toEqual([['0@0+1'], ['0@1+1']])
    follower.frame(frameOf([], 1))
    expect(bases(take())).toEqual([['0@2+1']])
    follower.frame(frameOf([position({ fetchOffset: 1, durableEndOffset: 1, lastFetchedEpoch: 0 })], 1))
    expect(bases(take())).toEqual([['0@1+1']])
  })

  test('sends ahead of the credits when they take long to return', async () => {
    const { connect, take, hosted, scheduler } = await serving()
    const follower = connect()
    append(hosted[0]!.partition, 20, 950)
    follower.frame(frameOf([position()], 3))
    expect(take().length).toBe(3)
    scheduler.advanceSync(100)
    follower.frame(frameOf([], 3))
    expect(take().length).toBeGreaterThanOrEqual(6)
    scheduler.advanceSync(10_000)
    expect(take()).toEqual([])
  })

  test('shares frames between busy partitions', async () => {
    const { connect, take, hosted } = await serving(3)
    for (const { partition } of hosted) append(partition, 4, 400)
    connect().frame(
      frameOf(
        [0, 1, 2].map((partition) => position({ partition })),
        3,
      ),
    )
    const seen = new Set(
      take().flatMap(({ partitions }) => partitions.filter((p) => p.records.length > 0).map((p) => p.partition)),
    )
    expect([...seen].toSorted()).toEqual([0, 1, 2])
  })

  test('a busy partition does not starve a large batch that is read from a file', async () => {
    const { connect, take, hosted } = await serving(2)
    const [busy, behind] = hosted as [(typeof hosted)[0], (typeof hosted)[0]]
    append(behind.partition, 1, 100_000)
    const read = behind.log.read.bind(behind.log)
    behind.log.read = (request) => Promise.resolve(read(request))
    const follower = connect()
    follower.frame(frameOf([position(), position({ partition: 1 })]))
    const seen: string[] = []
    for (let round = 0; round < 10; round++) {
      append(busy.partition, 2, 900)
      follower.frame(frameOf([], 1))
      seen.push(...bases(take()).flat())
      await Promise.resolve()
    }
    expect(seen).toContain('1@0+1')
  })

  test('sends the high watermark without data and without credit', async () => {
    const { connect, take, hosted, scheduler } = await serving()
    const { partition } = hosted[0]!
    const follower = connect()
    append(partition, 1)
    await scheduler.advance(1)
    follower.frame(frameOf([position()], 1))
    take()
    follower.frame(frameOf([position({ fetchOffset: 1, durableEndOffset: 1, intent: 'acknowledge' })]))
    // The update waits in case it can be sent with records.
    expect(take()).toEqual([])
    scheduler.advanceSync(5)
    expect(take()).toMatchObject([{ partitions: [{ baseOffset: 1, highWatermark: 1, records: [] }] }])
  })

  test('sends a high watermark update with the next records', async () => {
    const { connect, take, hosted, scheduler } = await serving(2)
    const follower = connect()
    for (const { partition } of hosted) append(partition, 1)
    await scheduler.advance(1)
    follower.frame(frameOf([position(), position({ partition: 1 })], 2))
    take()
    follower.frame(
      frameOf(
        [0, 1].map((partition) => position({ partition, fetchOffset: 1, durableEndOffset: 1, intent: 'acknowledge' })),
      ),
    )
    scheduler.advanceSync(1)
    append(hosted[0]!.partition, 1)
    const [frame, ...others] = take()
    expect(
      frame?.partitions.map(({ partition, highWatermark, records }) => [partition, highWatermark, records.length]),
    ).toEqual([
      [0, 1, 1],
      [1, 1, 0],
    ])
    expect(others).toEqual([])
    scheduler.advanceSync(10)
    expect(take()).toEqual([])
  })

  test('pauses while the stream is full and resumes when it drains', async () => {
    const { connect, take, hosted, setFull } = await serving()
    const follower = connect()
    append(hosted[0]!.partition, 3, 900)
    setFull(true)
    follower.frame(frameOf([position()], 4))
    expect(bases(take())).toEqual([['0@0+1']])
    expect(take()).toEqual([])
    setFull(false)
    follower.drained()
    expect(bases(take())).toEqual([['0@1+1'], ['0@2+1']])
  })

  test('rejects an unknown epoch, and serves it as soon as it becomes leader in that epoch', async () => {
    const { connect, take, hosted, streams } = await serving()
    connect().frame(frameOf([position({ currentLeaderEpoch: leaderEpoch(1) })], 1))
    expect(take()).toMatchObject([{ partitions: [{ errorCode: ErrorCode.UNKNOWN_LEADER_EPOCH, records: [] }] }])
    hosted[0]!.partition.follow(changed(newPartition(0, [one, two]), { leaderEpoch: leaderEpoch(1) }))
    streams.partitionChanged(hosted[0]!.partition)
    expect(take()).toMatchObject([{ partitions: [{ errorCode: ErrorCode.NONE, leaderEpoch: 1 }] }])
    streams.partitionChanged(hosted[0]!.partition)
    expect(take()).toEqual([])
  })

  test('fences a follower with an older epoch and ignores its acknowledgments', async () => {
    const { connect, take, hosted, streams, scheduler } = await serving()
    const { partition } = hosted[0]!
    append(partition, 1)
    await scheduler.advance(1)
    const follower = connect()
    follower.frame(frameOf([position()], 1))
    take()
    partition.follow(changed(newPartition(0, [one, two]), { leaderEpoch: leaderEpoch(1) }))
    streams.partitionChanged(partition)
    expect(take()).toMatchObject([{ partitions: [{ errorCode: ErrorCode.FENCED_LEADER_EPOCH }] }])
    follower.frame(frameOf([position({ fetchOffset: 1, durableEndOffset: 1, intent: 'acknowledge' })]))
    expect(partition.highWatermark).toBe(0)
  })

  test('reports the diverging epoch and waits for a new position', async () => {
    const { connect, take, hosted } = await serving()
    append(hosted[0]!.partition, 2)
    const follower = connect()
    follower.frame(frameOf([position({ fetchOffset: 5, lastFetchedEpoch: 0 })], 4))
    expect(take()).toMatchObject([{ partitions: [{ divergingEpoch: { epoch: 0, endOffset: 2 }, records: [] }] }])
    append(hosted[0]!.partition, 1)
    expect(take()).toEqual([])
    follower.frame(frameOf([position({ partition: 9 })]))
    expect(take()).toMatchObject([{ partitions: [{ errorCode: ErrorCode.UNKNOWN_TOPIC_ID }] }])
  })

  test('does not send a divergence that was found in an earlier leader epoch', async () => {
    const { connect, take, hosted, streams, setFull } = await serving(2)
    const { partition } = hosted[0]!
    append(partition, 2)
    const follower = connect()
    setFull(true)
    follower.frame(frameOf([position({ partition: 1 })]))
    take()
    follower.frame(frameOf([position({ fetchOffset: 5, lastFetchedEpoch: 0 })]))
    expect(take()).toEqual([])
    for (const [epoch, leader] of [
      [1, two],
      [2, one],
    ] as const) {
      partition.follow(changed(newPartition(0, [one, two]), { leaderEpoch: leaderEpoch(epoch), leader }))
      streams.partitionChanged(partition)
    }
    setFull(false)
    follower.drained()
    expect(take()).toMatchObject([
      { partitions: [{ leaderEpoch: 2, errorCode: ErrorCode.FENCED_LEADER_EPOCH, divergingEpoch: null }] },
    ])
  })

  test.each([
    [{ clusterId: 'other' }, 'cluster ID mismatch'],
    [{ leaderId: nodeId(9) }, 'this is broker 1'],
    [{ followerBrokerEpoch: 6 }, 'stale broker epoch'],
    [{ followerId: one }, 'a broker does not follow itself'],
  ])('rejects a stream with hello %j', async (hello, reason) => {
    const { connect, closed, streams } = await serving()
    connect(hello)
    expect(closed).toEqual([reason])
    expect(streams.size).toBe(0)
  })

  test.each([
    frameOf([position({ fetchOffset: -1 })]),
    frameOf([position({ durableEndOffset: 1 })]),
    frameOf([], 65),
    frameOf([], -1),
  ])('closes the stream on an invalid frame', async (frame) => {
    const { connect, closed, streams } = await serving()
    connect().frame(frame)
    expect(closed.length).toBe(1)
    expect(streams.size).toBe(0)
  })

  test('closes the stream on an acknowledgment of unsent offsets', async () => {
    const { connect, closed, take } = await serving()
    const follower = connect()
    follower.frame(frameOf([position()]))
    take()
    follower.frame(frameOf([position({ durableEndOffset: 3, intent: 'acknowledge' })]))
    expect(closed).toEqual(['position out of bounds'])
  })
})

describe('the follower side', () => {
  async function following() {
    const scheduler = new VirtualScheduler()
    const { partition, log } = partitionAt(two, 0, await openLogs(two, scheduler), scheduler)
    const opened: { events: FollowerStreamEvents; sent: FollowerFrame[]; atMs: number }[] = []
    const fetcher = new FollowerFetcher(
      {
        clusterId: 'c',
        localId: two,
        leaderId: one,
        framesInFlightMax: 3,
        backoff: { delayMsMin: 20, delayMsMax: 1000 },
      },
      {
        scheduler,
        random: seededRandom(5),
        logger: silentLogger,
        counters: createReplicationCounters(),
        throttle: NOT_THROTTLED.leader,
        brokerEpoch: () => 7,
        addressOf: (id) => ({ id, expected: { host: 'h', port: 1 }, others: [] }),
        transport: {
          onFollower: () => {},
          openStream: (_leader, _hello, events) => {
            const sent: FollowerFrame[] = []
            opened.push({ events, sent, atMs: scheduler.monotonicMs() })
            return { receivedCount: 0, send: (frame) => sent.push(frame), close: () => {} }
          },
        },
      },
    )
    return { scheduler, partition, log, opened, fetcher }
  }

  test('announces its position with initial credit and returns credit only for data frames', async () => {
    const { scheduler, partition, opened, fetcher } = await following()
    fetcher.follow(partition)
    scheduler.advanceSync(1)
    expect(opened[0]!.sent).toMatchObject([{ creditFrames: 3, positions: [{ intent: 'restart', fetchOffset: 0 }] }])
    opened[0]!.events.frame({ partitions: [] })
    scheduler.advanceSync(1)
    expect(opened[0]!.sent.length).toBe(1)
  })

  function dataFrame(baseOffset: number, epoch = 0, valueBytes = 5): LeaderFrame {
    const records = buildBatch([{ timestamp: 0, key: null, value: Buffer.alloc(valueBytes) }])
    setBaseOffsetAndLeaderEpoch(records, 0, baseOffset, epoch)
    const data = { errorCode: ErrorCode.NONE, baseOffset, logEndOffset: baseOffset + 1, records: [records] }
    return { partitions: [{ ...refusal.partitions[0]!, ...data, leaderEpoch: leaderEpoch(epoch) }] }
  }

  test('returns a single credit in the same message as the acknowledgment', async () => {
    const { scheduler, partition, opened, fetcher } = await following()
    fetcher.follow(partition)
    scheduler.advanceSync(1)
    opened[0]!.events.frame(dataFrame(0))
    await scheduler.advance(100)
    fetcher.acknowledge(partition)
    scheduler.advanceSync(1)
    expect(opened[0]!.sent.slice(1)).toMatchObject([{ creditFrames: 1, positions: [{ durableEndOffset: 1 }] }])
  })

  test('returns the credit for a large frame before its records are durable', async () => {
    const { scheduler, partition, opened, fetcher } = await following()
    fetcher.follow(partition)
    scheduler.advanceSync(1)
    opened[0]!.events.frame(dataFrame(0, 0, 100_000))
    scheduler.advanceSync(1)
    expect(opened[0]!.sent.slice(1)).toMatchObject([{ creditFrames: 1, positions: [] }])
  })

  test('returns credits for frames that it ignores, before the leader runs out of them', async () => {
    const { scheduler, partition, opened, fetcher } = await following()
    fetcher.follow(partition)
    scheduler.advanceSync(1)
    for (const baseOffset of [0, 1]) opened[0]!.events.frame(dataFrame(baseOffset, 9))
    scheduler.advanceSync(1)
    expect(opened[0]!.sent.slice(1)).toMatchObject([{ creditFrames: 2, positions: [] }])
  })

  test('reconnects with increasing backoff, and immediately on new metadata', async () => {
    const { scheduler, partition, opened, fetcher } = await following()
    fetcher.follow(partition)
    scheduler.advanceSync(1)
    const delays: number[] = []
    for (let attempt = 0; attempt < 8; attempt++) {
      const brokenAt = scheduler.monotonicMs()
      opened.at(-1)!.events.closed('refused')
      const count = opened.length
      while (opened.length === count) scheduler.runNextSync()
      delays.push(opened.at(-1)!.atMs - brokenAt)
    }
    expect(delays[0]).toBeGreaterThanOrEqual(20)
    expect(delays[0]).toBeLessThanOrEqual(50)
    expect(Math.max(...delays)).toBeLessThanOrEqual(1000)
    expect(delays.at(-1)).toBeGreaterThanOrEqual(500)
    opened.at(-1)!.events.closed('refused')
    const at = scheduler.monotonicMs()
    fetcher.retryNow()
    scheduler.advanceSync(1)
    expect(opened.at(-1)!.atMs).toBe(at)
    expect(opened.at(-1)!.sent[0]!.positions[0]!.intent).toBe('restart')
  })

  const refusal: LeaderFrame = {
    partitions: [
      {
        topicId: TOPIC_ID,
        partition: 0,
        leaderEpoch: leaderEpoch(0),
        errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
        baseOffset: 0,
        highWatermark: 0,
        logStartOffset: 0,
        logEndOffset: 0,
        divergingEpoch: null,
        records: [],
      },
    ],
  }

  test('increases the backoff on repeated errors and resets it after a quiet period', async () => {
    const { scheduler, partition, opened, fetcher } = await following()
    fetcher.follow(partition)
    scheduler.advanceSync(1)
    const waitAfterRejection = (): number => {
      const { events, sent } = opened[0]!
      const at = scheduler.monotonicMs()
      const count = sent.length
      events.frame(refusal)
      while (sent.length === count) scheduler.runNextSync()
      return scheduler.monotonicMs() - at
    }
    const waits = Array.from({ length: 8 }, waitAfterRejection)
    expect(waits[0]).toBeLessThanOrEqual(40)
    expect(waits.at(-1)).toBeGreaterThanOrEqual(500)
    scheduler.advanceSync(2_000)
    expect(waitAfterRejection()).toBeLessThanOrEqual(40)
  })

  test('retries a rejected partition after a backoff', async () => {
    const { scheduler, partition, opened, fetcher } = await following()
    fetcher.follow(partition)
    scheduler.advanceSync(1)
    opened[0]!.events.frame(refusal)
    scheduler.advanceSync(10)
    expect(opened[0]!.sent.length).toBe(1)
    expect(fetcher.troubledPartitions).toBe(1)
    scheduler.advanceSync(50)
    expect(opened[0]!.sent.length).toBe(2)
    expect(fetcher.troubledPartitions).toBe(0)
  })
})

test('the backoff grows with jitter and can be reset', () => {
  const backoff = new RetryBackoff({ delayMsMin: 20, delayMsMax: 1000 }, { random: seededRandom(2) })
  const delays = Array.from({ length: 10 }, () => backoff.nextDelayMs())
  expect(delays[0]).toBeLessThanOrEqual(40)
  for (const delay of delays.slice(6)) expect(delay).toBeGreaterThanOrEqual(500)
  backoff.reset()
  expect(backoff.nextDelayMs()).toBeLessThanOrEqual(40)
})
