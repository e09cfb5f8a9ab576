/** The rules for the APIs of classic, consumer, share and streams groups. */
import type { ApiRule, ApiRules, Entry, Setting, Values } from './api-rule.ts'
import { times, WIDE } from './large-state.ts'
import type { GroupType } from './large-state.ts'
import { SESSION_MS } from './metered-cluster.ts'

const existing =
  (type: GroupType, { state, isWide }: Setting) =>
  ({ index }: Entry): string =>
    `${type}-${isWide ? 'large' : index % state.tenth}`

const describing = (type: GroupType, field: string): ApiRule => ({
  values: (setting) => ({ [field]: existing(type, setting), includeAuthorizedOperations: true }),
})

const joining = ({ name }: Setting): Values => ({ groupId: name, memberId: 'member-0', rebalanceTimeoutMs: SESSION_MS })

const topicsOf = ({ state, isWide, length }: Setting) =>
  isWide
    ? [{ name: WIDE, topicId: state.idOf(WIDE), indexes: times(length, (index) => index) }]
    : times(length, (at) => ({ name: `topic-${at}`, topicId: state.idOf(`topic-${at}`), indexes: [0] }))

/** Creates a group that has an offset for each entry. */
async function withOffsets(setting: Setting): Promise<Values> {
  const topics = topicsOf(setting).map(({ topicId, indexes }) => ({
    topicId,
    partitions: indexes.map((partitionIndex) => ({ partitionIndex })),
  }))
  await setting.state.must('OffsetCommit', { groupId: setting.name, topics })
  return { groupId: setting.name }
}

/** Creates a share group that has a start offset for each entry. */
async function withShareOffsets(setting: Setting): Promise<Values> {
  const topics = topicsOf(setting).map(({ name, indexes }) => ({
    topicName: name,
    partitions: indexes.map((partitionIndex) => ({ partitionIndex })),
  }))
  await setting.state.must('AlterShareGroupOffsets', { groupId: setting.name, topics })
  return { groupId: setting.name }
}

async function withShareState(setting: Setting): Promise<Values> {
  const topics = topicsOf(setting).map(({ topicId, indexes }) => ({
    topicId,
    partitions: indexes.map((partition) => ({ partition })),
  }))
  await setting.state.must('InitializeShareGroupState', { groupId: setting.name, topics })
  return { groupId: setting.name }
}

/** Opens a share session that has acquired the records of each entry. */
async function withShareSession(whole: Setting): Promise<Values> {
  const setting = whole.list.includes('acknowledgementBatches') ? { ...whole, length: 1 } : whole
  await withShareOffsets(setting)
  const topics = topicsOf(setting).map(({ topicId, indexes }) => ({
    topicId,
    partitions: indexes.map((partitionIndex) => ({ partitionIndex })),
  }))
  const member = { groupId: setting.name, memberId: 'member-0', maxRecords: 10 ** 6, batchSize: 500 }
  await setting.state.must('ShareFetch', { ...member, topics })
  return { ...member, ...oneOffsetEach(setting), shareSessionEpoch: 1, acknowledgeTypes: 1 }
}

function oneOffsetEach({ list }: Setting): Values {
  const offset = ({ index }: Entry): number => (list.endsWith('Batches') ? index : 0)
  return { firstOffset: offset, lastOffset: offset }
}

const NOT_ACQUIRED = ['INVALID_RECORD_STATE', 'INVALID_REQUEST']

