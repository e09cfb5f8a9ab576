/** Checks that data stored by released versions opens intact: every topic, record, setting and committed offset. */
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdtempSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { Consumer, KafkaClient } from '@kavka/client'
import type { ConsumerRecord } from '@kavka/client'
import { freePorts } from '@kavka/testkit'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { eventually } from '../../support/process/eventually.ts'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import type { ProcessClusterOptions } from '../../support/process/process-cluster.ts'
import { pythonText } from './python-text.ts'

interface ExpectedPartition {
  readonly replicas: readonly number[]
  readonly end: number
  /** This field and the next two apply to uncompacted partitions. */
  readonly start?: number
  readonly records?: number
  readonly sha256?: string
  /** The latest value of each key, for compacted partitions. A binary value is given as its offset and short digest. */
  readonly latest?: Readonly<Record<string, string | readonly [number, string]>>
}

interface ExpectedTopic {
  readonly configs: Readonly<Record<string, string>>
  readonly partitions: Readonly<Record<string, ExpectedPartition>>
}

interface Expected {
  readonly cluster: string
  readonly topics: Readonly<Record<string, ExpectedTopic>>
  readonly groups: Readonly<Record<string, Readonly<Record<string, number>>>>
  readonly brokerConfigs: Readonly<Record<string, Readonly<Record<string, string>>>>
  /** Sorted output of the `kafka-*` tools. */
  readonly format2?: Readonly<Record<'acls' | 'groupConfig' | 'transactions' | 'users', readonly string[]>> & {
    readonly modern: Readonly<Record<string, number>>
    readonly share: readonly (readonly string[])[]
  }
  readonly format3?: {
    readonly compatibility: object
    /** The registry's responses, by `SUBJECT/VERSION`. */
    readonly schemas: Readonly<Record<string, object>>
    /** The topic `gone` after a restore. */
    readonly trashed: ExpectedTopic
  }
  /** The record count and digest of each partition of `payments` at a restore point. */
  readonly format4?: { readonly point: string; readonly restored: Readonly<Record<string, readonly [number, string]>> }
  /** The counts of the application `tally` after four more records of each key. */
  readonly format5?: Readonly<Record<string, number>>
}

const [TOPIC, BROKER] = [2, 4]
/** The DescribeConfigs sources of dynamic settings: topic, per-broker, or cluster-wide. */
const SET_AT_RUN_TIME = new Map([
  [TOPIC, [1]],
  [BROKER, [2, 3]],
])
const NODE_IDS = [1, 2, 3]
/** Disables expiry. The archived data keeps getting older, and the test result must not depend on the current date. */
const WITHOUT_EXPIRY = { 'offsets.retention.minutes': '2147483647', 'transactional.id.expiration.ms': '2147483647' }
const WITH_ACLS = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
}

/** The migration to format level 5 moves this setting into a metadata record. */
const RESERVED_IDS = 'kavka.schema.registry.reserved.ids'
const BUCKET_ID = 'kavka.bucket.id'
const WITH_REGISTRY = { 'kavka.schema.registry.enable': 'true', 'kavka.schema.registry.allow.anonymous': 'true' }
/** The dynamic quorum of format 3 and later has these ports in its metadata log. */
const CONTROLLER_PORTS = [46_593, 46_594, 46_595]

let folder: string
let expected: Expected
let cluster: ProcessCluster
let client: KafkaClient
/** Releases what `open` has created so far, even if it failed. */
const cleanups: (() => Promise<void> | void)[] = []

