/** Cases for Kafka Streams groups (KIP-1071). */
import {
  deleteGroupsRequestCodec,
  joinGroupRequestCodec,
  listGroupsRequestCodec,
  offsetCommitRequestCodec,
  offsetFetchRequestCodec,
  streamsGroupDescribeRequestCodec,
  streamsGroupDescribeResponseCodec,
  streamsGroupHeartbeatRequestCodec,
  streamsGroupHeartbeatResponseCodec,
} from '@kavka/protocol'
import type { Encodable, StreamsGroupHeartbeatRequest } from '@kavka/protocol'
import { eventually } from '../../../support/process/eventually.ts'
import { casesOf, scenario } from '../case.ts'
import type { Case, Setting } from '../case.ts'
import { stable } from './groups.ts'

type Heartbeat = Encodable<StreamsGroupHeartbeatRequest>
type Subtopology = NonNullable<NonNullable<Heartbeat['topology']>['subtopologies']>[number]

const topology = (more: Subtopology = {}, epoch = 0): NonNullable<Heartbeat['topology']> => {
  return { epoch, subtopologies: [{ subtopologyId: '0', sourceTopics: ['orders'], ...more }] }
}
const JOIN: Heartbeat = {
  memberEpoch: 0,
  rebalanceTimeoutMs: 30_000,
  processId: 'p',
  topology: topology(),
  activeTasks: [],
  standbyTasks: [],
  warmupTasks: [],
  clientTags: [],
}
const internal = (name: string, more: object = {}) => {
  return { name, partitions: 0, replicationFactor: 1, topicConfigs: [{ key: 'retention.ms', value: '-1' }], ...more }
}

interface Thread {
  readonly groupId: string
  readonly memberId: string
  readonly memberEpoch: number
}

/** The only member of its group, with a task for each partition of `orders`. */
async function thread({ side, fresh }: Setting, more: Heartbeat = {}): Promise<Thread> {
  const who = { groupId: fresh('application'), memberId: 'a' }
  const answer = await side.ask(streamsGroupHeartbeatRequestCodec, streamsGroupHeartbeatResponseCodec, 0, {
    ...JOIN,
    ...who,
    ...more,
  })
  if (answer.errorCode !== 0) throw new Error(`StreamsGroupHeartbeat: error ${answer.errorCode} ${answer.errorMessage}`)
  return { ...who, memberEpoch: answer.memberEpoch }
}

async function described({ side }: Setting, { groupId }: { readonly groupId: string }): Promise<unknown> {
  return side.ask(streamsGroupDescribeRequestCodec, streamsGroupDescribeResponseCodec, 0, { groupIds: [groupId] })
}

const alone = (more: Heartbeat): Case<StreamsGroupHeartbeatRequest> =>
  scenario({
    before: async ({ fresh }) => ({ groupId: fresh('alone') }),
    after: described,
    request: (_, group) => ({ ...JOIN, ...group, memberId: 'a', ...more }),
  })
const afterwards = (more: Heartbeat): Case<StreamsGroupHeartbeatRequest> => {
  return scenario({ before: thread, request: (_, one) => ({ ...one, ...more }), after: described })
}
const owned = { activeTasks: [{ subtopologyId: '0', partitions: [0, 1, 2] }], standbyTasks: [], warmupTasks: [] }

