import type { PartitionRegistration } from '@kavka/controller'
import type { AlterPartitionRequest, NodeId, Uuid } from '@kavka/protocol'
import { World } from '../../world/world.ts'
import type { ClusterView } from '../cluster-view.ts'
import { InSyncChecks } from './in-sync-checks.ts'
import type { KeptOnDisk } from './kept-on-disk.ts'
import type { PartitionTruth } from './truth.ts'

const LEADER = 1 as NodeId
const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ' as Uuid
const partitions = [{ partitionIndex: 0, newIsrWithEpochs: [{ brokerId: 2, brokerEpoch: 1 }] }]
const request = { topics: [{ topicId: TOPIC_ID, partitions }] } as unknown as AlterPartitionRequest

/** A leader with epoch start offset 10 and high watermark 20 proposes a follower whose log ends at `end`. */
function proposal(end: number, { isCorrupt = false, kind = 'expanding', brokerEpoch = 1 } = {}): string | null {
  const world = new World({ seed: 1 })
  const isrState = kind === 'expanding' ? { kind, isr: [1], joining: 2 } : { kind, isr: [1, 2], leaving: [2] }
  const leaderState = {
    epochStart: 10,
    highWatermark: 20,
    effectiveMinIsr: 1,
    isrState,
    follower: () => ({ durableEnd: end, brokerEpoch }),
  }
  const node = {
    loader: { publishedImage: { topics: { byId: new Map([[TOPIC_ID, { name: 't' }]]) } } },
    replicas: { partition: () => ({ topicId: TOPIC_ID, leaderState }) },
  }
  const cluster = { node: () => node } as unknown as ClusterView
  new InSyncChecks(world, cluster, { mayLack: () => isCorrupt } as unknown as KeptOnDisk).proposed(LEADER, request)
  return world.violation?.name ?? null
}

test('P4: a joining replica has reported the required log end offset', () => {
  expect(proposal(20)).toBeNull()
  expect(proposal(19)).toBe('P4 JoinerHasCommitted')
  expect(proposal(9)).toBe('P4 JoinerHasEpochStart')
})

test('P4: a replica that is leaving, being re-replicated or has restarted may hold less', () => {
  expect(proposal(5, { kind: 'shrinking' })).toBeNull()
  expect(proposal(0, { isCorrupt: true })).toBeNull()
  expect(proposal(9, { brokerEpoch: 2 })).toBeNull()
})

/** The controller commits an ISR with a new member whose log ends at `end`. The leader's epoch starts at offset 10. */
function expansion(end: number, acknowledged: number, found: string | null): string | null {
  const world = new World({ seed: 1 })
  const topicPartition = { topic: 't', partition: 0 }
  const leaderState = {
    epochStart: 10,
    isrState: { kind: 'expanding', isr: [1], joining: 2 },
    follower: () => ({ durableEnd: acknowledged }),
  }
  const log = { logEndOffset: end, corruption: found === null ? null : { found } }
  const node = {
    replicas: { partition: () => ({ role: 'leader', leaderEpoch: 6, topicId: TOPIC_ID, leaderState }) },
    logs: { replica: () => ({ topicId: TOPIC_ID, topicPartition, log }) },
  }
  const cluster = { node: () => node } as unknown as ClusterView
  const truth = { ...topicPartition, topicId: TOPIC_ID, minIsr: 1 } as unknown as PartitionTruth
  const registration = { leader: LEADER, leaderEpoch: 6, isr: [1, 2] } as unknown as PartitionRegistration
  const checks = new InSyncChecks(world, cluster, { isCorrupt: () => false } as unknown as KeptOnDisk)
  checks.changed(truth, registration, [LEADER])
  return world.violation?.name ?? null
}

test.each([
  { end: 1, acknowledged: 10 },
  { end: 0, acknowledged: 20 },
  { end: 9, acknowledged: 11 },
])('P4: a joiner that acknowledged $acknowledged may end at $end if it reports corruption', ({ end, acknowledged }) => {
  expect(expansion(end, acknowledged, 'missing-tail')).toBeNull()
  expect(expansion(end, acknowledged, null)).toBe('P4 JoinerHasEpochStart')
})

test('P4: corruption does not excuse a joiner that has not acknowledged the epoch start offset', () => {
  expect(expansion(9, 9, 'missing-tail')).toBe('P4 JoinerHasEpochStart')
  expect(expansion(1, -1, 'missing-tail')).toBe('P4 JoinerHasEpochStart')
  expect(expansion(10, 10, null)).toBeNull()
})
