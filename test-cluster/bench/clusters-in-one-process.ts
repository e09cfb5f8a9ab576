/** The part of `npm run bench -- testing` that needs a fresh process, in which the package has not been loaded yet. */
import { createRequire } from 'node:module'
import { join } from 'node:path'
import type { startCluster as StartCluster } from '@kavka/kavka/testing'

export interface ClusterFigures {
  readonly name: string
  readonly ms: number
  readonly cpuMs: number
  readonly heapMb: number
}

const CROWD = 50
/** After this many clusters, V8 has optimized the common code paths. */
const CLUSTERS_BEFORE = 10
const found: ClusterFigures[] = []
/** Loads the package by name, as users do. */
const fromPackage = createRequire(join(import.meta.dirname, '../../package.json'))

async function measure<Result>(name: string, each: number, work: () => Result | Promise<Result>): Promise<Result> {
  globalThis.gc!()
  const [startedMs, cpu, heap] = [performance.now(), process.cpuUsage(), process.memoryUsage().heapUsed]
  const result = await work()
  const [ms, { user, system }] = [performance.now() - startedMs, process.cpuUsage(cpu)]
  globalThis.gc!()
  found.push({
    name,
    ms: ms / each,
    cpuMs: (user + system) / 1_000 / each,
    heapMb: (process.memoryUsage().heapUsed - heap) / 2 ** 20 / each,
  })
  return result
}

// Preload a client. Every real test has one, and it loads the network and crypto modules of Node.js.
fromPackage('kafkajs')
const { startCluster } = await measure(
  'import of kavka/testing',
  1,
  () => fromPackage('kavka/testing') as { readonly startCluster: typeof StartCluster },
)
if (process.argv[2] === 'in-turn') {
  for (const nodes of [3, 1]) {
    const first = await measure(nodes === 3 ? 'first cluster, 3 nodes' : 'second cluster, 1 node', 1, () =>
      startCluster({ nodes }),
    )
    if (nodes === 3) {
      await measure('first topic and first record', 1, async () => {
        await first.createTopic('orders')
        await first.produce('orders', 'one')
      })
    }
    await first.stop()
  }
  for (let i = 0; i < CLUSTERS_BEFORE; i++) await (await startCluster({ nodes: 3 })).stop()
  for (const nodes of [3, 1])
    await (
      await measure(`a later cluster, ${nodes} node${nodes === 1 ? '' : 's'}`, 1, () => startCluster({ nodes }))
    ).stop()
} else {
  found.length = 0
  const clusters = await measure(`${CROWD} clusters of 3 nodes, side by side`, CROWD, () =>
    Promise.all(
      Array.from({ length: CROWD }, async () => {
        const cluster = await startCluster({ nodes: 3 })
        await cluster.createTopic('orders')
        await cluster.produce('orders', 'one')
        return cluster
      }),
    ),
  )
  await Promise.all(clusters.map((cluster) => cluster.stop()))
}
process.stdout.write(JSON.stringify(found))
