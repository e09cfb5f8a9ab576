/** Checks that the source's writers have stopped and that the copy is complete. No check changes a log. */
import { BrokerError } from '@kavka/client'
import type { LinkedTopic } from '@kavka/controller'
import { formatBytes, pushAll } from '@kavka/kernel'
import { listed, retriedFindings, verificationFindings } from '@kavka/operations'
import { blocksPromotion, ErrorCode, linkFinding, topicPartitionName } from '@kavka/protocol'
import type { LinkFinding, LinkPartitionProgress, LinkProblem, LinkRecord } from '@kavka/protocol'
import { attempt } from '../attempts.ts'
import { partitionsOf } from '../link-metadata.ts'
import { unloadedCoordinators } from '../source/coordinators.ts'
import type { Source } from '../source/source.ts'
import { reachAgreed } from '../source/stalled-metadata.ts'
import { uncopiedPartitions } from '../source/uncopied.ts'
import { awaitProgress, CONFIRMATION_MS } from '../status/cluster-progress.ts'
import type { ClusterProgress } from '../status/cluster-progress.ts'
import type { LinkRunner } from '../runner/link-runner.ts'
import type { Command } from './command.ts'
import { currentPartitions } from './release-topics.ts'
import { sourceEnds, writersSince } from './source-writers.ts'
import type { SourceEnds } from './source-writers.ts'

const ROUND_BACKOFF_MS = 100

/** Ends at the first blocking finding. The topics are selected after the link has followed the source. */
export async function checkPromotion(
  command: Command,
  runner: LinkRunner,
  source: Source,
  select: () => LinkedTopic[],
): Promise<{ topics: LinkedTopic[]; found: LinkFinding[]; hasPassed: boolean }> {
  const found = await copyMetadata(command, runner)
  const topics = found.length > 0 ? [] : select()
  const linked = topics.filter(({ state }) => state === 'linked')
  // The status has the finding of a stopped partition, which no wait can end.
  const mayContinue = (): boolean =>
    !found.some((finding) => blocksPromotion(finding, command.request.accepted)) &&
    currentPartitions(command, linked).every(({ state }) => state !== 'stopped')
  if (!mayContinue()) return { topics, found, hasPassed: false }
  for await (const findings of checks(command, runner, source, linked)) {
    pushAll(found, findings)
    if (!mayContinue()) return { topics, found, hasPassed: false }
  }
  return { topics, found, hasPassed: true }
}

async function* checks(
  command: Command,
  runner: LinkRunner,
  source: Source,
  topics: readonly LinkedTopic[],
): AsyncGenerator<readonly LinkFinding[]> {
  const { ports, request } = command
  const { link, watch } = runner
  const { client } = source
  if (topics.length === 0) return yield await uncopied(command, link, source)
  const names = topics.map(({ name }) => name)
  yield await absentTopics(link, source, names)
  const ends = await sourceEnds(client, topics.flatMap(partitionsOf))
  const writers = async (): Promise<LinkFinding[]> =>
    (await writersSince(client, ends)).map((message) => linkFinding('source-writes', 'topics', message))
  const sinceMs = ports.scheduler.monotonicMs()
  const [unloaded, surveyed] = await Promise.all([
    link.groupPattern === '' ? [] : unloadedCoordinators(client),
    attempt(() => watch.survey()),
    request.topics.length === 0 && attempt(() => runner.unseen.refresh(source)),
    client.pause(Math.max(0, request.quietMs)),
  ])
  yield unloaded.map((message) => linkFinding('copy-failed', 'groups', message))
  if (!surveyed.ok)
    yield [
      linkFinding(
        'not-checked',
        'groups',
        `Failed to look for groups that do not match --groups: ${surveyed.error.message}`,
      ),
    ]
  yield await writers()
  const wait = { linkId: link.linkId, timeoutMs: request.timeoutMs }
  const progress = await awaitProgress(ports, wait, (now) => incomplete(link, now, ends, sinceMs).length === 0)
  yield incomplete(link, progress, ends, sinceMs)
  const verificationMs = request.accepted.includes('not-verified') ? 0 : request.timeoutMs
  const verification = await watch.verifier.catchUp(topics, verificationMs)
  // The verifier of a replaced runner has stopped, so its result says nothing.
  if (command.runnerOf(link.linkId) !== runner) throw new BrokerError(ErrorCode.NOT_COORDINATOR)
  yield verificationFindings(verification)
  // A stalled broker differs only once the source has changed, which can happen while the command waits.
  yield await disagreements(command, link, source)
  yield await copyLastChanges(command, runner, ends)
  yield await uncopied(command, link, source)
  yield await writers()
}

export async function disagreements(
  { ports, request }: Command,
  link: LinkRecord,
  source: Source,
): Promise<LinkFinding[]> {
  const agreed = await attempt(() => reachAgreed(source, { ports, link, names: request.topics }, request.timeoutMs))
  return agreed.ok ? [] : [linkFinding('source-unreachable', 'source', agreed.error.message)]
}

