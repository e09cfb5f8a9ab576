import kafkajs from 'kafkajs'
import type { Admin, ConfigResourceTypes, ITopicConfig } from 'kafkajs'
import { eventually } from '../../support/process/eventually.ts'
import { adminGroupScenarios } from './admin-group-scenarios.ts'
import { outcome, outcomes } from './normalize.ts'
import type { Scenarios } from './scenario.ts'
import type { World } from './world.ts'

const QUICK_RETRY = { retry: { retries: 1, initialRetryTime: 10 } }

export const adminScenarios: Scenarios = {
  ...adminGroupScenarios,

  'the admin enums have the same values': async ({ library }) => [
    // kafkajs has no group settings.
    [
      { ...library.ConfigResourceTypes, GROUP: 32 },
      { ...library.ConfigSource, DYNAMIC_GROUP_CONFIG: 8 },
      library.ResourcePatternTypes,
    ],
    [library.AclResourceTypes, library.AclOperationTypes, library.AclPermissionTypes],
  ],

  'an admin client emits events, and connects again': async (world) => {
    const admin = world.own(world.kafka().admin())
    const seen = new Set<string>()
    const { CONNECT, DISCONNECT, REQUEST } = admin.events
    for (const type of [CONNECT, DISCONNECT, REQUEST]) admin.on(type, (event) => seen.add(event.type))
    const { connect, disconnect, describeCluster } = { ...admin }
    const calls = await outcomes({ early: describeCluster, connect, disconnect, again: connect })
    return [
      calls,
      [...seen],
      admin.events,
      Object.keys({ ...admin, incrementalAlterConfigs: 'only in this client' }).toSorted(),
      await outcome(() => admin.on('x' as never, () => {})),
    ]
  },

  'createTopics creates topics, or reports each failure': async (world) => {
    const admin = await world.admin()
    const [a, b, c] = [world.name('a'), world.name('b'), world.name('c')]
    const create = (...topics: ITopicConfig[]) => admin.createTopics({ topics })
    await world.topic('a', 2)
    return outcomes({
      none: () => create(),
      existing: () => create({ topic: a }),
      invalidName: () => create({ topic: world.name('a b') }),
      replicas: () => create({ topic: b, replicationFactor: 9 }),
      config: () => create({ topic: b, configEntries: [{ name: 'unknown', value: '1' }] }),
      validated: () => admin.createTopics({ topics: [{ topic: b }], validateOnly: true, waitForLeaders: false }),
      notCreated: () => admin.fetchTopicMetadata({ topics: [b] }),
      assigned: async () => {
        const replicaAssignment = [{ partition: 0, replicas: [await brokerId(admin)] }]
        return admin.createTopics({ topics: [{ topic: c, replicaAssignment }], waitForLeaders: false })
      },
      metadata: async () => sortedPartitions(admin, a),
      listed: async () => (await admin.listTopics()).includes(a),
    })
  },

  'createTopics with validateOnly does not wait for leaders': async (world) => {
    const admin = await world.admin()
    const topics = [{ topic: world.name('topic'), numPartitions: 1, replicationFactor: 1 }]
    const result = await admin
      .createTopics({ topics, validateOnly: true })
      .catch((error: { type: string }) => error.type)
    world.differs(result, { kafkajs: 'UNKNOWN_TOPIC_OR_PARTITION', kavka: true })
  },

  'createPartitions and deleteTopics change a topic': async (world) => {
    const [topic, unknown] = [world.name('topic'), world.name('unknown')]
    const admin = await world.admin(world.kafka(QUICK_RETRY))
    // The witness must not know this topic: kafkajs fails all later metadata requests once it is deleted.
    await admin.createTopics({ topics: [{ topic, numPartitions: 1, replicationFactor: 1 }], waitForLeaders: false })
    const expand = (name: string, count: number, validateOnly = false) =>
      admin.createPartitions({ topicPartitions: [{ topic: name, count }], validateOnly })
    await expand(topic, 5, true)
    world.differs(await expand(topic, 2), { kafkajs: undefined, kavka: true })
    await eventually(async () => (await sortedPartitions(admin, topic)).length === 2, { what: 'two partitions' })
    return outcomes({
      fewer: () => expand(topic, 1),
      unknown: () => expand(unknown, 2),
      deleted: () => admin.deleteTopics({ topics: [topic] }),
      gone: () => eventually(async () => !(await admin.listTopics()).includes(topic), { what: 'the topic is gone' }),
      deleteUnknown: () => admin.deleteTopics({ topics: [unknown] }),
    })
  },

  'the offsets of a topic exclude open transactions and deleted records': async (world) => {
    const topic = await world.topic('topic', 2, { 'retention.ms': '-1' })
    await world.write(topic, ...['1000', '2000', '3000'].map((timestamp) => ({ partition: 0, value: 'v', timestamp })))
    const producer = await world.producer({ transactionalId: world.name('id') }, world.witness.kafka)
    const transaction = await producer.transaction()
    await transaction.send({ topic, messages: [{ partition: 1, value: 'open' }] })
    const admin = await world.admin(world.kafka(QUICK_RETRY))
    const at = (time?: number) => admin.fetchTopicOffsetsByTimestamp(topic, time).then(byPartition)
    const trim = (partition: number, offset: string) =>
      admin.deleteTopicRecords({ topic, partitions: [{ partition, offset }] })
    const observed = await outcomes({
      times: async () => [await at(), await at(0), await at(1500), await at(4000), await at(-2)],
      trimmed: () => trim(0, '1'),
      offsets: () => admin.fetchTopicOffsets(topic).then(byPartition),
      beyondEnd: () => trim(0, '9'),
      noPartition: () => trim(7, '1'),
      all: () => trim(0, '-1'),
      empty: () => admin.fetchTopicOffsets(topic).then(byPartition),
      unknown: () => admin.fetchTopicOffsets(world.name('unknown')),
      invalid: () => admin.fetchTopicOffsets('a b'),
    })
    await transaction.abort()
    return observed
  },

  'alterConfigs changes the settings that describeConfigs returns': async (world) => {
    const name = await world.topic('topic', 1, { 'retention.ms': '86400000' })
    const admin = await world.admin()
    const { TOPIC: type, BROKER } = world.library.ConfigResourceTypes
    const describe = async (resource: { type: ConfigResourceTypes; name: string }, ...configNames: string[]) =>
      (await admin.describeConfigs({ resources: [{ ...resource, configNames }], includeSynonyms: true })).resources
    const alter = (key: string, value: string, validateOnly = false) =>
      admin.alterConfigs({ resources: [{ type, name, configEntries: [{ name: key, value }] }], validateOnly })
    const isDefault = async (key: string) => (await describe({ type, name }, key))[0]!.configEntries[0]!.isDefault
    const observed = await outcomes({
      validated: () => alter('segment.ms', '100000', true),
      before: () => describe({ type, name }, 'retention.ms', 'segment.ms'),
      altered: () => alter('segment.ms', '200000'),
      applied: () => eventually(async () => !(await isDefault('segment.ms')), { what: 'segment.ms has changed' }),
      after: () => describe({ type, name }, 'segment.ms'),
      unknownKey: () => alter('unknown', '1'),
      unknownTopic: () => describe({ type, name: world.name('unknown') }),
      broker: async () => describe({ type: BROKER, name: String(await brokerId(admin)) }, 'node.id'),
      unknownBroker: () => describe({ type: BROKER, name: '999' }),
    })
    world.differs(await isDefault('retention.ms'), { kafkajs: true, kavka: false })
    return observed
  },

  'ACLs are created, described and deleted, if the cluster has an authorizer': async (world) => {
    const admin = await world.admin()
    const { AclOperationTypes, AclPermissionTypes, AclResourceTypes, ResourcePatternTypes } = kafkajs
    const resource = {
      resourceType: AclResourceTypes.TOPIC,
      resourceName: world.name('topic'),
      resourcePatternType: ResourcePatternTypes.LITERAL,
    }
    const acl = {
      ...resource,
      principal: 'User:alice',
      host: '*',
      operation: AclOperationTypes.READ,
      permissionType: AclPermissionTypes.ALLOW,
    }
    const filter = { ...resource, operation: AclOperationTypes.ANY, permissionType: AclPermissionTypes.ANY }
    const describe = async () => (await admin.describeAcls(filter)).resources
    return outcomes({
      created: async () => {
        const result = await admin.createAcls({ acl: [acl] })
        await eventually(async () => (await describe()).length > 0, { what: 'the ACL exists' })
        return result
      },
      invalid: () => admin.createAcls({ acl: [{ ...acl, principal: 'alice' }] }),
      describe,
      deleted: async () => (await admin.deleteAcls({ filters: [filter] })).filterResponses,
    })
  },

  'alterPartitionReassignments reports each failed partition': async (world) => {
    const topic = await world.topic()
    const admin = await world.admin()
    const move = (partition: number, replica: number) =>
      admin.alterPartitionReassignments({
        topics: [{ topic, partitionAssignment: [{ partition, replicas: [replica] }] }],
      })
    return outcomes({
      same: async () => move(0, await brokerId(admin)),
      unknownBroker: () => move(0, 999),
      unknownPartition: async () => move(7, await brokerId(admin)),
      listed: () => admin.listPartitionReassignments({ topics: [{ topic, partitions: [0] }] }),
    })
  },

  'admin calls reject invalid arguments': async (world) => invalidCalls(await world.admin(), world),
}

