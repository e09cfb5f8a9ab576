import { emptyImage } from '@kavka/controller'
import type { BrokerRegistration } from '@kavka/controller'
import type { NodeId, Uuid } from '@kavka/protocol'
import { firstReturned, ShadowLog } from '../../node/shadow-log.ts'
import type { ShadowBatch } from '../../node/shadow-log.ts'
import type { ObservedReplica } from '../../node/observed-logs.ts'
import type { SimulatedNode } from '../../node/simulated-node.ts'
import { SimulatedProcess } from '@kavka/testkit'
import { World } from '../../world/world.ts'
import { LeaderAnswerChecks } from './leader-answer-checks.ts'
import { ReplicationChecks } from './replication-checks.ts'
import type { ClusterView } from '../cluster-view.ts'

const NODE = 1 as NodeId
const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ' as Uuid
const topicPartition = { topic: 't', partition: 0 }

interface Leader {
  readonly world: World
  readonly process: SimulatedProcess
  readonly checks: ReplicationChecks
  commit(end: number): void
  /** Simulates retention deleting everything below `start`. */
  retain(start: number): void
  /** Simulates a follower clearing its log and restarting at `start`. */
  startOver(start: number): void
}

/** Creates a fake leader that holds the given batches. */
function leader(...batches: readonly ShadowBatch[]): Leader {
  const world = new World({ seed: 1 })
  const process = new SimulatedProcess('node-1', world)
  const shadow = new ShadowLog()
  for (const batch of batches) shadow.append(batch)
  const log = { logStartOffset: 0, logEndOffset: shadow.end, corruption: null, durableEndOffset: shadow.end }
  const replica = { nodeId: NODE, topicPartition, topicId: TOPIC_ID, log, shadow } as unknown as ObservedReplica
  const node = {
    id: NODE,
    process,
    logs: { replica: () => replica },
    replicas: { partition: () => ({ topicId: TOPIC_ID, role: 'leader', leaderEpoch: 0 }) },
  }
  const cluster = {
    nodes: () => [node],
    node: () => node,
    image: emptyImage,
    answers: new LeaderAnswerChecks(world),
  } as unknown as ClusterView
  const checks = new ReplicationChecks(world, cluster)
  const retain = (start: number): void => {
    log.logStartOffset = start
    checks.segmentsDeleted(replica)
  }
  const commit = (end: number): void => checks.highWatermark(replica, end)
  const startOver = (start: number): void =>
    checks.truncating({ ...replica, shadow: new ShadowLog() }, start, 'start-over')
  return { world, process, checks, commit, retain, startOver }
}

function batch(base: number, producerEpoch: number, baseSequence: number): ShadowBatch {
  return {
    base,
    last: base,
    epoch: 0,
    crc: base,
    producerId: 7,
    producerEpoch,
    baseSequence,
    count: 1,
    sizeBytes: 100,
    timestampMs: 0,
  }
}

test('T1: sequences are contiguous and restart with a new epoch', () => {
  const { world, commit } = leader(batch(0, 0, 0), batch(1, 0, 1), batch(2, 1, 0))
  commit(3)
  expect(world.violation).toBeNull()
})

test.each([
  ['T1 SequenceContiguous', 'a gap', [batch(0, 0, 0), batch(1, 0, 2)]],
  ['T1 SequenceContiguous', 'the same again', [batch(0, 0, 0), batch(1, 0, 0)]],
  ['T1 SequenceContiguous', 'an epoch that begins in the middle', [batch(0, 0, 0), batch(1, 1, 1)]],
  ['T3 ProducerEpochMonotone', 'an epoch of the past', [batch(0, 1, 0), batch(1, 0, 1)]],
])('%s flags %s', (predicate, _what, batches) => {
  const { world, commit } = leader(...batches)
  commit(2)
  expect(world.violation?.name).toBe(predicate)
})

