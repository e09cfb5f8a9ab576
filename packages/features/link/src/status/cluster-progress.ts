/** Collects the progress of a link from all brokers. */
import { Signal } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import type { LinkPartitionProgress, LinkProgress, LinkSync, TopicPartition, Uuid } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'

export interface ClusterProgress {
  /** Null unless the current leader has reported the partition as read-only. */
  of(partition: TopicPartition): LinkPartitionProgress | null
  /** Whether the source has served a fetch of the partition that was sent after this monotonic time. */
  isConfirmedSince(partition: TopicPartition, timeMs: number): boolean
  /** The highest end of `compactionGaps` among the running replicas, or 0. */
  gapsEndOf(partition: TopicPartition): number
  readonly bytesPerSecond: number
  readonly sync: LinkSync | null
  readonly unreachableBrokers: readonly number[]
}

/** How long a round of the runner waits for the fetches that confirm what it has read in the source. */
export const CONFIRMATION_MS = 2_000
const RESPONSE_TIMEOUT_MS = 3_000
const POLL_MS = 100

export async function clusterProgress(ports: LinkPorts, linkId: Uuid): Promise<ClusterProgress> {
  const { scheduler, image } = ports
  const askedMs = scheduler.monotonicMs()
  const brokers = [...image().brokers.values()].filter(({ fenced }) => !fenced)
  const reports: LinkProgress[] = []
  const silent = new Set(brokers.map(({ id }) => id))
  const responded = new Signal()
  for (const { id } of brokers)
    void ports.askProgress(id, linkId).then((report) => {
      if (report !== null) {
        reports.push(report)
        silent.delete(id)
      }
      responded.notify()
    })
  await responded.until(() => responded.count === brokers.length, scheduler, RESPONSE_TIMEOUT_MS)
  const current = reports
    .flatMap(({ partitions }) => partitions)
    .filter(
      ({ topicId, partition, leaderEpoch }) =>
        image().topics.byId.get(topicId)?.partitions[partition]?.leaderEpoch === leaderEpoch,
    )
  const byName = new Map(current.map((one) => [topicPartitionName(one), one]))
  const of = (partition: TopicPartition): LinkPartitionProgress | null =>
    byName.get(topicPartitionName(partition)) ?? null
  const gaps = Map.groupBy(
    reports.flatMap(({ compactionGaps = [] }) => compactionGaps),
    topicPartitionName,
  )
  return {
    of,
    gapsEndOf: (partition) =>
      Math.max(0, ...(gaps.get(topicPartitionName(partition)) ?? []).map((one) => one.endOffset)),
    isConfirmedSince: (partition, timeMs) =>
      of(partition)?.problem === null && askedMs - (of(partition)!.lastFetchAgeMs ?? Infinity) >= timeMs,
    bytesPerSecond: reports.reduce((sum, { bytesPerSecond }) => sum + bytesPerSecond, 0),
    sync: reports.find(({ sync }) => sync !== null)?.sync ?? null,
    unreachableBrokers: [...silent].toSorted((a, b) => a - b),
  }
}

/** Returns the first progress that satisfies the condition, or the last one before the timeout. */
export async function awaitProgress(
  ports: LinkPorts,
  { linkId, timeoutMs }: { readonly linkId: Uuid; readonly timeoutMs: number },
  isReached: (progress: ClusterProgress) => boolean,
): Promise<ClusterProgress> {
  const deadlineMs = ports.scheduler.monotonicMs() + timeoutMs
  for (;;) {
    const progress = await clusterProgress(ports, linkId)
    if (isReached(progress) || ports.scheduler.monotonicMs() >= deadlineMs) return progress
    await ports.local.pause(POLL_MS)
  }
}
