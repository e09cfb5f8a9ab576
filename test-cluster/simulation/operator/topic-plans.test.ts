import { commitOffsets, deleteRecords } from '@kavka/client'
import { alterConfigsChange, applyChange, deleteGroupsChange, deleteTopicsChange, planChange } from '@kavka/operations'
import type { ResourceSettings } from '@kavka/operations'
import { ConfigResourceType } from '@kavka/protocol'
import { withBackedUpCluster } from '../backup/backed-up-cluster.ts'
import { withTieredCluster } from '../tiering/tiered-cluster.ts'
import { Commands } from './commands.ts'

type Configs = ResourceSettings['configs']

const topic = (name: string, configs: Configs) => ({ type: ConfigResourceType.TOPIC, name, configs })
const brokers = (configs: Configs, name = '') => ({ type: ConfigResourceType.BROKER, name, configs })

/** Each topic has 6 records that are 3 hours old, and 4 new ones. The default retention is 5 hours. */
const ERASURES: readonly (readonly [ResourceSettings, RegExp])[] = [
  [topic('plain', { 'retention.ms': '2h' }), /topic plain that are older than 2 h: up to 6 of 10 records/],
  [topic('plain', { 'retention.ms': '4h' }), /older than 4 h: none of 10 records/],
  [topic('plain', { 'retention.ms': '6h' }), /^$/],
  [topic('plain', { 'retention.bytes': '5.5kB' }), /beyond 5.4 KiB per partition: up to 5 of 10/],
  [topic('plain', { 'cleanup.policy': 'compact' }), /^Compaction erases .* out of 10 records/],
  [topic('forever', { 'retention.ms': null }), /topic forever that are older than 5 h/],
  [topic('table', { 'retention.ms': '1h' }), /^$/],
  [topic('table', { 'cleanup.policy': null }), /topic table that are older than 5 h/],
  [topic('table', { 'min.compaction.lag.ms': null }), /overwritten records of topic table at once/],
  [topic('table', { 'min.compaction.lag.ms': '1d' }), /overwritten records of topic table after 24 h/],
  [topic('table', { 'min.compaction.lag.ms': '60d' }), /^$/],
  [topic('table', { 'delete.retention.ms': '1h' }), /tombstones of topic table after 60 min/],
  [topic('plain', { 'delete.retention.ms': '1h' }), /^$/],
  [brokers({ 'log.cleaner.delete.retention.ms': '1h' }), /tombstones of all brokers after 60 min/],
  [topic('plain', { 'unclean.leader.election.enable': 'true' }), /outside the ISR/],
  [brokers({ 'log.retention.ms': '1h' }), /topic plain that are older than 60 min: up to 6 of 10/],
  [brokers({ 'log.retention.ms': '1h' }, '1'), /topic plain that are older than 60 min: up to 6 of 10/],
  [brokers({ 'log.retention.ms': '1d' }), /^$/],
  [brokers({ 'log.cleanup.policy': 'compact' }), /2 topics \(forever, plain\)/],
  [brokers({ 'kavka.topic.trash.retention.ms': '0' }), /deleted from now on are erased at once/],
  [brokers({ 'kavka.topic.trash.retention.ms': '2d' }), /^$/],
  [brokers({ 'kavka.backup.retention.ms': '1h' }), /restore points that are older than 60 min: 0 of 0/],
]

