// `npm run bench -- takeover [--commits N] [--partitions N]`: measures coordinator failover, from killing a broker
// until another one serves its groups' offsets.
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import type { BrokerConnection } from '@kavka/client'
import { coordinatorPartitionFor, errorName } from '@kavka/protocol'
import { ClusterClient } from '../support/client/cluster-client.ts'
import { eventually } from '../support/process/eventually.ts'
import { ProcessCluster } from '../support/process/process-cluster.ts'

const GROUP = 'takeover'
const TOPIC = 'work'
const OFFSETS_PARTITIONS = 50
const IN_FLIGHT = 8
const { values } = parseArgs({
  options: { commits: { type: 'string', default: '10000000' }, partitions: { type: 'string', default: '1000' } },
})
const partitions = Number(values.partitions)
const rounds = Math.ceil(Number(values.commits) / partitions)

let known: Coordinator | null = null
const cluster = await ProcessCluster.start({
  properties: { 'offsets.topic.num.partitions': String(OFFSETS_PARTITIONS) },
})
const client = new ClusterClient(cluster.bootstrap)
try {
  await client.createTopic(TOPIC, { partitions, replicationFactor: 1 })
  const startedMs = performance.now()
  await commitAll()
  const seconds = (performance.now() - startedMs) / 1_000
  console.log(
    `${rounds * partitions} commits of ${partitions} partitions in ${seconds.toFixed(0)} s (${((rounds * partitions) / seconds).toFixed(0)}/s)`,
  )
  const name = `__consumer_offsets-${coordinatorPartitionFor(GROUP, OFFSETS_PARTITIONS)}`
  const { nodeId } = await coordinator()
  console.log(
    `${name} has ${cluster.nodes.map((node) => `${megabytesOf(join(cluster.dataDirectory(node.nodeId), name))} MB`).join(', ')} on the disks`,
  )
  const killedMs = performance.now()
  void cluster.node(nodeId).signal('SIGKILL')
  await eventually(async () => (await committed()) === rounds, {
    what: 'another coordinator serves all offsets',
    withinMs: 120_000,
    everyMs: 5,
  })
  console.log(
    `another broker served all offsets ${Math.round(performance.now() - killedMs)} ms after the coordinator was killed`,
  )
  for (const node of cluster.nodes.filter((one) => one.isRunning)) {
    const loaded = node
      .log()
      .split('\n')
      .filter((line) => line.includes('coordinator-loaded'))
      .map((line) => JSON.parse(line) as Loaded)
    const longest = loaded.toSorted((a, b) => b.records - a.records)[0]
    if (longest !== undefined)
      console.log(`node ${node.nodeId} read ${longest.records} records in ${Math.round(longest.durationMs)} ms`)
  }
} finally {
  client.close()
  await cluster.dispose()
}

interface Loaded {
  readonly records: number
  readonly durationMs: number
}

async function commitAll(): Promise<void> {
  let next = 0
  const lane = async (): Promise<void> => {
    for (let round = ++next; round <= rounds; round = ++next) await commit(round)
  }
  await Promise.all(Array.from({ length: IN_FLIGHT }, lane))
  // Commit the final offset last, because the concurrent commits above may complete in any order.
  await commit(rounds)
}

async function commit(offset: number): Promise<void> {
  await eventually(
    async () => {
      const { connection } = await coordinator()
      const { topics } = await connection.requestInVersion('OffsetCommit', 8, {
        groupId: GROUP,
        generationIdOrMemberEpoch: -1,
        memberId: '',
        groupInstanceId: null,
        topics: [
          {
            name: TOPIC,
            partitions: Array.from({ length: partitions }, (_, partitionIndex) => {
              return { partitionIndex, committedOffset: offset, committedLeaderEpoch: -1, committedMetadata: '' }
            }),
          },
        ],
      })
      const errorCode = topics[0]!.partitions.find((one) => one.errorCode !== 0)?.errorCode ?? 0
      if (errorCode !== 0) known = null
      return errorCode === 0 ? true : Promise.reject(new Error(errorName(errorCode)))
    },
    { what: `round ${offset} is committed`, withinMs: 60_000 },
  )
}

/** Returns the lowest committed offset, or null if the coordinator is unavailable. */
async function committed(): Promise<number | null> {
  known = null
  const { connection } = await coordinator()
  const { groups } = await connection.requestInVersion('OffsetFetch', 8, {
    groups: [
      {
        groupId: GROUP,
        topics: [{ name: TOPIC, partitionIndexes: Array.from({ length: partitions }, (_, index) => index) }],
      },
    ],
    requireStable: false,
  })
  const group = groups[0]!
  if (group.errorCode !== 0) return null
  return Math.min(...group.topics[0]!.partitions.map(({ committedOffset }) => committedOffset))
}

interface Coordinator {
  readonly nodeId: number
  readonly connection: BrokerConnection
}

async function coordinator(): Promise<Coordinator> {
  if (known?.connection.isOpen === true) return known
  const asked = await client.anyConnection()
  const { coordinators } = await asked.requestInVersion('FindCoordinator', 4, { keyType: 0, coordinatorKeys: [GROUP] })
  const { errorCode, host, port, nodeId } = coordinators[0]!
  if (errorCode !== 0) throw new Error(errorName(errorCode))
  known = { nodeId, connection: await client.connection({ host, port }) }
  return known
}

function megabytesOf(directory: string): string {
  const logs = readdirSync(directory).filter((name) => name.endsWith('.log'))
  return (logs.reduce((sum, name) => sum + statSync(join(directory, name)).size, 0) / 1e6).toFixed(0)
}
