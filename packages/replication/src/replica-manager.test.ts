import { buildBatch, buildEndTransactionMarker, ErrorCode, nodeId } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import type { AppendRequest, FetchPartition } from './api.ts'
import { encodeBatch } from './testing/simulation/model-batch.ts'
import { changesBetween, TOPIC, TOPIC_ID } from './testing/simulation/model-controller.ts'
import { codeOf, fetchOf, orders, produce, start, valuesOf, wanted, watch } from './testing/test-requests.ts'

describe('produce', () => {
  test('acks=all completes only when every replica has synced', async () => {
    const { scheduler, cluster, leader } = await start({
      brokers: 3,
      config: { minInsyncReplicas: 2 },
      holdsSyncs: true,
    })
    const answer = watch(leader.append(produce()))
    await scheduler.advance(20)
    expect(cluster.log(2).logEndOffset).toBe(1)
    await cluster.sync(1)
    await cluster.sync(2)
    await scheduler.advance(20)
    expect(answer.value).toBeNull()
    await cluster.sync(3)
    await scheduler.advance(20)
    expect(answer.value).toMatchObject([{ errorCode: 0, baseOffset: 0, endOffset: 1, currentLeader: null }])
    expect(cluster.log(3).highWatermark).toBe(1)
  })

  test('acks=1 waits only for the local sync, and acks=0 does not wait', async () => {
    const { scheduler, cluster, leader } = await start({ brokers: 2, holdsSyncs: true })
    const one = watch(leader.append(produce({ acks: 1 })))
    const zero = watch(leader.append(produce({ acks: 0 })))
    await scheduler.advance(20)
    expect([codeOf(one), codeOf(zero)]).toEqual([null, 0])
    await cluster.sync(1)
    await scheduler.advance(1)
    expect(codeOf(one)).toBe(0)
  })

  test('the request timeout does not apply while the local sync is pending', async () => {
    const { scheduler, cluster, leader } = await start({ brokers: 2, holdsSyncs: true })
    const one = watch(leader.append(produce({ acks: 1, timeoutMs: 0 })))
    const all = watch(leader.append(produce({ timeoutMs: 0 })))
    await scheduler.advance(5_000)
    expect([codeOf(one), codeOf(all), leader.metrics.producePurgatorySize]).toEqual([null, null, 2])
    await cluster.sync(1)
    await scheduler.advance(40)
    expect([codeOf(one), codeOf(all)]).toEqual([0, ErrorCode.REQUEST_TIMED_OUT])
  })

  test('a request still times out if the disk hangs', async () => {
    const { scheduler, leader } = await start({ brokers: 2, holdsSyncs: true })
    const one = watch(leader.append(produce({ acks: 1, timeoutMs: 0 })))
    await scheduler.advance(30_100)
    expect(codeOf(one)).toBe(ErrorCode.REQUEST_TIMED_OUT)
  })

  test('a commit takes one sync per broker and two messages, without polling', async () => {
    const { scheduler, leader } = await start({ brokers: 3, config: { minInsyncReplicas: 2 } })
    const answer = watch(leader.append(produce()))
    // A sync takes up to 1 ms here and a message up to 0.2 ms.
    await scheduler.advance(1.5)
    expect(codeOf(answer)).toBe(0)
  })

  test('returns NOT_ENOUGH_REPLICAS before an append and NOT_ENOUGH_REPLICAS_AFTER_APPEND after it', async () => {
    const { scheduler, cluster, leader } = await start({
      brokers: 2,
      config: { minInsyncReplicas: 2 },
      holdsSyncs: true,
    })
    const parked = watch(leader.append(produce()))
    cluster.controller.fence(nodeId(2))
    cluster.publish()
    await scheduler.advance(1)
    expect(codeOf(parked)).toBe(ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND)
    expect(await leader.append(produce())).toMatchObject([{ errorCode: ErrorCode.NOT_ENOUGH_REPLICAS, baseOffset: -1 }])
    expect(cluster.log(1).logEndOffset).toBe(1)
    expect(leader.metrics).toMatchObject({ underMinIsrCount: 1, underReplicatedCount: 1, producePurgatorySize: 0 })
  })

  test('a timeout keeps the appended records and empties the purgatory', async () => {
    const { scheduler, cluster, leader } = await start({ brokers: 2, holdsSyncs: true })
    const parked = watch(leader.append(produce({ timeoutMs: 200 })))
    const timeoutAtMs = scheduler.monotonicMs() + 200
    await cluster.sync(1)
    await scheduler.advance(timeoutAtMs - 1 - scheduler.monotonicMs())
    expect(codeOf(parked)).toBeNull()
    expect(leader.metrics.producePurgatorySize).toBe(1)
    await scheduler.advance(10)
    expect(codeOf(parked)).toBe(ErrorCode.REQUEST_TIMED_OUT)
    expect(leader.metrics.producePurgatorySize).toBe(0)
    expect(cluster.log(1).logEndOffset).toBe(1)
  })

  test('a former leader rejects writes and returns the new leader', async () => {
    const { scheduler, cluster, leader } = await start({ brokers: 2, holdsSyncs: true })
    const parked = watch(leader.append(produce()))
    cluster.controller.moveLeader(0, nodeId(2))
    cluster.publish()
    await scheduler.advance(1)
    const moved = { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, currentLeader: { leaderId: 2, leaderEpoch: 1 } }
    expect(parked.value).toMatchObject([moved])
    expect(await leader.append(produce())).toMatchObject([moved])
  })

  test('one bad entry does not fail the others', async () => {
    const { scheduler, leader } = await start({ brokers: 1 })
    const entry = produce().entries[0]!
    const other = 'AAAAAAAAAAAAAAAAAAAAAQ' as Uuid
    const answer = watch(
      leader.append(
        produce({
          entries: [
            { ...entry, topicPartition: { topic: 'nowhere', partition: 0 } },
            { ...entry, topicId: other },
            { ...entry, topicId: TOPIC_ID, records: encodeBatch(2) },
          ],
        }),
      ),
    )
    await scheduler.advance(5)
    expect(answer.value!.map(({ errorCode }) => errorCode)).toEqual([
      ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
      ErrorCode.UNKNOWN_TOPIC_ID,
      ErrorCode.NONE,
    ])
  })

  test('a failed log returns KAFKA_STORAGE_ERROR and resigns without affecting other partitions', async () => {
    const { scheduler, cluster, leader } = await start({
      brokers: 1,
      partitions: 2,
      manager: { logDirs: ['/data', '/other'] },
    })
    const resigned: number[] = []
    leader.onLeadership(TOPIC, { elected: () => {}, resigned: (partition) => resigned.push(partition) })
    cluster.broker(1).disk.inject({ operation: 'sync', code: 'EIO', pathIncludes: `${TOPIC}-0/` })
    const parked = watch(leader.append(produce()))
    await scheduler.advance(1)
    expect(codeOf(parked)).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
    expect(resigned).toEqual([0])
    expect(leader.metrics).toMatchObject({ offlineReplicaCount: 1, leaderCount: 1 })
    const [after] = await leader.append(produce())
    expect(after!.errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
    const records = encodeBatch(3)
    const [fine] = await leader.append(
      produce({ acks: 0, entries: [{ topicPartition: { topic: TOPIC, partition: 1 }, topicId: null, records }] }),
    )
    expect(fine!.errorCode).toBe(0)
  })
})

describe('fetch', () => {
  test('waits for committed bytes and completes in the tick that commits them', async () => {
    const { scheduler, leader } = await start({ brokers: 2 })
    const fetch = watch(leader.fetch(fetchOf({ waitMsMax: 5000 })))
    await scheduler.advance(100)
    expect(fetch.value).toBeNull()
    expect(leader.metrics.fetchPurgatorySize).toBe(1)
    void leader.append(produce({}, 42))
    await scheduler.advance(3)
    expect(fetch.value).toMatchObject([{ errorCode: 0, highWatermark: 1, abortedTransactions: null }])
    expect(valuesOf(fetch.value![0]!)).toEqual([42])
    expect(leader.metrics.fetchPurgatorySize).toBe(0)
  })

  test('returns an empty response on timeout', async () => {
    const { scheduler, leader } = await start({ brokers: 1 })
    const fetch = watch(leader.fetch(fetchOf({ waitMsMax: 100 })))
    await scheduler.advance(110)
    expect(fetch.value).toMatchObject([{ errorCode: 0, recordsSizeBytes: 0, highWatermark: 0 }])
  })

  test('minBytes counts over all partitions', async () => {
    const { scheduler, leader } = await start({ brokers: 1, partitions: 2 })
    const second = { topic: TOPIC, partition: 1 }
    const partitions = [wanted(), wanted({ topicPartition: second })]
    const fetch = watch(leader.fetch(fetchOf({ waitMsMax: 5000, bytesMin: 130, partitions })))
    void leader.append(produce({}, 1))
    await scheduler.advance(50)
    expect(fetch.value).toBeNull()
    void leader.append(produce({ entries: [{ topicPartition: second, topicId: null, records: encodeBatch(2) }] }))
    await scheduler.advance(50)
    expect(fetch.value!.map(valuesOf)).toEqual([[1], [2]])
  })

  test('returns the first batch regardless of the size limits and applies them to the rest', async () => {
    const { scheduler, leader } = await start({ brokers: 1, partitions: 2 })
    const second = { topic: TOPIC, partition: 1 }
    for (const value of [1, 2]) void leader.append(produce({}, value, 1000))
    void leader.append(
      produce({ entries: [{ topicPartition: second, topicId: null, records: encodeBatch(3, 1, 1000) }] }),
    )
    await scheduler.advance(10)
    const partitions = [wanted({ bytesMax: 10 }), wanted({ topicPartition: second })]
    const results = await leader.fetch(fetchOf({ bytesMax: 1500, partitions }))
    expect(results.map(valuesOf)).toEqual([[1], []])
    expect(results[1]!.errorCode).toBe(0)
  })

  test('checks offsets, epochs, ids and divergence', async () => {
    const { scheduler, leader } = await start({ brokers: 1 })
    void leader.append(produce())
    await scheduler.advance(10)
    const code = async (partition: Partial<FetchPartition>) =>
      (await leader.fetch(fetchOf({ waitMsMax: 100 }, partition)))[0]!.errorCode
    expect(await code({ fetchOffset: 2 })).toBe(ErrorCode.OFFSET_OUT_OF_RANGE)
    expect(await code({ fetchOffset: -5 })).toBe(ErrorCode.OFFSET_OUT_OF_RANGE)
    expect(await code({ currentLeaderEpoch: 1 })).toBe(ErrorCode.UNKNOWN_LEADER_EPOCH)
    expect(await code({ topicId: 'AAAAAAAAAAAAAAAAAAAAAQ' as Uuid })).toBe(ErrorCode.INCONSISTENT_TOPIC_ID)
    expect(await leader.fetch(fetchOf({ waitMsMax: 100 }, { fetchOffset: 2, lastFetchedEpoch: 0 }))).toMatchObject([
      { errorCode: 0, divergingEpoch: { epoch: 0, endOffset: 1 } },
    ])
  })

  test('a new leader epoch fences the old one and wakes waiting fetches', async () => {
    const { scheduler, cluster, leader, follower } = await start({ brokers: 2 })
    const fetch = watch(leader.fetch(fetchOf({ waitMsMax: 5000, followerReads: 'refused' })))
    cluster.controller.moveLeader(0, nodeId(2))
    cluster.publish()
    await scheduler.advance(1)
    expect(fetch.value).toMatchObject([{ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, currentLeader: { leaderId: 2 } }])
    expect(await follower!.fetch(fetchOf({}, { currentLeaderEpoch: 0 }))).toMatchObject([
      { errorCode: ErrorCode.FENCED_LEADER_EPOCH, currentLeader: { leaderId: 2, leaderEpoch: 1 } },
    ])
  })

  test('read_committed ends at the last stable offset and names aborted transactions', async () => {
    const { scheduler, leader } = await start({ brokers: 1 })
    const append = (records: Buffer, origin: AppendRequest['origin']) =>
      void leader.append(produce({ origin, entries: [{ topicPartition: orders, topicId: null, records }] }))
    const transactional = (producerId: number, timestamp: number) =>
      buildBatch([{ timestamp, key: null, value: null }], {
        producerId,
        producerEpoch: 0,
        baseSequence: 0,
        transactional: true,
      })
    append(transactional(9, 1), 'client')
    const abort = { outcome: 'abort', producerId: 9, producerEpoch: 0, coordinatorEpoch: 0, timestamp: 2 } as const
    append(buildEndTransactionMarker(abort), 'transaction-marker')
    append(transactional(10, 3), 'client')
    await scheduler.advance(10)
    const [result] = await leader.fetch(fetchOf({ isolation: 'read_committed' }))
    expect(valuesOf(result!)).toEqual([1, 2])
    expect(result).toMatchObject({ highWatermark: 3, lastStableOffset: 2, abortedTransactions: [{ producerId: 9 }] })
  })

  test('followers serve consumers up to their own high watermark, and the leader selects one by rack', async () => {
    const { scheduler, leader, follower } = await start({ brokers: 2, replicaSelector: 'rack-aware' })
    void leader.append(produce({}, 5))
    await scheduler.advance(50)
    expect(valuesOf((await follower!.fetch(fetchOf()))[0]!)).toEqual([5])
    expect(await leader.fetch(fetchOf({ rack: 'rack-2' }))).toMatchObject([
      { preferredReadReplica: 2, recordsSizeBytes: 0 },
    ])
    expect(await leader.fetch(fetchOf({ rack: 'rack-1' }))).toMatchObject([{ preferredReadReplica: null }])
    expect(await leader.fetch(fetchOf({ rack: 'rack-2', followerReads: 'refused' }))).toMatchObject([
      { preferredReadReplica: null },
    ])
  })

  test('a follower in maintenance is not selected, and sends its consumers back to the leader', async () => {
    const { scheduler, cluster, leader, follower } = await start({ brokers: 2, replicaSelector: 'rack-aware' })
    void leader.append(produce({}, 5))
    await scheduler.advance(50)
    const { image } = cluster.controller
    const modes = new Map([[2, { mode: 'maintenance' as const, logDirs: [] }]])
    const changed = { ...image, placement: { ...image.placement, modes } }
    for (const manager of [leader, follower!]) manager.publish(changed, changesBetween(image, changed), image)
    expect(valuesOf((await leader.fetch(fetchOf({ rack: 'rack-2' })))[0]!)).toEqual([5])
    expect(await follower!.fetch(fetchOf({ rack: 'rack-2' }))).toMatchObject([
      { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, currentLeader: { leaderId: 1 } },
    ])
  })
})

test('idle partitions cost no frames', async () => {
  const { scheduler, cluster, leader } = await start({ brokers: 2, partitions: 200 })
  const before = cluster.streams.framesDelivered
  await scheduler.advance(120_000)
  expect(cluster.streams.framesDelivered).toBe(before)
  expect(leader.metrics).toMatchObject({ underReplicatedCount: 0, counters: { isrShrinks: 0 } })
  void leader.append(produce({}, 1))
  await scheduler.advance(10)
  // The expected frames are the data, the acknowledgment with a credit, and the high watermark. The credit can arrive
  // in a separate frame.
  expect(cluster.streams.framesDelivered - before).toBeLessThanOrEqual(4)
})
