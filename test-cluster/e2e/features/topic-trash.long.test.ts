/**
 * Deletes, restores and purges topics on three real nodes, and follows the cold backup procedure of
 * docs/operate/backup.md.
 */
import { execFile } from 'node:child_process'
import { cpSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { Consumer, KafkaClient, Producer } from '@kavka/client'
import { eventually } from '../../support/process/eventually.ts'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

const NODES = [1, 2, 3]
const TIMEOUT_MS = 90_000
let cluster: ProcessCluster
let client: KafkaClient

beforeAll(async () => {
  const properties = { 'kavka.topic.trash.min.free.disk.percent': '0', 'transaction.state.log.num.partitions': '1' }
  cluster = await ProcessCluster.start({ nodes: 3, properties })
  client = new KafkaClient({ 'bootstrap.servers': cluster.bootstrap })
}, TIMEOUT_MS)

afterAll(async () => {
  client?.close()
  await cluster?.dispose()
})

/** Resolves with the output, or rejects with the error message. */
function kavka(command: string): Promise<string> {
  const env = { ...process.env, KAVKA_BROKERS: cluster.bootstrap }
  return new Promise((resolve, reject) => {
    execFile(process.execPath, [kavkaCommand, ...command.split(' ')], { env }, (error, stdout, stderr) =>
      error === null ? resolve(stdout + stderr) : reject(new Error(stderr)),
    )
  })
}

async function create(name: string, values: readonly string[] = []): Promise<void> {
  const topic = {
    name,
    numPartitions: 1,
    replicationFactor: 3,
    configs: [{ name: 'cleanup.policy', value: 'compact' }],
  }
  await client.toController('CreateTopics', { topics: [topic], timeoutMs: 10_000 })
  const producer = new Producer({ 'bootstrap.servers': cluster.bootstrap })
  await Promise.all(values.map((value) => send(producer, name, value)))
  await producer.close()
}

function send(producer: Producer, topic: string, value: string): Promise<unknown> {
  return producer.send({ topic, key: Buffer.from(value), value: Buffer.from(value) })
}

async function remove(name: string): Promise<void> {
  await client.toController('DeleteTopics', { topics: [{ name }], timeoutMs: 10_000 })
}

async function commit(groupId: string, topic: string, offset: number): Promise<void> {
  const consumer = new Consumer({ 'bootstrap.servers': cluster.bootstrap, 'group.id': groupId })
  consumer.assign([{ topic, partition: 0 }])
  await consumer.commit([{ topic, partition: 0, offset }])
  await consumer.close()
}

async function offsetsOf(groupId: string): Promise<Record<string, number>> {
  const body = { groups: [{ groupId, topics: null }], requireStable: false }
  const { groups } = await client.toCoordinator({ type: 'group', key: groupId }, 'OffsetFetch', body, { versionMax: 9 })
  return Object.fromEntries(groups[0]!.topics.map(({ name, partitions }) => [name, partitions[0]!.committedOffset]))
}

async function inSync(topic: string): Promise<void> {
  await eventually(async () => (await client.refresh([topic])).topics[0]?.partitions[0]?.isrNodes.length === 3, {
    what: `all replicas of ${topic} are in sync`,
  })
}

function directoriesOf(topic: string, nodeId: number): string[] {
  return readdirSync(cluster.dataDirectory(nodeId)).filter((name) => name.startsWith(`${topic}-`))
}

test(
  'records, settings and offsets return under another name, also on a broker that missed both steps',
  async () => {
    await create('orders', ['a', 'b', 'c'])
    await commit('shop', 'orders', 2)
    await cluster.node(3).signal('SIGKILL')
    await remove('orders')
    await create('orders', ['new'])
    expect(await offsetsOf('shop')).toEqual({})
    await commit('shop', 'orders', 1)
    await expect(kavka('topic restore orders')).rejects.toThrow('under another name with --as NAME')
    expect(await kavka('topic restore orders --as old')).toMatch(/old .* restored/)
    expect(await offsetsOf('shop')).toEqual({ orders: 1, old: 2 })
    cluster.node(3).launch()
    await cluster.node(3).serving()
    await Promise.all([inSync('old'), inSync('orders')])
    expect([...directoriesOf('old', 3), ...directoriesOf('orders', 3)]).toEqual(['old-0', 'orders-0'])
    expect(await kavka('consume old --end --format %v\\n')).toBe('a\nb\nc\n')
    expect(await kavka('config list topic old')).toMatch(/cleanup.policy +compact/)
  },
  TIMEOUT_MS,
)

test(
  'transactions that were open at the deletion keep the outcome that their producers saw',
  async () => {
    await create('payments')
    const producers = ['committed', 'aborted', 'late'].map((id) => ({
      id,
      producer: new Producer({ 'bootstrap.servers': cluster.bootstrap, 'transactional.id': id }),
    }))
    for (const { id, producer } of producers) {
      await producer.initTransactions()
      producer.beginTransaction()
      await send(producer, 'payments', id)
    }
    await remove('payments')
    await producers[0]!.producer.commitTransaction()
    await producers[1]!.producer.abortTransaction()
    const restored = kavka('topic restore payments')
    await eventually(async () => (await kavka('topic trash')).includes('restoring'), { what: 'the restore waits' })
    await producers[2]!.producer.commitTransaction()
    await restored
    await inSync('payments')
    await Promise.all(producers.map(({ producer }) => producer.close()))
    expect(await kavka('consume payments --end --format %v\\n --read-committed')).toBe('committed\nlate\n')
  },
  TIMEOUT_MS,
)

test(
  'a restore without a complete replica fails unless data loss is allowed, and --purge erases at once',
  async () => {
    await create('logs', ['a'])
    await remove('logs')
    await eventually(() => NODES.every((id) => directoriesOf('logs', id)[0]!.endsWith('-trash')), {
      what: 'the logs are in the trash',
    })
    await kavka('config set broker all kavka.topic.trash.min.free.disk.percent=100')
    await eventually(() => NODES.every((id) => directoriesOf('logs', id).length === 0), {
      what: 'the logs are evicted',
    })
    await kavka('config unset broker all kavka.topic.trash.min.free.disk.percent')
    await expect(kavka('topic restore logs')).rejects.toThrow('No online broker has a complete replica of partition 0')
    expect(await kavka('topic restore logs --allow-data-loss')).toContain('partially restored')
    await kavka('topic delete logs --purge')
    await eventually(() => NODES.every((id) => directoriesOf('logs', id).length === 0), { what: 'the logs are purged' })
  },
  TIMEOUT_MS,
)

test(
  'many topics that one request deletes can be recreated and restored immediately',
  async () => {
    const names = Array.from({ length: 30 }, (_, index) => `bulk${index}`)
    const topics = names.map((name) => ({ name, numPartitions: 1, replicationFactor: 3 }))
    await client.toController('CreateTopics', { topics, timeoutMs: 10_000 })
    await create('final', ['old'])
    const deleted = [...names, 'final'].map((name) => ({ name }))
    await client.toController('DeleteTopics', { topics: deleted, timeoutMs: 10_000 })
    await create('final', ['new'])
    await kavka('topic restore final --as former')
    expect(await kavka('consume former --end --format %v\\n')).toBe('old\n')
    expect(await kavka('consume final --end --format %v\\n')).toBe('new\n')
    await eventually(
      () =>
        NODES.every((id) => names.flatMap((name) => directoriesOf(name, id)).every((one) => one.endsWith('-trash'))),
      { what: 'all logs are in the trash' },
    )
  },
  TIMEOUT_MS,
)

test(
  'a cold backup restores topics, offsets and the trash',
  async () => {
    await Promise.all([create('live', ['a', 'b']), create('deleted', ['c'])])
    await commit('backup', 'live', 1)
    await remove('deleted')
    const backupOf = (nodeId: number): string => join(cluster.directory, `backup-${nodeId}`)
    await Promise.all(NODES.map((id) => cluster.node(id).signal('SIGTERM')))
    for (const id of NODES)
      cpSync(cluster.dataDirectory(id), backupOf(id), { recursive: true, preserveTimestamps: true })
    await cluster.startAll()
    await kavka('topic delete live --purge')
    await Promise.all(NODES.map((id) => cluster.node(id).signal('SIGKILL')))
    for (const id of NODES) {
      rmSync(cluster.dataDirectory(id), { recursive: true })
      cpSync(backupOf(id), cluster.dataDirectory(id), { recursive: true, preserveTimestamps: true })
    }
    await cluster.startAll()
    await kavka('topic restore deleted')
    expect([
      await kavka('consume live --end --format %v\\n'),
      await kavka('consume deleted --end --format %v\\n'),
    ]).toEqual(['a\nb\n', 'c\n'])
    expect(await offsetsOf('backup')).toEqual({ live: 1 })
  },
  TIMEOUT_MS,
)
