/**
 * Measures cluster links whose source is one Apache Kafka broker. Needs Java, Maven and 5 GB of disk space.
 * Usage: `npm run bench -- link [plain] [lz4] [lag] [promote]`. The default is all parts.
 */
import assert from 'node:assert/strict'
import { loadavg } from 'node:os'
import { brokerFlags, KafkaCluster } from '../../support/apache-kafka/kafka-cluster.ts'
import { compareOnBacklog } from './backlog.ts'
import { DISTANT_LISTENER, measureDistantLag } from './distant-lag.ts'
import { measureWritePause } from './write-pause.ts'

const parts: Readonly<Record<string, (source: KafkaCluster) => Promise<string>>> = {
  plain: (source) => compareOnBacklog(source, 'none'),
  lz4: (source) => compareOnBacklog(source, 'lz4'),
  lag: measureDistantLag,
  promote: measureWritePause,
}
const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(parts)
for (const name of names) assert.ok(name in parts, `Unknown part "${name}". Use ${Object.keys(parts).join(', ')}.`)

console.log(`Load average before the run: ${loadavg()[0]!.toFixed(1)}`)
const kafka = await KafkaCluster.start({ nodes: 1, flags: brokerFlags.stock, proxiedListeners: [DISTANT_LISTENER] })
try {
  for (const name of names) console.log(`${await parts[name]!(kafka)}\n  load average ${loadavg()[0]!.toFixed(1)}`)
} finally {
  await kafka.dispose()
}
