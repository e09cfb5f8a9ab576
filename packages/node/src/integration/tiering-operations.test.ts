/** Tests what an operator sees of tiered storage, on one node with a directory as the bucket. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { KafkaClient } from '@kavka/client'
import { clusterEvidence, diagnoseCluster } from '@kavka/operations'
import { buildBatch, ErrorCode } from '@kavka/protocol'
import { TestNodes } from '../testing/test-nodes.ts'

const REMOTE = 'kafka_server_brokertopicmetrics_remote'
const parent = mkdtempSync(join(tmpdir(), 'kavka-bucket-'))
const bucket = join(parent, 'bucket')
const cluster = new TestNodes({ 'kavka.bucket.url': bucket, 'remote.log.manager.task.interval.ms': '10' })
let client: KafkaClient

beforeAll(async () => {
  await cluster.startAll(1)
  client = new KafkaClient({ 'bootstrap.servers': `127.0.0.1:${cluster.nodes.get(1)!.port}` })
}, 20_000)

afterAll(async () => {
  client.close()
  await cluster.clear()
  rmSync(parent, { recursive: true, force: true })
}, 20_000)

async function until(condition: () => Promise<boolean>): Promise<void> {
  while (!(await condition())) await sleep(10)
}

/** Each record gets its own segment, because two do not fit into one. */
async function produce(name = 'orders'): Promise<void> {
  const records = buildBatch([{ timestamp: Date.now() - 1_000, key: null, value: Buffer.alloc(600_000) }])
  const body = { acks: -1, timeoutMs: 5_000, topicData: [{ name, partitionData: [{ index: 0, records }] }] }
  await until(async () => {
    const { responses } = await client.toBroker(1, 'Produce', body, { versionMax: 12 })
    return responses[0]!.partitionResponses[0]!.errorCode === ErrorCode.NONE
  })
}

async function verdicts() {
  return diagnoseCluster(await clusterEvidence(client)).verdicts
}

function objects(suffix: string): string[] {
  const names = readdirSync(parent, { recursive: true, encoding: 'utf8' })
  return names
    .filter((name) => name.endsWith(suffix))
    .map((name) => join(parent, name))
    .toSorted()
}

/** Waits until a series has at least this value, and returns the whole scrape. */
async function reaches(series: string, min: number): Promise<string> {
  for (; ; await sleep(10)) {
    const text = await cluster.metricsText(1)
    const line = text.split('\n').find((one) => one.startsWith(`${series} `))
    if (Number(line?.slice(series.length)) >= min) return text
  }
}

test('a cluster without a tier or a backup exposes nothing of either', async () => {
  expect(await cluster.metricsText(1)).not.toMatch(
    /brokertopicmetrics_remote|kavka_remote|time_to_full|kavka_backup|backup-/,
  )
  expect((await clusterEvidence(client)).brokers[0]!.self).not.toHaveProperty('tiering')
  expect((await clusterEvidence(client)).brokers[0]!.self).not.toHaveProperty('backup')
})

test('the lag grows while the store is down (KAFKA-19530, KAFKA-19995), and health names the cause', async () => {
  const settings = { 'remote.storage.enable': 'true', 'local.retention.ms': '1', 'segment.bytes': String(2 ** 20) }
  const configs = Object.entries(settings).map(([name, value]) => ({ name, value }))
  const topics = [{ name: 'orders', numPartitions: 1, replicationFactor: 1, configs }]
  await client.toBroker(1, 'CreateTopics', { topics, timeoutMs: 10_000 })
  await produce()
  await reaches(`${REMOTE}logsizebytes{topic="orders"}`, 600_000)
  expect(await verdicts()).toEqual([])

  renameSync(bucket, `${bucket}-unmounted`)
  await produce()
  await reaches(`${REMOTE}copyerrors_total`, 1)
  await produce()
  await produce()
  const text = await reaches(`${REMOTE}copylagsegments{topic="orders"}`, 3)
  expect(text).toMatch(/remotecopylagbytes\{topic=""\} 1800\d{3}\n/)
  expect(text).toContain('kavka_remote_failing_partitions{cause="unavailable"} 1\n')
  expect(text).toMatch(/^kavka_log_directory_time_to_full_seconds\{directory=".*node-1"\} \d+$/m)
  const [verdict] = await verdicts()
  expect(verdict).toMatchObject({ kind: 'tiering-failed', reason: 'bucket-unavailable', topics: ['orders'] })
  expect(verdict!.cause).toMatch(/^Uploads fail for 1 partition on broker 1\. .* is full in about \d+ /)

  renameSync(`${bucket}-unmounted`, bucket)
  await reaches(`${REMOTE}logsizebytes{topic="orders"}`, 2_400_000)
  await until(async () => (await verdicts()).length === 0)
}, 30_000)

