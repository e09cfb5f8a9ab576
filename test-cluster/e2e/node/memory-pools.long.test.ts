/** Real TLS sockets against memory pools that are smaller than a single request. */
import { join } from 'node:path'
import { loadClientConfig, readPropertiesFile, securityOf } from '@kavka/client'
import { buildBatch, errorName } from '@kavka/protocol'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { openConnection } from '../../support/client/open-connection.ts'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'
import { secureCluster, securedMetricsOf } from '../../support/process/secure-cluster.ts'

const CLIENTS = 20
const records = buildBatch([{ timestamp: Date.now(), key: null, value: Buffer.alloc(900_000, 'kavka') }])
const topicData = [{ name: 'large', partitionData: [{ index: 0, records }] }]
let cluster: ProcessCluster

afterAll(() => cluster?.dispose())

async function poolMetrics(name: string): Promise<readonly number[]> {
  const text = await securedMetricsOf(cluster, 1)
  return [...text.matchAll(new RegExp(`^kavka_network_memory_pool_${name}\\S* (.+)$`, 'gm'))].map(([, value]) =>
    Number(value),
  )
}

test('all clients are served, and the pools are empty after clients disconnect in mid-request', async () => {
  const properties = { 'queued.max.request.bytes': '100000', 'kavka.queued.max.response.bytes': '100000' }
  cluster = await ProcessCluster.create({ nodes: 1, properties })
  secureCluster(cluster)
  await cluster.startAll()
  const security = securityOf(
    loadClientConfig(readPropertiesFile(join(cluster.directory, 'security/admin.properties'))),
  )
  const client = new ClusterClient(cluster.bootstrap, security)
  await client.createTopic('large', { partitions: 1, replicationFactor: 1 })
  client.close()
  const { host, client: port } = cluster.ports[0]!
  const offsets = await Promise.all(
    Array.from({ length: CLIENTS }, async () => {
      const connection = await openConnection(host, port, 30_000, security)
      const produce = () => connection.requestInVersion('Produce', 9, { acks: -1, timeoutMs: 30_000, topicData })
      const { errorCode, baseOffset } = (await produce()).responses[0]!.partitionResponses[0]!
      expect(errorName(errorCode)).toBe('NONE')
      const partitions = [{ partition: 0, fetchOffset: baseOffset, partitionMaxBytes: 1e7 }]
      const request = { replicaId: -1, maxBytes: 1e7, topics: [{ topic: 'large', partitions }] }
      const { responses } = await connection.requestInVersion('Fetch', 12, request)
      expect(responses[0]!.partitions[0]!.records).toHaveLength(records.length)
      const abandoned = Promise.allSettled([connection.requestInVersion('Fetch', 12, request), produce(), produce()])
      await new Promise((resolve) => setImmediate(resolve))
      connection.close()
      await abandoned
      return baseOffset
    }),
  )
  expect(new Set(offsets).size).toBe(CLIENTS)
  await eventually(async () => String(await poolMetrics('used_bytes')) === '0,0', { what: 'both pools are empty' })
  expect((await poolMetrics('depleted_seconds_total'))[0]).toBeGreaterThan(0)
}, 60_000)