async function open(
  commit: string,
  properties: Readonly<Record<string, string>>,
  options: ProcessClusterOptions = {},
): Promise<void> {
  folder = mkdtempSync(join(tmpdir(), 'kavka-released-'))
  cleanups.push(() => rmSync(folder, { recursive: true, force: true }))
  execFileSync('tar', ['-xzf', join(__dirname, `./testdata/released/${commit}.tar.gz`), '-C', folder])
  expected = JSON.parse(readFileSync(join(folder, 'expected.json'), 'utf8')) as Expected
  for (const nodeId of NODE_IDS) renameSync(join(folder, `data${nodeId}`), join(folder, `data-${nodeId}`))
  const bucket = expected.format4 && { 'kavka.bucket.url': `file://${folder}/bucket`, 'kavka.backup.enable': 'true' }
  cluster = await ProcessCluster.start({
    ...options,
    directory: folder,
    properties: { ...WITHOUT_EXPIRY, ...properties, ...bucket, 'kavka.cluster.id': expected.cluster },
  })
  cleanups.push(() => cluster.dispose())
  client = new KafkaClient({ 'bootstrap.servers': cluster.bootstrap })
  cleanups.push(() => client.close())
}

/**
 * Runs a node at the time at which the archive was made, because a topic expires from the trash after a day. The stored
 * controller ports are mapped to `realPorts`, because they are ephemeral ports that any connection can hold.
 */
function archiveEnvironment(realPorts: readonly number[]): Record<string, string> {
  const preloads = ['shifted-clock.cjs', 'mapped-ports.cjs'].map((name) =>
    join(__dirname, '../../support/process', name),
  )
  return {
    NODE_OPTIONS: preloads.map((path) => `--require ${JSON.stringify(path)}`).join(' '),
    CLOCK_SHIFT_MS: String(Math.round(statSync(join(folder, 'expected.json')).mtimeMs + 60_000 - Date.now())),
    PORT_MAP: JSON.stringify(Object.fromEntries(CONTROLLER_PORTS.map((port, index) => [port, realPorts[index]]))),
  }
}

async function openWithDynamicQuorum(commit: string): Promise<void> {
  const realPorts = await freePorts(CONTROLLER_PORTS.length)
  const launching = () => ({ environment: archiveEnvironment(realPorts) })
  await open(commit, { ...WITH_ACLS, ...WITH_REGISTRY }, { controllerPorts: CONTROLLER_PORTS, launching })
}

function kavka(line: string, input = ''): string {
  const words = [kavkaCommand, ...line.split(' '), '--brokers', cluster.bootstrap]
  return execFileSync(process.execPath, words, { encoding: 'utf8', stdio: 'pipe', input })
}

async function close(): Promise<void> {
  for (const cleanup of cleanups.splice(0).toReversed()) await cleanup()
}

async function setAtRunTime(
  resourceType: number,
  resourceName: string,
): Promise<Readonly<Record<string, string | null>>> {
  const request = { resources: [{ resourceType, resourceName, configurationKeys: null }] }
  const { results } =
    resourceType === BROKER
      ? await client.toBroker(Number(resourceName), 'DescribeConfigs', request)
      : await client.toAnyBroker('DescribeConfigs', request)
  expect(results[0]!.errorCode).toBe(0)
  const own = results[0]!.configs.filter(({ configSource }) =>
    SET_AT_RUN_TIME.get(resourceType)!.includes(configSource),
  )
  return Object.fromEntries(own.map(({ name, value }) => [name, value]))
}

/** Consumes a partition from its first offset to `end`. */
async function recordsOf(topic: string, partition: number, end: number): Promise<readonly ConsumerRecord[]> {
  const consumer = new Consumer({
    'bootstrap.servers': cluster.bootstrap,
    'auto.offset.reset': 'earliest',
    'enable.auto.commit': 'false',
    'isolation.level': 'read_committed',
  })
  const records: ConsumerRecord[] = []
  try {
    consumer.assign([{ topic, partition }])
    await eventually(
      async () => {
        records.push(...(await consumer.poll(500)))
        return (consumer.position({ topic, partition }) ?? -1) >= end
      },
      { what: `${topic}-${partition} is read to offset ${end}` },
    )
  } finally {
    await consumer.close()
  }
  return records
}

