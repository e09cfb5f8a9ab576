import { moveKey, ReplicaLogState } from '@kavka/controller'
import type { PartitionRegistration } from '@kavka/controller'
import { ErrorCode, nodeId } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import { VirtualScheduler } from '@kavka/testkit'
import type { Partition } from './partition/partition.ts'
import { changed, newPartition, TOPIC, TOPIC_ID } from './testing/simulation/model-controller.ts'
import { TestCluster } from './testing/simulation/test-cluster.ts'
import { codeOf, fetchOf, orders, produce, start, watch } from './testing/test-requests.ts'

describe('offsets', () => {
  const ask = { topicPartition: orders, currentLeaderEpoch: -1, isolation: 'read_uncommitted' } as const

  test('a new leader returns OFFSET_NOT_AVAILABLE until its high watermark catches up', async () => {
    const { scheduler, cluster, leader, follower } = await start({ brokers: 2, holdsSyncs: true })
    void leader.append(produce({}, 77))
    await scheduler.advance(10)
    await cluster.sync(2)
    cluster.controller.moveLeader(0, nodeId(2))
    cluster.publish(undefined, [nodeId(2)])
    expect(await follower!.listOffset({ ...ask, timestamp: -1 })).toMatchObject({
      errorCode: ErrorCode.OFFSET_NOT_AVAILABLE,
    })
    expect(await follower!.listOffset({ ...ask, timestamp: 50 })).toMatchObject({
      errorCode: ErrorCode.OFFSET_NOT_AVAILABLE,
    })
    expect(await follower!.listOffset({ ...ask, timestamp: -2 })).toMatchObject({ errorCode: 0, offset: 0 })
    await cluster.sync(1)
    cluster.publish()
    await scheduler.advance(50)
    expect(await follower!.listOffset({ ...ask, timestamp: -1 })).toEqual({
      errorCode: 0,
      offset: 1,
      timestampMs: -1,
      leaderEpoch: 1,
    })
    expect(await follower!.listOffset({ ...ask, timestamp: 50 })).toEqual({
      errorCode: 0,
      offset: 0,
      timestampMs: 77,
      leaderEpoch: 0,
    })
    expect(await follower!.listOffset({ ...ask, timestamp: 100 })).toMatchObject({
      errorCode: 0,
      offset: -1,
      timestampMs: -1,
    })
    expect(await follower!.listOffset({ ...ask, timestamp: -3 })).toMatchObject({ offset: 0, timestampMs: 77 })
    expect(await leader.listOffset({ ...ask, timestamp: -1 })).toMatchObject({
      errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
    })
  })

  test('looks up end offsets by leader epoch', async () => {
    const { scheduler, leader } = await start({ brokers: 1 })
    void leader.append(produce())
    await scheduler.advance(10)
    const query = { topicPartition: orders, currentLeaderEpoch: 0 }
    expect(leader.offsetForLeaderEpoch({ ...query, leaderEpoch: 0 })).toEqual({
      errorCode: 0,
      leaderEpoch: 0,
      endOffset: 1,
    })
    expect(leader.offsetForLeaderEpoch({ ...query, leaderEpoch: -1 })).toEqual({
      errorCode: 0,
      leaderEpoch: -1,
      endOffset: -1,
    })
    expect(leader.offsetForLeaderEpoch({ ...query, currentLeaderEpoch: 4, leaderEpoch: 0 }).errorCode).toBe(
      ErrorCode.UNKNOWN_LEADER_EPOCH,
    )
  })

  test('deleting records waits for the live followers', async () => {
    const { scheduler, cluster, leader } = await start({ brokers: 2 })
    for (const value of [1, 2, 3]) void leader.append(produce({}, value))
    await scheduler.advance(20)
    const done = watch(leader.deleteRecords([{ topicPartition: orders, offset: 2 }], 1000))
    expect(done.value).toBeNull()
    await scheduler.advance(20)
    expect(done.value).toEqual([{ errorCode: 0, lowWatermark: 2 }])
    expect(cluster.log(2).logStartOffset).toBe(2)
    const refuse = async (offset: number) => (await leader.deleteRecords([{ topicPartition: orders, offset }], 10))[0]
    expect(await refuse(4)).toEqual({ errorCode: ErrorCode.OFFSET_OUT_OF_RANGE, lowWatermark: -1 })
    expect(await refuse(-2)).toEqual({ errorCode: ErrorCode.OFFSET_OUT_OF_RANGE, lowWatermark: -1 })
    const all = watch(leader.deleteRecords([{ topicPartition: orders, offset: -1 }], 1000))
    await scheduler.advance(20)
    expect(all.value).toEqual([{ errorCode: 0, lowWatermark: 3 }])
  })
})

