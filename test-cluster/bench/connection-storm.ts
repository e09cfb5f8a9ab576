// `npm run bench -- connections [--connections N --secured --memory-mb N --kavka PATH]`: opens all connections to one
// of three nodes at once. Each connection requests metadata. `--secured` uses TLS and SASL/SCRAM.
import { join } from 'node:path'
import { setImmediate as nextTick } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import type { BrokerConnection } from '@kavka/client'
import { openConnection } from '../support/client/open-connection.ts'
import { ProcessCluster } from '../support/process/process-cluster.ts'
import { secureCluster } from '../support/process/secure-cluster.ts'
import { CappedRun, cappedRunOptions } from './capped-run.ts'
import { EstablishedClient, securityFrom } from './established-client.ts'
import { usageOf } from './process-usage.ts'

const SETUP_TIMEOUT_MS = 60_000
/** Starting thousands of TLS handshakes in one tick would silence this process for many seconds, like a flood. */
const TLS_ATTEMPTS_PER_TICK = 100
const { values } = parseArgs({
  options: {
    ...cappedRunOptions,
    'memory-mb': { type: 'string', default: '768' },
    connections: { type: 'string', default: '5000' },
    secured: { type: 'boolean', default: false },
  },
})

const cluster = await ProcessCluster.create()
if (values.secured) secureCluster(cluster)
const propertiesFile = values.secured ? join(cluster.directory, 'security/admin.properties') : null
const security = securityFrom(propertiesFile)
const { host, client: port } = cluster.ports[0]!
const run = new CappedRun(cluster, values)
const connections: BrokerConnection[] = []
const failures: string[] = []

async function arrive(): Promise<void> {
  try {
    const connection = await openConnection(host, port, SETUP_TIMEOUT_MS, security)
    connections.push(connection)
    await connection.request('Metadata', { topics: null })
  } catch (error) {
    failures.push((error as Error).message)
  }
}

try {
  await run.start()
  const established = await EstablishedClient.connect({ host, port, propertiesFile })
  await run.begin(`${values.connections} connections${values.secured ? ' with TLS and SASL' : ''}`)
  await run.measure('connect', async () => {
    const before = usageOf(cluster.node(1).pid).cpuSeconds
    const arrivals: Promise<void>[] = []
    while (arrivals.length < Number(values.connections))
      if (arrivals.push(arrive()) % TLS_ATTEMPTS_PER_TICK === 0 && values.secured) await nextTick()
    await Promise.all(arrivals)
    const slowestMs = await established.takeSlowestMs()
    const cpuSeconds = (usageOf(cluster.node(1).pid).cpuSeconds - before).toFixed(1)
    return `${failures.length} failed; ${cpuSeconds} CPU s on the node; slowest request of an established client ${slowestMs} ms`
  })
  await run.measure('disconnect', async () => connections.forEach((connection) => connection.close()))
  await established.close()
  if (failures.length > 0) throw new Error(`a connection failed: ${failures[0]}`)
} finally {
  for (const connection of connections) connection.close()
  await cluster.dispose()
}
