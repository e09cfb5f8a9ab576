// Records the transcripts by running the sessions with Apache Kafka's tools, against Apache Kafka where a cluster is
// needed. Usage: `node test-cluster/compat/tools/record.ts [--bootstrap HOST:PORT,…] [NAME …]`
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { KafkaCluster } from '../../support/apache-kafka/kafka-cluster.ts'
import { kafkaVersion, RECORDED_KAFKA_VERSION } from '../../support/apache-kafka/kafka-tools.ts'
import type { KafkaTool } from '../../support/apache-kafka/kafka-tools.ts'
import { ToolHost } from '../../support/apache-kafka/tool-host.ts'
import { KAFKA_4_4_SESSIONS, propertiesOf, sessions } from './sessions.ts'
import { formatTranscript, parseTranscript, replay } from './transcript.ts'

const { values, positionals: words } = parseArgs({ allowPositionals: true, options: { bootstrap: { type: 'string' } } })
const chosen = sessions().filter(({ name }) => words.length === 0 || words.some((word) => name.includes(word)))
const host = new ToolHost()
const directory = mkdtempSync(join(tmpdir(), 'kafka-tools-'))
const clusters = new Map<string, KafkaCluster>()
try {
  for (const { name, file, cluster } of chosen) {
    if (kafkaVersion === RECORDED_KAFKA_VERSION && KAFKA_4_4_SESSIONS.includes(name)) {
      console.log(`${name}: skipped; record it with KAFKA_VERSION=4.4.0`)
      continue
    }
    if (cluster !== 'none' && values.bootstrap === undefined && !clusters.has(cluster)) {
      clusters.set(cluster, await KafkaCluster.start({ properties: propertiesOf[cluster] }))
    }
    const bootstrap = values.bootstrap ?? clusters.get(cluster)?.bootstrap
    const parts = parseTranscript(readFileSync(file, 'utf8'))
    const recorded = await replay(parts, (tool, args, input) => host.run(tool as KafkaTool, args, input), {
      directory,
      ...(bootstrap === undefined ? {} : { bootstrap }),
    })
    writeFileSync(file, formatTranscript(recorded))
    console.log(`${name}: ${recorded.filter((part) => typeof part !== 'string').length} commands`)
  }
} finally {
  host.dispose()
  for (const cluster of clusters.values()) await cluster.dispose()
  rmSync(directory, { recursive: true, force: true })
}