test('a node that starts before the share is mounted uploads nothing to the mount point', async () => {
  await cluster.stop(1)
  renameSync(bucket, `${bucket}-unmounted`)
  mkdirSync(bucket)
  await cluster.start(1)
  await reaches('kavka_remote_failing_partitions{cause="unmarked"}', 1)
  expect(await verdicts()).toMatchObject([{ kind: 'tiering-failed', reason: 'bucket-marker' }])
  expect(readdirSync(bucket)).toEqual([])
  renameSync(`${bucket}-unmounted`, bucket)
  await until(async () => (await verdicts()).length === 0)
}, 30_000)

test('the bucket check finds a missing object and deletes an orphan', async () => {
  const check = (body: object) => client.toBroker(1, 'CheckBucket', body)
  expect(await check({ verify: true })).toMatchObject({
    partitions: 1,
    objects: 4,
    faults: [],
    orphans: [],
    next: null,
  })
  const [first] = objects('.log')
  const content = readFileSync(first!)
  renameSync(first!, first!.replace(/0\.log$/, '9.log'))
  expect(await check({ topic: 'orders', deleteOrphans: true })).toMatchObject({
    faults: [{ topic: 'orders', problem: 'missing', content: 'records', startOffset: 0, endOffset: 1 }],
    orphans: [{ key: expect.stringMatching(/9\.log$/) as string }],
  })
  expect(objects('.log')).toHaveLength(3)
  await reaches('kavka_remote_missing_objects', 1)
  mkdirSync(dirname(first!), { recursive: true })
  writeFileSync(first!, content)
  await until(async () => (await verdicts()).length === 0)
  await expect(check({ topic: 'other' })).rejects.toThrow('Topic other does not exist or is not tiered')
})

test('a manifest that fails to load is reported, with the lag that it causes (KAFKA-19425)', async () => {
  await cluster.stop(1)
  const manifests = objects('manifest.json').map((path) => [path, readFileSync(path)] as const)
  for (const [path] of manifests) writeFileSync(path, '{}')
  await cluster.start(1)
  await produce()
  await produce()
  // The lag comes from the local segments, so it can appear before the manifest has been read.
  await reaches('kavka_remote_failing_partitions{cause="corrupt"}', 1)
  const text = await reaches(`${REMOTE}copylagsegments{topic="orders"}`, 1)
  expect(text).toContain('kavka_remote_failing_partitions{cause="corrupt"} 1\n')
  expect(await verdicts()).toMatchObject([{ kind: 'tiering-failed', reason: 'bucket-object' }])

  for (const [path, content] of manifests) writeFileSync(path, content)
  await reaches(`${REMOTE}logsizebytes{topic="orders"}`, 3_600_000)
}, 30_000)

test('the bucket check keeps the objects of restore points, and finds a corrupt object of the backup', async () => {
  const configs = [{ name: 'kavka.backup.enable', configOperation: 0, value: 'true' }]
  await client.toBroker(1, 'IncrementalAlterConfigs', { resources: [{ resourceType: 4, resourceName: '', configs }] })
  const createPoint = (full = false) =>
    until(async () => (await client.toBroker(1, 'CreateRestorePoint', { full })).point !== null)
  await until(async () => (await client.toBroker(1, 'DescribeBackup', {})).isEnabled)
  await client.toBroker(1, 'CreateTopics', {
    topics: [{ name: 'local', numPartitions: 1, replicationFactor: 1 }],
    timeoutMs: 10_000,
  })
  await produce('local')
  await createPoint()
  // The second upload does not list the point's manifest as obsolete any more.
  for (const sizeBytes of [4_200_000, 4_800_000]) {
    await produce()
    await reaches(`${REMOTE}logsizebytes{topic="orders"}`, sizeBytes)
  }
  const [first] = objects('.log').filter((path) => !path.includes('kavka.backups'))
  writeFileSync(first!.replace(/\d\.log$/, '9.log'), 'x')
  const tiers = await client.toBroker(1, 'CheckBucket', { deleteOrphans: true })
  expect(tiers).toMatchObject({ orphans: [{ sizeBytes: 1 }], unknown: [] })

  const check = () => client.toBroker(1, 'CheckBucket', { verify: true, from: tiers.next })
  expect(await check()).toMatchObject({ objects: 1, faults: [] })
  writeFileSync(
    objects('.log').find((path) => path.includes('kavka.backups'))!,
    Buffer.alloc(700_000),
  )
  expect((await check()).faults).toMatchObject([{ topic: 'local', problem: 'corrupt', content: 'backup' }])
  await createPoint(true)
  expect(await check()).toMatchObject({ objects: 1, faults: [] })
}, 30_000)