const heartbeats = casesOf(streamsGroupHeartbeatRequestCodec, {
  'the first member': alone({}),
  'a member with an endpoint': alone({
    userEndpoint: { host: 'here', port: 80 },
    clientTags: [{ key: 'zone', value: 'north' }],
  }),
  'a member that joins again': afterwards(JOIN),
  'a heartbeat': afterwards({}),
  'a heartbeat with tasks': afterwards(owned),
  'tasks that do not exist': afterwards({ ...owned, activeTasks: [{ subtopologyId: '0', partitions: [7] }] }),
  'a subtopology that does not exist': afterwards({ ...owned, activeTasks: [{ subtopologyId: '7', partitions: [0] }] }),
  'one kind of tasks alone': afterwards({ activeTasks: [] }),
  'an older epoch': afterwards({ memberEpoch: 1 }),
  'an epoch that is yet to come': afterwards({ memberEpoch: 9 }),
  'an epoch that does not exist': afterwards({ memberEpoch: -3 }),
  'a stranger': afterwards({ memberId: 'b' }),
  'a member that leaves': afterwards({ memberEpoch: -1 }),
  'a stranger that leaves': afterwards({ memberId: 'b', memberEpoch: -1 }),
  'a dynamic member that leaves for a moment': afterwards({ memberEpoch: -2 }),
  'a topology in the middle': afterwards({ topology: topology() }),
  'another topology': afterwards({ ...JOIN, memberId: 'b', topology: topology({ sourceTopics: ['empty'] }) }),
  'a newer topology': afterwards({ ...JOIN, memberId: 'b', topology: topology({ sourceTopics: ['empty'] }, 1) }),
  'a shutdown': afterwards({ shutdownApplication: true }),
  'a shutdown by a member that leaves': afterwards({ memberEpoch: -1, shutdownApplication: true }),
  'a group that does not exist': ({ fresh }) => ({ groupId: fresh('none'), memberId: 'a', memberEpoch: 3 }),
  'a classic group': scenario({ before: stable, request: (_, { groupId }) => ({ ...JOIN, groupId, memberId: 'a' }) }),
  'a missing topic': alone({ topology: topology({ sourceTopics: ['missing'] }) }),
  'four missing topics': alone({
    topology: topology({ sourceTopics: ['missing-a', 'missing-b', 'missing-c', 'missing-d'] }),
  }),
  'an internal topic of the cluster': alone({ topology: topology({ sourceTopics: ['__consumer_offsets'] }) }),
  'an impossible name': alone({ topology: topology({ sourceTopics: ['a b'] }) }),
  'a regular expression': alone({ topology: topology({ sourceTopicRegex: ['o.*'] }) }),
  'a numbered changelog': alone({
    topology: topology({ stateChangelogTopics: [internal('numbered', { partitions: 2 })] }),
  }),
  'topics that do not fit together': alone({
    topology: topology({ sourceTopics: ['orders', 'empty'], copartitionGroups: [{ sourceTopics: [0, 1] }] }),
  }),
  'a repartition topic that nobody writes': alone({
    topology: topology({ repartitionSourceTopics: [internal('unwritten')] }),
  }),
  'a circle': alone({
    topology: topology({
      sourceTopics: [],
      repartitionSinkTopics: ['circle'],
      repartitionSourceTopics: [internal('circle')],
    }),
  }),
  'no time-out': alone({ rebalanceTimeoutMs: -1 }),
  'no topology': alone({ topology: null }),
  'tasks from before': alone(owned),
  'no group id': { ...JOIN, groupId: '', memberId: 'a' },
  'no member id': alone({ memberId: '' }),
  'an empty rack': alone({ rackId: '' }),
  'an empty instance id': alone({ instanceId: '' }),
  'topics that are made for it': scenario({
    before: async (setting) => {
      const name = setting.fresh('made')
      const made: Heartbeat = {
        topology: {
          epoch: 0,
          subtopologies: [
            { subtopologyId: '0', sourceTopics: ['orders'], repartitionSinkTopics: [`${name}-repartition`] },
            {
              subtopologyId: '1',
              repartitionSourceTopics: [internal(`${name}-repartition`)],
              stateChangelogTopics: [internal(`${name}-changelog`)],
            },
          ],
        },
      }
      const member = await thread(setting, made)
      const all = { groupIds: [member.groupId] }
      await eventually(
        async () => {
          const { groups } = await setting.side.ask(
            streamsGroupDescribeRequestCodec,
            streamsGroupDescribeResponseCodec,
            0,
            all,
          )
          // Apache Kafka checks the topics only on a heartbeat.
          await setting.side.ask(streamsGroupHeartbeatRequestCodec, streamsGroupHeartbeatResponseCodec, 0, member)
          return groups[0]!.groupState !== 'NotReady'
        },
        { what: 'the topics of an application are made', everyMs: 50 },
      )
      return member
    },
    request: (_, member) => ({ ...JOIN, ...member, memberEpoch: 9, topology: null }),
    after: described,
  }),
})

const describes = casesOf(streamsGroupDescribeRequestCodec, {
  'a group with a member': scenario({
    before: thread,
    request: (_, { groupId }) => ({ groupIds: [groupId], includeAuthorizedOperations: true }),
  }),
  'a classic group': scenario({ before: stable, request: (_, { groupId }) => ({ groupIds: [groupId] }) }),
  'a group that does not exist': { groupIds: ['nobody'] },
  'no group id': { groupIds: [''] },
  'no groups': { groupIds: [] },
})

/** Cases that call the other group APIs on a streams group. */
const others = [
  casesOf(deleteGroupsRequestCodec, {
    'a group of Kafka Streams': scenario({ before: thread, request: (_, { groupId }) => ({ groupsNames: [groupId] }) }),
  }),
  casesOf(listGroupsRequestCodec, {
    'groups of Kafka Streams': scenario({
      request: () => ({ typesFilter: ['streams'], statesFilter: ['Dead'] }),
      versions: [5, 5],
    }),
  }),
  casesOf(joinGroupRequestCodec, {
    'a group of Kafka Streams': scenario({
      before: thread,
      versions: [9, 9],
      request: (_, { groupId }) => ({
        groupId,
        sessionTimeoutMs: 10_000,
        rebalanceTimeoutMs: 10_000,
        protocolType: 'consumer',
        protocols: [{ name: 'range', metadata: Buffer.alloc(10) }],
      }),
    }),
  }),
  casesOf(offsetCommitRequestCodec, {
    'a member of Kafka Streams': scenario({ before: thread, request: (_, one) => commitOf(one), versions: [8, 9] }),
    'a member of Kafka Streams, of an epoch to come': scenario({
      before: thread,
      request: (_, one) => commitOf({ ...one, memberEpoch: 9 }),
      versions: [9, 9],
    }),
    'a member of Kafka Streams, of an older epoch': scenario({
      before: thread,
      request: (_, one) => commitOf({ ...one, memberEpoch: 1 }),
      versions: [9, 9],
    }),
  }),
  casesOf(offsetFetchRequestCodec, {
    'a member of Kafka Streams': scenario({
      before: thread,
      versions: [9, 9],
      request: (_, { groupId, memberId }) => ({
        groups: [{ groupId, memberId, memberEpoch: 9, topics: [{ name: 'orders', partitionIndexes: [0] }] }],
      }),
    }),
  }),
]

function commitOf({ groupId, memberId, memberEpoch }: Thread) {
  const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }]
  return { groupId, memberId, generationIdOrMemberEpoch: memberEpoch, topics: [{ name: 'orders', partitions }] }
}

export const streamsGroupCases = [heartbeats, describes, ...others]
