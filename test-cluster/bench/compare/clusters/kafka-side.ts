import { spawnSync } from 'node:child_process'
import { existsSync, renameSync } from 'node:fs'
import { KafkaCluster, brokerFlags } from '../../../support/apache-kafka/kafka-cluster.ts'
import { kafkaCache } from '../../../support/apache-kafka/kafka-tools.ts'
import type { ProcessClusterOptions } from '../../../support/process/process-cluster.ts'
import type { ComparedCluster } from './compared-cluster.ts'
import { untilClusterReady } from './whole-cluster.ts'

export interface SideOptions extends Pick<ProcessClusterOptions, 'hosts' | 'launching'> {
  readonly nodes: number
  readonly properties: Readonly<Record<string, string>>
}

/** Restores Kafka's default, which the test clusters reduce. */
const stockProperties = { 'log.cleaner.dedupe.buffer.size': '134217728' }

/** Apache Kafka with the flags of its own start script. */
export async function stockKafka({ properties, ...options }: SideOptions): Promise<ComparedCluster> {
  return asCompared(
    'kafka',
    await KafkaCluster.create({
      ...options,
      properties: { ...stockProperties, ...properties },
      flags: brokerFlags.stock,
    }),
  )
}

/** Apache Kafka tuned for startup time: serial GC, C1 compiler only, and a class data sharing archive (JEP 350). */
export async function quickStartKafka(options: SideOptions): Promise<ComparedCluster> {
  const flags = [...brokerFlags.quickStart, '-Xshare:auto', `-XX:SharedArchiveFile=${await classArchive()}`]
  return asCompared('kafka-quick-start', await KafkaCluster.create({ ...options, flags }))
}

/** Returns the class data sharing archive. It is created once, by starting a broker and stopping it gracefully. */
async function classArchive(): Promise<string> {
  const file = `${kafkaCache}quick-start-${javaVersion()}.jsa`
  if (existsSync(file)) return file
  const cluster = asCompared(
    'kafka-quick-start',
    await KafkaCluster.create({ nodes: 1, flags: [...brokerFlags.quickStart, `-XX:ArchiveClassesAtExit=${file}.tmp`] }),
  )
  try {
    cluster.launch(1)
    await untilClusterReady(cluster)
    await cluster.end(1, 'SIGTERM')
    renameSync(`${file}.tmp`, file)
  } finally {
    await cluster.dispose()
  }
  return file
}

/** Returns a version such as "17.0.15". An archive is valid for only one JVM build. */
export function javaVersion(): string {
  const { stderr } = spawnSync('java', ['-XshowSettings:properties', '-version'], { encoding: 'utf8' })
  return /java\.version = (\S+)/.exec(stderr)?.[1] ?? 'unknown'
}

function asCompared(side: ComparedCluster['side'], cluster: KafkaCluster): ComparedCluster {
  return {
    side,
    bootstrap: cluster.bootstrap,
    nodeIds: cluster.nodeIds,
    launch: (nodeId) => cluster.launch(nodeId),
    end: (nodeId, signal) => cluster.end(nodeId, signal),
    isRunning: (nodeId) => cluster.isRunning(nodeId),
    pid: (nodeId) => cluster.pid(nodeId),
    dataDirectory: (nodeId) => cluster.dataDirectory(nodeId),
    log: (nodeId) => cluster.log(nodeId),
    dispose: () => cluster.dispose(),
  }
}
