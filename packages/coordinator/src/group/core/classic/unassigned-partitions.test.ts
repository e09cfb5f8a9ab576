import { consumerProtocolAssignmentCodec, Writer } from '@kavka/protocol'
import type { JoinGroupResult } from '../../group-coordinator-api.ts'
import { CoreHarness, subscription } from '../../testing/core-harness.ts'
import { imageWith } from '../../testing/topics-image.ts'
import { describeGroup } from '../operations/describe-group.ts'
import { joinGroup } from '../operations/join-group.ts'
import { syncGroup } from '../operations/sync-group.ts'

const groupId = 'readers'

function join(harness: CoreHarness, groupInstanceId: string, assignor: string): number {
  const protocols = [{ name: assignor, metadata: subscription(['orders', 'refunds']) }]
  const timeouts = { sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 60_000 }
  const member = { groupId, memberId: '', groupInstanceId }
  return harness.run(joinGroup, { ...member, ...timeouts, protocolType: 'consumer', protocols, reason: null })
}

/** Two static members that own one partition of `orders` each. */
function stableGroup(assignor: string): CoreHarness {
  const harness = new CoreHarness()
  harness.image = imageWith({ orders: 2 })
  const [leader] = [join(harness, 'leader', assignor), join(harness, 'other', assignor)]
  harness.advance(6_000)
  const { memberId, generationId, members } = harness.answers.get(leader) as JoinGroupResult
  const assignments = members.map((member, partition) => {
    const writer = new Writer()
    writer.int16(0)
    const assignedPartitions = [{ topic: 'orders', partitions: [partition] }]
    // librdkafka's sticky assignor writes user data.
    const userData = assignor === 'range' ? null : Buffer.from('state')
    consumerProtocolAssignmentCodec.encode(writer, { assignedPartitions, userData }, 0)
    return { memberId: member.memberId, assignment: writer.toBuffer() }
  })
  const identity = { groupId, memberId, generationId, groupInstanceId: 'leader' }
  harness.run(syncGroup, { ...identity, protocolType: null, protocolName: null, assignments })
  return harness
}

test.each([
  ['the leader misses a new partition', 'PreparingRebalance', 'leader', { orders: 3 }, 'range'],
  ['a sticky leader misses a partition', 'PreparingRebalance', 'leader', { orders: 3 }, 'cooperative-sticky'],
  ['the leader misses a new topic', 'PreparingRebalance', 'leader', { orders: 2, refunds: 1 }, 'range'],
  ['the leader misses a topic of no member', 'Stable', 'leader', { orders: 2, clicks: 1 }, 'range'],
  ['another member misses a new partition', 'Stable', 'other', { orders: 3 }, 'range'],
  ['a custom assignor has left out a partition', 'Stable', 'leader', { orders: 3 }, 'custom'],
])('after a static restart in which %s, the group is %s', (_what, state, restarted, topics, assignor) => {
  const harness = stableGroup(assignor)
  harness.image = imageWith(topics)
  join(harness, restarted, assignor)
  expect(harness.core.answer(describeGroup, { groupId }).groupState).toBe(state)
})
