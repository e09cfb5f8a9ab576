// `npm run bench -- memory [--clients N --memory-mb N --kavka PATH]`: loads one node with clients that together would
// need gigabytes for their requests and responses. Meanwhile, a well-behaved client produces and fetches 1 MB.
import { connect } from 'node:net'
import type { Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import type { BrokerConnection } from '@kavka/client'
import { buildBatch, encodeRequestFrame, errorName, fetchRequestCodec } from '@kavka/protocol'
import { ClusterClient } from '../support/client/cluster-client.ts'
import { openConnection } from '../support/client/open-connection.ts'
import { ProcessCluster } from '../support/process/process-cluster.ts'
import { CappedRun, cappedRunOptions } from './capped-run.ts'
import { EstablishedClient } from './established-client.ts'

const TOPIC = 'large'
const MEGABYTE = 1_000_000
const STALL_MS = 8_000
const { values } = parseArgs({
  options: {
    ...cappedRunOptions,
    'memory-mb': { type: 'string', default: '1024' },
    clients: { type: 'string', default: '500' },
  },
})
const clientCount = Number(values.clients)

const cluster = await ProcessCluster.create({ nodes: 1 })
const run = new CappedRun(cluster, values)
const { host, client: port } = cluster.ports[0]!
const batchOf = (bytes: number): Buffer =>
  buildBatch([{ timestamp: Date.now(), key: null, value: Buffer.alloc(bytes) }])
const records = batchOf(MEGABYTE)

function fetchOf(fetchOffset: number, maxBytes: number, maxWaitMs = 0) {
  const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: maxBytes }]
  return { replicaId: -1, maxWaitMs, minBytes: 1, maxBytes, topics: [{ topic: TOPIC, partitions }] }
}

/** Returns the offset of the record. */
async function produce(connection: BrokerConnection): Promise<number> {
  const topicData = [{ name: TOPIC, partitionData: [{ index: 0, records }] }]
  const { responses } = await connection.requestInVersion('Produce', 9, { acks: -1, timeoutMs: 60_000, topicData })
  const { errorCode, baseOffset } = responses[0]!.partitionResponses[0]!
  if (errorCode !== 0) throw new Error(`a produce request failed with ${errorName(errorCode)}`)
  return baseOffset
}

async function withClients(load: (connection: BrokerConnection) => Promise<unknown>): Promise<void> {
  const connections = await Promise.all(Array.from({ length: clientCount }, () => openConnection(host, port, 60_000)))
  await Promise.all(connections.map(load))
  for (const connection of connections) connection.close()
}

/** Each client writes the bytes, and then neither writes nor reads. */
async function besideStalledClients(connection: BrokerConnection, bytes: readonly Buffer[]): Promise<string> {
  const sockets: Socket[] = Array.from({ length: clientCount }, () => connect({ host, port }).pause())
  for (const socket of sockets) for (const part of bytes) socket.on('error', () => {}).write(part)
  const endMs = performance.now() + STALL_MS
  let slowestMs = 0
  while (performance.now() < endMs) {
    const startedMs = performance.now()
    await connection.requestInVersion('Fetch', 12, fetchOf(await produce(connection), MEGABYTE))
    slowestMs = Math.max(slowestMs, performance.now() - startedMs)
    await sleep(100)
  }
  for (const socket of sockets) socket.resetAndDestroy()
  return `slowest produce and fetch of 1 MB ${slowestMs.toFixed(0)} ms; `
}

function lengthOf(frameBytes: number): Buffer {
  const length = Buffer.alloc(4)
  length.writeInt32BE(frameBytes)
  return length
}

try {
  await run.start()
  const client = new ClusterClient(cluster.bootstrap)
  await client.createTopic(TOPIC, { partitions: 1, replicationFactor: 1 })
  client.close()
  const established = await EstablishedClient.connect({ host, port, propertiesFile: null })
  const honest = await openConnection(host, port)
  const measure = (operation: string, load: () => Promise<string | void>): Promise<void> =>
    run.measure(
      operation,
      async () => `${(await load()) ?? ''}slowest Metadata request ${await established.takeSlowestMs()} ms`,
    )
  await run.begin(`${clientCount} clients`)
  await measure('produce 2 MB each', () => withClients((one) => Promise.all([produce(one), produce(one)])))
  await measure('wake parked fetches with 1 MB', async () => {
    const next = (await produce(honest)) + 1
    const parked = withClients((one) => one.requestInVersion('Fetch', 12, fetchOf(next, 50 * MEGABYTE, 60_000)))
    await Promise.all([parked, sleep(1_000).then(() => produce(honest))])
  })
  const fetch = { codec: fetchRequestCodec, apiVersion: 12, correlationId: 1, clientId: 'stalled' }
  await measure('fetch 50 MB and never read', () =>
    besideStalledClients(honest, encodeRequestFrame({ ...fetch, request: fetchOf(0, 50 * MEGABYTE) })),
  )
  await measure('announce 100 MB and stall', () => besideStalledClients(honest, [lengthOf(100 * MEGABYTE)]))
  await measure('send 0.5 of 100 MB and stall', () =>
    besideStalledClients(honest, [lengthOf(100 * MEGABYTE), Buffer.alloc(MEGABYTE / 2)]),
  )
  await measure('send 0.5 of 1 MB and stall', () =>
    besideStalledClients(honest, [lengthOf(MEGABYTE), Buffer.alloc(MEGABYTE / 2)]),
  )
  await established.close()
  honest.close()
} finally {
  await cluster.dispose()
}