function digestOf(records: readonly ConsumerRecord[]): string {
  const digest = createHash('sha256')
  for (const { offset, key, value, headers, timestamp, timestampType } of records) {
    const pairs = headers.length === 0 ? null : headers.map((header) => ({ tuple: [header.key, header.value] }))
    digest.update(
      pythonText({
        tuple: [offset, key, value, pairs, { tuple: [timestampType === 'LogAppendTime' ? 2 : 1, timestamp] }],
      }),
    )
  }
  return digest.digest('hex')
}

function latestEntry({ offset, key, value }: ConsumerRecord, isBinary: boolean): readonly [string, unknown] {
  if (!isBinary) return [String(key), String(value)]
  return [pythonText(key), [offset, createHash('sha256').update(value!).digest('hex').slice(0, 12)]]
}

async function endOf(topic: string, partition: number): Promise<number> {
  const leaders = new ClusterClient(cluster.bootstrap)
  return leaders.listOffset(topic, partition, -1).finally(() => leaders.close())
}

async function offsetsOf(group: string): Promise<Readonly<Record<string, number>>> {
  const { topics } = await client.toAnyBroker('Metadata', { topics: null })
  const names = new Map(topics.map(({ name, topicId }) => [topicId, name]))
  const { groups } = await client.toCoordinator({ type: 'group', key: group }, 'OffsetFetch', {
    groups: [{ groupId: group, topics: null }],
  })
  return Object.fromEntries(
    groups[0]!.topics.flatMap(({ topicId, partitions }) => {
      return partitions.map((one) => [`${names.get(topicId)}-${one.partitionIndex}`, one.committedOffset] as const)
    }),
  )
}

/** Runs a `kafka-*` tool and splits each output line into words. */
function rowsOf(tool: string, args: string): string[][] {
  const command = join(dirname(kavkaCommand), 'kafka', `${tool}.cjs`)
  const output = execFileSync(
    process.execPath,
    [command, '--bootstrap-server', cluster.bootstrap, ...args.split(' ')],
    { encoding: 'utf8' },
  )
  return output
    .split('\n')
    .filter((line) => line.trim() !== '')
    .map((line) => line.trim().split(/\s+/))
}

function sortedLines(rows: readonly (readonly string[])[]): string[] {
  return rows.map((words) => words.join(' ')).toSorted()
}

async function expectRecords(topic: string, { partitions }: ExpectedTopic): Promise<void> {
  for (const [partition, { end, start, records: count, sha256, latest }] of Object.entries(partitions)) {
    const records = await recordsOf(topic, Number(partition), end)
    expect([topic, partition, await endOf(topic, Number(partition))]).toEqual([topic, partition, end])
    const isBinary = Object.values(latest ?? {}).some(Array.isArray)
    const found =
      latest === undefined
        ? { start: records[0]?.offset, records: records.length, sha256: digestOf(records) }
        : { latest: Object.fromEntries(records.map((record) => latestEntry(record, isBinary))) }
    expect([topic, partition, found]).toEqual([
      topic,
      partition,
      latest === undefined ? { start, records: count, sha256 } : { latest },
    ])
  }
}

function testsOfEveryFormat(): void {
  test('the cluster is at format level 5, with nothing to finalize', () => {
    expect(JSON.parse(kavka('cluster upgrade --json'))).toMatchObject({ formatLevel: 5, targetFormatLevel: 5 })
  }, 60_000)

  test('topics keep their settings and replicas, and deleted topics stay deleted', async () => {
    const metadata = await client.toAnyBroker('Metadata', { topics: null })
    const own = metadata.topics.filter(({ isInternal, name }) => !isInternal && name !== '_schemas')
    expect(metadata.clusterId).toBe(expected.cluster)
    expect(own.map(({ name }) => name).toSorted()).toEqual(Object.keys(expected.topics))
    for (const { name, partitions } of own) {
      const replicas = Object.fromEntries(
        partitions.map(({ partitionIndex, replicaNodes }) => [partitionIndex, replicaNodes.toSorted()]),
      )
      const { configs, partitions: before } = expected.topics[name!]!
      expect([name, replicas]).toEqual([
        name,
        Object.fromEntries(Object.entries(before).map(([partition, one]) => [partition, one.replicas])),
      ])
      expect([name, await setAtRunTime(TOPIC, name!)]).toEqual([name, configs])
    }
  })

  test('broker settings are preserved', async () => {
    for (const [broker, configs] of Object.entries(expected.brokerConfigs)) {
      const found = await setAtRunTime(BROKER, broker)
      const kept = { [BUCKET_ID]: found[BUCKET_ID], ...configs, [RESERVED_IDS]: undefined }
      expect([broker, found]).toEqual([broker, kept])
    }
  })

  test('every record is preserved byte for byte', async () => {
    for (const [topic, content] of Object.entries(expected.topics)) await expectRecords(topic, content)
  }, 60_000)

  test('committed offsets are preserved', async () => {
    for (const [group, offsets] of Object.entries(expected.groups))
      expect([group, await offsetsOf(group)]).toEqual([group, offsets])
  })
}

