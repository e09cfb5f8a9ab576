/** Many clients treat "unknown topic" as final, so a broker returns it only when its metadata is up to date. */
import { startWatchedCluster as startCluster } from './watched-cluster.ts'
import type { Cluster } from '@kavka/kavka/testing'
import type { BrokerConnection } from '@kavka/client'
import { errorName } from '@kavka/protocol'
import { openConnection } from '../../support/client/open-connection.ts'
import { eventually } from '../../support/process/eventually.ts'

const TEST_MS_MAX = 60_000
let cluster: Cluster

beforeAll(async () => {
  cluster = await startCluster({ nodes: 3 })
}, TEST_MS_MAX)
afterAll(() => cluster.stop(), TEST_MS_MAX)

async function connectionTo(id: number): Promise<BrokerConnection> {
  const [host, port] = cluster.node(id).address.split(':')
  return openConnection(host!, Number(port))
}

async function create(connection: BrokerConnection, name: string): Promise<void> {
  const { topics } = await connection.requestInVersion('CreateTopics', 7, {
    topics: [{ name, numPartitions: 1, replicationFactor: 1 }],
    timeoutMs: 30_000,
  })
  expect(errorName(topics[0]!.errorCode)).toBe('NONE')
}

/** Returns the error names that several APIs give for a topic. */
async function answersOf(connection: BrokerConnection, topic: string): Promise<readonly string[]> {
  const named = { name: topic, partitions: [{ partitionIndex: 0, currentLeaderEpoch: -1, timestamp: -1 }] }
  const committed = {
    name: topic,
    partitions: [{ partitionIndex: 0, committedOffset: 1, committedLeaderEpoch: -1, committedMetadata: '' }],
  }
  const commit = {
    groupId: 'g',
    generationIdOrMemberEpoch: -1,
    memberId: '',
    groupInstanceId: null,
    topics: [committed],
  }
  const [metadata, creating, offsets, described, commits] = await Promise.all([
    connection.requestInVersion('Metadata', 12, { topics: [{ name: topic }], allowAutoTopicCreation: false }),
    connection.requestInVersion('Metadata', 12, { topics: [{ name: topic }], allowAutoTopicCreation: true }),
    connection.requestInVersion('ListOffsets', 7, { replicaId: -1, topics: [named] }),
    connection.requestInVersion('DescribeTopicPartitions', 0, {
      topics: [{ name: topic }],
      responsePartitionLimit: 10,
    }),
    connection.requestInVersion('OffsetCommit', 8, commit),
  ])
  const told = [
    metadata.topics,
    creating.topics,
    offsets.topics[0]!.partitions,
    described.topics,
    commits.topics[0]!.partitions,
  ]
  return told.map(([first]) => errorName(first!.errorCode))
}

test(
  'an isolated broker does not report a newly created topic as unknown',
  async () => {
    const [connection, other] = await Promise.all([connectionTo(3), connectionTo(1)])
    cluster.node(3).isolate()
    await create(other, 'made-elsewhere')
    const inDoubt = [
      'LEADER_NOT_AVAILABLE',
      'LEADER_NOT_AVAILABLE',
      'NOT_LEADER_OR_FOLLOWER',
      'LEADER_NOT_AVAILABLE',
      'COORDINATOR_NOT_AVAILABLE',
    ]
    expect(await answersOf(connection, 'made-elsewhere')).toEqual(inDoubt)
    cluster.heal()
    await eventually(async () => (await answersOf(connection, 'made-elsewhere'))[0] === 'NONE', {
      what: 'it has heard of the topic',
    })
    for (const each of [connection, other]) each.close()
  },
  TEST_MS_MAX,
)

test(
  'every broker knows a topic as soon as one has confirmed its creation',
  async () => {
    const connections = await Promise.all([1, 2, 3].map(connectionTo))
    cluster.slowLinks(20)
    for (let index = 0; index < 5; index++) {
      const name = `fresh-${index}`
      await create(connections[index % 3]!, name)
      const answers = await Promise.all(
        connections.map((connection) =>
          connection.requestInVersion('Metadata', 12, { topics: [{ name }], allowAutoTopicCreation: false }),
        ),
      )
      expect(answers.map(({ topics }) => errorName(topics[0]!.errorCode))).not.toContain('UNKNOWN_TOPIC_OR_PARTITION')
    }
    const { topics } = await connections[0]!.requestInVersion('Metadata', 12, {
      topics: [{ name: 'never' }],
      allowAutoTopicCreation: false,
    })
    expect(errorName(topics[0]!.errorCode)).toBe('UNKNOWN_TOPIC_OR_PARTITION')
    cluster.heal()
    for (const connection of connections) connection.close()
  },
  TEST_MS_MAX,
)
