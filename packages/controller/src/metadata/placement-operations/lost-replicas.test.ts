import { ApiKey, ErrorCode, placementIntent, placementRequest } from '@kavka/protocol'
import type { PlacementCommand, PlacementIntent } from '@kavka/protocol'
import { TestCluster, testUuid } from '../../testing/test-cluster.ts'
import { decodePartRecord, encodePartRecord, partRecords } from '../part-records.ts'

const [FAILED, SPARE] = [testUuid(30), testUuid(31)]
let cluster: TestCluster

function send(command: PlacementCommand, principal = 'User:ANONYMOUS'): { errorCode: number; errorMessage: string } {
  cluster.principal = principal
  return cluster.request(ApiKey.AlterPlacement, 0, placementRequest(command))
}

function start(type: PlacementIntent['type'], brokers: number[] = []): void {
  send({ kind: 'start', intent: placementIntent({ type, brokers }), throttleBytesPerSecond: 0 })
}

describe('a rebuild on the same broker', () => {
  function prepare(replicas: number[]): void {
    cluster = new TestCluster().start(1, 2)
    cluster.register(3, { logDirs: [FAILED, SPARE] })
    cluster.heartbeat(3)
    cluster.createTopic('a', [replicas], { 'min.insync.replicas': '2' })
    const topics = [{ topicId: cluster.topic('a').id, partitions: [{ partitionIndex: 0 }] }]
    const brokerEpoch = [...cluster.image.brokers.values()].find(({ id }) => id === 3)!.epoch
    const directories = [{ id: FAILED, topics }]
    cluster.request(ApiKey.AssignReplicasToDirs, 0, { brokerId: 3, brokerEpoch, directories, replicaLogs: [] })
    start('rebalance')
  }

  function step(isStarting: boolean): void {
    const { replicas } = cluster.partition('a')
    const rebuild = { broker: 3, directory: SPARE }
    const move = { topicId: cluster.topic('a').id, partition: 0, from: replicas, to: replicas, bytes: 1, rebuild }
    const fields = { start: isStarting ? [move] : [], abort: [], diskMovesDone: 0, diskBytesDone: 0 }
    send({ kind: 'step', operationId: cluster.image.placement.operation!.id, ...fields }, 'Node:1')
  }

  const failDisk = (): unknown => cluster.heartbeat(3, { offlineLogDirs: [FAILED] })

  test('distrusts the replica, and is in flight until the replica is in sync', () => {
    prepare([2, 3])
    failDisk()
    const { leaderEpoch, elr } = cluster.partition('a')
    expect(elr).toEqual([3])
    step(true)
    expect(cluster.partition('a')).toMatchObject({ elr: [], leaderEpoch: leaderEpoch + 1, directories: { 1: SPARE } })
    step(false)
    const stored = [...partRecords(cluster.image)].map((record) => decodePartRecord(encodePartRecord(record)))
    expect(stored).toContainEqual(expect.objectContaining({ kind: 'placement-move', rebuiltOn: 3 }))
    cluster.alterIsr('a', [2, 3])
    step(false)
    expect([cluster.image.placement.moves.size, cluster.image.placement.operation!.movesDone]).toEqual([0, 1])
  })

  test('keeps the replication factor if it is cancelled', () => {
    prepare([2, 3])
    failDisk()
    step(true)
    send({ kind: 'cancel' })
    expect(cluster.partition('a').replicas).toEqual([2, 3])
  })

  test.each<[string, number[], () => unknown]>([
    ['the disk works', [2, 3], () => {}],
    ['the disk has the only replica', [3], failDisk],
    ['the disk has the most complete replica', [2, 3], () => [cluster.fence(2), failDisk()]],
  ])('does not start if %s', (_, replicas, fault) => {
    prepare(replicas)
    fault()
    const before = cluster.partition('a')
    step(true)
    expect([cluster.partition('a'), cluster.image.placement.moves.size]).toEqual([before, 0])
  })
})

describe('abandoning a partition', () => {
  function abandon(from: number[], to = [1]): ReturnType<typeof send> {
    return send({
      kind: 'abandon',
      partitions: [{ topicId: cluster.topic('a').id, topic: 'a', partition: 0, from, to }],
    })
  }

  beforeEach(() => {
    cluster = new TestCluster().start(1, 2, 3)
  })

  test('restarts it in a new leader epoch, leaves other partitions alone, and may be repeated', () => {
    cluster.createTopic('a', [[2], [2]])
    cluster.fence(2)
    start('decommission', [2])
    const leaderEpoch = cluster.partition('a').leaderEpoch + 1
    expect([abandon([2]).errorCode, abandon([2]).errorCode]).toEqual([ErrorCode.NONE, ErrorCode.NONE])
    expect(cluster.partition('a')).toMatchObject({ replicas: [1], leader: 1, isr: [1], elr: [], leaderEpoch })
    expect(cluster.partition('a', 1)).toMatchObject({ replicas: [2], leader: null })
  })

  test('does nothing if the broker has returned', () => {
    cluster.createTopic('a', [[2]])
    start('decommission', [2])
    abandon([2])
    expect(cluster.partition('a').replicas).toEqual([2])
  })

  test('is rejected if a broker that is only down has a replica', () => {
    cluster.createTopic('a', [[2, 3]])
    for (const id of [2, 3]) cluster.fence(id)
    start('decommission', [2])
    expect(abandon([2, 3]).errorMessage).toContain('broker 3 is not being decommissioned')
  })
})

test('new partitions avoid a broker whose disks are nearly full, unless they need it', () => {
  cluster = new TestCluster().start(1, 2, 3)
  cluster.heartbeat(3, { isNearlyFull: true })
  const brokersOf = (name: string, replicationFactor: number): number[] => {
    const topics = [{ name, numPartitions: 6, replicationFactor, assignments: [], configs: [] }]
    cluster.request(ApiKey.CreateTopics, 7, { topics, timeoutMs: 1_000, validateOnly: false })
    return [...new Set(cluster.topic(name).partitions.flatMap(({ replicas }) => replicas))].toSorted((a, b) => a - b)
  }
  expect(brokersOf('two', 2)).toEqual([1, 2])
  expect(brokersOf('three', 3)).toEqual([1, 2, 3])
})
