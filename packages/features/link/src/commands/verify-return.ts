/** Checks that MirrorMaker has given the source all committed records of this cluster. It changes nothing. */
import { offsetsAt, OffsetTime } from '@kavka/client'
import { cutOffsetOf } from '@kavka/controller'
import { listed } from '@kavka/operations'
import { topicPartitionName, ZERO_UUID } from '@kavka/protocol'
import type { LinkRecord, LinkResults } from '@kavka/protocol'
import { attemptEach } from '../attempts.ts'
import { hasKnownDifference } from '../link-metadata.ts'
import type { LinkPorts } from '../link-ports.ts'
import { withSource } from '../source/source.ts'
import type { Source } from '../source/source.ts'
import { reachAgreed } from '../source/stalled-metadata.ts'
import { clusterProgress } from '../status/cluster-progress.ts'
import type { ClusterProgress } from '../status/cluster-progress.ts'
import { openLog } from '../verify/compared-log.ts'
import { compareKeys } from '../verify/returned-keys.ts'
import { compareRecords } from '../verify/returned-records.ts'
import { linkOf } from './command.ts'
import type { Command } from './command.ts'
import { isCompacted, longestRetentionMs, obstacleOfSettings } from './return-settings.ts'
import {
  deletedOnlyInSource,
  obstacleTexts,
  omittedTopics,
  replacedInSource,
  returnPartitionsOf,
  stillLinkedTopics,
  surveyReturn,
} from './return-survey.ts'
import type { ReturnPartition } from './return-survey.ts'

type Compared = Awaited<ReturnType<typeof comparePartition>>

const UNKNOWN = { verdict: 'unknown', startOffset: 0, endOffset: 0, records: 0 } as const
/** Each comparison of keys has its own memory limit. */
const PARTITIONS_AT_ONCE = 2

export function verifyReturn(command: Command): Promise<LinkResults['verify-return']> {
  const { ports } = command
  const link = linkOf(command)
  return withSource(ports, link, async (source) => {
    const { topics, obstacles } = await surveyReturn(command, link, source)
    const progress = await clusterProgress(ports, ZERO_UUID)
    const selected = topics.flatMap(returnPartitionsOf)
    const results = await attemptEach(
      selected,
      (one) => comparePartition(command, source, one, sharedEndOf(ports, link, one, progress)),
      PARTITIONS_AT_ONCE,
    )
    // A stalled broker differs only once the source has changed, which can happen during the comparison.
    await reachAgreed(source, { ports, link, names: [...obstacles.keys()] })
    const writers = await activeWriters(
      ports,
      source,
      results.flatMap(([, result]) => (result.ok ? result.value : [])),
    )
    for (const one of topics) {
      const { id, name, partitions } = one.topic
      const isUnchanged = ports.image().topics.byId.get(id)?.partitions.length === partitions.length
      obstacles.set(
        name,
        isUnchanged ? obstacleOfSettings(ports, one, source.brokerIds) : 'has changed during the comparison',
      )
    }
    return {
      partitions: results.map(([{ topic, partition }, result]) => ({
        topic,
        partition,
        ...(result.ok ? result.value.result : { ...UNKNOWN, message: result.error.message }),
      })),
      obstacles: [...obstacleTexts(obstacles), ...writers],
      warnings: [...omittedTopics(ports, new Set(obstacles.keys())), ...stillLinkedTopics(ports, link)],
    }
  })
}

/** Both clusters have the same records below this offset. Only a topic ID rules out a full copy. */
function sharedEndOf(
  { image }: LinkPorts,
  link: LinkRecord,
  partition: ReturnPartition,
  progress: ClusterProgress,
): number {
  const { topic, source } = partition.of
  const copy = image().links.topics.get(topic.id)
  if (copy?.state !== 'promoted' || copy.sourceClusterId !== link.sourceClusterId) return 0
  if (source.topicId === ZERO_UUID || source.topicId !== copy.sourceTopicId) return 0
  const record = copy.partitions.get(partition.partition)
  return hasKnownDifference(copy) || progress.gapsEndOf(partition) > 0 ? 0 : ((record && cutOffsetOf(record)) ?? 0)
}

async function comparePartition(
  { ports, checkAwaited }: Command,
  source: Source,
  partition: ReturnPartition,
  sharedEnd: number,
) {
  const { ours, theirs } = partition.of
  const [local, remote] = await Promise.all([
    openLog('this cluster', ports.local, partition, checkAwaited),
    openLog('the source', source.client, partition, checkAwaited),
  ])
  const isAligned =
    !isCompacted(ours) &&
    [local, remote].every(({ startOffset, endOffset }) => startOffset <= sharedEnd && sharedEnd <= endOffset) &&
    (await deletedOnlyInSource(ports, source, [partition])).length === 0
  const start = isAligned && { startOffset: sharedEnd }
  const nowMs = ports.calendar.wallMs()
  const logs = {
    local: { ...local, ...start, expiredMs: nowMs - longestRetentionMs(ours) },
    source: { ...remote, ...start, expiredMs: nowMs - longestRetentionMs(theirs) },
  }
  const defaultType = ports.topicConfig('').messageTimestampType
  const keepsTimestamps = theirs.every(
    ({ configs }) => (configs['message.timestamp.type'] ?? defaultType) === 'CreateTime',
  )
  const found = await (isCompacted(ours) ? compareKeys(logs) : compareRecords(logs, { isAligned, keepsTimestamps }))
  const deleted =
    isAligned && remote.startOffset < local.startOffset
      ? `This cluster has deleted offsets ${remote.startOffset} to ${local.startOffset - 1}, which the source still has`
      : null
  const { startOffset, endOffset } = logs.local
  const result = { ...found, startOffset, endOffset, message: found.message ?? deleted }
  // A compacted topic has been compared whole, and its replicas can lack the epochs of removed records.
  const trustsSharedRecords =
    found.verdict === 'equal' && !isCompacted(ours) && remote.startOffset < sharedEnd && sharedEnd <= remote.endOffset
  if (!trustsSharedRecords || (await replacedInSource(ports, source, [partition])).length === 0)
    return { partition, logs, result }
  const message = `The source has lost records below offset ${sharedEnd} since the promotion, and has reused their offsets`
  return { partition, logs, result: { ...result, verdict: 'different' as const, message } }
}

/** The comparison ends at the last stable offsets. It does not cover open transactions or later records. */
async function activeWriters(
  { local }: LinkPorts,
  { client }: Source,
  compared: readonly Compared[],
): Promise<string[]> {
  const partitions = compared.map(({ partition }) => partition)
  const obstacles: string[] = []
  for (const [side, kafka, text] of [
    ['local', local, 'Stop the producers in this cluster'],
    ['source', client, 'Wait until the connector has finished, and stop other producers in the source'],
  ] as const) {
    const ends = await offsetsAt(kafka, partitions, OffsetTime.LATEST, { isLogEnd: true })
    const active = partitions.filter((_, index) => ends[index] !== compared[index]!.logs[side].endOffset)
    if (active.length > 0)
      obstacles.push(
        `${text}. These partitions have new or uncommitted records: ${listed(active.map(topicPartitionName))}`,
      )
  }
  return obstacles
}
