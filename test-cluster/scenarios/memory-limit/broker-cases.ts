/** Resources that a broker keeps for its clients. */
import { buildBatch } from '@kavka/protocol'
import { PARTITIONS, times } from './limited-node.ts'
import type { LimitedNode, Rejection, SweepCase } from './limited-node.ts'

const SESSION_MS = 1_800_000
const LONG_SESSIONS = Object.fromEntries(
  ['consumer', 'share', 'streams'].flatMap((type) =>
    ['session', 'max.session'].map((key) => [`group.${type}.${key}.timeout.ms`, String(SESSION_MS)]),
  ),
)

function offsets(groupCount: number, partitionCount: number, metadataLength: number, idLength = 0): SweepCase {
  const committedMetadata = 'm'.repeat(metadataLength)
  const partitions = times(partitionCount, (partitionIndex) => ({
    partitionIndex,
    committedOffset: 0,
    committedMetadata,
  }))
  return {
    list: '/groups',
    round: (node, round) =>
      node.ask(
        'OffsetCommit',
        times(groupCount, (index) => ({
          groupId: `group-${round}-${index}`.padEnd(idLength, 'x'),
          topics: [{ topicId: node.topicId, partitions }],
        })),
      ),
  }
}

type Member = { groupId: string; memberId: string; memberEpoch: number; rebalanceTimeoutMs: number; rackId: string }

function members(join: (node: LimitedNode, members: Member[]) => Promise<Rejection>, rackLength = 8): SweepCase {
  // One character outside Latin-1 doubles the memory of a string.
  const rackId = 'ř'.padEnd(rackLength, 'r')
  const member = { memberId: 'member', memberEpoch: 0, rebalanceTimeoutMs: SESSION_MS, rackId }
  return {
    properties: LONG_SESSIONS,
    list: '/groups',
    round: (node, round) =>
      join(
        node,
        times(200, (index) => ({ ...member, groupId: `group-${round}-${index}` })),
      ),
  }
}

const subscribed = (member: Member) => ({ ...member, subscribedTopicNames: ['sweep'], topicPartitions: [] })
const joinConsumers = (node: LimitedNode, all: Member[]) => node.ask('ConsumerGroupHeartbeat', all.map(subscribed))

function schemas(fieldCount: number, docLength: number, perRound: number): SweepCase {
  const fields = times(fieldCount, (index) => ({ name: `f${index}`, type: 'string', doc: 'd'.repeat(docLength) }))
  return {
    list: '/schemas',
    round: async (node, round) => {
      const rejections = times(perRound, (index) => {
        const schema = JSON.stringify({ type: 'record', name: `R${round}_${index}`, fields })
        return node.submit(`/subjects/subject-${round}-${index}/versions`, { schema })
      })
      return (await Promise.all(rejections)).find((rejection) => rejection !== null) ?? null
    },
  }
}

export const brokerCases: Readonly<Record<string, SweepCase>> = {
  groups: offsets(2_000, 1, 0),
  'long-group-ids': offsets(200, 1, 0, 10_000),
  offsets: offsets(200, PARTITIONS, 0),
  'offset-metadata': offsets(10, PARTITIONS, 4_000),
  'offsets-of-many-topics': {
    list: '/groups',
    round: async (node, round) => {
      const names = times(100, (index) => `topic-${index}`)
      const created = names.map((name) => ({ name, numPartitions: 1, replicationFactor: 1 }))
      if (round === 0) await node.retry('CreateTopics', { topics: created, timeoutMs: 60_000 })
      const { topics: found } = await node.send('Metadata', { topics: names.map((name) => ({ name })) })
      const topics = found.map(({ topicId }) => ({ topicId, partitions: [{ partitionIndex: 0, committedOffset: 0 }] }))
      return node.ask(
        'OffsetCommit',
        times(200, (index) => ({ groupId: `group-${round}-${index}`, topics })),
      )
    },
  },
  'classic-members': members(async (node, all) => {
    const protocols = [{ name: 'range', metadata: Buffer.alloc(50_000) }]
    const join = {
      memberId: '',
      groupInstanceId: 'one',
      sessionTimeoutMs: SESSION_MS,
      protocolType: 'sweep',
      protocols,
    }
    return node.ask(
      'JoinGroup',
      all.map((member) => ({ ...member, ...join })),
    )
  }),
  'consumer-groups': members(joinConsumers),
  'long-racks': members(joinConsumers, 30_000),
  'share-groups': members((node, all) => node.ask('ShareGroupHeartbeat', all.map(subscribed))),
  'streams-groups': members((node, all) => {
    const topology = { subtopologies: [{ subtopologyId: '0', sourceTopics: ['sweep'] }] }
    const tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [], topology, processId: 'process' }
    return node.ask(
      'StreamsGroupHeartbeat',
      all.map((member) => ({ ...member, ...tasks })),
    )
  }),
  'transactional-ids': {
    list: '/transactions',
    evictsWithinRounds: 100,
    round: (node, round) =>
      node.ask(
        'InitProducerId',
        times(150, (index) => ({
          transactionalId: `id-${round}-${index}`.padEnd(30_000, 'x'),
          transactionTimeoutMs: 60_000,
        })),
      ),
  },
  producers: {
    list: '/topics',
    evictsWithinRounds: 100,
    round: (node, round) =>
      node.ask(
        'Produce',
        times(100, (index) => {
          const producer = { producerId: round * 100 + index, producerEpoch: 0, baseSequence: 0 }
          const records = buildBatch([{ timestamp: Date.now(), key: null, value: null }], producer)
          const partitionData = times(PARTITIONS, (partition) => ({ index: partition, records }))
          return { acks: -1, timeoutMs: 60_000, topicData: [{ topicId: node.topicId, partitionData }] }
        }),
      ),
  },
  'fetch-sessions': {
    list: '/clients',
    evictsWithinRounds: 40,
    round: async (node) => {
      const partitions = times(2_000, (partition) => ({ partition, fetchOffset: 0, partitionMaxBytes: 1_000 }))
      const fetch = { maxWaitMs: 0, sessionEpoch: 0, topics: [{ topicId: node.topicId, partitions }] }
      // Most partitions do not exist. A session keeps them too.
      await Promise.all(times(25, () => node.send('Fetch', fetch)))
      return null
    },
  },
  connections: {
    list: '/clients',
    round: async (node) => {
      const results = await Promise.allSettled(times(250, () => node.connect()))
      const error: unknown = results.find((result) => result.status === 'rejected')?.reason
      // The client's own limits are no rejection.
      if (/EMFILE|EADDRNOTAVAIL/.test(String(error))) throw error
      return error instanceof Error ? error.message : null
    },
  },
  schemas: schemas(50, 2_000, 10),
  'wide-schemas': schemas(2_000, 0, 10),
  'subject-configs': {
    list: '/schemas',
    round: (node, round) =>
      node.submit(`/config/subject-${round}`, { defaultMetadata: { properties: { a: 'a'.repeat(200_000) } } }, 'PUT'),
  },
  'rest-consumers': {
    list: '/groups',
    round: (node, round) =>
      node.submit(`/consumers/group-${round}`, { format: 'binary' }, 'POST', 'application/vnd.kafka.v2+json'),
  },
}