function invalidCalls(admin: Admin, world: World): Promise<object> {
  const topic = world.name('topic')
  const calls: [keyof Admin, unknown][] = [
    ['createTopics', {}],
    ['createTopics', { topics: [{ topic: 1 }] }],
    ['createTopics', { topics: [{ topic }, { topic }] }],
    ['createTopics', { topics: [{ topic, configEntries: [{ name: 'retention.ms' }] }] }],
    ['createPartitions', { topicPartitions: [] }],
    ['deleteTopics', { topics: topic }],
    ['fetchTopicMetadata', { topics: [''] }],
    ['fetchTopicOffsets', undefined],
    ['fetchTopicOffsetsByTimestamp', 1],
    ['deleteTopicRecords', { topic, partitions: [] }],
    ['fetchOffsets', { groupId: 'g', topics: topic }],
    ['setOffsets', { groupId: 'g', topic }],
    ['resetOffsets', { topic }],
    ['deleteGroups', [1]],
    ['describeConfigs', { resources: [{ type: 77, name: topic }] }],
    ['alterConfigs', { resources: [{ type: 2, name: topic, configEntries: [{ name: 'segment.ms', value: 1 }] }] }],
    ['createAcls', { acl: [] }],
    ['describeAcls', {}],
    ['deleteAcls', { filters: [{ resourceType: 2 }] }],
    ['alterPartitionReassignments', { topics: [{ topic, partitionAssignment: [{ partition: 0, replicas: null }] }] }],
    ['listPartitionReassignments', { topics: [{ topic, partitions: [-1] }] }],
  ]
  const call = (name: keyof Admin, argument: unknown): unknown => (admin[name] as (one: unknown) => unknown)(argument)
  return Promise.all(calls.map(async ([name, argument]) => [name, await outcome(() => call(name, argument))]))
}

async function brokerId(admin: Admin): Promise<number> {
  return Math.min(...(await admin.describeCluster()).brokers.map(({ nodeId }) => nodeId))
}

async function sortedPartitions(admin: Admin, topic: string) {
  const { topics } = await admin.fetchTopicMetadata({ topics: [topic] })
  return topics[0]!.partitions.toSorted((one, other) => one.partitionId - other.partitionId)
}

function byPartition<Entry extends { partition: number }>(entries: Entry[]): Entry[] {
  return entries.toSorted((one, other) => one.partition - other.partition)
}
