/** What promotion and failover share. Both can be repeated: topics that are no longer linked are only reported. */
import { cutEndOf, cutOffsetOf, isReadOnlyCopy } from '@kavka/controller'
import type { LinkedTopic } from '@kavka/controller'
import { linkFindings } from '@kavka/operations'
import type { LinkCutover, LinkFinding, LinkPartitionProgress, LinkRecord } from '@kavka/protocol'
import { countMissing } from '../copy/missing-records.ts'
import { changeLink, partitionsOf } from '../link-metadata.ts'
import type { NamedPartition } from '../link-metadata.ts'
import { awaitProgress } from '../status/cluster-progress.ts'
import type { ClusterProgress } from '../status/cluster-progress.ts'
import { linkStatus } from '../status/link-status.ts'
import { selectedTopics } from './command.ts'
import type { Command } from './command.ts'
import type { Origin } from './stored-warnings.ts'

interface Release {
  readonly state: 'promoted' | 'failed-over'
  readonly before: ClusterProgress
  /** It becomes the topics' cutover time, by which a repeated command finds the stored warnings. */
  readonly timeMs: number
}

/** The findings of the status for these topics. No later command can give them, so the lists are complete. */
export function statusFindings(
  { ports, request, runnerOf }: Command,
  link: LinkRecord,
  topics: readonly LinkedTopic[],
  progress: ClusterProgress,
): LinkFinding[] {
  const names = new Set(topics.map(({ name }) => name))
  const isWhole = request.topics.length === 0
  const { report } = runnerOf(link.linkId)
  const sync = { ...report, hiddenTopicNames: isWhole ? report.hiddenTopicNames : [] }
  const scope = { topic: (name: string) => isWhole || names.has(name), group: () => true }
  return linkFindings(linkStatus(ports.image(), link, { ...progress, sync }, scope), (all) => all.join(', '))
}

export function warningsOf(findings: readonly LinkFinding[]): string[] {
  return findings.flatMap(({ level, message }) => (level === 'note' ? [] : message))
}

export function currentPartitions({ ports }: Command, topics: readonly LinkedTopic[]): NamedPartition[] {
  return topics.flatMap((topic) => partitionsOf(ports.image().links.topics.get(topic.topicId) ?? topic))
}

export function isCutoverOf(topics: readonly LinkedTopic[]): (origin: Origin) => boolean {
  const times = new Set(topics.map(({ cutoverMs }) => cutoverMs))
  return ({ timeMs }) => times.has(timeMs)
}

/** Omits the topics of completed cutovers, unless there are no others. */
export function cutoverTopics(command: Command, link: LinkRecord): LinkedTopic[] {
  const topics = selectedTopics(command, link)
  const pending = new Set(topics.filter(isReadOnlyCopy).map(({ cutoverMs }) => cutoverMs))
  return topics.filter(({ cutoverMs }) => pending.size === 0 || pending.has(cutoverMs))
}

export async function release(
  command: Command,
  { linkId, name }: LinkRecord,
  topics: readonly LinkedTopic[],
  { state, before, timeMs }: Release,
): Promise<LinkCutover['partitions']> {
  const { ports, request } = command
  // A leader reports its partition until it accepts writes.
  const isWritable = (progress: ClusterProgress, record: NamedPartition): boolean =>
    record.state === 'writable' && progress.of(record) === null
  let after = before
  if (!request.validateOnly) {
    command.checkAwaited()
    await changeLink(ports, linkId, {
      kind: 'release',
      topicIds: topics.map(({ topicId }) => topicId),
      ...(state === 'promoted' && {
        partitionCounts: Object.fromEntries(topics.map(({ topicId, partitions }) => [topicId, partitions.size])),
      }),
      state,
      endsLink: request.topics.length === 0,
      nowMs: timeMs,
    })
    for (const topic of topics)
      if (topic.state === 'linked')
        command.changed(`topic ${topic.name} of cluster link ${name} ${state.replace('-', ' ')}`)
    after = await awaitProgress(ports, { linkId, timeoutMs: request.timeoutMs }, (progress) =>
      currentPartitions(command, topics).every((record) => isWritable(progress, record)),
    )
  }
  return currentPartitions(command, topics).map((record) => {
    const known = before.of(record)
    const cutOffset = cutOffsetOf(record) ?? known?.endOffset ?? null
    return {
      topic: record.topic,
      partition: record.partition,
      isWritable: isWritable(after, record),
      cutOffset,
      missingRecords: known?.sourceEndOffset == null ? null : countMissing(record, cutOffset!, known.sourceEndOffset),
      lagMs: state === 'promoted' ? 0 : longestLagMs(known),
      abortedTransactions:
        record.state === 'writable' ? record.cut.nextOffset - cutEndOf(record.cut) : (known?.openTransactions ?? null),
    }
  })
}

function longestLagMs(progress: LinkPartitionProgress | null): number | null {
  if (progress?.lagMs == null) return null
  return Math.max(progress.lagMs, progress.lastFetchAgeMs ?? 0, progress.confirmedLagMs ?? 0)
}
