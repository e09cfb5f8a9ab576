import assert from 'node:assert/strict'
import { throwUnlessNone } from '@kavka/client'
import { counted, scaled } from '../feature.ts'
import type { ClusterFeature, FeatureBench, Timing } from '../feature.ts'
import { until } from '../filled-log.ts'
import { repeated, timed } from '../stopwatch.ts'

const TOPIC_RESOURCE = 2
const TOPICS = 100
const PARTITIONS_PER_TOPIC = 100

/** It has its own node, because deleting its partitions would take longer than measuring them. */
export const admin: ClusterFeature = {
  name: 'admin',
  title: 'Metadata and admin requests on one node with 10,000 partitions',
  cluster: { phase: 'own', nodes: 1 },
  async measure(bench) {
    const all = Array.from({ length: scaled(bench, TOPICS) }, (_, index) => `admin-${index}`)
    const creation = await timed(bench, async () => {
      const connection = await bench.client.anyConnection()
      for (const name of all) {
        const request = {
          topics: [{ name, numPartitions: PARTITIONS_PER_TOPIC, replicationFactor: 1 }],
          timeoutMs: 60_000,
        }
        const { topics } = await connection.requestInVersion('CreateTopics', 7, request)
        throwUnlessNone(topics[0]!.errorCode, topics[0]!.errorMessage)
      }
      for (const topic of all) await until(`${topic} is served`, async () => (await listEnds(bench, [topic])) > 0)
      return all.length
    })
    const timings: Timing[] = [{ job: `Create a topic with ${PARTITIONS_PER_TOPIC} partitions`, ...creation }]
    for (const [api, request] of Object.entries(requests)) {
      for (const [count, names] of [
        [1, all.slice(0, 1)],
        [TOPICS, all],
      ] as const) {
        const input = `${counted(count, 'topic')} with ${counted(count * PARTITIONS_PER_TOPIC, 'partition')}`
        timings.push({ job: `${api}, ${input}`, ...(await repeated(bench, () => request(bench, names))) })
      }
    }
    return timings
  },
}

type Request = (bench: FeatureBench, names: readonly string[]) => Promise<1>

const listEnds: Request = async ({ client }, names) => {
  const partitions = Array.from({ length: PARTITIONS_PER_TOPIC }, (_, partitionIndex) => ({
    partitionIndex,
    timestamp: -1,
  }))
  const request = { replicaId: -1, topics: names.map((name) => ({ name, partitions })) }
  const { topics } = await (await client.anyConnection()).requestInVersion('ListOffsets', 7, request)
  const ends = topics.flatMap((topic) => topic.partitions).filter(({ offset }) => offset === 0)
  assert.equal(ends.length, names.length * PARTITIONS_PER_TOPIC)
  return 1
}

let retentionMs = 1e9

const requests: Readonly<Record<string, Request>> = {
  async Metadata({ client }, names) {
    const { topics } = await client.metadata(names)
    assert.equal(
      topics.reduce((sum, { partitions }) => sum + partitions.length, 0),
      names.length * PARTITIONS_PER_TOPIC,
    )
    return 1
  },
  ListOffsets: listEnds,
  async DescribeConfigs({ client }, names) {
    const resources = names.map((resourceName) => ({
      resourceType: TOPIC_RESOURCE,
      resourceName,
      configurationKeys: null,
    }))
    const { results } = await (await client.anyConnection()).requestInVersion('DescribeConfigs', 4, { resources })
    assert.equal(results.filter(({ configs }) => configs.length > 0).length, names.length)
    return 1
  },
  // The broker applies a change after its response, so this is last.
  async IncrementalAlterConfigs({ client }, names) {
    const configs = [{ name: 'retention.ms', configOperation: 0, value: String(retentionMs++) }]
    const resources = names.map((resourceName) => ({ resourceType: TOPIC_RESOURCE, resourceName, configs }))
    const { responses } = await (
      await client.anyConnection()
    ).requestInVersion('IncrementalAlterConfigs', 1, { resources })
    assert.equal(responses.length, names.length)
    for (const { errorCode, errorMessage } of responses) throwUnlessNone(errorCode, errorMessage)
    return 1
  },
}
