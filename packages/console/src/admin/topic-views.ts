/** The topic list and the details of one topic. */
import { BrokerError, describeLogDirs, nullIfFailed, producersFromLeaders } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { isReadOnlyCopy, tierBytes, tierOf } from '@kavka/controller'
import type { Tier } from '@kavka/controller'
import { logBounds, missingReplicas } from '@kavka/operations'
import { ErrorCode, GROUP_METADATA_TOPIC } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import type { ConsoleNode } from '../console-node.ts'
import type { TopicDetail, TopicGroups, TopicList, TopicProducers, TopicSummary } from '../contracts/topics.ts'
import type { TimelineRecorder } from '../overview/timeline-recorder.ts'
import { completenessOf } from './completeness.ts'
import { BROKER_TIMEOUT, fromEveryBroker, groupsOfEveryBroker, reportsOf } from './every-broker.ts'
import { existingTopic, partitionsOf } from './partitions.ts'

interface Placed {
  readonly name: string
  readonly partitions: readonly {
    readonly leader: number | null
    readonly replicas: readonly number[]
    readonly isr: readonly number[]
  }[]
}

type Totals = Pick<TopicSummary, 'records' | 'sizeBytes' | 'lastRecordMs'>

const UNKNOWN: Totals = { records: null, sizeBytes: null, lastRecordMs: null }

/** Needs two requests per broker, regardless of the number of topics and groups. */
export async function summarize(
  node: ConsoleNode,
  kafka: KafkaClient,
  recorder: TimelineRecorder,
  topics: readonly Placed[],
): Promise<TopicList> {
  const [reports, groups] = await Promise.all([
    reportsOf(kafka, 'topics', topics.length === 1 ? topics[0]!.name : null),
    groupsOfEveryBroker(kafka, 'totals'),
  ])
  const totals = new Map<string, Totals>()
  const reported = new Map<string, number>()
  for (const [topic, records, sizeBytes, lastRecordMs, count] of reports.flatMap(({ value }) => value ?? [])) {
    reported.set(topic, (reported.get(topic) ?? 0) + count)
    const sum = totals.get(topic) ?? UNKNOWN
    totals.set(topic, {
      records: (sum.records ?? 0) + records,
      sizeBytes: sizeBytes === null ? null : (sum.sizeBytes ?? 0) + sizeBytes,
      lastRecordMs: lastRecordMs === null ? sum.lastRecordMs : Math.max(sum.lastRecordMs ?? 0, lastRecordMs),
    })
  }
  const { incomplete } = completenessOf(node, GROUP_METADATA_TOPIC, groups)
  const lags = new Map<string, number | null>()
  for (const { topic, lag } of groups.flatMap(({ value }) => value ?? []).flatMap((group) => group.topics))
    lags.set(topic, lag === null || lags.get(topic) === null ? null : Math.max(lag, lags.get(topic) ?? 0))
  const summaries = topics.map(({ name, partitions }) => {
    const registered = node.image().topics.byName.get(name)?.partitions
    const tier = tierOfTopic(node, name)
    const [recordsInPerSec = null, bytesInPerSec = null] = recorder.rateOf(name) ?? []
    return {
      name,
      internal: node.isInternalTopic(name),
      ...linkOfTopic(node, name),
      partitions: partitions.length,
      replicationFactor: partitions[0]?.replicas.length ?? 0,
      offlinePartitions: partitions.filter(({ leader }) => leader === null).length,
      underReplicatedPartitions: partitions.filter(
        (one, index) => missingReplicas({ ...one, adding: registered?.[index]?.addingReplicas ?? [] }).length > 0,
      ).length,
      // If a leader failed to respond, a sum without its partitions would suggest that records were lost.
      ...(reported.get(name) === partitions.length ? totals.get(name)! : UNKNOWN),
      // The leaders report sizes only to a user with Describe on the cluster.
      ...(tier && { remoteBytes: totals.get(name)?.sizeBytes == null ? null : tierBytes(tier) }),
      recordsInPerSec,
      bytesInPerSec,
      lag: incomplete ? null : (lags.get(name) ?? null),
      isLagUnknown: incomplete || lags.get(name) === null,
    }
  })
  const silent = [...reports, ...groups].filter(({ value }) => value === null).map(({ broker }) => broker)
  return { topics: summaries, unresponsiveBrokers: [...new Set(silent)].toSorted((a, b) => a - b) }
}