function testsSinceFormat2(): void {
  test('ACLs, SCRAM users, quotas and group settings', () => {
    const { acls, users, groupConfig } = expected.format2!
    expect(sortedLines(rowsOf('kafka-acls', '--list'))).toEqual(acls)
    expect(sortedLines(rowsOf('kafka-configs', '--describe --entity-type users'))).toEqual(users)
    expect(sortedLines(rowsOf('kafka-configs', '--describe --entity-type groups --entity-name workers'))).toEqual(
      // The default is not stored, and the recorded releases had another one.
      groupConfig.map((line) => line.replace(/(DEFAULT_CONFIG:share.auto.offset.reset=)latest/, '$1earliest')),
    )
  }, 60_000)

  test('transactional ids, and offsets of a consumer group and a share group', async () => {
    const { transactions, modern, share } = expected.format2!
    expect(await offsetsOf('modern')).toEqual(modern)
    const shareRows = rowsOf('kafka-share-groups', '--describe --group workers').filter(
      ([first]) => first === 'GROUP' || first === 'workers',
    )
    expect(shareRows.map((words) => words.slice(0, 4))).toEqual(share)
    expect(sortedLines(rowsOf('kafka-transactions', 'list').map((words) => [words[0]!, words.at(-1)!]))).toEqual(
      transactions,
    )
  }, 60_000)
}

function testsSinceFormat3(): void {
  test('schemas keep their IDs, references and compatibility level', async () => {
    const { schemas, compatibility } = expected.format3!
    const get = async (path: string): Promise<unknown> => (await fetch(cluster.httpAddress(1) + path)).json()
    await eventually(async () => Array.isArray(await get('/subjects')), { what: 'the registry has loaded' })
    for (const [key, schema] of Object.entries(schemas))
      expect(await get(`/subjects/${key.replace('/', '/versions/')}?deleted=true`)).toMatchObject(schema)
    expect(await get('/subjects')).toEqual(['customers-value', 'invoices-value', 'money'])
    expect(await get('/config/customers-value')).toEqual(compatibility)
  }, 60_000)

  test('the registry reserves the IDs that the release has assigned', async () => {
    // At format level 5, the setting is returned only by name.
    const request = { resources: [{ resourceType: BROKER, resourceName: '1', configurationKeys: [RESERVED_IDS] }] }
    const reserved = await eventually(
      async () => (await client.toBroker(1, 'DescribeConfigs', request)).results[0]!.configs[0]?.value,
      { what: RESERVED_IDS },
    )
    expect(reserved).toMatch(/:0:1000$/)
  })

  test('the quorum is still dynamic and has its voters', async () => {
    const { topics } = await client.toAnyBroker('DescribeQuorum', {
      topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
    })
    const voters = topics[0]!.partitions[0]!.currentVoters.map((one) => [one.replicaId, one.replicaDirectoryId])
    const directoryIdOf = (id: number): string =>
      /^directory.id=(.*)$/m.exec(readFileSync(join(cluster.dataDirectory(id), 'meta.properties'), 'utf8'))![1]!
    expect(voters).toEqual(NODE_IDS.map((id) => [id, directoryIdOf(id)]))
    const feature = rowsOf('kafka-features', 'describe').find((words) => words[1] === 'kraft.version')!
    expect(feature[feature.indexOf('FinalizedVersionLevel:') + 1]).toBe('1')
  }, 60_000)

  test('the topic in the trash is restored with its settings and records', async () => {
    const { trashed } = expected.format3!
    kavka('topic restore gone')
    expect(await setAtRunTime(TOPIC, 'gone')).toEqual(trashed.configs)
    await expectRecords('gone', trashed)
  }, 60_000)
}

