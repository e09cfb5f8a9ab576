// `npm run bench -- partitions [--partitions N --topics N --memory-mb N --trash --kavka PATH]`: measures the time, the
// memory and the longest event-loop stall of operations on three nodes that each host every partition. PATH is the
// `kavka.cjs` of another build.
import { readdirSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { errorName } from '@kavka/protocol'
import type { MetadataResponseMetadataResponsePartition as PartitionMetadata } from '@kavka/protocol'
import { ClusterClient } from '../support/client/cluster-client.ts'
import { openConnection } from '../support/client/open-connection.ts'
import { eventually } from '../support/process/eventually.ts'
import { ProcessCluster } from '../support/process/process-cluster.ts'
import { CappedRun, cappedRunOptions } from './capped-run.ts'

const TIMEOUT_MS = 300_000
/** Polling is itself a load on the nodes, so it is infrequent. */
const POLL = { withinMs: TIMEOUT_MS, everyMs: 250 }
const PARTITIONS_PER_REQUEST = 2_000
const { values } = parseArgs({
  options: {
    partitions: { type: 'string', default: '10000' },
    topics: { type: 'string', default: '1500' },
    trash: { type: 'boolean', default: false },
    ...cappedRunOptions,
  },
})
const [partitionCount, topicCount] = [Number(values.partitions), Number(values.topics)]
if (!(topicCount >= 1 && partitionCount >= topicCount)) throw new Error('--topics must be between 1 and --partitions')
const topics = Array.from({ length: topicCount }, (_, index) => ({
  name: `scale-${index}`,
  numPartitions: Math.floor((partitionCount + index) / topicCount),
  replicationFactor: 3,
}))

const cluster = await ProcessCluster.create({
  properties: { 'kavka.topic.trash.retention.ms': values.trash ? '86400000' : '0' },
})
const run = new CappedRun(cluster, values)
const client = new ClusterClient(cluster.bootstrap)

function check(results: readonly { readonly errorCode: number }[]): void {
  const failed = results.find(({ errorCode }) => errorCode !== 0)
  if (failed !== undefined) throw new Error(`an admin request failed with ${errorName(failed.errorCode)}`)
}

async function untilAllPartitions(what: string, holds: (partition: PartitionMetadata) => boolean): Promise<void> {
  await eventually(
    async () => {
      const partitions = (await client.metadata(null)).topics.flatMap((topic) => topic.partitions)
      return partitions.filter(holds).length >= partitionCount
    },
    { what, ...POLL },
  )
}

async function untilLiveDirectories(count: number): Promise<void> {
  const countOn = (nodeId: number): number =>
    readdirSync(cluster.dataDirectory(nodeId)).filter((name) => /^scale-\d+-\d+$/.test(name)).length
  await eventually(() => cluster.nodes.every(({ nodeId }) => countOn(nodeId) === count), {
    what: `each node has ${count} partition directories`,
    ...POLL,
  })
}

async function create(): Promise<void> {
  const connection = await openConnection(cluster.ports[0]!.host, cluster.ports[0]!.client, TIMEOUT_MS)
  const perRequest = Math.max(1, Math.floor(PARTITIONS_PER_REQUEST / topics.at(-1)!.numPartitions))
  for (let start = 0; start < topics.length; start += perRequest) {
    const request = { topics: topics.slice(start, start + perRequest), timeoutMs: TIMEOUT_MS }
    check((await connection.requestInVersion('CreateTopics', 7, request)).topics)
  }
  connection.close()
  await untilLiveDirectories(partitionCount)
}

async function scrape(): Promise<void> {
  const response = await fetch(`${cluster.httpAddress(1)}/metrics`)
  if (!response.ok) throw new Error(`the scrape failed with HTTP status ${response.status}`)
  await response.arrayBuffer()
}

async function failOver(): Promise<void> {
  await cluster.node(3).signal('SIGKILL')
  await untilAllPartitions('all partitions have a live leader', ({ leaderId }) => leaderId === 1 || leaderId === 2)
}

async function restart(): Promise<void> {
  cluster.node(3).launch(run.environment)
  await cluster.node(3).serving(TIMEOUT_MS)
  await untilAllPartitions('all replicas are in sync', ({ isrNodes }) => isrNodes.length === 3)
}

async function deleteAll(): Promise<void> {
  const connection = await openConnection(cluster.ports[0]!.host, cluster.ports[0]!.client, TIMEOUT_MS)
  const request = { topicNames: topics.map(({ name }) => name), timeoutMs: TIMEOUT_MS }
  check((await connection.requestInVersion('DeleteTopics', 5, request)).responses)
  connection.close()
  await untilLiveDirectories(0)
}

try {
  await run.start()
  await run.begin(`${partitionCount} partitions per node in ${topicCount} topics, trash ${values.trash ? 'on' : 'off'}`)
  await run.measure('create', create)
  await run.measure('describe', () => client.metadata(null))
  await run.measure('scrape', scrape)
  await run.measure('fail over', failOver)
  await run.measure('restart', restart)
  await run.measure('delete', deleteAll)
} finally {
  client.close()
  await cluster.dispose()
}
