/** The causes of lag that lie in the consumers. The brokers can only infer them, so each rule needs several signs. */
import { formatDuration } from '@kavka/kernel'
import type { PartitionReader } from '@kavka/protocol'
import { rateText } from '../wording.ts'
import { diagnosis, named, observations, RHYTHM_SAMPLES_MIN } from './assessment.ts'
import type { AssessedGroup, AssessedPartition, Rule } from './assessment.ts'
import { commitIntervalMsOf } from './lag-history.ts'
import type { Rates } from './lag-history.ts'
import { readerAtEnd } from './measurement.ts'
import { measuredWaitMs, toleranceMsOf } from './partition-progress.ts'

const LOOP = {
  windowMs: 20 * 60_000,
  roundGapMs: 5_000,
  rounds: 3,
  burst: 6,
  spanMs: 10_000,
  quietMs: 60_000,
  waitMs: 30_000,
} as const
const RETRIES = { count: 3, spanMs: 15_000, quietMs: 60_000 } as const
/** A stall counts after `witnessedMs` if other partitions keep up, and otherwise after the default poll interval. */
const STALL = { witnessedMs: 60_000, aloneMs: 300_000, rhythms: 3, recentMs: 30_000 } as const
/** The lag rises between commits, so the recent trend needs several of them to be stable. */
const RECENT = { leastMs: 15_000, commits: 6, mostMs: 30_000 } as const
/** A commit may come this much later than the longest recent interval. */
const COMMIT_JITTER_MS = 2_000
const STUCK_ADVICE =
  'Check the assigned member for a record that it fails to process, a blocked thread or failing commits.'

/** The recent rebalances, newest first, if they are spread out over time and have not stopped. */
export function repeatedRebalances({ rebalances, nowMs }: AssessedGroup): AssessedGroup['rebalances'] {
  const recent = rebalances.filter(({ startedAtMs }) => nowMs - startedAtMs < LOOP.windowMs)
  const times = recent.map(({ startedAtMs }) => startedAtMs)
  // Members that start together cause several rebalances in a row, which are one round.
  const rounds = times.filter((timeMs, index) => timeMs - (times[index + 1] ?? -Infinity) >= LOOP.roundGapMs).length
  if (rounds < LOOP.rounds && times.length < LOOP.burst) return []
  const spanMs = times[0]! - times.at(-1)!
  const periodMs = rounds > 1 ? spanMs / (rounds - 1) : 0
  const isOngoing = nowMs - times[0]! < Math.max(LOOP.quietMs, 2 * periodMs)
  return spanMs >= LOOP.spanMs && isOngoing ? recent : []
}

/** A rolling restart or a scale-up also causes many rebalances, but members do not time out and the group advances. */
export const rebalanceLoop: Rule = (group) => {
  const { lagging, nowMs } = group
  // A member that keeps restarting fetches every record, and so looks like one that commits rarely.
  const behind = lagging.filter(
    ({ isBehind, behindMs, progress }) => isBehind || (progress.moves < RHYTHM_SAMPLES_MIN && behindMs > LOOP.waitMs),
  )
  const recent = repeatedRebalances(group)
  if (recent.length === 0 || behind.length === 0) return null
  const sinceMs = recent.at(-1)!.startedAtMs
  const timeouts = recent.filter(({ reason }) => reason.endsWith('-timeout')).length
  const departures = timeouts + recent.filter(({ reason }) => reason === 'member-left').length
  // The first round can be the start of the consumers, after which they commit once.
  const secondMs = recent.findLast(({ startedAtMs }) => startedAtMs - sinceMs >= LOOP.roundGapMs)!.startedAtMs
  const hasAdvanced = group.partitions.some(
    ({ progress, isCommitted }) => isCommitted && progress.advancedMs > secondMs,
  )
  const hasSettled = behind.every(({ isAdvancing }) => isAdvancing) && nowMs - recent[0]!.startedAtMs > LOOP.spanMs
  if (hasSettled || (timeouts < LOOP.rounds && (departures < 2 || hasAdvanced))) return null
  return diagnosis('rebalance-loop', behind, {
    summary: `The group rebalanced ${recent.length} times in the last ${formatDuration(nowMs - sinceMs)}; latest reason: ${recent[0]!.description}.`,
    advice: 'Check whether members crash, or exceed max.poll.interval.ms or session.timeout.ms.',
    evidence: [`Members left or timed out ${departures} times.`, ...observations(behind[0]!, group)],
  })
}

function isRetrying({ repeat }: PartitionReader): boolean {
  return (
    repeat !== null &&
    repeat.count >= RETRIES.count &&
    repeat.spanMs >= RETRIES.spanMs &&
    repeat.idleMs < RETRIES.quietMs
  )
}

/** A group that has never committed has no lag by its offsets, so only its fetches show that it does not advance. */
export const stuckBeforeFirstCommit: Rule = ({ partitions, memberCount }) => {
  const stuck = partitions.filter(
    ({ isCommitted, readers }) => memberCount > 0 && !isCommitted && readers.length > 0 && readers.every(isRetrying),
  )
  if (stuck.length === 0) return null
  const { offset, count } = stuck[0]!.readers[0]!.repeat!
  return diagnosis('stuck-partition', stuck, {
    summary: `The group is stuck on ${named(stuck)} at offset ${offset}.`,
    advice: STUCK_ADVICE,
    evidence: [
      `A consumer has fetched offset ${offset} again ${count} times.`,
      'The group has no committed offset for the partition.',
    ],
  })
}

