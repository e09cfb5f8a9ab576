/** Checks that the source's writers have stopped and that the copy is complete. No check changes a log. */
import { bytesText, listed } from '@kavka/client'
import type { LinkedTopic } from '@kavka/controller'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { LinkPartitionProgress, LinkProblem, LinkRecord } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import { partitionsOf } from '../link-metadata.ts'
import type { NamedPartition } from '../link-metadata.ts'
import { unloadedCoordinators } from '../source/coordinators.ts'
import type { Source } from '../source/source.ts'
import { reachAgreed } from '../source/stalled-metadata.ts'
import { uncopiedPartitions } from '../source/uncopied.ts'
import { awaitProgress, CONFIRMATION_MS } from '../status/cluster-progress.ts'
import type { ClusterProgress } from '../status/cluster-progress.ts'
import type { LinkRunner } from '../sync/link-runner.ts'
import type { Command } from './command.ts'
import { pendingRepairs } from './record-warnings.ts'
import { sourceEnds, writersSince } from './source-writers.ts'
import type { SourceEnds } from './source-writers.ts'

const ROUND_BACKOFF_MS = 100

interface PromotionCheck {
  readonly obstacles: readonly string[]
}

export async function checkPromotion(
  command: Command,
  runner: LinkRunner,
  source: Source,
  topics: readonly LinkedTopic[],
): Promise<PromotionCheck> {
  const { ports, request } = command
  const { link } = runner
  const { client } = source
  if (topics.length === 0) return { obstacles: await uncopied(command, link, source) }
  const partitions = topics.flatMap(partitionsOf)
  const names = new Set(topics.map(({ name }) => name))
  const stops = stopsOf(command, topics)
  if (stops.length > 0) return { obstacles: stops }
  const absent = await absentTopics(link, source, [...names])
  if (absent.length > 0) return { obstacles: absent }
  const ends = await sourceEnds(client, partitions)
  const sinceMs = ports.scheduler.monotonicMs()
  const [unloaded] = await Promise.all([
    link.groupPattern === '' ? [] : unloadedCoordinators(client),
    client.pause(Math.max(0, request.quietMs)),
  ])
  if (unloaded.length > 0) return { obstacles: unloaded }
  const checks = [
    () => writersSince(client, ends),
    async () => {
      const wait = { linkId: link.linkId, timeoutMs: request.timeoutMs }
      const progress = await awaitProgress(
        ports,
        wait,
        (now) => incomplete(runner.link, now, ends, sinceMs).length === 0,
      )
      return incomplete(runner.link, progress, ends, sinceMs)
    },
    // A stalled broker differs only once the source has changed, which can happen while the command waits.
    () => disagreements(command, link, source),
    () => copyLastChanges(command, runner, ends),
    () => uncopied(command, link, source),
    () => writersSince(client, ends),
  ]
  for (const check of checks) {
    const found = await check()
    // A partition can stop during the check.
    const obstacles = [...stopsOf(command, topics), ...found]
    if (obstacles.length > 0) return { obstacles }
  }
  return { obstacles: [] }
}

export async function disagreements({ ports, request }: Command, link: LinkRecord, source: Source): Promise<string[]> {
  const agreed = await attempt(() => reachAgreed(source, { ports, link, names: request.topics }, request.timeoutMs))
  return agreed.ok ? [] : [agreed.error.message]
}

async function absentTopics(link: LinkRecord, source: Source, names: readonly string[]): Promise<string[]> {
  const topics = await source.topics(names)
  const causes = [
    [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 'The source no longer has these topics'],
    [ErrorCode.TOPIC_AUTHORIZATION_FAILED, "The link's principal lacks Describe on these topics in the source"],
  ] as const
  return causes.flatMap(([errorCode, cause]) => {
    const affected = names.filter((name) => topics.get(name)?.errorCode === errorCode)
    return affected.length === 0 ? [] : `${cause}: ${listed(affected)}. See \`kavka link status ${link.name}\``
  })
}

/** Copies the topics with their settings, the ACLs and the quotas. `obstacles` concern the selected topics. */
export async function copyMetadata({ request }: Command, runner: LinkRunner) {
  const subjects = runner.link.state === 'ended' ? [] : (['topics', 'acls', 'quotas'] as const)
  const problems = (await Promise.all(subjects.map((subject) => runner.syncForCommand(subject)))).flat()
  const selected = problems.filter(
    ({ name }) => name === null || request.topics.length === 0 || request.topics.includes(name),
  )
  return { problems, obstacles: selected.map(textOf) }
}

