import { readdirSync } from 'node:fs'
import { KafkaClient, readPropertiesFile, throwUnlessNone } from '@kavka/client'
import { listTrash, purgeTopic } from '@kavka/operations'
import { eventually } from '../../support/process/eventually.ts'
import { isKavka } from './clusters/compared-cluster.ts'
import type { ComparedCluster } from './clusters/compared-cluster.ts'
import { firstWrites } from './load/first-writes.ts'
import type { Bench } from './measurement.ts'

/**
 * A new leader may not be ready yet, so topics with up to this many partitions are probed with one record per
 * partition.
 */
const WRITTEN_PARTITIONS_MAX = 200
const REMOVAL_MS_MAX = 120_000

export interface ComparedTopicOptions {
  readonly partitions: number
  readonly replicationFactor?: number
}

/**
 * Creates a topic for one measurement, with the same settings on both sides. Resolves to its name once it is writable.
 */
export async function comparedTopic(bench: Bench, name: string, options: ComparedTopicOptions): Promise<string> {
  const { partitions, replicationFactor = 3 } = options
  const topic = `${name}${bench.syncsTopics ? '-synced' : ''}-${bench.round}`
  bench.topics.push(topic)
  await bench.client.createTopic(topic, {
    partitions,
    replicationFactor,
    configs: {
      'min.insync.replicas': String(Math.min(2, replicationFactor)),
      ...(bench.syncsTopics && { 'flush.messages': '1' }),
    },
  })
  if (partitions <= WRITTEN_PARTITIONS_MAX) await firstWrites(bench, topic, partitions)
  return topic
}

/**
 * Deletes the topics of a finished measurement and waits until their files are gone, so that deletion does not affect
 * the next one.
 */
export async function removeTopics({ cluster, client, topics }: Bench): Promise<void> {
  const names = topics.splice(0)
  if (names.length === 0) return
  await client.deleteTopics(names)
  if (isKavka(cluster.side)) await purgeTrash(cluster)
  const running = cluster.nodeIds.filter((nodeId) => cluster.isRunning(nodeId))
  await eventually(
    () => running.every((nodeId) => !readdirSync(cluster.dataDirectory(nodeId)).some((entry) => isOf(entry, names))),
    { what: `the files of ${names.join(', ')} are gone`, withinMs: REMOVAL_MS_MAX, everyMs: 200 },
  )
}

/** Kavka keeps the files of deleted topics in its trash, and the comparison deletes gigabytes. */
async function purgeTrash({ bootstrap, clientFile }: ComparedCluster): Promise<void> {
  const client = new KafkaClient(
    clientFile === undefined ? { 'bootstrap.servers': bootstrap } : readPropertiesFile(clientFile),
  )
  try {
    for (const { topicId } of (await listTrash(client)).topics) {
      const { errorCode, errorMessage } = await purgeTopic(client, topicId)
      throwUnlessNone(errorCode, errorMessage)
    }
  } finally {
    client.close()
  }
}

/** Matches `topic-0` and directories pending deletion, `topic-0.<id>-delete`. */
function isOf(entry: string, topics: readonly string[]): boolean {
  return topics.some((topic) => entry.startsWith(`${topic}-`) && /^\d+(\.|$)/.test(entry.slice(topic.length + 1)))
}

/**
 * The only setting that differs from the defaults. Segments are deleted promptly rather than during a later
 * measurement.
 */
export const comparedProperties: Readonly<Record<string, string>> = { 'log.segment.delete.delay.ms': '500' }