export const groupRules: ApiRules = {
  FindCoordinator: { values: () => ({ coordinatorKeys: ({ index }) => `group-${index}` }) },
  OffsetCommit: { values: ({ name }) => ({ groupId: name }) },
  OffsetFetch: {
    values: ({ isWide }) => ({ groupId: ({ index }) => (isWide ? 'consumer-large' : `group-${index}`) }),
    all: ['topics', 'groups.topics'],
    isListing: [''],
  },
  OffsetDelete: { values: withOffsets },
  JoinGroup: {
    values: (setting) => ({
      ...joining(setting),
      memberId: '',
      groupInstanceId: 'member',
      sessionTimeoutMs: SESSION_MS,
      protocolType: 'sweep',
    }),
  },
  Heartbeat: { values: ({ state, name }) => state.join('classic', name, 0, []) },
  SyncGroup: {
    async values({ state, name }) {
      const leader = await state.joinClassic(name)
      const assigned = ({ index }: Entry) => leader.memberIds[index] ?? `member-${index}`
      return { ...leader, 'assignments.memberId': assigned, protocolType: 'sweep', protocolName: 'range' }
    },
  },
  LeaveGroup: {
    async values({ state, name }) {
      await state.joinClassic(name)
      return { groupId: name, groupInstanceId: ({ index }) => `member-${index}` }
    },
    share: 0.1,
  },
  ListGroups: {
    values: () => ({
      statesFilter: ({ index }) => (index === 0 ? 'Empty' : `state-${index}`),
      typesFilter: ({ index }) => (index === 0 ? 'classic' : `type-${index}`),
    }),
    isListing: ['statesFilter', 'typesFilter'],
  },
  DeleteGroups: {
    async values({ state, name, length, isRepeated }) {
      if (isRepeated) await state.commit(`${name}-0`, WIDE, length)
      else await state.each(length, (index) => state.commit(`${name}-${index}`, `topic-${index}`, 1))
      return { groupsNames: ({ index }) => `${name}-${index}` }
    },
  },
  DescribeGroups: describing('classic', 'groups'),
  ConsumerGroupDescribe: describing('consumer', 'groupIds'),
  ShareGroupDescribe: describing('share', 'groupIds'),
  StreamsGroupDescribe: describing('streams', 'groupIds'),
  ConsumerGroupHeartbeat: {
    async values(setting) {
      if (setting.list === 'subscribedTopicNames') return { ...joining(setting), topicPartitions: [] }
      const subscribedTopicNames = topicsOf(setting).map(({ name }) => name)
      return { ...(await setting.state.join('consumer', setting.name, 0, subscribedTopicNames)), subscribedTopicNames }
    },
  },
  ShareGroupHeartbeat: { values: joining },
  StreamsGroupHeartbeat: {
    async values(setting) {
      const { state, name, list } = setting
      const reports = { activeTasks: [], standbyTasks: [], warmupTasks: [], taskOffsets: null, taskEndOffsets: null }
      const subtopologyId = ({ index }: Entry): string => (list === 'topology.subtopologies' ? String(index) : '0')
      if (!list.startsWith('topology')) {
        const member = await state.join('streams', name, 0, [WIDE])
        const partitions = ({ index }: Entry): number => index
        return { ...member, ...reports, subtopologyId: '0', partitions, partition: partitions, topology: null }
      }
      const internal = { stateChangelogTopics: [], repartitionSinkTopics: [], repartitionSourceTopics: [] }
      return {
        ...joining(setting),
        ...reports,
        ...internal,
        processId: 'process',
        subtopologyId,
        sourceTopics: ({ topic }) => topic,
        sourceTopicRegex: [],
        copartitionGroups: [],
        'topology.subtopologies.copartitionGroups.sourceTopics': 0,
        ...(list.includes('repartitionSourceTopics') && { repartitionSinkTopics: ({ topic }) => topic }),
        'topology.subtopologies.repartitionSourceTopics.partitions': 1,
      }
    },
    errors: { 'topology.subtopologies.sourceTopicRegex': 'INVALID_REQUEST' },
  },
  StreamsGroupTopologyDescriptionUpdate: {
    values: async ({ state, name }) => ({ ...(await state.join('streams', name, 0, [WIDE])), nodeType: 1 }),
    // 10,000 global stores exceed the limit for one description.
    errors: { 'topologyDescription.globalStores': 'STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED' },
  },
  DescribeShareGroupOffsets: {
    values: (setting) => ({ groupId: existing('share', setting) }),
    all: ['groups.topics'],
    isListing: [''],
  },
  AlterShareGroupOffsets: { values: ({ name }) => ({ groupId: name }) },
  DeleteShareGroupOffsets: { values: withShareOffsets },
  InitializeShareGroupState: { values: ({ name }) => ({ groupId: name }) },
  ReadShareGroupState: { values: withShareState },
  ReadShareGroupStateSummary: { values: withShareState },
  WriteShareGroupState: {
    values: async (setting) => ({ ...(await withShareState(setting)), ...oneOffsetEach(setting) }),
  },
  DeleteShareGroupState: { values: withShareState },
  ShareFetch: { values: withShareSession, errors: { 'topics.partitions.acknowledgementBatches': NOT_ACQUIRED } },
  ShareAcknowledge: { values: withShareSession, errors: { '*': NOT_ACQUIRED } },
}
