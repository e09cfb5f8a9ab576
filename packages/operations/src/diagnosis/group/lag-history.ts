/** The recent measurements of one group, reduced to its progress on each partition and to its rates. */
import type { GroupReport, TopicPartition } from '@kavka/protocol'
import { lagOf, offsetLagOf } from './measurement.ts'
import type { GroupMeasurement, PartitionMeasurement } from './measurement.ts'
import { progressAfter } from './partition-progress.ts'
import type { Progress } from './partition-progress.ts'
import { ProgressTable } from './progress-table.ts'

interface Totals {
  partitions: number
  committed: number
  end: number
  /** Rates use offsets, because the leader counts the records only of a short backlog. */
  offsetLag: number
  lag: number
}

interface Sample {
  readonly timeMs: number
  /** By topic, so that a report can leave out the topics that a principal may not describe. */
  readonly topics: ReadonlyMap<string, Readonly<Totals>>
}

export type Rates = Pick<GroupReport, 'trend' | 'consumedPerSec' | 'producedPerSec'>

export interface ObservedPartition extends PartitionMeasurement {
  readonly progress: Progress
}

export interface GroupEvidence extends GroupMeasurement {
  readonly partitions: readonly ObservedPartition[]
  readonly history: LagHistory
}

export const LAG_HISTORY_MS = 15 * 60_000
const RATE_WINDOW_MS = 60_000
const SAMPLE_INTERVAL_MS = 2_000
/** The default of `auto.commit.interval.ms`. Over a shorter time, every group seems to fall behind. */
const RATE_SPAN_MS_MIN = 5_000
const UNKNOWN: Rates = { trend: null, consumedPerSec: null, producedPerSec: null }

export class LagHistory {
  #samples: Sample[] = []
  readonly #progress = new ProgressTable()
  observedMs = 0

  get partitionCount(): number {
    return this.#progress.size
  }

  get topicCount(): number {
    return this.#progress.topicCount
  }

  progressOf(partition: TopicPartition): Progress | undefined {
    return this.#progress.get(partition)
  }

  observe(group: GroupMeasurement, samplesMax: number): GroupEvidence {
    // V8 is many times slower if a spread is followed by further fields.
    const partitions = group.partitions.map((one) => ({
      topic: one.topic,
      partition: one.partition,
      offset: one.offset,
      isCommitted: one.isCommitted,
      commitMs: one.commitMs,
      completed: one.completed,
      isSubscribed: one.isSubscribed,
      hasLeader: one.hasLeader,
      position: one.position,
      readers: one.readers,
      throttledClientId: one.throttledClientId,
      progress: progressAfter(this.progressOf(one), one, group),
    }))
    this.observedMs = group.nowMs
    this.#progress.replace(partitions)
    this.#sample(group, samplesMax)
    return { ...group, partitions, history: this }
  }

  lags(isVisible: (topic: string) => boolean): { readonly timeMs: number; readonly lag: number }[] {
    return this.#samples.map((sample) => ({ timeMs: sample.timeMs, lag: totalsOf(sample, isVisible).lag }))
  }

  /** The rates on the topics of `partitions`. The window is extended to cover two of the group's commits. */
  rates(partitions: readonly ObservedPartition[], leastWindowMs = RATE_WINDOW_MS): Rates {
    const last = this.#samples.at(-1)
    if (last === undefined) return UNKNOWN
    const topics = new Set(partitions.map(({ topic }) => topic))
    const isWanted = (topic: string): boolean => topics.has(topic)
    const intervalMs = commitIntervalMsOf(partitions)
    const windowMs = Math.max(leastWindowMs, 2 * intervalMs)
    const now = totalsOf(last, isWanted)
    // A first commit replaces a lower bound with the real lag, which would look like growth.
    const isComparable = (totals: Totals): boolean =>
      totals.partitions === now.partitions && totals.committed === now.committed
    const first = this.#samples.find(
      (sample, index, all) =>
        (last.timeMs - sample.timeMs <= windowMs || index >= all.length - 2) &&
        isComparable(totalsOf(sample, isWanted)),
    )!
    if (last.timeMs - first.timeMs < Math.max(RATE_SPAN_MS_MIN, intervalMs)) return UNKNOWN
    const before = totalsOf(first, isWanted)
    const seconds = (last.timeMs - first.timeMs) / 1_000
    const [produced, growth] = [now.end - before.end, now.offsetLag - before.offsetLag]
    const consumedPerSec = Math.max(0, produced - growth) / seconds
    const producedPerSec = Math.max(0, produced) / seconds
    // The lag fluctuates by the records of one commit interval.
    const noise = Math.max(
      consumedPerSec * Math.min(seconds / 4, RATE_SPAN_MS_MIN / 1_000),
      (producedPerSec * (intervalMs === 0 ? 0 : intervalMs + SAMPLE_INTERVAL_MS)) / 1_000,
    )
    const trend = Math.abs(growth) <= noise ? 'steady' : growth > 0 ? 'growing' : 'shrinking'
    return { trend, consumedPerSec, producedPerSec }
  }

  #sample({ partitions, nowMs }: GroupMeasurement, samplesMax: number): void {
    if (nowMs - (this.#samples.at(-1)?.timeMs ?? -Infinity) < SAMPLE_INTERVAL_MS) return
    // A missing leader would look like a drop in lag.
    if (partitions.some(({ position }) => position === null)) return
    const topics = new Map<string, Totals>()
    for (const one of partitions) {
      const sums = topics.getOrInsertComputed(one.topic, noTotals)
      sums.partitions++
      sums.committed += Number(one.isCommitted)
      sums.end += one.position!.highWatermark
      sums.offsetLag += offsetLagOf(one)!
      sums.lag += lagOf(one)!
    }
    const kept = this.#samples.filter(({ timeMs }) => nowMs - timeMs < LAG_HISTORY_MS)
    this.#samples = [...kept.slice(1 - samplesMax), { timeMs: nowMs, topics }]
  }
}

/** The longest commit interval that was observed on any of the partitions, or 0. */
export function commitIntervalMsOf(partitions: readonly ObservedPartition[]): number {
  return partitions.reduce((longest, { progress }) => Math.max(longest, progress.rhythm.leastMs), 0)
}

function noTotals(): Totals {
  return { partitions: 0, committed: 0, end: 0, offsetLag: 0, lag: 0 }
}

function totalsOf({ topics }: Sample, isWanted: (topic: string) => boolean): Totals {
  const totals = noTotals()
  for (const [topic, sums] of topics) {
    if (!isWanted(topic)) continue
    totals.partitions += sums.partitions
    totals.committed += sums.committed
    totals.end += sums.end
    totals.offsetLag += sums.offsetLag
    totals.lag += sums.lag
  }
  return totals
}
