// Runs on the platform under test, in a directory where the package is installed.
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { startNode } from 'kavka'
import { CompressionTypes } from 'kavka/client'
import { startCluster } from 'kavka/testing'
import { Applications } from './applications.mjs'
import { kavka, LocalCluster, logLines } from './local-cluster.mjs'

const CODECS = ['None', 'GZIP', 'Snappy', 'LZ4', 'ZSTD']
const MEDIAN_WRITE_MS_MAX = 250
const WRITE_MS_MAX = 3_000
const STOP_MS_MAX = 10_000
const DEMOTION = /"isDemoted":true/

const { values } = parseArgs({ options: { ports: { type: 'string' }, emulated: { type: 'boolean' } } })
const cluster = new LocalCluster(values.ports.split(','))
const applications = new Applications(cluster.brokers)
const orders = CODECS.map((codec) => codec.repeat(1_000))

async function check(name, work) {
  const startMs = performance.now()
  await work()
  console.log(`✓ ${name} (${((performance.now() - startMs) / 1_000).toFixed(1)} s)`)
}

// The exit handlers stop the child processes.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1))
console.log(`Node.js ${process.versions.node} on ${process.platform} ${process.arch}`)

await check('three nodes start', () => cluster.start())

await check('kavka/client writes and reads with every codec', async () => {
  await applications.create('orders', 'lines', 'counts', 'busy')
  for (const [index, codec] of CODECS.entries())
    await applications.write('orders', orders[index], CompressionTypes[codec])
  await applications.expectValues('orders', orders)
})

await check('kavka/streams counts words', async () => {
  await applications.write('lines', 'pear plum')
  await applications.countWords(['pear 1', 'plum 1'])
})

await check('a busy topic is deleted', () => applications.deleteWhileWriting('busy'))

if (!values.emulated)
  await check('writes stay fast, and no broker is demoted or fenced', async () => {
    const latenciesMs = await applications.writeDuring('busy', () => sleep(10_000))
    const [medianMs, longestMs] = [latenciesMs[latenciesMs.length >> 1], latenciesMs.at(-1)]
    console.log(`  ${latenciesMs.length} writes: median ${medianMs} ms, longest ${longestMs} ms`)
    assert.deepEqual(logLines('data', /"event":"broker-(degraded|fenced)"/), [])
    assert(medianMs <= MEDIAN_WRITE_MS_MAX && longestMs <= WRITE_MS_MAX, 'Writes are too slow')
  })

await check('a second node cannot use a log directory', () =>
  assert.rejects(startNode({ data: resolve('data/node-1') }), /is in use by/),
)

await check('a killed node restarts with its console, schema registry and REST Proxy', async () => {
  cluster.kill(3)
  orders.push('without node 3')
  await applications.write('orders', orders.at(-1))
  await cluster.restartAsPrinted()
  for (const path of ['/api/v1/topics', '/schemas/types', '/v3/clusters']) {
    const response = await fetch(cluster.httpUrl(3) + path)
    assert.equal(response.status, 200, await response.text())
  }
})

await check('records and stream state survive a crash of all nodes', async () => {
  await cluster.crash()
  await cluster.start()
  await applications.expectValues('orders', orders)
  await applications.write('lines', 'pear')
  await applications.countWords(['pear 1', 'plum 1', 'pear 2'])
  if (!values.emulated) assert.deepEqual(logLines('data', DEMOTION), [])
})

await check('the cluster stops', async () => {
  const startMs = performance.now()
  await cluster.stop()
  assert(values.emulated || performance.now() - startMs <= STOP_MS_MAX, 'The shutdown is too slow')
})

await check('an embedded node keeps its records after a controlled shutdown', async () => {
  const data = resolve('embedded')
  const first = await startNode({ data })
  await new Applications(first.bootstrap).write('orders', 'kept')
  await first.stop()
  assert(existsSync('embedded/.kafka_cleanshutdown'))
  const second = await startNode({ data })
  await new Applications(second.bootstrap).expectValues('orders', ['kept'])
  await second.stop()
})

await check('kavka/testing serves a client', async () => {
  const inProcess = await startCluster({ nodes: 3 })
  const client = new Applications(inProcess.bootstrap)
  await client.write('orders', 'in memory')
  await client.expectValues('orders', ['in memory'])
  await inProcess.stop()
})

if (!values.emulated)
  await check('kavka chaos passes without a demotion', async () => {
    // A paused node would be demoted for a good reason. Windows has no signal for a restart.
    const faults = process.platform === 'win32' ? 'kill' : 'kill,restart'
    const chaos = kavka('chaos', '--faults', faults, '--duration', '15s', '--seed', '1')
    assert.equal(await chaos.exited, 0, chaos.output)
    assert.deepEqual(logLines('kavka-chaos-report', DEMOTION), [])
  })
