// `npm run bench -- idle [--connections N] [--secured]`: measures the cost of idle connections on one node, and the
// latency for a new client.
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { loadClientConfig, readPropertiesFile, securityOf, UNSECURED } from '@kavka/client'
import type { BrokerConnection } from '@kavka/client'
import { openConnection } from '../support/client/open-connection.ts'
import { ProcessCluster } from '../support/process/process-cluster.ts'
import { secureCluster } from '../support/process/secure-cluster.ts'
import { usageOf } from './process-usage.ts'

const OPENING_AT_ONCE = 50
const WARMUP_CONNECTIONS = 500
/** Long enough for an idle node to run garbage collection. */
const SETTLE_MS = 15_000
const NEWCOMERS = 100
const { values } = parseArgs({
  options: { connections: { type: 'string', default: '10000' }, secured: { type: 'boolean', default: false } },
})

const cluster = await ProcessCluster.create({ nodes: 1 })
if (values.secured) secureCluster(cluster)
const security = values.secured
  ? securityOf(loadClientConfig(readPropertiesFile(join(cluster.directory, 'security/admin.properties'))))
  : UNSECURED
const open = (): Promise<BrokerConnection> =>
  openConnection(cluster.ports[0]!.host, cluster.ports[0]!.client, 60_000, security)

async function opened(count: number): Promise<readonly BrokerConnection[]> {
  const connections: BrokerConnection[] = []
  while (connections.length < count)
    connections.push(
      ...(await Promise.all(Array.from({ length: Math.min(OPENING_AT_ONCE, count - connections.length) }, open))),
    )
  return connections
}

async function settledMegabytes(): Promise<number> {
  await sleep(SETTLE_MS)
  return usageOf(cluster.node(1).pid).rssMegabytes
}

/** Measures the time from connecting until the first response. */
async function newcomerMs(): Promise<number> {
  const startedMs = performance.now()
  const connection = await open()
  await connection.request('Metadata', { topics: null })
  connection.close()
  return performance.now() - startedMs
}

async function medianNewcomerMs(): Promise<string> {
  const times: number[] = []
  for (let index = 0; index < NEWCOMERS; index++) times.push(await newcomerMs())
  return times.toSorted((one, other) => one - other)[NEWCOMERS / 2]!.toFixed(1)
}

try {
  await cluster.startAll()
  for (const connection of await opened(WARMUP_CONNECTIONS)) connection.close()
  const [emptyMegabytes, emptyMs] = [await settledMegabytes(), await medianNewcomerMs()]
  const idle = await opened(Number(values.connections))
  const fullMegabytes = await settledMegabytes()
  console.log(
    `${idle.length} idle connections${values.secured ? ' with TLS and a login' : ''}: ${(((fullMegabytes - emptyMegabytes) * 1_000) / idle.length).toFixed(1)} kB each`,
  )
  console.log(
    `a new client receives its first response after ${await medianNewcomerMs()} ms, and after ${emptyMs} ms on an empty node`,
  )
  for (const connection of idle) connection.close()
} finally {
  await cluster.dispose()
}