/**
 * The source can have changed while the command waited. Only a new fetch shows deleted records or a recreated topic,
 * and confirms the offsets. A throttled link can need several rounds to send it.
 */
async function copyLastChanges(command: Command, runner: LinkRunner, ends: SourceEnds): Promise<string[]> {
  const { ports, request } = command
  const topics = new Set(ends.partitions.map(({ topic }) => topic))
  const sinceMs = ports.scheduler.monotonicMs()
  const wait = { linkId: runner.link.linkId, timeoutMs: CONFIRMATION_MS }
  for (;;) {
    const [problems, { obstacles }, progress] = await Promise.all([
      runner.syncForCommand('groups', topics),
      copyMetadata(command, runner),
      awaitProgress(ports, wait, (now) => incomplete(runner.link, now, ends, sinceMs).length === 0),
    ])
    if (problems.length + obstacles.length > 0) return [...problems.map(textOf), ...obstacles]
    const behind = runner.groups.groups.filter((group) => group.behind.some((name) => topics.has(name)))
    const pending = [
      ...incomplete(runner.link, progress, ends, sinceMs),
      ...behind.map(({ groupId }) => `The offsets of group ${groupId} are not completely copied. Repeat the command`),
    ]
    if (pending.length === 0 || ports.scheduler.monotonicMs() >= sinceMs + request.timeoutMs) return pending
    await ports.local.pause(ROUND_BACKOFF_MS)
  }
}

async function uncopied({ ports, request }: Command, link: LinkRecord, source: Source): Promise<string[]> {
  const partitions = await uncopiedPartitions(ports, link, source, request.topics)
  return partitions.length === 0
    ? []
    : [
        `The source has new partitions that were not copied: ${listed(partitions.map(topicPartitionName))}. Repeat the command. If their topic or the link is past its cutover, send their records again and delete the topic in the source`,
      ]
}

function incomplete(
  link: LinkRecord,
  progress: ClusterProgress,
  { partitions, endOffsets }: SourceEnds,
  sinceMs: number,
): string[] {
  return partitions.flatMap((partition, index) => {
    const subject = `Partition ${topicPartitionName(partition)}`
    const copied = progress.of(partition)
    if (copied === null) return `${subject} has no leader that responds. Run \`kavka cluster health\``
    if (copied.problem !== null) return `${subject} is not being copied. ${copied.problem}`
    if (copied.corruption !== undefined) return pendingRepairs(progress, [partition])
    if (copied.endOffset !== endOffsets[index])
      return `${subject} ends at offset ${copied.endOffset}, but at ${endOffsets[index]} in the source. ${delayOf(link, copied)}`
    if (copied.openTransactions > 0)
      return `${subject} lacks the marker of a transaction that has ended in the source. A failover would abort it`
    return progress.isConfirmedSince(partition, sinceMs)
      ? []
      : `${subject} has not been compared with the source during this command. ${delayOf(link, copied)}`
  })
}

function delayOf({ name, throttle }: LinkRecord, copied: LinkPartitionProgress): string {
  const causes = [
    copied.isThrottledBySource && "The source is throttling the link. Raise the quota of the link's user there",
    throttle > 0 &&
      `The link has a throttle of ${bytesText(throttle)} per second, which \`kavka link set ${name} --throttle 0\` removes`,
    copied.awaitsReplication &&
      'Copied records are waiting for the ISR of this cluster. If that lasts, run `kavka cluster health`',
  ]
  return causes.filter(Boolean).join('. ') || "If the copy does not advance, check the source's health and logs"
}

export function currentPartitions({ ports }: Command, topics: readonly LinkedTopic[]): NamedPartition[] {
  return topics.flatMap((topic) => partitionsOf(ports.image().links.topics.get(topic.topicId) ?? topic))
}

export function stopsOf(command: Command, topics: readonly LinkedTopic[]): string[] {
  return currentPartitions(command, topics)
    .filter((record) => record.state === 'stopped')
    .map((record) => `Partition ${topicPartitionName(record)} has stopped. ${record.stop.message}`)
}

export function textOf({ subject, name, message }: LinkProblem): string {
  return name === null ? message : `${subject === 'groups' ? 'Group' : 'Topic'} ${name}: ${message}`
}