describe('data deleted by retention', () => {
  const gap = [batch(0, 0, 0), batch(1, 0, 1), batch(2, 0, 3)]

  test('may hide a producer from a replica created later, so its sequence can start anywhere', () => {
    const { world, commit, retain } = leader(...gap)
    commit(2)
    retain(2)
    commit(3)
    expect(world.violation).toBeNull()
  })

  test('may hide a producer from a replica that restarted its log after it', () => {
    const { world, commit, startOver } = leader(...gap)
    commit(2)
    startOver(2)
    commit(3)
    expect(world.violation).toBeNull()
  })

  test('does not excuse a gap after the remaining data', () => {
    const { world, commit, retain } = leader(...gap)
    commit(2)
    retain(1)
    commit(3)
    expect(world.violation?.name).toBe('T1 SequenceContiguous')
  })

  test('must be below the high watermark', () => {
    const { world, commit, retain } = leader(...gap)
    commit(1)
    retain(2)
    expect(world.violation?.name).toBe('P17 LogStart')
  })
})

describe('S5 NoAckAfterFailedSync', () => {
  const acked = { base: 0, crc: 0, count: 1 }

  test('accepts an acknowledgment of a committed batch', () => {
    const { world, checks, commit } = leader(batch(0, 0, 0))
    commit(1)
    checks.acknowledged(NODE, topicPartition, TOPIC_ID, acked)
    expect(world.violation).toBeNull()
    expect(world.judged.get('S5 NoAckAfterFailedSync')).toBe(1)
  })

  test('flags an acknowledgment by a process after a failed sync', () => {
    const { world, process, checks, commit } = leader(batch(0, 0, 0))
    commit(1)
    checks.syncFailed(process)
    checks.acknowledged(NODE, topicPartition, TOPIC_ID, acked)
    expect(world.violation?.name).toBe('S5 NoAckAfterFailedSync')
  })
})

describe('durable data across restarts', () => {
  /**
   * Simulates several incarnations of one node that hold the same two batches. Each argument is the final durable end
   * offset of one incarnation.
   */
  function lives(...durableEnds: readonly number[]): World {
    const world = new World({ seed: 1 })
    const cluster = {
      nodes: () => [],
      node: () => null,
      image: emptyImage,
      answers: new LeaderAnswerChecks(world),
    } as unknown as ClusterView
    const checks = new ReplicationChecks(world, cluster)
    for (const { crc } of [batch(0, 0, 0), batch(1, 0, 1)]) checks.content.appending(TOPIC_ID, 0, crc)
    for (const durableEndOffset of durableEnds) {
      const shadow = new ShadowLog()
      for (const one of [batch(0, 0, 0), batch(1, 0, 1)]) shadow.append(one)
      const log = {
        logStartOffset: 0,
        logEndOffset: 2,
        corruption: null,
        durableEndOffset,
        activeProducers: [{ producerId: 7, lastSequence: 1 }],
      }
      const replica = { nodeId: NODE, topicPartition, topicId: TOPIC_ID, log, shadow } as unknown as ObservedReplica
      checks.opened(replica)
      checks.disks.died({ id: NODE, logs: { replicas: [replica] } } as unknown as SimulatedNode)
    }
    const log = { logStartOffset: 0, logEndOffset: 0, corruption: null, activeProducers: [] }
    checks.opened({
      nodeId: NODE,
      topicPartition,
      topicId: TOPIC_ID,
      log,
      shadow: new ShadowLog(),
    } as unknown as ObservedReplica)
    return world
  }

  test('flags data that the next incarnation lacks', () => {
    expect(lives(2).violation?.name).toBe('S2 RecoveryKeepsSynced')
  })

  test('flags data that a later incarnation lacks, even if the one in between synced nothing', () => {
    expect(lives(2, 0).violation?.name).toBe('S2 RecoveryKeepsSynced')
  })

  test('accepts the loss of data that was never durable', () => {
    expect(lives(0, 0).violation).toBeNull()
  })
})

describe('P13 OffsetDensity', () => {
  function appendedAt(firstSegmentOffset: number, logStartOffset: number): string | undefined {
    const { world, checks } = leader()
    const log = { firstSegmentOffset, logStartOffset, logEndOffset: 7, segmentCount: 1 }
    checks.appended(
      { nodeId: NODE, topicPartition, topicId: TOPIC_ID, log, shadow: new ShadowLog() } as unknown as ObservedReplica,
      0,
      'follower',
    )
    return world.violation?.name
  }

  test('accepts a log start offset within the segments', () => {
    expect([appendedAt(5, 5), appendedAt(0, 5)]).toEqual([undefined, undefined])
  })

  test('flags an append that discarded readable data', () => {
    expect(appendedAt(5, 0)).toBe('P13 OffsetDensity')
  })
})

