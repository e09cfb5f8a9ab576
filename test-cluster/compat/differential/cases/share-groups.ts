/** Cases for share group membership and offsets (KIP-932). */
import {
  alterShareGroupOffsetsRequestCodec,
  alterShareGroupOffsetsResponseCodec,
  consumerGroupHeartbeatRequestCodec,
  deleteGroupsRequestCodec,
  deleteShareGroupOffsetsRequestCodec,
  describeShareGroupOffsetsRequestCodec,
  describeShareGroupOffsetsResponseCodec,
  findCoordinatorRequestCodec,
  findCoordinatorResponseCodec,
  joinGroupRequestCodec,
  listGroupsRequestCodec,
  offsetCommitRequestCodec,
  offsetDeleteRequestCodec,
  offsetFetchRequestCodec,
  shareGroupDescribeRequestCodec,
  shareGroupDescribeResponseCodec,
  shareGroupHeartbeatRequestCodec,
  shareGroupHeartbeatResponseCodec,
} from '@kavka/protocol'
import type { AlterShareGroupOffsetsRequest, Encodable, ShareGroupHeartbeatRequest } from '@kavka/protocol'
import { eventually } from '../../../support/process/eventually.ts'
import { casesOf, scenario } from '../case.ts'
import type { Case, Setting } from '../case.ts'
import type { Side } from '../side.ts'
import { stable } from './groups.ts'

type Heartbeat = Encodable<ShareGroupHeartbeatRequest>
const VERSION = 1
const SHARE = 2

/** The first FindCoordinator request creates the share state topic. */
export async function findShareCoordinator(side: Side): Promise<void> {
  await eventually(
    async () => {
      const asked = { keyType: SHARE, coordinatorKeys: [`g:${side.idOf('orders')}:0`] }
      return (
        (await side.ask(findCoordinatorRequestCodec, findCoordinatorResponseCodec, 6, asked)).coordinators[0]!
          .errorCode === 0
      )
    },
    { what: 'share groups have a coordinator' },
  )
}

const JOIN: Heartbeat = { memberEpoch: 0, subscribedTopicNames: ['orders'] }

interface Member {
  readonly groupId: string
  readonly memberId: string
  readonly memberEpoch: number
}

/** Creates a group with one member that has all partitions of `orders`. `first` runs before it joins. */
export async function member(
  { side, fresh }: Setting,
  first = (_groupId: string): Promise<void> => Promise.resolve(),
): Promise<Member> {
  const who = { groupId: fresh('shares'), memberId: 'a' }
  await first(who.groupId)
  const beat = async (more: Heartbeat) => {
    const answer = await side.ask(shareGroupHeartbeatRequestCodec, shareGroupHeartbeatResponseCodec, VERSION, {
      ...who,
      ...more,
    })
    if (answer.errorCode !== 0) throw new Error(`ShareGroupHeartbeat: error ${answer.errorCode} ${answer.errorMessage}`)
    return answer
  }
  let { memberEpoch } = await beat(JOIN)
  await eventually(
    async () => {
      const answer = await beat({ memberEpoch })
      memberEpoch = answer.memberEpoch
      return (answer.assignment?.topicPartitions.length ?? 0) > 0
    },
    { what: 'a member of a share group has something to read', everyMs: 20 },
  )
  return { ...who, memberEpoch }
}

/** Creates a group whose only member has left. */
async function left(setting: Setting): Promise<{ readonly groupId: string }> {
  const { groupId, memberId } = await member(setting)
  await setting.side.ask(shareGroupHeartbeatRequestCodec, shareGroupHeartbeatResponseCodec, VERSION, {
    groupId,
    memberId,
    memberEpoch: -1,
  })
  return { groupId }
}

const offsetsFrom = (startOffset: number): Encodable<AlterShareGroupOffsetsRequest> => ({
  topics: [{ topicName: 'orders', partitions: [{ partitionIndex: 0, startOffset }] }],
})

/** Creates an empty group whose start offset is altered to 4, out of ten records. */
async function altered(setting: Setting): Promise<{ readonly groupId: string }> {
  const group = await left(setting)
  const { errorCode } = await setting.side.ask(
    alterShareGroupOffsetsRequestCodec,
    alterShareGroupOffsetsResponseCodec,
    0,
    { ...group, ...offsetsFrom(4) },
  )
  if (errorCode !== 0) throw new Error(`AlterShareGroupOffsets: error ${errorCode}`)
  return group
}

async function described({ side }: Setting, { groupId }: { readonly groupId: string }): Promise<unknown> {
  return side.ask(shareGroupDescribeRequestCodec, shareGroupDescribeResponseCodec, VERSION, { groupIds: [groupId] })
}

async function offsets({ side }: Setting, { groupId }: { readonly groupId: string }): Promise<unknown> {
  return side.ask(describeShareGroupOffsetsRequestCodec, describeShareGroupOffsetsResponseCodec, 1, {
    groups: [{ groupId, topics: null }],
  })
}

