import { spawnSync } from 'node:child_process'
import { closeSync, openSync, readdirSync, readFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { batchesIn, buildBatch, recordsOf, verifyBatchCrc } from '@kavka/protocol'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { runHere } from '../../compat/tools/run-here.ts'
import { eventually } from '../../support/process/eventually.ts'
import { kavkaCommand } from '../../support/process/node-process.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

const KEYS = 20
const VALUE_BYTES = 10_000
/** The minimum segment size, which holds five batches. */
const SEGMENT = { 'segment.bytes': '1048576' }
const BATCHES = 26

let cluster: ProcessCluster
let client: ClusterClient

beforeAll(async () => {
  cluster = await ProcessCluster.start({
    properties: { 'log.cleaner.backoff.ms': '3600000', 'log.flush.offset.checkpoint.interval.ms': '1000' },
  })
  client = new ClusterClient(cluster.bootstrap)
}, 60_000)
afterAll(() => {
  client.close()
  return cluster.dispose()
})

async function write(topic: string, partition: number, round: number): Promise<void> {
  const records = buildBatch(
    Array.from({ length: KEYS }, (_, key) => ({
      timestamp: Date.now(),
      key: Buffer.from(`key-${key}`),
      value: Buffer.from(`${round}/`.padEnd(VALUE_BYTES, '.')),
    })),
  )
  await eventually(
    async () => {
      const leader = await client.leader(topic, partition)
      const answer = await leader?.connection.requestInVersion('Produce', 9, {
        acks: -1,
        timeoutMs: 10_000,
        topicData: [{ name: topic, partitionData: [{ index: partition, records }] }],
      })
      return answer?.responses[0]!.partitionResponses[0]!.errorCode === 0
    },
    { what: `round ${round} is written to ${topic}-${partition}` },
  )
}

function segmentsOf(nodeId: number, log: string): Buffer[] {
  const directory = join(cluster.dataDirectory(nodeId), log)
  return readdirSync(directory)
    .filter((name) => name.endsWith('.log'))
    .toSorted()
    .map((name) => readFileSync(join(directory, name)))
}

/** Returns the latest value of each key in a log. */
function latestOf(log: Buffer): Map<string, string> {
  const latest = new Map<string, string>()
  for (const { at } of batchesIn(log)) {
    expect(verifyBatchCrc(log, at)).toBe(true)
    const records = recordsOf(log, at)
    for (const { key, value } of records.ok ? records.value : []) latest.set(String(key), String(value).split('/')[0]!)
  }
  return latest
}

/** Changes a dynamic setting with `kafka-configs`. */
async function set(of: readonly string[], setting: string): Promise<void> {
  const args = ['--bootstrap-server', cluster.bootstrap, '--alter', '--entity-type', ...of, '--add-config', setting]
  expect(await runHere('kafka-configs', args, '')).toMatchObject({ stderr: '', exitCode: 0 })
}

interface DescribedBroker {
  readonly broker: number
  readonly logDirs: readonly {
    readonly partitions: readonly { readonly partition: string; readonly uncleanable?: string }[]
  }[]
}

/** Returns the broker, partition and reason of each uncleanable log, from `kafka-log-dirs`. */
async function uncleanable(): Promise<(readonly [number, string, string])[]> {
  const { stdout } = await runHere('kafka-log-dirs', ['--bootstrap-server', cluster.bootstrap, '--describe'], '')
  const { brokers } = JSON.parse(stdout.split('\n')[2]!) as { readonly brokers: readonly DescribedBroker[] }
  return brokers.flatMap(({ broker, logDirs }) =>
    logDirs.flatMap(({ partitions }) =>
      partitions.flatMap(({ partition, uncleanable: reason }) =>
        reason === undefined ? [] : [[broker, partition, reason] as const],
      ),
    ),
  )
}

function health(): string {
  const args = [kavkaCommand, 'cluster', 'health', '--brokers', cluster.bootstrap]
  return spawnSync(process.execPath, args, { encoding: 'utf8' }).stdout
}

test('a compacted topic stays small on every node, keeps the latest value per key, and a returning replica catches up', async () => {
  const configs = { ...SEGMENT, 'cleanup.policy': 'compact', 'file.delete.delay.ms': '100' }
  await client.createTopic('latest', { partitions: 1, replicationFactor: 3, configs })
  await cluster.node(3).signal('SIGKILL')
  for (let round = 0; round < BATCHES; round++) await write('latest', 0, round)
  const isSmall = (nodeId: number) => (): boolean => {
    return segmentsOf(nodeId, 'latest-0').reduce((sum, segment) => sum + segment.length, 0) < 2.2 * 1_048_576
  }
  expect([1, 2].map((nodeId) => isSmall(nodeId)())).toEqual([false, false])
  await set(['brokers', '--entity-default'], 'log.cleaner.backoff.ms=200')
  for (const nodeId of [1, 2]) await eventually(isSmall(nodeId), { what: `node ${nodeId} has compacted its log` })
  cluster.node(3).launch()
  await eventually(async () => (await client.partitions('latest'))[0]!.isrNodes.length === 3, {
    what: 'the replica that was away is in sync',
  })
  expect(await client.listOffset('latest', 0, -1)).toBe(BATCHES * KEYS)
  const everything = new Map(Array.from({ length: KEYS }, (_, key) => [`key-${key}`, String(BATCHES - 1)]))
  for (const nodeId of [1, 2, 3]) expect(latestOf(Buffer.concat(segmentsOf(nodeId, 'latest-0')))).toEqual(everything)
  const metrics = await (await fetch(`${cluster.httpAddress(1)}/metrics`)).text()
  expect(metrics).toMatch(/^kafka_log_logcleanermanager_uncleanable_partitions_count\{log_directory="[^"]+"\} 0$/m)
}, 120_000)

test('kafka-log-dirs lists uncleanable logs with the reason until they are deleted', async () => {
  await client.createTopic('rotten', {
    partitions: 3,
    replicationFactor: 2,
    configs: { ...SEGMENT, 'min.insync.replicas': '1' },
  })
  const partitions = await client.partitions('rotten')
  for (const partition of partitions.keys())
    for (let round = 0; round < 6; round++) await write('rotten', partition, round)
  // A corrupt log stays unrepaired only while its other replica is offline.
  await cluster.node(3).signal('SIGTERM')
  const damaged = partitions
    .filter(({ replicaNodes }) => replicaNodes.includes(3))
    .map(({ replicaNodes, partitionIndex }) => ({
      nodeId: replicaNodes.find((id) => id !== 3)!,
      log: `rotten-${partitionIndex}`,
    }))
    .toSorted((one, other) => one.nodeId - other.nodeId)
  expect(damaged).toHaveLength(2)
  for (const { nodeId, log } of damaged) {
    const file = openSync(join(cluster.dataDirectory(nodeId), log, '00000000000000000000.log'), 'r+')
    writeSync(file, '?', VALUE_BYTES)
    closeSync(file)
  }
  expect(await uncleanable()).toEqual([])

  await set(['brokers', '--entity-default'], 'log.cleaner.backoff.ms=200')
  await set(['topics', '--entity-name', 'rotten'], 'cleanup.policy=compact')
  await eventually(async () => (await uncleanable()).length === damaged.length, { what: 'both logs are named' })
  expect(await uncleanable()).toEqual(
    damaged.map(({ nodeId, log }) => [
      nodeId,
      log,
      expect.stringContaining(`${log}/00000000000000000000.log is corrupt at byte 0`),
    ]),
  )
  const told = health()
  for (const { nodeId, log } of damaged)
    expect(told).toMatch(new RegExp(`^${nodeId} +${log} +/.* is corrupt at byte 0`, 'm'))

  await client.deleteTopics(['rotten'])
  await eventually(async () => (await uncleanable()).length === 0, { what: 'no log is named' })
  expect(health()).toMatch(/^uncleanable logs +0$/m)
}, 120_000)
