/** Describes the topics of a return in both clusters, for the checks before and after MirrorMaker's copy. */
import { leaderSource, listOffsets, offsetsAt, OffsetTime, readRecords } from '@kavka/client'
import { cutOffsetOf, isReadOnlyCopy } from '@kavka/controller'
import type { TopicImage } from '@kavka/controller'
import { ErrorCode, errorName } from '@kavka/protocol'
import type { LinkRecord, TopicPartition } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'
import { scopeOf } from '../source/link-scope.ts'
import { replacedBelowCut } from '../source/replaced-records.ts'
import { describeReplicas } from '../source/replica-settings.ts'
import type { Source, SourceTopic } from '../source/source.ts'
import { reachAgreed } from '../source/stalled-metadata.ts'
import { topicSettingsOf } from '../source/topic-settings.ts'
import { invalid } from './command.ts'
import type { Command } from './command.ts'
import { withSettings } from './link-settings.ts'
import { localSettings, longestRetentionMs } from './return-settings.ts'
import type { ReplicaSettings } from './return-settings.ts'

export interface ReturnTopic extends ReplicaSettings {
  readonly topic: TopicImage
}

export interface ReturnPartition extends TopicPartition {
  readonly of: ReturnTopic
}

/** `obstacles` has every selected topic, and `topics` only those whose obstacle is null. */
export async function surveyReturn({ ports, request }: Command, link: LinkRecord, source: Source) {
  if (request.topicPattern === null) throw invalid('The request needs a topic pattern')
  const scope = scopeOf(withSettings({ ...link, excludePattern: '' }, request))
  const selected = [...ports.image().topics.byName.values()].filter(({ name }) => scope.topic(name))
  if (selected.length === 0) throw invalid('No topic of this cluster matches the patterns')
  const names = selected.map(({ name }) => name)
  await reachAgreed(source, { ports, link, names })
  const sources = await source.topics(names)
  const ours = await localSettings(ports, names)
  const existing = [...sources.values()].filter(({ errorCode }) => errorCode === ErrorCode.NONE)
  const described = await describeReplicas(source.client, source.brokerIds, existing)
  const obstacles = new Map<string, string | null>()
  const topics = selected.flatMap((topic): ReturnTopic[] => {
    const { name } = topic
    const replicas = described.get(name) ?? []
    const errorCode = replicas[0]?.errorCode ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    const obstacle =
      obstacleOfTopic(ports, topic, sources.get(name)!) ??
      (errorCode === ErrorCode.NONE ? null : `has unknown settings in the source (${errorName(errorCode)})`)
    obstacles.set(name, obstacle)
    if (obstacle !== null) return []
    const theirs = replicas.map(({ configs }) => topicSettingsOf(configs, ports.topicConfig('')))
    return [{ topic, source: sources.get(name)!, ours: ours.get(name)!, theirs }]
  })
  return { topics, obstacles }
}

export function obstacleTexts(obstacles: ReadonlyMap<string, string | null>): string[] {
  return [...obstacles].flatMap(([name, obstacle]) => (obstacle === null ? [] : `Topic ${name} ${obstacle}`))
}

export function returnPartitionsOf(of: ReturnTopic): ReturnPartition[] {
  return of.topic.partitions.map(({ partition }) => ({ topic: of.topic.name, partition, of }))
}

/** Returns the promoted partitions whose copied records the source has replaced. Throws if it cannot check one. */
export async function replacedInSource(ports: LinkPorts, source: Source, partitions: readonly ReturnPartition[]) {
  const cuts = partitions.flatMap(({ topic, partition, of }) => {
    const record = ports.image().links.topics.get(of.topic.id)?.partitions.get(partition)
    return record === undefined ? [] : { ...record, topic, cutOffset: cutOffsetOf(record) ?? -1 }
  })
  return [...(await replacedBelowCut(ports, source.client, cuts))].flatMap(([cut, isReplaced]) => {
    if (!isReplaced.ok) throw isReplaced.error
    return isReplaced.value ? { topic: cut.topic, partition: cut.partition } : []
  })
}

/** Each cluster deletes whole segments at its own time, so records past the local `retention.ms` do not count. */
export async function deletedOnlyInSource(ports: LinkPorts, source: Source, partitions: readonly ReturnPartition[]) {
  const theirs = await offsetsAt(source.client, partitions, OffsetTime.EARLIEST)
  const ours = await offsetsAt(ports.local, partitions, OffsetTime.EARLIEST)
  const later = partitions.flatMap((partition, index) => {
    if (theirs[index]! <= ours[index]!) return []
    const expiredMs = ports.calendar.wallMs() - longestRetentionMs(partition.of.ours)
    return { ...partition, start: theirs[index]!, time: expiredMs > 0 ? Math.floor(expiredMs) : OffsetTime.EARLIEST }
  })
  const unexpired = await listOffsets(ports.local, later)
  const deleted: ReturnPartition[] = []
  for (const [index, one] of later.entries()) {
    const { value, error } = unexpired[index]!
    if (value === null) throw error!
    if ((value.offset >= 0 && value.offset < one.start) || (await lacksTimestamp(ports, one, one.start - 1)))
      deleted.push(one)
  }
  return deleted
}

/** A search by time skips such records. They count as expired only if an expired record follows them. */
async function lacksTimestamp({ local }: LinkPorts, partition: TopicPartition, offset: number): Promise<boolean> {
  const { records } = await readRecords(leaderSource(local, partition), offset, {
    isolation: 'read_uncommitted',
    bytesMax: 1,
  })
  return (records[0]?.timestamp ?? 0) < 0
}

function obstacleOfTopic({ image }: LinkPorts, { id, partitions }: TopicImage, source: SourceTopic) {
  const copy = image().links.topics.get(id)
  if (copy !== undefined && isReadOnlyCopy(copy))
    return 'is still a read-only copy, so its records would circulate between the clusters. Exclude it'
  const count = partitions.length
  if (source.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    return `does not exist in the source. Create it there with the same partition count (${count}) and settings`
  if (source.errorCode !== ErrorCode.NONE) return `cannot be described in the source (${errorName(source.errorCode)})`
  return source.partitions.length === count
    ? null
    : `has the partition count ${count} here, but ${source.partitions.length} in the source. Add the missing partitions`
}

export function omittedTopics({ image }: LinkPorts, selected: ReadonlySet<string>): string[] {
  const { topics, links } = image()
  const omitted = [...topics.byName.values()].filter(({ id, name }) => {
    const copy = links.topics.get(id)
    return !selected.has(name) && !name.startsWith('__') && (copy === undefined || !isReadOnlyCopy(copy))
  })
  return omitted.length === 0
    ? []
    : [
        `The connector does not copy these writable topics, so the source can lack their records: ${omitted.map(({ name }) => name).join(', ')}`,
      ]
}

/** Neither the link nor the connector returns the offsets that groups have committed here in such a topic. */
export function stillLinkedTopics({ image }: LinkPorts, { sourceClusterId }: LinkRecord): string[] {
  const names = [...image().links.topics.values()]
    .filter((copy) => copy.state === 'linked' && copy.sourceClusterId === sourceClusterId)
    .map(({ name }) => name)
  return names.length === 0
    ? []
    : [
        `These topics are still linked: ${names.join(', ')}. Before a group that has read them here returns, set its offsets in the source to those that \`kavka group describe\` shows. It otherwise skips or repeats records`,
      ]
}
