/** Summarizes the status of a broker's tiered replicas for the health verdicts and the metrics. Pure. */
import { LONG_MAX } from '@kavka/kernel'
import type { BrokerConfig } from '@kavka/kernel'
import type { TieredDisk, TieringReport, TieringTrouble } from '@kavka/protocol'
import type { PartitionLog } from '@kavka/storage'
import type { ReplicaStatus } from './upload-monitor.ts'

/** Uploads lag when a closed segment has waited this many task intervals, which is 5 minutes by default. */
const LAG_INTERVALS = 10
const LAG_MS_MIN = 60_000
const TOPICS_MAX = 20

export interface ReportPorts {
  readonly config: Pick<
    BrokerConfig,
    'kavkaBucketUrl' | 'remoteLogManagerTaskIntervalMs' | 'remoteLogManagerCopyMaxBytesPerSecond'
  >
  readonly wallMs: number
  readonly directoryOf: (log: PartitionLog) => string
  /** Returns null if the space is not known. */
  readonly spaceOf: (directory: string) => Pick<TieredDisk, 'device' | 'usableBytes'> | null
}

export function tieringReport(statuses: readonly ReplicaStatus[], ports: ReportPorts): TieringReport {
  const { config, wallMs, directoryOf, spaceOf } = ports
  const lagMs = Math.max(LAG_MS_MIN, LAG_INTERVALS * config.remoteLogManagerTaskIntervalMs)
  const troubles = new Map<string, TieringTrouble>()
  const directories = new Map<string, Pick<TieredDisk, 'growthBytesPerSecond' | 'isLagging'>>()
  for (const status of statuses) {
    const { view, problem } = status.replica
    const isLeader = view.role === 'leader'
    const isLagging = status.waitMs >= lagMs || (isLeader && problem !== null && status.lagSegments > 0)
    const path = directoryOf(view.log)
    const sum = directories.get(path)
    directories.set(path, {
      growthBytesPerSecond: (sum?.growthBytesPerSecond ?? 0) + status.growthBytesPerSecond,
      isLagging: isLagging || sum?.isLagging === true,
    })
    if (problem === null && !(isLeader && isLagging)) continue
    const cause = problem?.kind ?? (status.awaitsTransaction ? 'open-transaction' : 'slow')
    const key = `${cause} ${isLeader}`
    const { partitions = 0, lagBytes = 0, durationMs = 0, topics = [], message } = troubles.get(key) ?? {}
    const { topic } = view.topicPartition
    troubles.set(key, {
      cause,
      isLeader,
      message: message ?? problem?.message ?? null,
      partitions: partitions + 1,
      topics: topics.length >= TOPICS_MAX || topics.includes(topic) ? topics : [...topics, topic],
      lagBytes: lagBytes + (isLeader ? status.lagBytes : 0),
      durationMs: Math.round(Math.max(durationMs, problem === null ? status.waitMs : wallMs - problem.sinceMs)),
    })
  }
  const quota = config.remoteLogManagerCopyMaxBytesPerSecond
  return {
    bucket: config.kavkaBucketUrl?.url ?? null,
    quotaBytesPerSecond: quota < LONG_MAX ? quota : null,
    troubles: [...troubles.values()],
    disks: [...directories].flatMap(([path, growth]) => {
      const space = spaceOf(path)
      return space === null ? [] : [{ path, device: space.device, usableBytes: space.usableBytes, ...growth }]
    }),
  }
}
