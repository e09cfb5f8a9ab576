/** The schema registries of all brokers follow a topic whose committed records are replaced. */
import { ok } from 'node:assert/strict'
import { alterConfigs } from '@kavka/client'
import { ConfigResourceType, nodeId } from '@kavka/protocol'
import type { BackedUpCluster } from '../../backup/backed-up-cluster.ts'
import { blockRoutes } from '../cluster-pair.ts'
import { withTwoClusters } from '../linked-cluster.ts'
import type { LinkedCluster } from '../linked-cluster.ts'

const TOPIC = '_schemas'
const SETTINGS = { 'cleanup.policy': 'compact', 'min.insync.replicas': '1' }
const properties = { 'kavka.schema.registry.enable': 'true', 'kavka.schema.registry.allow.anonymous': 'true' }
const CLUSTERS = { source: { nodeCount: 4, properties }, target: { properties } }

function registryOf({ cluster }: BackedUpCluster, id: number) {
  return cluster.node(nodeId(id))!.schemaRegistry!.as({ principal: { name: 'ANONYMOUS' }, host: '127.0.0.1' })
}

async function register(cluster: BackedUpCluster, subject: string): Promise<number> {
  const schema = JSON.stringify({ type: 'fixed', name: subject, size: 1 })
  const result = await registryOf(cluster, 1).register(subject, { schemaType: 'AVRO', schema })
  ok(result.ok, JSON.stringify(result))
  return result.value.id
}

async function expectSubjects(cluster: LinkedCluster, id: number, value: readonly string[]): Promise<void> {
  expect(await registryOf(cluster, id).subjects()).toEqual({ ok: true, value })
}

test('a broker that misses a reversal drops the diverged schemas', () =>
  withTwoClusters(CLUSTERS, async (original, standby) => {
    await original.createTopic(TOPIC, SETTINGS, [2])
    await register(original, 'shared')
    await standby.follow(original, TOPIC)
    await standby.link('failover')
    await register(original, 'diverged')
    await register(standby, 'later')
    await expectSubjects(original, 4, ['diverged', 'shared'])
    const reconnect = cutOff(original, 2)
    await original.link('reverse', { from: standby })
    await original.untilCopied(standby, TOPIC)
    reconnect()
    await expectSubjects(original, 4, ['later', 'shared'])
  }))

test('a broker that misses an unclean election drops the lost schemas', () =>
  withTwoClusters(CLUSTERS, async (cluster) => {
    await cluster.createTopic(TOPIC, SETTINGS, [2, 3])
    await register(cluster, 'shared')
    await cluster.hosts.stop(nodeId(3), 'clean')
    await register(cluster, 'lost')
    await expectSubjects(cluster, 4, ['lost', 'shared'])
    const reconnect = cutOff(cluster, 3)
    await cluster.electUnclean(TOPIC, 3)
    await register(cluster, 'later')
    reconnect()
    await expectSubjects(cluster, 4, ['later', 'shared'])
  }))

test('the restore of a standby without a registry reuses no schema ID', () =>
  withTwoClusters(
    { source: { properties }, target: { properties: { 'kavka.backup.enable': 'true' } } },
    async (original, standby) => {
      await original.configure(null, { 'kavka.schema.registry.reserved.ids': 'migrated:50000:50000' })
      await register(original, 'shared')
      await standby.follow(original, TOPIC)
      await standby.createPoint()
      const lostId = await register(original, 'lost')
      const next = await standby.successor({ properties })
      await next.restore()
      expect(await register(next, 'later')).toBeGreaterThan(lostId)
    },
  ))

test.each(['promote', 'failover'] as const)('%s names the schemas that have the same ID in the source', (action) =>
  withTwoClusters({ target: { properties } }, async (source, target) => {
    const store = (subject: string, schema: string) =>
      source.produce(TOPIC, 1, {
        key: JSON.stringify({ keytype: 'SCHEMA', subject, version: 1 }),
        value: Buffer.from(JSON.stringify({ id: 2, schema })),
      })
    await source.createTopic(TOPIC, SETTINGS)
    await store('stock', '"int"')
    await target.follow(source, TOPIC)
    expect((await target.link(action, { validateOnly: true })).warnings.join()).not.toContain('registry')
    await store('pay', '"long"')
    await target.untilCopied(source, TOPIC)
    for (const validateOnly of [true, false])
      expect((await target.link(action, { validateOnly })).warnings.join()).toContain(
        'stock version 1 instead of pay version 1',
      )
  }),
)

/** Keeps broker 4 from reading the truncated log before it has grown again. */
function cutOff({ cluster }: LinkedCluster, leaderId: number): () => void {
  return blockRoutes(cluster, [[4, leaderId]], 'cut')
}

test('the cutover of one topic warns if the schemas are not copied', () =>
  withTwoClusters({}, async (source, target) => {
    for (const cluster of [source, target]) await cluster.createTopic(TOPIC, SETTINGS)
    await source.fill('orders', 1)
    await target.follow(source, 'orders')
    for (const action of ['promote', 'failover'] as const) {
      const { warnings } = await target.link(action, { topics: ['orders'], validateOnly: true })
      expect(warnings).toContainEqual(expect.stringMatching(/^Topic _schemas has a problem.* another topic/))
    }
  }))

test('an unclean election reuses no schema ID, and a crash without a loss skips none', () =>
  withTwoClusters(CLUSTERS, async (cluster) => {
    await cluster.createTopic(TOPIC, SETTINGS, [2, 3])
    await register(cluster, 'shared')
    await cluster.restart('kill')
    await cluster.hosts.stop(nodeId(3), 'clean')
    expect(await register(cluster, 'lost')).toBe(2)
    await cluster.electUnclean(TOPIC, 3)
    const topicId = (await cluster.kafka.refresh([TOPIC])).topics[0]!.topicId
    const lateReservation = alterConfigs(cluster.kafka, { type: ConfigResourceType.BROKER, name: '' }, [
      ['kavka.schema.registry.reserved.ids', `${topicId}:0:2000`],
    ])
    await expect(lateReservation).rejects.toThrow('has skipped the schema IDs up to 1000')
    expect(await register(cluster, 'later')).toBe(1_001)
  }))
