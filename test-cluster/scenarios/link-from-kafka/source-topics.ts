/** The topics that are hard to copy. Each function checks that Kafka really holds what it is meant to. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { alterReassignments, deleteRecords, electLeaders } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { batchesIn, ConfigResourceType } from '@kavka/protocol'
import type { ZooKeeper } from '../../support/apache-kafka/zookeeper.ts'
import { eventually } from '../../support/process/eventually.ts'
import type { Migration } from './migration.ts'
import { dump, write } from './records.ts'

export const HIGH_EPOCH = 100
const EPOCHS = { topic: 'epochs', partition: 0 }
const EAGER_COMPACTION = { 'cleanup.policy': 'compact', 'segment.ms': '500', 'min.cleanable.dirty.ratio': '0' }

/** `compacted` is fully compacted before the copy. `compacting` is written and compacted during the copy. */
export async function createCompactedTopics(migration: Migration): Promise<void> {
  const { bootstrap } = migration.source
  const topics = ['compacted', 'compacting']
  for (const topic of topics) await migration.createTopic(topic, 1, EAGER_COMPACTION)
  const history = { mode: 'transactional', codec: 'lz4', hasTombstones: true } as const
  await write(bootstrap, ...topics.map((topic) => ({ ...history, topic, from: 0, to: 400, keys: 250 })))
  await write(bootstrap, { ...history, topic: 'compacted', from: 400, to: 500 })
  let next = 1000
  await migration.until('Kafka has removed all overwritten and aborted records', async () => {
    // A record with a new key rolls the active segment.
    await write(bootstrap, { topic: 'compacted', mode: 'idempotent', from: next, to: ++next, keys: 1e6 })
    return (await dump(bootstrap, ['compacted'], 'read_uncommitted')).length === 250 + next - 1000
  })
}

/** This topic keeps a throttled link busy. Its log starts inside a batch. */
export async function createBulkTopic(migration: Migration): Promise<void> {
  await migration.createTopic('bulk', 3, { 'message.timestamp.type': 'LogAppendTime' })
  await write(migration.source.bootstrap, { topic: 'bulk', mode: 'idempotent', from: 0, to: 6000, valueBytes: 5000 })
  await deleteRecords(
    migration.sourceClient,
    [0, 1, 2].map((partition) => ({ topic: 'bulk', partition, beforeOffset: 31 })),
  )
}

export async function createHighEpochTopic(migration: Migration): Promise<void> {
  const { source, sourceClient, zooKeeper } = migration
  const { topic } = EPOCHS
  await migration.createTopic(topic, 1)
  await write(source.bootstrap, { topic, mode: 'idempotent', from: 0, to: 100 })
  await (zooKeeper === null ? electRepeatedly(sourceClient) : setEpochInZooKeeper(sourceClient, zooKeeper))
  await write(source.bootstrap, { topic, mode: 'idempotent', codec: 'zstd', from: 100, to: 200 })
}

async function electRepeatedly(client: KafkaClient): Promise<void> {
  await eventually(
    async () => {
      const { leaderEpoch, replicaNodes } = await epochsPartition(client)
      await alterReassignments(client, [{ ...EPOCHS, replicas: replicaNodes.toReversed() }])
      await electLeaders(client, 'PREFERRED', [EPOCHS])
      return leaderEpoch >= HIGH_EPOCH
    },
    { what: 'the leader epoch is high', withinMs: 120_000 },
  )
}

/**
 * The first reassignment elects a leader, for which the controller reads the epoch from ZooKeeper. The last one raises
 * the epoch without an election, after which Kafka 2.1 reports a stale epoch in its metadata (KAFKA-9212).
 */
async function setEpochInZooKeeper(client: KafkaClient, zooKeeper: ZooKeeper): Promise<void> {
  const { leaderId: leader, replicaNodes: isr } = await epochsPartition(client)
  const state = { version: 1, controller_epoch: 1, leader, leader_epoch: 5_000_000, isr }
  await zooKeeper.write('set', '/brokers/topics/epochs/partitions/0/state', state)
  const others = isr.filter((id) => id !== leader)
  for (const replicas of [others, [...others, leader], [others[0], leader, others[1]]]) {
    const plan = { version: 1, partitions: [{ ...EPOCHS, replicas }] }
    // The node exists until the previous reassignment is complete.
    await eventually(() => zooKeeper.write('create', '/admin/reassign_partitions', plan).then(() => true), {
      what: 'the reassignment starts',
    })
  }
  assert.ok((await epochsPartition(client)).leaderEpoch > state.leader_epoch)
}

async function epochsPartition(client: KafkaClient) {
  return (await client.refresh([EPOCHS.topic])).topics[0]!.partitions[0]!
}

/** `upgraded` has all three formats. `old-format` stays in format v1, which has no leader epochs. */
export async function createOldFormatTopics(migration: Migration): Promise<void> {
  const { source, sourceClient } = migration
  const name = 'message.format.version'
  await migration.createTopic('old-format', 1, { [name]: '0.10.2', 'message.timestamp.type': 'LogAppendTime' })
  await migration.createTopic('upgraded', 1, { [name]: '0.9.0' })
  for (const value of ['0.9.0', '0.10.2', '2.1']) {
    const resource = { resourceType: ConfigResourceType.TOPIC, resourceName: 'upgraded', configs: [{ name, value }] }
    await sourceClient.toAnyBroker('AlterConfigs', { resources: [resource] })
    const writes = ['none', 'gzip', 'snappy', 'lz4'].flatMap((codec) =>
      ['old-format', 'upgraded'].map(
        (topic) => ({ topic, mode: 'old-format', codec, from: 0, to: 60, valueBytes: 100 }) as const,
      ),
    )
    await write(source.bootstrap, ...writes)
  }
  const segment = readFileSync(join(source.dataDirectory(1), 'upgraded-0', `${'0'.repeat(20)}.log`))
  assert.deepEqual(
    new Set(Array.from(batchesIn(segment), (step) => step.kind === 'complete' && step.magic)),
    new Set([0, 1, 2]),
  )
}
