// Replays recorded sessions with Kavka's tools and prints the differences. Usage: `node
// test-cluster/compat/tools/compare.ts [--brief] [--bootstrap HOST:PORT,…] [NAME …]`
import { parseArgs } from 'node:util'
import { startKafkaLikeCluster } from '../../support/process/kafka-like-cluster.ts'
import type { ProcessCluster } from '../../support/process/process-cluster.ts'
import { differencesIn } from './differences.ts'
import { propertiesOf, sessions } from './sessions.ts'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { bootstrap: { type: 'string' }, brief: { type: 'boolean', default: false } },
})
const chosen = sessions().filter(
  ({ name }) => positionals.length === 0 || positionals.some((word) => name.includes(word)),
)
const clusters = new Map<string, ProcessCluster>()
try {
  for (const session of chosen) {
    const { cluster } = session
    if (cluster !== 'none' && values.bootstrap === undefined && !clusters.has(cluster)) {
      clusters.set(cluster, await startKafkaLikeCluster({ properties: propertiesOf[cluster] }))
    }
    const differences = await differencesIn(session, values.bootstrap ?? clusters.get(cluster)?.bootstrap)
    console.log(`${session.name}: ${differences.length === 0 ? 'the same' : `${differences.length} differ`}`)
    for (const { command, kafka, kavka } of differences)
      console.log(values.brief ? `$ ${command}` : `$ ${command}\n--- Kafka\n${kafka}--- Kavka\n${kavka}`)
    process.exitCode = differences.length === 0 ? process.exitCode : 1
  }
} finally {
  for (const cluster of clusters.values()) await cluster.dispose()
}