export async function describeTopic(
  node: ConsoleNode,
  kafka: KafkaClient,
  recorder: TimelineRecorder,
  topic: string,
): Promise<Omit<TopicDetail, 'authorizedOperations'>> {
  const partitions = (await existingTopic(kafka, topic)).partitions.map(({ partition, leaderId, replicas, isr }) => ({
    partition,
    leader: leaderId < 0 ? null : leaderId,
    replicas: [...replicas],
    isr: [...isr],
  }))
  const wanted = partitions.map(({ partition }) => ({ topic, partition }))
  const [{ topics, unresponsiveBrokers }, bounds, sizes] = await Promise.all([
    summarize(node, kafka, recorder, [{ name: topic, partitions }]),
    logBounds(kafka, wanted, { ...BROKER_TIMEOUT, isOnce: true }),
    replicaSizes(kafka, wanted),
  ])
  const summary = topics[0]!
  const tier = tierOfTopic(node, topic)
  const partitionDetails = partitions.map((one, index) => ({
    ...one,
    startOffset: bounds[index]!.start,
    endOffset: bounds[index]!.end,
    sizeBytes: sizes.get(`${one.leader} ${one.partition}`) ?? null,
    ...(tier && {
      remoteBytes: summary.remoteBytes == null ? null : (tier.partitions.get(one.partition)?.sizeBytes ?? 0),
    }),
  }))
  return { ...summary, partitionDetails, unresponsiveBrokers }
}

function tierOfTopic(node: ConsoleNode, name: string): Tier | null {
  const topic = node.image().topics.byName.get(name)
  return topic === undefined ? null : tierOf(node.image(), topic.id)
}

function linkOfTopic(node: ConsoleNode, name: string): Pick<TopicSummary, 'link'> {
  const { topics, links } = node.image()
  const topic = topics.byName.get(name)
  const linked = topic && links.topics.get(topic.id)
  const link = linked && isReadOnlyCopy(linked) ? links.byId.get(linked.linkId) : undefined
  return link === undefined ? {} : { link: link.name }
}

/** By `broker partition`. */
async function replicaSizes(
  kafka: KafkaClient,
  partitions: readonly TopicPartition[],
): Promise<ReadonlyMap<string, number>> {
  const responses = await fromEveryBroker(kafka, (broker) =>
    describeLogDirs(kafka, broker, partitions, BROKER_TIMEOUT).catch(nullIfFailed),
  )
  return new Map(
    responses.flatMap(({ broker, value }) =>
      (value ?? [])
        .flatMap(({ replicas }) => replicas)
        .filter(({ isFutureKey }) => !isFutureKey)
        .map(({ partitionIndex, partitionSize }) => [`${broker} ${partitionIndex}`, partitionSize] as const),
    ),
  )
}

export async function groupsOfTopic(node: ConsoleNode, kafka: KafkaClient, topic: string): Promise<TopicGroups> {
  await existingTopic(kafka, topic)
  const results = await groupsOfEveryBroker(kafka, 'totals')
  const reports = results.flatMap(({ value }) => value ?? [])
  const groups = reports.flatMap(({ id, type, state, topics }) =>
    topics
      .filter((one) => one.topic === topic)
      .map(({ lag, uncommittedPartitions = 0 }) => ({ id, type, state, lag, uncommittedPartitions })),
  )
  return {
    groups: groups.toSorted((a, b) => (a.id < b.id ? -1 : 1)),
    ...completenessOf(node, GROUP_METADATA_TOPIC, results),
  }
}

export async function producersOfTopic(kafka: KafkaClient, topic: string): Promise<TopicProducers> {
  const results = await producersFromLeaders(kafka, await partitionsOf(kafka, topic), BROKER_TIMEOUT)
  const denied = results.find(
    ({ error }) => error instanceof BrokerError && error.code === ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  )
  if (denied !== undefined) throw denied.error!
  const producers = results.flatMap(({ item, value }) =>
    (value ?? []).map(({ producerId, producerEpoch, lastSequence, lastTimestamp, currentTxnStartOffset }) => ({
      partition: item.partition,
      producerId: String(producerId),
      producerEpoch,
      lastSequence,
      lastTimestampMs: lastTimestamp < 0 ? null : lastTimestamp,
      transactionStartOffset: currentTxnStartOffset < 0 ? null : currentTxnStartOffset,
    })),
  )
  return { producers, incomplete: results.some(({ value }) => value === null) }
}
