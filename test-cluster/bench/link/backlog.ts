/** Copies the same backlog with a link and with MirrorMaker 2, each into a new Kavka node. */
import { randomBytes, randomUUID } from 'node:crypto'
import type { KafkaClient } from '@kavka/client'
import { buildBatch } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { MirrorMaker } from '../../compat/connect/mirror-maker.ts'
import { brokerFlags } from '../../support/apache-kafka/kafka-cluster.ts'
import type { KafkaCluster } from '../../support/apache-kafka/kafka-cluster.ts'
import { runCommand } from '../../support/apache-kafka/kafka-tools.ts'
import { eventually } from '../../support/process/eventually.ts'
import { usageOf } from '../process-usage.ts'
import { produceLoad } from '../load/produce-load.ts'
import { createTopic, linkTopic, recordsIn, withTarget } from './linked-target.ts'

/** Startup and most of the JIT compilation happen during this share of the backlog, which is not measured. */
const WARM_UP_SHARE = 1 / 3
const WORKLOADS = {
  none: { bytes: 1.5e9, batchRecords: 64, value: () => randomBytes(1024) },
  lz4: {
    bytes: 0.4e9,
    batchRecords: 256,
    value: () => Buffer.from(`${randomUUID()} ${randomUUID()}`.padEnd(256, ' order')),
  },
} as const

interface Backlog {
  readonly partitions: readonly TopicPartition[]
  readonly records: number
  readonly bytes: number
}

export async function compareOnBacklog(source: KafkaCluster, codec: keyof typeof WORKLOADS): Promise<string> {
  const topic = `backlog-${codec}`
  const backlog = await fill(source.bootstrap, topic, codec)
  const link = await withTarget(1, async (target, client) => {
    await linkTopic(client, source.bootstrap, topic, 1)
    return measureCopy(client, backlog, { Kafka: source.pid(1), Kavka: target.node(1).pid })
  })
  const mirror = await withTarget(1, async (target, client) => {
    const mirrorMaker = new MirrorMaker()
    try {
      await mirrorMaker.start(
        mirrorSettings(topic, codec),
        { old: source.bootstrap, new: target.bootstrap },
        brokerFlags.stock,
      )
      return await measureCopy(client, backlog, {
        Kafka: source.pid(1),
        Kavka: target.node(1).pid,
        MirrorMaker: mirrorMaker.pid,
      })
    } catch (error) {
      throw new Error(`MirrorMaker failed:\n${mirrorMaker.outputTail}`, { cause: error })
    } finally {
      await mirrorMaker.dispose()
    }
  })
  return `Backlog of ${(backlog.bytes / 1e9).toFixed(1)} GB, compression ${codec}\n  link         ${link}\n  MirrorMaker  ${mirror}`
}

async function fill(bootstrap: string, topic: string, compression: keyof typeof WORKLOADS): Promise<Backlog> {
  const { bytes, batchRecords: length, value } = WORKLOADS[compression]
  const batch = buildBatch(
    Array.from({ length }, () => ({ timestamp: Date.now(), key: null, value: value() })),
    { compression },
  )
  const backlog = { partitions: await createTopic(bootstrap, topic, 12), records: 0, bytes: 0 }
  while (backlog.bytes < bytes) {
    const added = await produceLoad({ bootstrap, topic, batch, acks: 1, seconds: 0.2, inFlight: 2 })
    backlog.records += added.records
    backlog.bytes += added.bytes
  }
  // Otherwise the first copy would share the disk with the writeback of the source.
  await runCommand('sync', [])
  return backlog
}

async function measureCopy(
  target: KafkaClient,
  backlog: Backlog,
  pids: Readonly<Record<string, number>>,
): Promise<string> {
  const sampleAt = (share: number) =>
    eventually(
      async () => {
        const records = await recordsIn(target, backlog.partitions)
        if (records < share * backlog.records) return null
        return { records, ms: performance.now(), cpu: Object.values(pids).map((pid) => usageOf(pid).cpuSeconds) }
      },
      { what: 'the backlog is copied', withinMs: 240_000, everyMs: 50 },
    )
  const start = await sampleAt(WARM_UP_SHARE)
  const end = await sampleAt(1)
  const gigabytes = (((end.records - start.records) / backlog.records) * backlog.bytes) / 1e9
  const cpu = Object.keys(pids).map(
    (name, index) => `${name} ${((end.cpu[index]! - start.cpu[index]!) / gigabytes).toFixed(2)}`,
  )
  return `${((gigabytes * 1e6) / (end.ms - start.ms)).toFixed(0)} MB/s; CPU seconds per GB: ${cpu.join(', ')}`
}

/** Tuned for throughput: at-least-once delivery, large batches and socket buffers, and no offset translation. */
function mirrorSettings(topic: string, codec: string): string {
  return [
    'clusters=old,new',
    'old->new.enabled=true',
    `old->new.topics=${topic}`,
    'replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy',
    'plugin.discovery=service_load',
    'tasks.max=2',
    'old.consumer.receive.buffer.bytes=-1',
    'new.producer.send.buffer.bytes=-1',
    'new.producer.batch.size=262144',
    'new.producer.linger.ms=20',
    `new.producer.compression.type=${codec}`,
    ...['emit.heartbeats', 'emit.checkpoints', 'emit.offset-syncs', 'sync.topic.acls'].map(
      (name) => `${name}.enabled=false`,
    ),
    ...['', 'config.storage.', 'offset.storage.', 'status.storage.', 'heartbeats.topic.'].map(
      (prefix) => `${prefix}replication.factor=1`,
    ),
  ].join('\n')
}