async function absentTopics(link: LinkRecord, source: Source, names: readonly string[]): Promise<LinkFinding[]> {
  const topics = await source.topics(names)
  const causes = [
    [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 'The source no longer has these topics'],
    [ErrorCode.TOPIC_AUTHORIZATION_FAILED, "The link's principal lacks Describe on these topics in the source"],
  ] as const
  return causes.flatMap(([errorCode, cause]) => {
    const affected = names.filter((name) => topics.get(name)?.errorCode === errorCode)
    const message = `${cause}: ${listed(affected)}. See \`kavka link status ${link.name}\``
    return affected.length === 0 ? [] : linkFinding('copy-failed', 'topics', message)
  })
}

/** Copies the topics with their settings, the ACLs and the quotas. The findings concern the selected topics. */
async function copyMetadata({ request }: Command, runner: LinkRunner): Promise<LinkFinding[]> {
  const subjects = runner.link.state === 'ended' ? [] : (['topics', 'acls', 'quotas'] as const)
  const problems = (await Promise.all(subjects.map((subject) => runner.syncForCommand(subject)))).flat()
  const selected = problems.filter(
    ({ name }) => name === null || request.topics.length === 0 || request.topics.includes(name),
  )
  return selected.flatMap(findingOf)
}

/**
 * The source can have changed while the command waited. Only a new fetch shows deleted records or a recreated topic,
 * and confirms the offsets. A throttled link can need several rounds to send it.
 */
async function copyLastChanges(command: Command, runner: LinkRunner, ends: SourceEnds): Promise<LinkFinding[]> {
  const { ports, request } = command
  const topics = new Set(ends.partitions.map(({ topic }) => topic))
  const sinceMs = ports.scheduler.monotonicMs()
  const wait = { linkId: runner.link.linkId, timeoutMs: CONFIRMATION_MS }
  for (;;) {
    const [problems, obstacles, progress] = await Promise.all([
      runner.syncForCommand('groups', topics),
      copyMetadata(command, runner),
      awaitProgress(ports, wait, (now) => incomplete(runner.link, now, ends, sinceMs).length === 0),
    ])
    if (problems.length + obstacles.length > 0) return [...problems.flatMap(findingOf), ...obstacles]
    const behind = runner.groups.groups.filter((group) => group.behind.some((name) => topics.has(name)))
    const pending = [
      ...incomplete(runner.link, progress, ends, sinceMs),
      ...behind.map(({ groupId }) =>
        linkFinding(
          'copy-behind',
          'groups',
          `The offsets of group ${groupId} are not completely copied. Repeat the command`,
        ),
      ),
    ]
    if (pending.length === 0 || ports.scheduler.monotonicMs() >= sinceMs + request.timeoutMs) return pending
    await ports.local.pause(ROUND_BACKOFF_MS)
  }
}

async function uncopied({ ports, request }: Command, link: LinkRecord, source: Source): Promise<LinkFinding[]> {
  const partitions = await uncopiedPartitions(ports, link, source, request.topics)
  const message = `The source has new partitions that were not copied: ${listed(partitions.map(topicPartitionName))}. Repeat the command. If their topic or the link is past its cutover, send their records again and delete the topic in the source`
  return partitions.length === 0 ? [] : [linkFinding('copy-behind', 'topics', message)]
}

function incomplete(
  link: LinkRecord,
  progress: ClusterProgress,
  { partitions, endOffsets }: SourceEnds,
  sinceMs: number,
): LinkFinding[] {
  return partitions.flatMap((partition, index) => {
    const finding = (code: LinkFinding['code'], fact: string): LinkFinding =>
      linkFinding(code, 'topics', `Partition ${topicPartitionName(partition)} ${fact}`)
    const copied = progress.of(partition)
    if (copied === null) return finding('copy-failed', 'has no leader that responds. Run `kavka cluster health`')
    if (copied.problem !== null) return finding('copy-failed', `is not being copied. ${copied.problem}`)
    if (copied.corruption !== undefined)
      return finding('copy-failed', `needs a repair, which can lose records. ${copied.corruption}`)
    if (copied.endOffset !== endOffsets[index])
      return finding(
        'copy-behind',
        `ends at offset ${copied.endOffset}, but at ${endOffsets[index]} in the source. ${delayOf(link, copied)}`,
      )
    if (copied.openTransactions > 0)
      return finding(
        'copy-differs',
        'lacks the marker of a transaction that has ended in the source. A failover would abort it',
      )
    return progress.isConfirmedSince(partition, sinceMs)
      ? []
      : finding('copy-behind', `has not been compared with the source during this command. ${delayOf(link, copied)}`)
  })
}

function delayOf({ name, throttle }: LinkRecord, copied: LinkPartitionProgress): string {
  const causes = [
    copied.isThrottledBySource && "The source is throttling the link. Raise the quota of the link's user there",
    throttle > 0 &&
      `The link has a throttle of ${formatBytes(throttle)} per second, which \`kavka link set ${name} --throttle 0\` removes`,
    copied.awaitsReplication &&
      'Copied records are waiting for the ISR of this cluster. If that lasts, run `kavka cluster health`',
  ]
  return causes.filter(Boolean).join('. ') || "If the copy does not advance, check the source's health and logs"
}

function findingOf({ subject, name, message }: LinkProblem): LinkFinding[] {
  const text = name === null ? message : `${subject === 'groups' ? 'Group' : 'Topic'} ${name}: ${message}`
  return retriedFindings([{ subject, name: null, message: text }])
}
