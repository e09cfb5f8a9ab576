import type { ConfigEntry, Reassignment } from '@kavka/client'
import { ConfigResourceType, javaStringHash } from '@kavka/protocol'
import { configsInJavaOrder, sourceOf } from '../../admin/describe-configs.ts'
import { describeFromMetadata, describeTopicsByName } from '../../admin/describe-topics.ts'
import type { PartitionDescription, TopicDescription } from '../../admin/describe-topics.ts'
import { ongoingReassignments } from '../../admin/reassignments.ts'
import { inHashOrder } from '../../text/java-hash-order.ts'
import { parseJavaUuid } from '../../text/uuid.ts'
import { reports } from './check-options.ts'
import { findExistingTopics } from './find-topics.ts'
import type { TopicsAction, TopicsOptions } from './topics-action.ts'

const ZERO_ID = 'AAAAAAAAAAAAAAAAAAAAAA'
const PAGE_SIZE = 2_000

/** `--describe`: prints one line per topic and per partition, or only the partitions that match a filter option. */
export const describeTopics: TopicsAction = async ({ options, client, terminal }) => {
  const described = await findDescribed(options, client)
  const live = new Set((await client.refresh([])).brokers.map(({ nodeId }) => nodeId as number))
  const reassignments = await ongoingReassignments(
    client,
    described.flatMap(({ name, partitions }) => partitions.map(({ partition }) => ({ topic: name, partition }))),
  )
  for (const topic of described) {
    const configs = await configsInJavaOrder(client, { type: ConfigResourceType.TOPIC, name: topic.name })
    const reassignmentOf = ({ partition }: PartitionDescription) => reassignments.get(`${topic.name}-${partition}`)
    const partitions = topic.partitions.toSorted((a, b) => a.partition - b.partition)
    if (options.countOf(...reports) === 0)
      terminal.out(describeTopic(topic, partitions[0]!, reassignmentOf(partitions[0]!), configs, options))
    if (options.has('topics-with-overrides')) continue
    for (const partition of partitions) {
      if (isWanted(partition, reassignmentOf(partition), configs, live, options)) {
        terminal.out(describePartition(topic.name, partition, reassignmentOf(partition)))
      }
    }
  }
}

async function findDescribed(
  options: TopicsOptions,
  client: Parameters<TopicsAction>[0]['client'],
): Promise<TopicDescription[]> {
  const id = options.value('topic-id')
  const topicId = id === undefined ? ZERO_ID : parseJavaUuid(id)
  if (topicId !== ZERO_ID) {
    const topic = (await client.refresh('all')).topics.find((one) => one.topicId === topicId)
    if (topic === undefined && !options.has('if-exists')) throw new Error(`TopicId '${id}' does not exist as expected`)
    return topic === undefined ? [] : describeFromMetadata(client, [topic.name!])
  }
  const names = (await findExistingTopics(client, options)).map(({ name }) => name)
  if (names.length === 0) return []
  const described = await describeTopicsByName(
    client,
    names,
    options.value('partition-size-limit-per-response') ?? PAGE_SIZE,
  )
  const byName = new Map(described.map((topic) => [topic.name, topic]))
  return inHashOrder(names, javaStringHash, names.length).flatMap((name) => byName.get(name) ?? [])
}

function describeTopic(
  { name, topicId, partitions }: TopicDescription,
  first: PartitionDescription,
  reassignment: Reassignment | undefined,
  configs: readonly ConfigEntry[],
  options: TopicsOptions,
): string {
  const overrides = configs.filter((entry) => sourceOf(entry) !== 'DEFAULT_CONFIG')
  if (options.has('topics-with-overrides') && overrides.length === 0) return ''
  const id = topicId === ZERO_ID ? '' : `\tTopicId: ${topicId}`
  return (
    `Topic: ${name}${id}\tPartitionCount: ${partitions.length}\tReplicationFactor: ${replicationFactorOf(first, reassignment)}\t` +
    `Configs: ${overrides.map((entry) => `${entry.name}=${entry.value}`).join(',')}\n`
  )
}

/** Replicas that a reassignment is adding do not count. */
function replicationFactorOf({ replicas }: PartitionDescription, reassignment: Reassignment | undefined): number {
  const changing = [...(reassignment?.removing ?? []), ...(reassignment?.adding ?? [])]
  const isMoving = replicas.some((id) => changing.includes(id))
  return isMoving ? reassignment!.replicas.length - reassignment!.adding.length : replicas.length
}

function isWanted(
  partition: PartitionDescription,
  reassignment: Reassignment | undefined,
  configs: readonly ConfigEntry[],
  live: ReadonlySet<number>,
  options: TopicsOptions,
): boolean {
  const { isr, leaderId } = partition
  const isrMin = () => Number(configs.find(({ name }) => name === 'min.insync.replicas')?.value)
  return (
    options.countOf(...reports) === 0 ||
    (options.has('under-replicated-partitions') && replicationFactorOf(partition, reassignment) > isr.length) ||
    (options.has('unavailable-partitions') && !live.has(leaderId)) ||
    (options.has('under-min-isr-partitions') && (leaderId < 0 || isr.length < isrMin())) ||
    (options.has('at-min-isr-partitions') && isr.length === isrMin())
  )
}

function describePartition(
  topic: string,
  description: PartitionDescription,
  reassignment: Reassignment | undefined,
): string {
  const { partition, leaderId, replicas, isr, elr, lastKnownElr } = description
  const moves =
    reassignment === undefined
      ? ''
      : `\tAdding Replicas: ${reassignment.adding.join(',')}\tRemoving Replicas: ${reassignment.removing.join(',')}`
  return (
    `\tTopic: ${topic}\tPartition: ${partition}\tLeader: ${leaderId < 0 ? 'none' : leaderId}\tReplicas: ${replicas.join(',')}\tIsr: ${isr.join(',')}` +
    `${moves}\tElr: ${elr?.join(',') ?? 'N/A'}\tLastKnownElr: ${lastKnownElr?.join(',') ?? 'N/A'}\n`
  )
}
