/** Gathers the evidence for `diagnoseCluster`. */
import type { KafkaClient } from '@kavka/client'
import {
  activeController,
  describeTopicSetting,
  fencedBrokers,
  listReassignments,
  nullIfFailed,
  UnsupportedVersionError,
} from '@kavka/client'
import { reportIn, reportRequest, topicPartitionName } from '@kavka/protocol'
import type { ClusterEvidence } from '@kavka/protocol'
import { surveyTopics } from '../diagnosis/cluster/topic-survey.ts'
import { brokerReport } from './broker-report.ts'
import { brokersByHost } from './host-brokers.ts'

/** Longer than a broker waits for other nodes. */
const REPORT_TIMEOUT_MS = 7_000
const OPTIONAL_TIMEOUT = { timeoutMs: 5_000 } as const

/** Prefers the view of a broker that reaches the active controller, because an isolated broker has stale metadata. */
export async function clusterEvidence(client: KafkaClient): Promise<ClusterEvidence> {
  const first = await client.toAnyBroker('DescribeReport', reportRequest('health', 'thorough')).then(
    (response) => reportIn('health', response),
    (error: unknown) => {
      if (error instanceof UnsupportedVersionError) return null
      throw error
    },
  )
  if (first === null) return evidenceFromKafkaApis(client)
  if (first.controller.kind !== 'none') return first
  const others = await evidenceOfOthers(client, first)
  return others.find((other) => other !== null && other.controller.kind !== 'none') ?? first
}

/** Asks every running broker except the observer of `first`. */
export function evidenceOfOthers(client: KafkaClient, first: ClusterEvidence): Promise<(ClusterEvidence | null)[]> {
  return Promise.all(
    first.brokers
      .filter(({ id, isFenced }) => id !== first.observer && !isFenced)
      .map(({ id }) => brokerReport(client, id, 'health', 'thorough', REPORT_TIMEOUT_MS).catch(nullIfFailed)),
  )
}

/** For Apache Kafka and earlier versions of Kavka. */
async function evidenceFromKafkaApis(client: KafkaClient): Promise<ClusterEvidence> {
  const [metadata, controller, fenced] = await Promise.all([
    client.refresh('all'),
    activeController(client),
    fencedBrokers(client),
  ])
  const names = metadata.topics.map(({ name }) => name ?? '')
  const running = client.cluster.brokers.map(({ nodeId }) => nodeId)
  const [hosts, minIsrs, reassignments] = await Promise.all([
    brokersByHost(client).catch(nullIfFailed),
    describeTopicSetting(client, names, 'min.insync.replicas', OPTIONAL_TIMEOUT).catch(nullIfFailed),
    controller.kind === 'active' ? listReassignments(client, null, OPTIONAL_TIMEOUT).catch(nullIfFailed) : null,
  ])
  const adding = new Map(reassignments?.map((one) => [topicPartitionName(one), one.adding]))
  const topics = names.map((name) => ({
    name,
    partitions: (client.cluster.topic(name)?.partitions ?? []).map((one) => ({
      ...one,
      leader: one.leaderId < 0 ? null : one.leaderId,
      addingReplicas: adding.get(topicPartitionName({ topic: name, partition: one.partition })) ?? [],
    })),
  }))
  return {
    ...surveyTopics(topics, {
      minIsrOf: (topic) => (minIsrs?.has(topic) === true ? Number(minIsrs.get(topic)) : null),
      shouldLead: () => true,
      detailsOf: ({ offlineReplicas }) => ({ elr: [], withoutDirectory: offlineReplicas, lost: [], rebuilt: [] }),
    }),
    observer: null,
    controller,
    brokers: [...new Set([...running, ...fenced])]
      .toSorted((a, b) => a - b)
      .map((id) => ({
        id,
        host: hosts?.find((members) => members.includes(id))?.[0] ?? id,
        isFenced: !running.includes(id),
        isStopping: false,
        mode: null,
        responds: null,
        self: null,
      })),
    operation: null,
  }
}
