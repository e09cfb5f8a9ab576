/** Finds the offsets from which MirrorMaker can append the local records to the source. It changes nothing. */
import { listOffsets, OffsetTime } from '@kavka/client'
import { cutOffsetOf } from '@kavka/controller'
import { ZERO_UUID } from '@kavka/protocol'
import type { LinkRecord, LinkReturn } from '@kavka/protocol'
import { hasKnownDifference } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { withSource } from '../source/source.ts'
import { isRecreated } from '../source/topic-identity.ts'
import { clusterProgress } from '../status/cluster-progress.ts'
import type { ClusterProgress } from '../status/cluster-progress.ts'
import { linkOf } from './command.ts'
import type { Command } from './command.ts'
import { expiredTombstones, obstacleOfSettings } from './return-settings.ts'
import {
  deletedOnlyInSource,
  obstacleTexts,
  omittedTopics,
  replacedInSource,
  returnPartitionsOf,
  stillLinkedTopics,
  surveyReturn,
} from './return-survey.ts'
import type { ReturnTopic } from './return-survey.ts'

const FULL_COPY =
  'Save any records that only the source has. Then delete the topic there, and create it again with the settings that it has here'

export function returnOffsets(command: Command): Promise<LinkReturn> {
  const { ports } = command
  const link = linkOf(command)
  return withSource(ports, link, async (source) => {
    const { topics, obstacles } = await surveyReturn(command, link, source)
    const partitions = topics.flatMap(returnPartitionsOf)
    // The log end includes the records above the high watermark, which acks=1 acknowledges.
    const queries = partitions.map(({ topic, partition }) => ({ topic, partition, time: OffsetTime.LATEST }))
    const ends = await listOffsets(source.client, queries, { isLogEnd: true })
    const endsByTopic = Map.groupBy(ends, ({ item }) => item.topic)
    const progress = await clusterProgress(ports, ZERO_UUID)
    for (const one of topics)
      obstacles.set(
        one.topic.name,
        obstacleOfEnds(ports, link, { ...one, ends: endsByTopic.get(one.topic.name)!, progress }) ??
          obstacleOfSettings(ports, one, source.brokerIds),
      )
    const appended = partitions.filter(
      ({ topic }, index) => obstacles.get(topic) === null && ends[index]!.value!.offset > 0,
    )
    for (const { topic, partition } of await replacedInSource(ports, source, appended))
      obstacles.set(
        topic,
        `has lost copied records in partition ${partition} of the source, which has reused their offsets. ${FULL_COPY}`,
      )
    for (const { topic, partition } of await deletedOnlyInSource(ports, source, appended))
      obstacles.set(
        topic,
        `has unexpired records in partition ${partition} that the source has deleted. Delete them here too, or make a full copy. ${FULL_COPY}`,
      )
    const found = obstacleTexts(obstacles)
    if (found.length > 0) return { obstacles: found, warnings: [], partitions: [] }
    return {
      obstacles: [],
      warnings: [...omittedTopics(ports, new Set(obstacles.keys())), ...stillLinkedTopics(ports, link)],
      partitions: ends.map(({ item: { topic, partition }, value }) => ({ topic, partition, offset: value!.offset })),
    }
  })
}

interface Compared extends ReturnTopic {
  /** The log end offsets in the source, by partition. */
  readonly ends: Awaited<ReturnType<typeof listOffsets>>
  readonly progress: ClusterProgress
}

/** A partition of the source must either have never had a record, or end exactly at its promotion. */
function obstacleOfEnds(
  ports: LinkPorts,
  link: LinkRecord,
  { topic, source, ends, ours, progress }: Compared,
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
  if (hasKnownDifference(copy))
    return `failed a verification before its promotion, so the source may have other records. ${FULL_COPY}`
  for (const { item, value } of filled) {
    const record = copy.partitions.get(item.partition)
    const cutOffset = record === undefined ? 0 : (cutOffsetOf(record) ?? -1)
    if (value!.offset !== cutOffset)
      return `ends at offset ${value!.offset} in partition ${item.partition} of the source, but was promoted at ${cutOffset}. If the connector has copied those records, restart it instead of repeating this step. Otherwise make a full copy. ${FULL_COPY}`
  }
  const hasGaps = filled.some(({ item, value }) => progress.gapsEndOf(item) > value!.offset)
  const expired = expiredTombstones(ports, copy, ours, hasGaps)
  return expired === null ? null : `${expired}. ${FULL_COPY}`
}
