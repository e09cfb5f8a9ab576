/** Finds the offsets from which MirrorMaker can append the local records to the source. It changes nothing. */
import { listOffsets, offsetsAt, OffsetTime } from '@kavka/client'
import { isReadOnlyCopy } from '@kavka/controller'
import type { TopicImage } from '@kavka/controller'
import { ErrorCode, errorName, topicPartitionName, ZERO_UUID } from '@kavka/protocol'
import type { LinkRecord, LinkReturn, TopicPartition } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'
import { scopeOf } from '../source/link-scope.ts'
import { describeReplicas } from '../source/replica-settings.ts'
import { withSource } from '../source/source.ts'
import type { Source, SourceTopic } from '../source/source.ts'
import { isRecreated } from '../source/topic-identity.ts'
import type { TopicSettings } from '../source/topic-settings.ts'
import { clusterProgress } from '../status/cluster-progress.ts'
import type { ClusterProgress } from '../status/cluster-progress.ts'
import { invalid, linkOf } from './command.ts'
import type { Command } from './command.ts'
import { withSettings } from './link-settings.ts'
import { expiredTombstones, localSettings, longestRetentionMs, obstacleOfSettings } from './return-settings.ts'

const FULL_COPY =
  'Save any records that only the source has. Then delete the topic there, and create it again with the settings that it has here'

export function returnOffsets(command: Command): Promise<LinkReturn> {
  const { ports, request } = command
  const link = linkOf(command)
  if (request.topicPattern === null) throw invalid('The request needs a topic pattern')
  const scope = scopeOf(withSettings({ ...link, excludePattern: '' }, request))
  const topics = [...ports.image().topics.byName.values()].filter(({ name }) => scope.topic(name))
  if (topics.length === 0) throw invalid('No topic of this cluster matches the patterns')
  return withSource(ports, link, async (source) => {
    await source.reachFresh()
    const sources = await source.topics(topics.map(({ name }) => name))
    const obstacles = new Map(topics.map((one) => [one.name, obstacleOfTopic(ports, one, sources.get(one.name)!)]))
    const comparable = topics.filter(({ name }) => obstacles.get(name) === null)
    const ends = await logEnds(source, comparable)
    const progress = await clusterProgress(ports, ZERO_UUID)
    const ours = await localSettings(
      ports,
      comparable.map(({ name }) => name),
    )
    const theirs = await describeReplicas(
      source.client,
      source.brokerIds,
      comparable.map(({ name }) => sources.get(name)!),
    )
    for (const topic of comparable) {
      const { name, partitions } = topic
      const own = partitions.map(({ partition }) => ends.get(topicPartitionName({ topic: name, partition }))!)
      const settings = ours.get(name)!
      obstacles.set(
        name,
        obstacleOfEnds(ports, link, { topic, source: sources.get(name)!, ends: own, settings, progress }) ??
          obstacleOfSettings(ports, settings, theirs.get(name) ?? []),
      )
    }
    const appended = [...ends.values()].filter(
      ({ item, value }) => obstacles.get(item.topic) === null && value!.offset > 0,
    )
    for (const { topic, partition } of await deletedOnlyInSource(
      ports,
      source,
      appended.map(({ item }) => item),
      ours,
    ))
      obstacles.set(
        topic,
        `has unexpired records in partition ${partition} that the source has deleted. Delete them here too, or make a full copy. ${FULL_COPY}`,
      )
    const found = [...obstacles].flatMap(([name, obstacle]) => (obstacle === null ? [] : `Topic ${name} ${obstacle}`))
    return {
      obstacles: found,
      partitions:
        found.length > 0
          ? []
          : Array.from(ends.values(), ({ item: { topic, partition }, value }) => ({
              topic,
              partition,
              offset: value!.offset,
            })),
    }
  })
}

/** The log end includes the records above the high watermark, which acks=1 acknowledges. */
async function logEnds({ client }: Source, topics: readonly TopicImage[]) {
  const queries = topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partition }) => ({ topic: name, partition, time: OffsetTime.LATEST })),
  )
  const results = await listOffsets(client, queries, { isLogEnd: true })
  return new Map(results.map((result) => [topicPartitionName(result.item), result]))
}

/** Each cluster deletes whole segments at its own time, so records past the local `retention.ms` do not count. */
async function deletedOnlyInSource(
  ports: LinkPorts,
  { client }: Source,
  partitions: readonly TopicPartition[],
  settings: ReadonlyMap<string, readonly TopicSettings[]>,
) {
  const theirs = await offsetsAt(client, partitions, OffsetTime.EARLIEST)
  const ours = await offsetsAt(ports.local, partitions, OffsetTime.EARLIEST)
  const later = partitions.flatMap((partition, index) => {
    if (theirs[index]! <= ours[index]!) return []
    const expiredMs = ports.calendar.wallMs() - longestRetentionMs(settings.get(partition.topic)!)
    return { ...partition, start: theirs[index]!, time: expiredMs > 0 ? Math.floor(expiredMs) : OffsetTime.EARLIEST }
  })
  const unexpired = await listOffsets(ports.local, later)
  return later.filter(({ start }, index) => {
    const { value, error } = unexpired[index]!
    if (value === null) throw error!
    return value.offset >= 0 && value.offset < start
  })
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

interface Compared {
  readonly topic: TopicImage
  readonly source: SourceTopic
  /** The log end offsets in the source, by partition. */
  readonly ends: Awaited<ReturnType<typeof listOffsets>>
  /** The settings of the local replicas. */
  readonly settings: readonly TopicSettings[]
  readonly progress: ClusterProgress
}

/** A partition of the source must either have never had a record, or end exactly at its promotion. */
function obstacleOfEnds(
  ports: LinkPorts,
  link: LinkRecord,
  { topic, source, ends, settings, progress }: Compared,
): string | null {
  const failed = ends.find(({ error }) => error !== null)
  if (failed !== undefined)
    return `has no known end in partition ${failed.item.partition} of the source: ${failed.error!.message}. Repeat the command when that partition is online`
  const filled = ends.filter(({ value }) => value!.offset > 0)
  if (filled.length === 0) return null
  const copy = ports.image().links.topics.get(topic.id)
  if (copy?.sourceClusterId !== link.sourceClusterId || isRecreated(copy, source.topicId))
    return `has records in the source, but is not their promoted copy. One side has created it again or restored it, or it has followed another cluster. ${FULL_COPY}`
  if (copy.state !== 'promoted') return `was failed over, so the source may have other records. ${FULL_COPY}`
  for (const { item, value } of filled) {
    const cutOffset = copy.partitions.get(item.partition)?.cutOffset ?? 0
    if (value!.offset !== cutOffset)
      return `ends at offset ${value!.offset} in partition ${item.partition} of the source, but was promoted at ${cutOffset}. If the connector has copied those records, restart it instead of repeating this step. Otherwise make a full copy. ${FULL_COPY}`
  }
  const hasGaps = filled.some(({ item, value }) => progress.gapsEndOf(item) > value!.offset)
  const expired = expiredTombstones(ports, copy, settings, hasGaps)
  return expired === null ? null : `${expired}. ${FULL_COPY}`
}
