/** Derives the findings of a link from its status. A promotion or failover passes the status of its own topics. */
import { formatDuration } from '@kavka/kernel'
import { linkFinding, topicPartitionName } from '@kavka/protocol'
import type { LinkFinding, LinkStatus, LinkSync, LinkTopicVerification } from '@kavka/protocol'
import { counted, listed } from '../wording.ts'
import { groupFindings } from './group-findings.ts'
import { problemFindings } from './link-problems.ts'

/** A promotion waits for the rest of the lag, so a link under load need not reach zero. */
const CAUGHT_UP_MS = 5_000

/** `list` joins names. The default shortens long lists. */
export function linkFindings(link: LinkStatus, list = listed): LinkFinding[] {
  const isCopying = link.topics.some(({ state }) => state === 'linked')
  return [
    ...problemFindings(link),
    ...lateWriteFindings(link.name, link.sync?.lateWrites ?? [], list),
    ...(isCopying ? [...copyFindings(link, list), ...groupFindings(link, list), ...accessFindings(link, list)] : []),
  ]
}

/** The errors of a link, except its stopped partitions. */
export function linkProblemsOf(link: LinkStatus): string[] {
  return linkFindings(link).flatMap(({ level, code, message }) =>
    level === 'error' && code !== 'partition-stopped' ? message : [],
  )
}

export function lateWriteFindings(link: string, writes: LinkSync['lateWrites'], list = listed): LinkFinding[] {
  if (writes.length === 0) return []
  const count = counted(
    writes.reduce((sum, { records }) => sum + records, 0),
    'late record',
  )
  const places = list(writes.map((one) => `${topicPartitionName(one)} from offset ${one.offset}`))
  const message = `The source has received ${count} since the cutover: ${places}. Stop their producer, and send them to this cluster, unless a return to Kafka has copied them from here. \`kavka link delete ${link}\` ends this check`
  return [linkFinding('late-writes', 'topics', message)]
}

/** The share of the copied offsets that have been compared with the source, such as `42%`. */
export function verifiedShare(topics: readonly LinkTopicVerification[]): string | null {
  if (topics.length === 0 || topics.some(({ pendingOffsets }) => pendingOffsets === null)) return null
  const verified = topics.reduce((sum, one) => sum + one.verifiedOffsets, 0)
  const pending = topics.reduce((sum, one) => sum + one.pendingOffsets!, 0)
  return `${pending === 0 ? 100 : Math.floor((100 * verified) / (verified + pending))}%`
}

export function verificationFindings(topics: readonly LinkTopicVerification[], list = listed): LinkFinding[] {
  const pending = topics.filter(({ pendingOffsets }) => pendingOffsets !== 0)
  if (pending.length === 0) return []
  const share = verifiedShare(topics)
  const cause =
    pending.find(({ problem }) => problem !== null)?.problem ??
    'The link verifies each partition in the background once it has caught up'
  const message = `The verification is ${share === null ? 'not complete' : `at ${share}`}. These topics are not verified yet: ${list(pending.map(({ topic }) => topic))}. ${cause}`
  return [linkFinding('not-verified', 'topics', message)]
}

export function pausedFinding(link: string): LinkFinding {
  return linkFinding('link-paused', 'source', `Link ${link} is paused. Run \`kavka link resume ${link}\``)
}

function* copyFindings(link: LinkStatus, list: typeof listed): Generator<LinkFinding> {
  const { name, state, lagRecords, lagMs, remainingMs, sync } = link
  if (state === 'paused') yield pausedFinding(name)
  if ((lagRecords ?? 0) > 0 && Math.max(lagMs ?? Infinity, remainingMs ?? 0) >= CAUGHT_UP_MS) {
    const left = remainingMs === null ? 'unknown' : `about ${formatDuration(Math.max(remainingMs, 1_000))}`
    yield linkFinding(
      'copy-behind',
      'topics',
      `The lag is ${counted(lagRecords!, 'record')}, and the time left is ${left}`,
    )
  }
  yield* verificationFindings(sync?.verification ?? [], list)
  const copies = link.topics
    .flatMap((topic) => (topic.state === 'linked' ? topic.partitions : []))
    .flatMap(({ progress }) => progress ?? [])
  for (const { corruption, ...partition } of copies)
    if (corruption !== undefined) {
      const message = `Partition ${topicPartitionName(partition)} needs a repair, which can lose records. ${corruption}`
      yield linkFinding('copy-failed', 'disk', message)
    }
  const large = copies.filter(({ isOverSizeLimit }) => isOverSizeLimit === true).map(topicPartitionName)
  if (large.length > 0)
    yield linkFinding(
      'topic-settings',
      'settings',
      `These partitions may be larger than their retention.bytes: ${list(large)}. After the cutover, retention can delete records that the source keeps, because segments have other sizes here. Raise the limit if you need their oldest records`,
    )
  yield* hiddenTopicFindings(sync?.hiddenTopicNames ?? [], list)
}

export function hiddenTopicFindings(names: readonly string[], list = listed): LinkFinding[] {
  const message = `The link can miss topics with these names, where * stands for any text: ${list(names)}. Grant its principal Describe on them and on the source cluster, or compare its topics with your own list`
  return names.length === 0 ? [] : [linkFinding('not-checked', 'topics', message)]
}

function* accessFindings({ sync }: LinkStatus, list: typeof listed): Generator<LinkFinding> {
  const missing = sync?.missingUsers ?? []
  if (missing.length > 0)
    yield linkFinding(
      'users-differ',
      'users',
      `This cluster lacks ${counted(missing.length, 'SCRAM user')} of the source: ${list(missing)}. Run \`kavka user create USER --mechanism MECHANISM\`. \`kavka link check\` lists their mechanisms`,
    )
  yield* sync?.findings ?? []
}