const alone =
  (more: Heartbeat = {}): Case<ShareGroupHeartbeatRequest> =>
  ({ fresh }) => ({ ...JOIN, groupId: fresh('alone'), memberId: 'a', ...more })
const afterwards = (more: Heartbeat = {}): Case<ShareGroupHeartbeatRequest> =>
  scenario({ before: (setting) => member(setting), request: (_, one) => ({ ...one, ...more }), after: described })

const shareGroupHeartbeatCases = casesOf(shareGroupHeartbeatRequestCodec, {
  'the first member': scenario({
    before: async ({ fresh }) => ({ groupId: fresh('first') }),
    request: (_, group) => ({ ...JOIN, ...group, memberId: 'a' }),
  }),
  'a member that joins again': afterwards(JOIN),
  'a heartbeat': afterwards(),
  'a heartbeat that says everything': afterwards({ subscribedTopicNames: ['orders'] }),
  'the epoch before': afterwards({ memberEpoch: 2 }),
  'an older epoch': afterwards({ memberEpoch: 1 }),
  'an epoch that is yet to come': afterwards({ memberEpoch: 9 }),
  'a stranger': afterwards({ memberId: 'b' }),
  'a member that leaves': afterwards({ memberEpoch: -1 }),
  'a stranger that leaves': afterwards({ memberId: 'b', memberEpoch: -1 }),
  'another rack': afterwards({ rackId: 'r' }),
  'a group that does not exist': ({ fresh }) => ({ groupId: fresh('none'), memberId: 'a', memberEpoch: 3 }),
  'a group that does not exist is left': ({ fresh }) => ({ groupId: fresh('none'), memberId: 'a', memberEpoch: -1 }),
  'a classic group': scenario({ before: stable, request: (_, { groupId }) => ({ ...JOIN, groupId, memberId: 'a' }) }),
  'an epoch that does not exist': afterwards({ memberEpoch: -2 }),
  'a missing topic': alone({ subscribedTopicNames: ['missing'] }),
  'no topics': alone({ subscribedTopicNames: [] }),
  'nothing about topics': alone({ subscribedTopicNames: null }),
  'no group id': alone({ groupId: '' }),
  'an empty rack': alone({ rackId: '' }),
  'an empty member id': alone({ memberId: '' }),
  'too long a member id': alone({ memberId: 'a'.repeat(37) }),
})

const shareGroupDescribeCases = casesOf(shareGroupDescribeRequestCodec, {
  'a group with a member': scenario({
    before: (setting) => member(setting),
    request: (_, { groupId }) => ({ groupIds: [groupId], includeAuthorizedOperations: true }),
  }),
  'an empty group': scenario({ before: left, request: (_, { groupId }) => ({ groupIds: [groupId] }) }),
  'a classic group': scenario({ before: stable, request: (_, { groupId }) => ({ groupIds: [groupId] }) }),
  'a group that does not exist': { groupIds: ['nobody'] },
  'no group id': { groupIds: [''] },
  'no groups': { groupIds: [] },
})

const describeOffsetsCases = casesOf(describeShareGroupOffsetsRequestCodec, {
  'everything of a group that has not begun': scenario({
    before: left,
    request: (_, { groupId }) => ({ groups: [{ groupId, topics: null }] }),
  }),
  'everything of a group': scenario({
    before: altered,
    request: (_, { groupId }) => ({ groups: [{ groupId, topics: null }] }),
  }),
  partitions: scenario({
    before: altered,
    request: (_, { groupId }) => ({
      groups: [
        {
          groupId,
          topics: [
            { topicName: 'orders', partitions: [0, 1] },
            { topicName: 'missing', partitions: [0] },
          ],
        },
      ],
    }),
  }),
  'a missing partition': scenario({
    before: altered,
    request: (_, { groupId }) => ({ groups: [{ groupId, topics: [{ topicName: 'orders', partitions: [7] }] }] }),
  }),
  'a topic that it does not read': scenario({
    before: altered,
    request: (_, { groupId }) => ({ groups: [{ groupId, topics: [{ topicName: 'empty', partitions: [0] }] }] }),
  }),
  'no topics': scenario({ before: altered, request: (_, { groupId }) => ({ groups: [{ groupId, topics: [] }] }) }),
  'a classic group': scenario({
    before: stable,
    request: (_, { groupId }) => ({ groups: [{ groupId, topics: null }] }),
  }),
  'a group that does not exist': { groups: [{ groupId: 'nobody', topics: null }] },
  'no group id': { groups: [{ groupId: '', topics: null }] },
  'no groups': { groups: [] },
})