describe('P10 TruncationSafety', () => {
  /**
   * A leader in epoch 5 commits a batch that a follower also has. The follower then truncates that batch while it
   * follows the leader of epoch `followed`.
   */
  function cutInEpoch(followed: number, { logStart = 0, lossyEpoch = 0 } = {}): string | undefined {
    const world = new World({ seed: 1 })
    const views = new Map([
      [1, { role: 'leader', leaderEpoch: 5, topicId: TOPIC_ID }],
      [2, { role: 'follower', leaderEpoch: followed, topicId: TOPIC_ID }],
    ])
    const node = (id: NodeId): object => ({ id, logs: null, replicas: { partition: () => views.get(id) } })
    const cluster = { nodes: () => [], node, image: emptyImage, answers: new LeaderAnswerChecks(world) }
    const checks = new ReplicationChecks(world, cluster as unknown as ClusterView)
    const truth = checks.truth.of(TOPIC_ID, 't', 0)
    truth.minIsr = 0
    const shadow = new ShadowLog()
    shadow.append(batch(0, 0, 0))
    const log = { logStartOffset: 0, logEndOffset: 1, corruption: null, durableEndOffset: 1 }
    const replica = { topicPartition, topicId: TOPIC_ID, log, shadow } as unknown as ObservedReplica
    checks.highWatermark({ ...replica, nodeId: NODE }, 1)
    truth.logStart = logStart
    const byId = new Map([[TOPIC_ID, { partitions: [{ isr: [NODE], elr: [], lossyEpoch }] }]])
    Object.assign(cluster, { image: { topics: { byId } } })
    checks.truncating({ ...replica, nodeId: 2 as NodeId }, 0, 'cut')
    return world.violation?.name
  }

  test('flags truncation of a committed batch', () => {
    expect(cutInEpoch(5)).toBe('P10 TruncationSafety')
  })

  test('allows truncation for a leader that was replaced before the commit', () => {
    expect(cutInEpoch(4)).toBeUndefined()
  })

  test('allows truncation of a deleted batch only after a missed lossy election', () => {
    expect(cutInEpoch(5, { logStart: 1, lossyEpoch: 5 })).toBeUndefined()
    expect(cutInEpoch(5, { logStart: 1 })).toBe('P10 TruncationSafety')
    expect(cutInEpoch(5, { lossyEpoch: 5 })).toBe('P10 TruncationSafety')
  })
})