test('a plan of settings counts what they erase, shows no secret and changes nothing', () =>
  withTieredCluster({ properties: { 'log.retention.hours': '5' } }, async (cluster) => {
    const client = new Commands(cluster.client.address, cluster.client.process, cluster.cluster).connect()
    const topics = {
      plain: {},
      forever: { 'retention.ms': '-1' },
      table: { 'cleanup.policy': 'compact', 'min.compaction.lag.ms': '2592000000' },
    }
    for (const [name, settings] of Object.entries(topics)) {
      await cluster.createTopic(name, settings)
      const nowMs = Math.floor(client.scheduler.wallMs())
      await cluster.produce(name, 6, { timestamp: nowMs - 3 * 3_600_000 })
      await cluster.produce(name, 4, { timestamp: nowMs })
    }
    const planOf = (resource: ResourceSettings) => planChange(client, alterConfigsChange, { resources: [resource] })
    const { configs } = cluster.hosts.image
    for (const [resource, expected] of ERASURES) {
      const { effects, refusals, unknown } = await planOf(resource)
      const erased = effects.flatMap(({ kind, text }) => (kind === 'erases' ? text : [])).join('\n')
      expect([resource, erased, refusals, unknown]).toEqual([resource, expect.stringMatching(expected), [], []])
    }
    expect(cluster.hosts.image.configs).toBe(configs)
    expect(JSON.stringify(await planOf(brokers({ 'ssl.key.password': 'hunter2' }, '1')))).not.toContain('hunter2')
    expect((await planOf(brokers({ 'log.retention.mss': '1' }))).refusals).toMatchObject([{ allowedBy: 'force' }])
    expect((await planOf(topic('plain', { 'retention.ms': 'x' }))).refusals).toMatchObject([{ code: 'INVALID_CONFIG' }])

    const input = { resources: [topic('plain', { 'retention.ms': '4h' }), topic('forever', { 'retention.ms': '1w' })] }
    const { id } = await planChange(client, alterConfigsChange, input)
    expect(await applyChange(client, alterConfigsChange, input, id)).toMatchObject({ kind: 'applied' })
    expect(await applyChange(client, alterConfigsChange, input, id)).toMatchObject({ kind: 'outdated' })
    expect((await planChange(client, alterConfigsChange, input)).effects).toEqual([])
    client.close()
  }))

test('a deletion spares a later topic of the same name, and stops if the trash was disabled meanwhile', () =>
  withTieredCluster({}, async (cluster) => {
    const commands = new Commands(cluster.client.address, cluster.client.process, cluster.cluster)
    const client = commands.connect()
    const input = { topics: ['orders'] }
    await cluster.createTopic('orders', {})
    const first = await planChange(client, deleteTopicsChange, input)
    await commands.kavka('topic delete orders --yes')
    await cluster.createTopic('orders', {})
    expect(await applyChange(client, deleteTopicsChange, input, first.id)).toMatchObject({ kind: 'outdated' })
    await expect(deleteTopicsChange.apply(client, first.steps, input)).rejects.toThrow('Failed to delete topic orders')
    const second = await planChange(client, deleteTopicsChange, input)
    await cluster.configure(null, { 'kavka.topic.trash.retention.ms': '0' })
    expect(await applyChange(client, deleteTopicsChange, input, second.id)).toMatchObject({ kind: 'outdated' })
    expect(cluster.hosts.image.topics.byName.has('orders')).toBe(true)
    client.close()
  }))

test('a deletion does not promise the trash for a topic that is loading from a backup', () =>
  withBackedUpCluster({}, async (cluster) => {
    const client = new Commands(cluster.client.address, cluster.client.process, cluster.cluster).connect()
    await cluster.fill('orders', 4)
    await cluster.createPoint()
    cluster.bucket.faults.latencyMs = 500
    await cluster.beginRestore({ topics: [{ name: 'orders', newName: 'copy' }] })
    cluster.bucket.faults.latencyMs = 20_000
    await cluster.sleep(800)
    const { effects } = await planChange(client, deleteTopicsChange, { topics: ['copy', 'orders'] })
    expect(effects).toMatchObject([{ kind: 'erases' }, { kind: 'deletes' }])
    client.close()
  }))

test('the plan of a group deletion does not count deleted records as lag', () =>
  withTieredCluster({}, async (cluster) => {
    const client = new Commands(cluster.client.address, cluster.client.process, cluster.cluster).connect()
    const partition = { topic: 'orders', partition: 0 }
    await cluster.createTopic('orders', {})
    await cluster.produce('orders', 10)
    await commitOffsets(client, 'shop', [{ ...partition, offset: 3 }])
    for (const [beforeOffset, lag] of [
      [2, 7],
      [6, 4],
      [10, 0],
    ] as const) {
      await deleteRecords(client, [{ ...partition, beforeOffset }])
      const { effects } = await planChange(client, deleteGroupsChange, { groups: ['shop'] })
      expect(effects[0]!.text).toContain(`(lag ${lag})`)
    }
    client.close()
  }))