const alterOffsetsCases = casesOf(alterShareGroupOffsetsRequestCodec, {
  'a partition': scenario({ before: left, request: (_, group) => ({ ...group, ...offsetsFrom(7) }), after: offsets }),
  'a partition again': scenario({
    before: altered,
    request: (_, group) => ({ ...group, ...offsetsFrom(2) }),
    after: offsets,
  }),
  'a topic that it does not read': scenario({
    before: left,
    request: (_, group) => ({
      ...group,
      topics: [{ topicName: 'empty', partitions: [{ partitionIndex: 0, startOffset: 0 }] }],
    }),
    after: offsets,
  }),
  'a missing partition': scenario({
    before: left,
    request: (_, group) => ({
      ...group,
      topics: [
        {
          topicName: 'orders',
          partitions: [
            { partitionIndex: 9, startOffset: 0 },
            { partitionIndex: 1, startOffset: 0 },
          ],
        },
      ],
    }),
    after: offsets,
  }),
  'a missing topic': scenario({
    before: left,
    request: (_, group) => ({
      ...group,
      topics: [{ topicName: 'missing', partitions: [{ partitionIndex: 0, startOffset: 0 }] }],
    }),
  }),
  'no topics': scenario({ before: left, request: (_, group) => ({ ...group, topics: [] }) }),
  'a group with a member': scenario({
    before: (setting) => member(setting),
    request: (_, { groupId }) => ({ groupId, ...offsetsFrom(2) }),
    after: offsets,
  }),
  'a classic group': scenario({ before: stable, request: (_, { groupId }) => ({ groupId, ...offsetsFrom(2) }) }),
  'a group that does not exist': ({ fresh }) => ({ groupId: fresh('none'), ...offsetsFrom(2) }),
  'no group id': { groupId: '', ...offsetsFrom(2) },
})

const deleteOffsetsCases = casesOf(deleteShareGroupOffsetsRequestCodec, {
  'a topic': scenario({
    before: altered,
    request: (_, group) => ({ ...group, topics: [{ topicName: 'orders' }] }),
    after: offsets,
  }),
  'a topic that it does not read, and a missing one': scenario({
    before: altered,
    request: (_, group) => ({ ...group, topics: [{ topicName: 'empty' }, { topicName: 'missing' }] }),
    after: offsets,
  }),
  'no topics': scenario({ before: left, request: (_, group) => ({ ...group, topics: [] }) }),
  'a group with a member': scenario({
    before: (setting) => member(setting),
    request: (_, { groupId }) => ({ groupId, topics: [{ topicName: 'orders' }] }),
  }),
  'a classic group': scenario({
    before: stable,
    request: (_, { groupId }) => ({ groupId, topics: [{ topicName: 'orders' }] }),
  }),
  'a group that does not exist': { groupId: 'nobody', topics: [{ topicName: 'orders' }] },
  'no group id': { groupId: '', topics: [{ topicName: 'orders' }] },
})

/** Cases that call the other group APIs on a share group. */
const otherApis = [
  casesOf(listGroupsRequestCodec, {
    'share groups': scenario({
      before: (setting) => member(setting),
      request: () => ({ typesFilter: ['Share'] }),
      versions: [5, Infinity],
    }),
  }),
  casesOf(deleteGroupsRequestCodec, {
    'a share group': scenario({
      before: altered,
      request: (_, { groupId }) => ({ groupsNames: [groupId] }),
      after: described,
    }),
    'a share group with a member': scenario({
      before: (setting) => member(setting),
      request: (_, { groupId }) => ({ groupsNames: [groupId] }),
      after: described,
    }),
  }),
  casesOf(joinGroupRequestCodec, {
    'a share group': scenario({
      before: left,
      request: (_, { groupId }) => ({
        groupId,
        sessionTimeoutMs: 10_000,
        rebalanceTimeoutMs: 10_000,
        protocolType: 'consumer',
        protocols: [{ name: 'range', metadata: Buffer.alloc(0) }],
      }),
    }),
  }),
  casesOf(consumerGroupHeartbeatRequestCodec, {
    'a share group': scenario({
      before: left,
      request: (_, { groupId }) => ({
        groupId,
        memberId: 'a',
        memberEpoch: 0,
        rebalanceTimeoutMs: 30_000,
        subscribedTopicNames: ['orders'],
        topicPartitions: [],
      }),
    }),
  }),
  casesOf(offsetCommitRequestCodec, {
    'a share group': scenario({
      before: left,
      versions: [2, 9],
      request: (_, { groupId }) => ({
        groupId,
        generationIdOrMemberEpoch: -1,
        topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset: 1 }] }],
      }),
    }),
  }),
  casesOf(offsetFetchRequestCodec, {
    'a share group': scenario({
      before: left,
      request: ({ version }, { groupId }) =>
        version < 8
          ? { groupId, topics: [{ name: 'orders', partitionIndexes: [0] }] }
          : { groups: [{ groupId, topics: null }] },
    }),
  }),
  casesOf(offsetDeleteRequestCodec, {
    'a share group': scenario({
      before: left,
      request: (_, { groupId }) => ({ groupId, topics: [{ name: 'orders', partitions: [{ partitionIndex: 0 }] }] }),
    }),
  }),
]

export const shareGroupCases = [
  shareGroupHeartbeatCases,
  shareGroupDescribeCases,
  describeOffsetsCases,
  alterOffsetsCases,
  deleteOffsetsCases,
  ...otherApis,
]