function testsSinceFormat4(): void {
  test('the linked topic is still read-only', () => {
    expect(() => kavka('produce linked', 'record\n')).toThrow(/read-only/)
  }, 60_000)

  test('a restore point is restored with its records', async () => {
    const { point, restored } = expected.format4!
    kavka(`restore --topic payments --as again --at ${point}`)
    for (const [partition, content] of Object.values(restored).entries()) {
      const records = await recordsOf('again', partition, await endOf('again', partition))
      expect([records.length, digestOf(records)]).toEqual(content)
    }
  }, 60_000)
}

function testsAtFormatLevel5(): void {
  test('at format level 5, the reserved schema IDs are no broker setting, and they outlive their topic', async () => {
    expect(Object.keys(await setAtRunTime(BROKER, '1'))).not.toContain(RESERVED_IDS)
    kavka('topic delete _schemas --purge --yes')
    const registered = await eventually(
      async () => {
        const request = {
          method: 'POST',
          headers: { 'content-type': 'application/json' },
          body: JSON.stringify({ schema: '"long"' }),
        }
        const response = await fetch(`${cluster.httpAddress(1)}/subjects/later/versions`, request)
        return response.ok && response.json()
      },
      { what: 'a schema is registered in a new topic' },
    )
    expect(registered).toMatchObject({ id: 1_001 })
  }, 60_000)
}

describe('format 1 (631f5cc)', () => {
  beforeAll(() => open('631f5cc', {}), 60_000)
  afterAll(close, 30_000)
  testsOfEveryFormat()
})

describe('format 2 (549924f9)', () => {
  beforeAll(() => open('549924f9', WITH_ACLS), 60_000)
  afterAll(close, 30_000)
  testsOfEveryFormat()
  testsSinceFormat2()
})

describe('format 3 (ea825fa4)', () => {
  beforeAll(() => openWithDynamicQuorum('ea825fa4'), 60_000)
  afterAll(close, 30_000)
  testsOfEveryFormat()
  testsSinceFormat2()
  testsSinceFormat3()
})

describe('format 4 (c79fe36f)', () => {
  beforeAll(() => openWithDynamicQuorum('c79fe36f'), 60_000)
  afterAll(close, 30_000)
  testsOfEveryFormat()
  testsSinceFormat2()
  testsSinceFormat3()
  testsSinceFormat4()
  testsAtFormatLevel5()
})

// The newest records of the topic `journaled` exist only in the journals, so the check of every record needs a replay.
describe.each([
  [5, '999d13e7'],
  [6, '75d7986a'],
  [7, '366f0049'],
])('format %i (%s)', (_format, commit) => {
  beforeAll(() => openWithDynamicQuorum(commit), 60_000)
  afterAll(close, 30_000)
  testsOfEveryFormat()
  testsSinceFormat2()
  testsSinceFormat3()
  testsSinceFormat4()
  testsAtFormatLevel5()

  test('a streams application continues with its state directory, and restores nothing', () => {
    const counts = expected.format5!
    const args = [
      join(__dirname, 'tally.mjs'),
      cluster.bootstrap,
      join(folder, 'streams-state'),
      ...Object.keys(counts),
    ]
    const env = { ...process.env, ...archiveEnvironment([]) }
    const output = execFileSync(process.execPath, args, { encoding: 'utf8', env, timeout: 50_000 })
    expect(JSON.parse(output)).toEqual({ counts, restoredRecords: 0 })
  }, 60_000)
})