describe('metadata', () => {
  test('a topic deleted and created again gets a new log and a new id', async () => {
    const { scheduler, cluster, leader } = await start({ brokers: 1 })
    void leader.append(produce())
    await scheduler.advance(10)
    const id = 'AAAAAAAAAAAAAAAAAAAAAQ' as Uuid
    const again = { id, name: TOPIC, partitions: [newPartition(0, [nodeId(1)])] }
    const { image } = cluster.controller
    cluster.publish({
      ...image,
      offset: image.offset + 1,
      topics: { byId: new Map([[id, again]]), byName: new Map([[TOPIC, again]]) },
    })
    expect(leader.partition(orders)).toMatchObject({ topicId: id, role: 'leader' })
    expect(cluster.log(1).logEndOffset).toBe(0)
    expect(leader.metrics.partitionCount).toBe(1)
  })

  test('a replica that older metadata does not assign becomes a stray', async () => {
    const { cluster } = await start({ brokers: 2 })
    const { image } = cluster.controller
    const known = cluster.controller.partition(0)
    const older = { ...known, replicas: [nodeId(2)], isr: [nodeId(2)], leader: nodeId(2) }
    const topic = { id: TOPIC_ID, name: TOPIC, partitions: [older] }
    cluster.publish({
      ...image,
      offset: image.offset + 1,
      topics: { byId: new Map([[TOPIC_ID, topic]]), byName: new Map([[TOPIC, topic]]) },
    })
    expect(cluster.broker(1).disk.strays).toEqual(['orders-0'])
  })

  test('a leader whose replicas were all replaced without a copy keeps its log as a stray', async () => {
    const { cluster } = await start({ brokers: 1 })
    const { image } = cluster.controller
    const known = cluster.controller.partition(0)
    const partitionEpoch = (known.partitionEpoch + 1) as typeof known.partitionEpoch
    const abandoned = { ...known, replicas: [nodeId(2)], isr: [nodeId(2)], leader: nodeId(2), partitionEpoch }
    const topic = { id: TOPIC_ID, name: TOPIC, partitions: [abandoned] }
    cluster.publish({
      ...image,
      offset: image.offset + 1,
      topics: { byId: new Map([[TOPIC_ID, topic]]), byName: new Map([[TOPIC, topic]]) },
    })
    expect(cluster.broker(1).disk.strays).toEqual(['orders-0'])
  })

  test('a rebuilt replica counts as offline in an election until it has been in sync', async () => {
    const { scheduler, cluster, follower } = await start({ brokers: 2, manager: { logDirs: ['/data', '/other'] } })
    cluster.broker(2).disk.inject({ operation: 'write', code: 'EIO', pathIncludes: '/data/' })
    void cluster.broker(1).manager.append(produce())
    await scheduler.advance(10)
    expect(follower!.partition(orders)?.role).toBe('offline')
    const move = { topicId: TOPIC_ID, partition: 0, replicas: [1, 2], bytes: 0, rebuiltOn: nodeId(2) }
    const directories = cluster.brokers.map(({ logs }) => logs.directories.at(-1)!.directoryId!)
    let { image } = cluster.controller
    const known = cluster.controller.partition(0)
    const stateAfter = (change: Partial<PartitionRegistration>, moves = image.placement.moves): number => {
      const topic = { id: TOPIC_ID, name: TOPIC, partitions: [{ ...known, directories, ...change }] }
      const topics = { byId: new Map([[TOPIC_ID, topic]]), byName: new Map([[TOPIC, topic]]) }
      image = { ...image, offset: image.offset + 1, topics }
      cluster.publish({ ...image, placement: { ...image.placement, moves } })
      return (follower!.partition(orders) as Partition).integrity.logReport.state
    }
    const rebuilding = image.placement.moves.set(moveKey(TOPIC_ID, 0), move)
    expect(stateAfter({ isr: [nodeId(1)] }, rebuilding)).toBe(ReplicaLogState.OFFLINE)
    expect(follower!.partition(orders)?.role).toBe('follower')
    // The operation is cancelled, and the rebuild continues as ordinary replication.
    expect(stateAfter({ isr: [nodeId(1)] })).toBe(ReplicaLogState.OFFLINE)
    expect(stateAfter({ isr: [nodeId(1), nodeId(2)] })).toBe(ReplicaLogState.INTACT)
    expect(stateAfter({ isr: [nodeId(1)] })).toBe(ReplicaLogState.INTACT)
  })

  test('a reassigned replica is deleted, and listeners are notified of each change', async () => {
    const { cluster, leader } = await start({ brokers: 2 })
    const heard: string[] = []
    leader.onLeadership(TOPIC, {
      elected: (partition, epoch) => heard.push(`elected ${partition}@${epoch}`),
      resigned: (partition, epoch) => heard.push(`resigned ${partition}@${epoch}`),
    })
    const { image } = cluster.controller
    const known = cluster.controller.partition(0)
    const moved = changed(known, {
      replicas: [nodeId(2)],
      isr: [nodeId(2)],
      leader: nodeId(2),
      leaderEpoch: 1 as never,
    })
    const topic = { id: TOPIC_ID, name: TOPIC, partitions: [moved] }
    cluster.publish({
      ...image,
      offset: image.offset + 1,
      topics: { byId: new Map([[TOPIC_ID, topic]]), byName: new Map([[TOPIC, topic]]) },
    })
    expect(heard).toEqual(['elected 0@0', 'resigned 0@0'])
    expect(leader.partition(orders)).toBeNull()
    expect(cluster.log(1)).toBeNull()
  })

  test('a follower that left the ISR is proposed again on its return, in one request for all partitions', async () => {
    const { scheduler, cluster, leader } = await start({ brokers: 2, partitions: 3 })
    cluster.controller.fence(nodeId(2))
    cluster.publish()
    expect(leader.metrics.underReplicatedCount).toBe(3)
    cluster.controller.unfence(nodeId(2))
    cluster.publish()
    await scheduler.advance(10)
    expect(cluster.alterPartitions.map(({ topics }) => topics[0]!.partitions.length)).toEqual([3])
    expect(leader.metrics.underReplicatedCount).toBe(3)
    cluster.publish()
    expect(leader.metrics).toMatchObject({ underReplicatedCount: 0, counters: { isrExpands: 3, isrShrinks: 0 } })
  })

  test('unassigned logs are marked as stray', async () => {
    const { cluster } = await start({ brokers: 1 })
    const stray = { topic: 'gone', partition: 0 }
    cluster.broker(1).logs.getOrCreate(stray, 'AAAAAAAAAAAAAAAAAAAAAg' as Uuid, cluster.log(1).config)
    cluster.broker(1).manager.markStrayLogs()
    expect(cluster.broker(1).disk.strays).toEqual(['gone-0'])
  })

  test('a topic recreated while the broker was down does not reuse the old log', async () => {
    const { cluster } = await start({ brokers: 1 })
    const cold = await TestCluster.open({ brokers: 1 }, { scheduler: new VirtualScheduler() })
    cold.broker(1).logs.getOrCreate(orders, 'AAAAAAAAAAAAAAAAAAAAAg' as Uuid, cluster.log(1).config)
    cold.publish()
    expect(cold.broker(1).disk.strays).toEqual([`${orders.topic}-0`])
    expect(cold.broker(1).manager.partition(orders)).toMatchObject({ role: 'leader' })
  })

  test('stopping completes all parked requests', async () => {
    const { scheduler, leader } = await start({ brokers: 2, holdsSyncs: true })
    const parked = watch(leader.append(produce({ timeoutMs: 60_000 })))
    const fetch = watch(leader.fetch(fetchOf({ waitMsMax: 60_000 }, { fetchOffset: 0 })))
    await leader.stop()
    await scheduler.advance(1)
    expect(codeOf(parked)).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    expect(fetch.value).toMatchObject([{ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }])
  })
})