describe('P9: a committed batch', () => {
  function scene(isr: readonly number[]) {
    const world = new World({ seed: 1 })
    const known = {
      leaderState: { isrState: { isr }, effectiveMinIsr: 1 },
      topicId: TOPIC_ID,
      role: 'leader',
      leaderEpoch: 0,
    }
    const logs = { replica: (): ObservedReplica | null => null }
    const node = { id: NODE, logs, replicas: { partition: () => known }, loader: { publishedImage: emptyImage } }
    const cluster = {
      nodes: () => [node],
      node: () => node,
      image: emptyImage,
      answers: new LeaderAnswerChecks(world),
    } as unknown as ClusterView
    const checks = new ReplicationChecks(world, cluster)
    const shadow = new ShadowLog()
    shadow.append(batch(0, 0, 0))
    const log = { logStartOffset: 0, logEndOffset: 1, corruption: null, durableEndOffset: 1 }
    const replica = {
      nodeId: 2 as NodeId,
      topicPartition,
      topicId: TOPIC_ID,
      log,
      shadow,
    } as unknown as ObservedReplica
    return { world, checks, replica, node, log, cluster }
  }

  /**
   * Commits a batch that was held by only one replica, which was then removed. `isr` is the ISR as the leader sees it.
   */
  function committedBy(isr: readonly number[]): string | undefined {
    const { world, checks, replica } = scene(isr)
    checks.forgotten(replica)
    checks.highWatermark(replica, 1)
    return world.violation?.name
  }

  test('may have been held by a removed replica that the leader still counts', () => {
    expect(committedBy([1, 2])).toBeUndefined()
  })

  test('must not rely on a replica that the leader knows is removed', () => {
    expect(committedBy([1])).toBe('P9 AckRule')
  })

  test('is durable', () => {
    const { world, checks, replica, node, log } = scene([1])
    node.logs.replica = () => replica
    log.durableEndOffset = 0
    checks.highWatermark(replica, 1)
    expect(world.violation?.name).toBe('P9 AckRule')
  })

  /**
   * Commits a batch that was held by only one replica. That replica's broker has since lost its disk and registered
   * again.
   */
  function committedByLostDisk(leaderHas: 'heard' | 'not-heard'): string | undefined {
    const { world, checks, replica, node, cluster } = scene([1, 2])
    const registered = (epoch: number) => ({
      ...emptyImage,
      brokers: new Map([[replica.nodeId, { epoch } as BrokerRegistration]]),
    })
    Object.assign(cluster, { image: registered(1) })
    checks.disks.died({ id: replica.nodeId, logs: { replicas: [replica] } } as unknown as SimulatedNode)
    checks.disks.damaged(replica.nodeId)
    Object.assign(cluster, { image: registered(2) })
    node.loader.publishedImage = registered(leaderHas === 'heard' ? 2 : 1)
    checks.highWatermark(replica, 1)
    return world.violation?.name
  }

  test('may have been held by a lost disk until the leader sees the new registration', () => {
    expect(committedByLostDisk('not-heard')).toBeUndefined()
    expect(committedByLostDisk('heard')).toBe('P9 AckRule')
  })

  test('is acknowledged on a retry, even if the disks have changed', () => {
    const { world, checks, replica, node } = scene([1])
    node.logs.replica = () => replica
    checks.highWatermark(replica, 1)
    node.logs.replica = () => null
    checks.forgotten(replica)
    checks.acknowledged(NODE, topicPartition, TOPIC_ID, { base: 0, crc: 0, count: 1 })
    expect(world.violation).toBeNull()
  })
})

describe('P5 LogMatching', () => {
  const stale = { ...batch(1, 0, 1), crc: 99 }

  /**
   * A follower has the committed batch at offset 0 and the batch `stale` at offset 1. It then receives high watermark
   * 2. `act` modifies the follower's log before that.
   */
  function told(act: (shadow: ShadowLog) => void): string | undefined {
    const { world, checks, commit } = leader(batch(0, 0, 0), batch(1, 0, 1))
    commit(2)
    const shadow = new ShadowLog()
    for (const one of [batch(0, 0, 0), stale]) shadow.append(one)
    act(shadow)
    checks.highWatermark(
      { nodeId: NODE, topicPartition, topicId: TOPIC_ID, log: {}, shadow } as unknown as ObservedReplica,
      2,
    )
    return world.violation?.name
  }

  test('flags an uncommitted batch below the high watermark', () => {
    expect(told(() => {})).toBe('P5 LogMatching')
  })

  test('allows batches that reappear because the disk lost a truncation', () => {
    expect(
      told((shadow) => (shadow.returnedFrom = firstReturned(shadow.batches, [batch(0, 0, 0), batch(1, 0, 1)]))),
    ).toBeUndefined()
  })

  test('still checks the batches below those', () => {
    expect(told((shadow) => (shadow.returnedFrom = 2))).toBe('P5 LogMatching')
  })

  test('checks again after a new truncation', () => {
    const cutAnew = (shadow: ShadowLog): void => {
      shadow.returnedFrom = 1
      shadow.truncate(1)
      shadow.append(stale)
    }
    expect(told(cutAnew)).toBe('P5 LogMatching')
  })

  test('remembers reappeared batches across a restart', () => {
    const { checks } = leader()
    const shadow = new ShadowLog()
    for (const one of [batch(0, 0, 0), stale]) shadow.append(one)
    shadow.returnedFrom = 1
    const replica = {
      nodeId: NODE,
      topicPartition,
      topicId: TOPIC_ID,
      log: { corruption: null, durableEndOffset: 2 },
      shadow,
    }
    checks.disks.died({ id: NODE, logs: { replicas: [replica] } } as unknown as SimulatedNode)
    expect(firstReturned(shadow.batches, checks.disks.before(NODE, topicPartition))).toBe(1)
  })
})
