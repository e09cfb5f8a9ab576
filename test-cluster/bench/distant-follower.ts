// `npm run bench -- distant-follower [--round-trip-ms N --partitions N --megabytes N --seconds N --leader PATH
// --follower PATH]`: measures replication through a delaying proxy. PATH is the `kavka.cjs` of another build.
import { existsSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { errorName } from '@kavka/protocol'
import { freePorts } from '@kavka/testkit'
import { ClusterClient } from '../support/client/cluster-client.ts'
import { eventually } from '../support/process/eventually.ts'
import { kavkaCommand } from '../support/process/node-process.ts'
import { ProcessCluster } from '../support/process/process-cluster.ts'
import { startDelayingProxy } from './delaying-proxy.ts'
import { usageOf } from './process-usage.ts'
import { produceLoad } from './load/produce-load.ts'

const THROTTLE_BYTES_PER_SECOND = 10e6
/** A throttled follower alternates between bursts and pauses, so a short measurement is inexact. */
const THROTTLED_MS = 20_000
const STALL_MS = 2_000
const RESOURCE_TYPE = { topic: 2, broker: 4 }
const { values } = parseArgs({
  options: {
    'round-trip-ms': { type: 'string', default: '100' },
    partitions: { type: 'string', default: '12' },
    megabytes: { type: 'string', default: '800' },
    seconds: { type: 'string', default: '5' },
    leader: { type: 'string', default: kavkaCommand },
    follower: { type: 'string', default: kavkaCommand },
  },
})
const roundTripMs = Number(values['round-trip-ms'])
const seconds = Number(values.seconds)
const partitions = Array.from({ length: Number(values.partitions) }, (_, index) => index)

const ports = await freePorts(6)
const [leaderClient, leaderReplication, proxyPort, followerClient, followerReplication] = ports
const listeners = (client: number, replication: number): string =>
  `PLAINTEXT://127.0.0.1:${client},REPLICATION://127.0.0.1:${replication}`
const cluster = await ProcessCluster.create({
  nodes: 1,
  properties: {
    listeners: `${listeners(leaderClient!, leaderReplication!)},CONTROLLER://127.0.0.1:${ports[5]}`,
    'advertised.listeners': listeners(leaderClient!, roundTripMs === 0 ? leaderReplication! : proxyPort!),
    'controller.quorum.voters': `1@127.0.0.1:${ports[5]}`,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,REPLICATION:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'REPLICATION',
  },
})
const leader = Object.assign(cluster.node(1), { command: values.leader })
const follower = await cluster.defineNode({
  roles: 'broker',
  properties: {
    listeners: listeners(followerClient!, followerReplication!),
    'advertised.listeners': '',
    'controller.quorum.bootstrap.servers': '',
    'controller.quorum.auto.join.enable': '',
  },
})
follower.command = values.follower
const bootstrap = `127.0.0.1:${leaderClient}`
const client = new ClusterClient(bootstrap)
const load = { bootstrap, recordBytes: 1024, batchBytes: 128 * 1024, inFlight: 16, seconds }
const closeProxy = await startDelayingProxy({ port: proxyPort!, targetPort: leaderReplication!, roundTripMs })

function check({ errorCode }: { readonly errorCode: number }): void {
  if (errorCode !== 0) throw new Error(`an admin request failed with ${errorName(errorCode)}`)
}

async function createTopic(name: string, brokerIds: number[]): Promise<void> {
  const assignments = partitions.map((partitionIndex) => ({ partitionIndex, brokerIds }))
  const connection = await client.anyConnection()
  const { topics } = await connection.requestInVersion('CreateTopics', 7, {
    topics: [{ name, numPartitions: -1, replicationFactor: -1, assignments }],
    timeoutMs: 10_000,
  })
  check(topics[0]!)
  for (const partition of partitions) await client.listOffset(name, partition, -1)
}

/** An undefined value deletes the setting. */
async function configure(type: 'topic' | 'broker', resourceName: string, name: string, value?: string): Promise<void> {
  const configs = [{ name, configOperation: value === undefined ? 1 : 0, value: value ?? null }]
  const connection = await client.anyConnection()
  const { responses } = await connection.requestInVersion('IncrementalAlterConfigs', 1, {
    resources: [{ resourceType: RESOURCE_TYPE[type], resourceName, configs }],
  })
  check(responses[0]!)
}

function backlogBytesOn(nodeId: number): number {
  return partitions
    .map((partition) => join(cluster.dataDirectory(nodeId), `backlog-${partition}`))
    .filter((directory) => existsSync(directory))
    .flatMap((directory) => readdirSync(directory).map((name) => join(directory, name)))
    .reduce((sum, path) => sum + (path.endsWith('.log') ? statSync(path).size : 0), 0)
}

/** Returns the MB/s that the follower stores, until it has caught up or the time is over. */
async function catchUpRate(durationMs: number): Promise<string> {
  const [startedMs, before, total] = [performance.now(), backlogBytesOn(2), backlogBytesOn(1)]
  while (performance.now() - startedMs < durationMs && backlogBytesOn(2) < total) await sleep(50)
  return ((backlogBytesOn(2) - before) / 1e3 / (performance.now() - startedMs)).toFixed(1)
}

function memory(): string {
  const [ofLeader, ofFollower] = [leader, follower].map(({ pid }) => usageOf(pid).rssMegabytes.toFixed(0))
  return `leader ${ofLeader} MB, follower ${ofFollower} MB`
}

async function measureProduce(): Promise<void> {
  await createTopic('live', [1, 2])
  await produceLoad({ ...load, topic: 'live', acks: -1, seconds: 2 })
  const full = await produceLoad({ ...load, topic: 'live', acks: -1 })
  console.log(`produce with acks=all: ${(full.bytes / 1e6 / full.seconds).toFixed(1)} MB/s; ${memory()}`)
  const { latencies } = await produceLoad({
    ...load,
    topic: 'live',
    acks: -1,
    batchBytes: 1024,
    inFlight: 1,
    seconds: 2,
  })
  const [p50, p99] = [0.5, 0.99].map((share) => latencies.at(share).toFixed(1))
  console.log(`latency of 1 KiB with acks=all: p50 ${p50} ms, p99 ${p99} ms`)
}

async function measureCatchUp(): Promise<void> {
  await createTopic('backlog', [1])
  while (backlogBytesOn(1) < Number(values.megabytes) * 1e6)
    await produceLoad({ ...load, topic: 'backlog', acks: -1, seconds: 0.5 })
  await configure('topic', 'backlog', 'follower.replication.throttled.replicas', '*')
  await configure('broker', '2', 'follower.replication.throttled.rate', String(THROTTLE_BYTES_PER_SECOND))
  const connection = await client.anyConnection()
  check(
    await connection.requestInVersion('AlterPartitionReassignments', 0, {
      timeoutMs: 10_000,
      topics: [
        { name: 'backlog', partitions: partitions.map((partitionIndex) => ({ partitionIndex, replicas: [1, 2] })) },
      ],
    }),
  )
  await eventually(() => backlogBytesOn(2) > 0, { what: 'the follower starts to catch up' })
  // The first seconds include the throttle's initial burst.
  await sleep(2_000)
  console.log(`catch-up, throttled to ${THROTTLE_BYTES_PER_SECOND / 1e6} MB/s: ${await catchUpRate(THROTTLED_MS)} MB/s`)
  await configure('broker', '2', 'follower.replication.throttled.rate')
  const throttledBytes = backlogBytesOn(2)
  await eventually(() => backlogBytesOn(2) > throttledBytes + 30e6, { what: 'the follower speeds up' })
  await follower.signal('SIGSTOP')
  const before = memory()
  await sleep(STALL_MS)
  console.log(`follower stalled for ${STALL_MS / 1_000} s: ${before} before; ${memory()} after`)
  await follower.signal('SIGCONT')
  console.log(`catch-up: ${await catchUpRate(seconds * 1_000)} MB/s; ${memory()}`)
}

try {
  await cluster.startAll()
  console.log(`round-trip time ${roundTripMs} ms, ${partitions.length} partitions`)
  await measureProduce()
  await measureCatchUp()
} finally {
  client.close()
  closeProxy()
  await cluster.dispose()
}
