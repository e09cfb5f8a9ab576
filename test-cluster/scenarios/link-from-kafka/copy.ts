/** Faults during the copy, and the comparison of both clusters. */
import assert from 'node:assert/strict'
import { deleteTopics, offsetsAt, OffsetTime, throwFirstError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import type { Migration } from './migration.ts'
import { dump, write } from './records.ts'
import type { DumpedRecord } from './records.ts'

/** Kills a topic's leader on both sides while the link lags, and restarts both after the failover. */
export async function killLeaders(migration: Migration, topic: string): Promise<void> {
  const { source, target, sourceClient, targetClient } = migration
  const leaderIn = async (client: KafkaClient) => (await client.refresh([topic])).topics[0]!.partitions[0]!.leaderId
  await migration.until('the link is copying a backlog', async () => {
    const { lagRecords, bytesPerSecond } = await migration.status()
    return (lagRecords ?? 0) > 0 && bytesPerSecond > 0
  })
  const sourceId = await leaderIn(sourceClient)
  const node = target.node(await leaderIn(targetClient))
  await Promise.all([source.end(sourceId, 'SIGKILL'), node.signal('SIGKILL')])
  await migration.until(
    'Kafka has fenced the killed broker',
    async () => (await sourceClient.refresh()).brokers.length === 2,
  )
  source.launch(sourceId)
  node.launch()
  for (const client of [sourceClient, targetClient])
    await migration.until('all replicas are in sync', async () =>
      (await client.refresh('all')).topics.every(({ partitions }) =>
        partitions.every(({ isrNodes, replicaNodes }) => isrNodes.length === replicaNodes.length),
      ),
    )
}

/** Recreates a topic with more records than before, so that the link's next offset is still valid. */
export async function recreateTopic(migration: Migration): Promise<void> {
  const topic = 'recreated'
  const create = async (from: number) => {
    await migration.until('Kafka creates the topic', () => migration.createTopic(topic, 3).then(() => true))
    await write(migration.source.bootstrap, { topic, mode: 'idempotent', from, to: 2 * from })
  }
  await create(100)
  for (const isPaused of [true, false]) {
    await caughtUp(migration)
    const before = await dump(migration.target.bootstrap, [topic])
    if (isPaused) await migration.link('pause old')
    throwFirstError(await deleteTopics(migration.sourceClient, [topic]))
    await create(2 * before.length)
    if (isPaused) await migration.link('resume old')
    await migration.until('all partitions of the recreated topic have stopped', async () =>
      (await migration.status()).topics
        .find(({ name }) => name === topic)!
        .partitions.every(({ stop }) => stop?.choices.includes('recopy')),
    )
    assert.deepEqual(await dump(migration.target.bootstrap, [topic]), before)
    await migration.link(`resolve old recopy --topic ${topic} --yes`)
  }
}

/** Compares the end offsets itself instead of trusting the link's status. Returns the linked topics. */
export async function caughtUp(migration: Migration): Promise<readonly string[]> {
  const { sourceClient, targetClient } = migration
  const topics = (await sourceClient.refresh('all')).topics.filter(({ name }) => !/^(__|reference)/.test(name!))
  const ids = topics.flatMap(({ name, partitions }) => partitions.map((_, partition) => ({ topic: name!, partition })))
  const endsIn = (client: KafkaClient) => offsetsAt(client, ids, OffsetTime.LATEST)
  return migration.until('the link has caught up', async () => {
    const [expected, actual] = await Promise.all([endsIn(sourceClient), endsIn(targetClient)])
    assert.deepEqual(
      ids.filter((_, index) => actual[index] !== expected[index]),
      [],
    )
    return topics.map(({ name }) => name!)
  })
}

export async function compareClusters(migration: Migration): Promise<void> {
  const { source, target } = migration
  const both = (topics: readonly string[], isolation?: string) =>
    Promise.all([dump(target.bootstrap, topics, isolation), dump(source.bootstrap, topics, isolation)])
  // Each side removes records from the omitted topics at its own time.
  const topics = (await caughtUp(migration)).filter((name) => name !== 'compacting' && !name.endsWith('-repartition'))
  for (const isolation of ['read_committed', 'read_uncommitted']) {
    const [actual, expected] = await both(topics, isolation)
    for (const [index, record] of expected.entries()) assert.deepEqual(actual[index], record)
    assert.equal(actual.length, expected.length)
    assert.equal(
      actual.some(({ value }) => value?.startsWith('aborted')),
      isolation === 'read_uncommitted',
    )
  }
  const [actual, expected] = (await both(['compacting'])).map(latestByKey)
  assert.deepEqual(actual, expected)
  await migration.link('verify old')
}

function latestByKey(records: readonly DumpedRecord[]): ReadonlyMap<string, DumpedRecord> {
  return new Map(records.map((record) => [record.key, record]))
}
