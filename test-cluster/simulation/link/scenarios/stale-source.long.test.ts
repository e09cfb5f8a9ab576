/** Broker 1 of the source is cut off from its cluster, and keeps serving its old metadata and records to the link. */
import {
  alterConfigs,
  alterReassignments,
  createAcls,
  createTopics,
  deleteAcls,
  deleteTopics,
  listAcls,
} from '@kavka/client'
import type { Acl, KafkaClient } from '@kavka/client'
import { topicOverrides } from '@kavka/controller'
import { ConfigResourceType, GROUP_METADATA_TOPIC } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { blockRoutes } from '../cluster-pair.ts'
import { SECURED, SYNC_MS, withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const ORDERS = { resourceType: 'TOPIC', resourceName: 'orders', patternType: 'LITERAL' } as const
const ALLOWANCE: Acl = { ...ORDERS, principal: 'User:ann', host: '*', operation: 'READ', permission: 'ALLOW' }
const SLOW_FENCING = { 'kavka.silent.host.detection': 'off', 'broker.session.timeout.ms': '300000' }

function withThreeBrokers(
  replicas: number[],
  scenario: (source: LinkedCluster, target: LinkedCluster) => Promise<void>,
  sourceSettings = {},
): Promise<void> {
  const properties = { ...SECURED.properties, ...sourceSettings }
  return withTwoClusters(
    { source: { nodeCount: 3, voterCount: 3, properties }, target: SECURED },
    async (source, target) => {
      await source.fill('orders', 2, { 'retention.ms': '3600000' }, replicas)
      await createAcls(source.kafka, [ALLOWANCE])
      await target.follow(source, 'orders')
      await scenario(source, target)
    },
  )
}

/** Returns a client that cannot reach broker 1. */
async function isolate(source: LinkedCluster): Promise<KafkaClient> {
  const routes = [2, 3, source.client.address].flatMap((other) => [[1, other] as const, [other, 1] as const])
  blockRoutes(source.cluster, routes, 'cut')
  await source.sleep(SYNC_MS)
  return source.commands.connect({ 'bootstrap.servers': source.cluster.bootstrapServers.split(',')[1]! })
}

function firstBrokerOf({ cluster }: LinkedCluster) {
  return [{ name: 'bootstrap.servers', value: Buffer.from(cluster.bootstrapServers.split(',')[0]!) }]
}

async function addPayments(source: LinkedCluster, admin: KafkaClient): Promise<void> {
  await createTopics(admin, [{ name: 'payments', assignment: [[2, 3]] }])
  await source.until(() => source.hosts.isCurrent(2 as NodeId))
  await source.produce('payments', 1)
}

test('the copy leaves a leader that the source has replaced', () =>
  withThreeBrokers([1, 2, 3], async (source, target) => {
    await isolate(source)
    await source.produce('orders', 3)
    await target.sleep(SYNC_MS)
    expect(await target.records('orders')).toHaveLength(5)
  }))

test('a promotion includes the records and topics that a fenced broker does not know', () =>
  withThreeBrokers([1, 2, 3], async (source, target) => {
    await addPayments(source, await isolate(source))
    await source.produce('orders', 3)
    expect(await target.link('promote')).toMatchObject({
      obstacles: [],
      partitions: [
        { topic: 'orders', cutOffset: 5 },
        { topic: 'payments', cutOffset: 1 },
      ],
    })
  }))

test('ACLs and settings do not go back when only the fenced broker survives', () =>
  withThreeBrokers([2, 3], async (source, target) => {
    const admin = await isolate(source)
    await deleteAcls(admin, [ALLOWANCE])
    await alterConfigs(admin, { type: ConfigResourceType.TOPIC, name: 'orders' }, [['retention.ms', '-1']])
    await target.sleep(SYNC_MS)
    for (const id of [2, 3]) await source.hosts.stop(id as NodeId, 'kill')
    await target.restart('kill')
    await target.sleep(SYNC_MS)
    expect(await listAcls(target.kafka)).toEqual([])
    expect(topicOverrides(target.hosts.image, 'orders').get('retention.ms')).toBe('-1')
    expect((await target.linkStatus()).sync?.problems).toEqual([
      // A poll hears the isolated broker's stale metadata, and ends early when that broker rejects its clients.
      { subject: 'source', name: null, message: expect.stringMatching(/reaches [01] of 3 brokers/) },
    ])
  }))

test('the records of the last reachable broker are copied, but only a failover ends the link', () =>
  withThreeBrokers([1], async (source, target) => {
    await target.link('pause')
    await source.produce('orders', 3)
    for (const id of [2, 3]) await source.hosts.stop(id as NodeId, 'kill')
    await target.link('resume')
    await target.untilCopied(source, 'orders')
    expect((await target.link('promote')).obstacles).toEqual([expect.stringContaining('1 of 3 brokers')])
    expect((await target.link('failover')).partitions).toMatchObject([{ cutOffset: 5 }])
  }))

test.each([
  ['topics', addPayments],
  ['ACLs', (_: LinkedCluster, admin: KafkaClient) => deleteAcls(admin, [ALLOWANCE])],
  [
    'topic settings',
    (_: LinkedCluster, admin: KafkaClient) =>
      alterConfigs(admin, { type: ConfigResourceType.TOPIC, name: 'orders' }, [['retention.ms', '-1']]),
  ],
  [
    'group settings',
    (_: LinkedCluster, admin: KafkaClient) =>
      alterConfigs(admin, { type: ConfigResourceType.GROUP, name: 'workers' }, [
        ['share.isolation.level', 'read_uncommitted'],
      ]),
  ],
])(
  'promote and verify refuse, and failover warns, while a broker that is not fenced yet has other %s',
  (subject, change) =>
    withThreeBrokers(
      [2, 3],
      async (source, target) => {
        await change(source, await isolate(source))
        const difference = `of the source report different ${subject}`
        expect((await target.link('promote')).obstacles).toEqual([
          expect.stringContaining(`Brokers 1 and 2 ${difference}`),
        ])
        await expect(target.link('verify')).rejects.toThrow(difference)
        target.disconnect(source)
        await target.restart('kill')
        expect((await target.link('failover')).warnings).toContainEqual(expect.stringContaining(difference))
      },
      SLOW_FENCING,
    ),
)

test('ACLs do not change while a broker that is not fenced yet has other ones, and the status says so', () =>
  withThreeBrokers(
    [2, 3],
    async (source, target) => {
      await deleteAcls(await isolate(source), [ALLOWANCE])
      await deleteAcls(target.kafka, [ALLOWANCE])
      await target.restart('kill')
      await target.sleep(SYNC_MS)
      expect(await listAcls(target.kafka)).toEqual([])
      expect((await target.linkStatus()).sync?.problems).toMatchObject([
        { subject: 'acls', message: expect.stringContaining('report different ACLs') },
        { subject: 'metadata', message: expect.stringContaining('report different ACLs') },
      ])
    },
    SLOW_FENCING,
  ))

test('a new topic waits while the brokers disagree on the ACLs', () =>
  withThreeBrokers(
    [2, 3],
    async (source, target) => {
      await target.link('pause')
      await addPayments(source, source.kafka)
      await createAcls(await isolate(source), [{ ...ALLOWANCE, resourceName: 'payments', permission: 'DENY' }])
      expect((await target.link('resume')).problems).toContainEqual(expect.objectContaining({ name: 'payments' }))
      await target.sleep(SYNC_MS)
      expect(target.hosts.image.topics.byName.has('payments')).toBe(false)
    },
    SLOW_FENCING,
  ))

test('a copied offset stays while a stale leader serves a deleted topic', () =>
  withThreeBrokers(
    [1],
    async (source, target) => {
      await source.commit('shop', 'orders', 1)
      await alterReassignments(source.kafka, [{ topic: GROUP_METADATA_TOPIC, partition: 0, replicas: [2, 3] }])
      await target.sleep(SYNC_MS)
      await deleteTopics(await isolate(source), ['orders'])
      await target.sleep(2 * SYNC_MS)
      expect(await target.committed('shop', 'orders')).toBe(1)
    },
    SLOW_FENCING,
  ))

test('a source that changes constantly is not taken for a stalled one', () =>
  withThreeBrokers([1, 2, 3], async (source, target) => {
    for (let count = 0; count < 100; count++) {
      await createAcls(source.kafka, [{ ...ALLOWANCE, principal: `User:${count}` }])
      await source.sleep(100)
      expect((await target.linkStatus()).sync!.problems.filter(({ subject }) => subject === 'metadata')).toEqual([])
    }
  }))

test('a new leader of the copy leaves a replaced leader that is not fenced', () =>
  withThreeBrokers(
    [1, 2, 3],
    async (source, target) => {
      await alterReassignments(await isolate(source), [{ topic: 'orders', partition: 0, replicas: [2, 3] }])
      await source.until(() => source.leaderOf('orders') !== 1)
      await source.produce('orders', 3)
      await target.restart('kill')
      await target.sleep(SYNC_MS)
      expect(await target.records('orders')).toHaveLength(5)
    },
    SLOW_FENCING,
  ))

test('a promotion is refused if a stalled broker misses a change during the quiet period', () =>
  withThreeBrokers(
    [2, 3],
    async (source, target) => {
      const admin = await isolate(source)
      const promotion = target.link('promote', { quietMs: SYNC_MS })
      await source.sleep(SYNC_MS / 2)
      await deleteAcls(admin, [ALLOWANCE])
      expect((await promotion).obstacles).toEqual([expect.stringContaining('report different ACLs')])
    },
    SLOW_FENCING,
  ))

test('a resumed link fetches nothing from a fenced leader', () =>
  withThreeBrokers([1], async (source, target) => {
    await target.link('pause')
    await target.link('set', { properties: firstBrokerOf(source) })
    await source.produce('orders', 3)
    await isolate(source)
    await target.link('resume')
    await target.sleep(SYNC_MS)
    expect(await target.records('orders')).toHaveLength(2)
  }))

test('a check through a fenced broker lists the topics that it does not know', () =>
  withThreeBrokers([1, 2, 3], async (source, target) => {
    await addPayments(source, await isolate(source))
    const { topics } = await target.link('check', { properties: firstBrokerOf(source) })
    expect(topics.map(({ name }) => name).toSorted()).toEqual(['orders', 'payments'])
  }))