function retryingReader({ readers, offset, position }: AssessedPartition): PartitionReader | undefined {
  return readers.find(
    (reader) => isRetrying(reader) && [offset, position?.nextRecordOffset].includes(reader.repeat!.offset),
  )
}

/**
 * Whether a consumer that is alive has fallen far out of its own rhythm. On a partition that receives no records,
 * it may only be waiting for enough records to commit.
 */
function isOutOfRhythm(partition: AssessedPartition, leastMs: number, nowMs: number): boolean {
  const { rhythm, runningSinceMs, waitingSinceMs, grewMs } = partition.progress
  if (rhythm.samples < RHYTHM_SAMPLES_MIN || runningSinceMs === null || waitingSinceMs === null) return false
  if (readerAtEnd(partition) === undefined) return false
  const { nextRecordOffset, lastStableOffset, highWatermark } = partition.position!
  if (nextRecordOffset === null || lastStableOffset < highWatermark || nowMs - grewMs > STALL.recentMs) return false
  return nowMs - waitingSinceMs >= Math.max(leastMs, STALL.rhythms * rhythm.mostMs)
}

export const stuckPartition: Rule = (group) => {
  const { partitions, lagging, memberCount, nowMs } = group
  const active = partitions.filter(({ progress }) => progress.moves > 0 && nowMs - progress.advancedMs < STALL.recentMs)
  // A slow consumer works through the backlog of one partition before it commits anything for the next.
  const isBusy = active.some(({ isBehind, progress }) => isBehind || nowMs - progress.lateMs < STALL.recentMs)
  const leastMs = isBusy ? Infinity : active.length > 0 ? STALL.witnessedMs : memberCount > 0 ? STALL.aloneMs : Infinity
  // If one connection has stopped fetching, the others can belong to other groups with the same client ID.
  const stuck = lagging
    // A consumer that prefetches to the end before each retry looks like one that commits rarely.
    .filter(({ isBehind, readers }) => isBehind || (readers.length > 0 && readers.every(isRetrying)))
    .filter(({ isCommitted, isAdvancing, progress }) => isCommitted && !isAdvancing && !progress.mayBePaused)
    .filter((one) => retryingReader(one) !== undefined || isOutOfRhythm(one, leastMs, nowMs))
  if (stuck.length === 0) return null
  const repeat = retryingReader(stuck[0]!)?.repeat
  return diagnosis('stuck-partition', stuck, {
    summary: `The group is stuck on ${named(stuck)} at offset ${stuck[0]!.offset}.`,
    advice: STUCK_ADVICE,
    evidence: [
      ...(repeat ? [`A consumer has fetched offset ${repeat.offset} again ${repeat.count} times.`] : []),
      ...observations(stuck[0]!, group),
      ...(active.length > 0 && !isBusy ? ['The group keeps up on other partitions.'] : []),
    ],
  })
}

function ratesOf({ history, partitions }: AssessedGroup, windowMs?: number): Rates {
  return history.rates(
    partitions.filter(({ isSubscribed }) => isSubscribed),
    windowMs,
  )
}

function recentWindowMsOf({ partitions }: AssessedGroup): number {
  const intervalMs = partitions.reduce((longest, { progress }) => Math.max(longest, progress.rhythm.mostMs), 0)
  return Math.max(RECENT.leastMs, Math.min(RECENT.mostMs, RECENT.commits * intervalMs))
}

export function isCatchingUp(group: AssessedGroup): boolean {
  if (!group.behind.some(({ isAdvancing }) => isAdvancing)) return false
  const recent = ratesOf(group, recentWindowMsOf(group)).trend
  if (recent === 'shrinking' || ratesOf(group, RECENT.leastMs).trend === 'shrinking') return true
  return recent === 'steady' && ratesOf(group).trend === 'shrinking'
}

/** The lag must also grow in the latest seconds, because a window can include an outage or a burst of writes. */
export const slowConsumers: Rule = (group) => {
  const { behind, partitions, memberCount, nowMs } = group
  const recentMs = recentWindowMsOf(group)
  const runMs = Math.max(recentMs, 2 * commitIntervalMsOf(partitions))
  const slow = behind.filter(
    ({ isAdvancing, progress, position }) =>
      isAdvancing &&
      nowMs - progress.advancedMs <= progress.rhythm.mostMs + COMMIT_JITTER_MS &&
      nowMs - progress.runningSinceMs! >= runMs &&
      measuredWaitMs(progress) > Math.max(runMs, toleranceMsOf(progress.rhythm.leastMs)) &&
      position?.inFlight !== 0,
  )
  if (slow.length === 0) return null
  const { trend, consumedPerSec, producedPerSec } = ratesOf(group)
  if (trend !== 'growing' || ratesOf(group, recentMs).trend !== 'growing') return null
  const canGrow = memberCount < behind.length || slow[0]!.position!.inFlight !== null
  return diagnosis('slow-consumers', behind, {
    summary: `The group consumes ${rateText(consumedPerSec!)} while producers write ${rateText(producedPerSec!)}; it is ${formatDuration(behind[0]!.behindMs)} behind.`,
    advice: canGrow
      ? 'Add consumers, or speed up processing.'
      : 'Speed up processing, or spread the records over more partitions and consumers.',
    evidence: observations(slow[0]!, group),
  })
}
