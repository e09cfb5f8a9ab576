/** Formats restore points and the progress of restores. */
import { counted } from '@kavka/operations'
import type { RestorePoint, RestoreProgress } from '@kavka/operations'
import { table } from '../../output/table.ts'
import { formatSize } from '../../units.ts'
import { staleJson } from './stale-partitions.ts'

export const ENABLE_COMMAND = '`kavka config set broker all kavka.backup.enable=true`'

export const DOWNLOAD_LIMIT = 'remote.log.manager.fetch.max.bytes.per.second'

/** Empty without a limit. */
export function downloadLimitNotes(bytesPerSecond: number): string[] {
  if (!(bytesPerSecond > 0 && bytesPerSecond < Number.MAX_SAFE_INTEGER)) return []
  return [
    `Warning: ${DOWNLOAD_LIMIT} limits the restore to ${formatSize(bytesPerSecond)}/s per broker. A restore point includes this setting. To raise it, run \`kavka config set broker all ${DOWNLOAD_LIMIT}=BYTES\`.`,
  ]
}

/** Includes the milliseconds, or `--at` with this text would select the previous point. */
export function timeText(timeMs: number): string {
  return new Date(timeMs).toISOString()
}

export function pointJson({ sequence, timeMs, topics, sizeBytes, stale }: RestorePoint) {
  return {
    sequence,
    time: timeText(timeMs),
    topics: topics < 0 ? null : topics,
    sizeBytes: sizeBytes < 0 ? null : sizeBytes,
    ...staleJson(stale),
  }
}

export function pointTable(points: readonly RestorePoint[]): string {
  return table(
    ['POINT', 'TIME', 'TOPICS', 'SIZE'],
    points
      .map((point) => pointJson(point))
      .map(({ sequence, time, topics, sizeBytes, stalePartitionCount }) => [
        stalePartitionCount > 0 ? `${sequence} (partial)` : sequence,
        time,
        topics,
        formatSize(sizeBytes),
      ]),
  )
}

export function progressText({
  state,
  topics,
  loadingTopics,
  loadedBytes,
  sizeBytes,
  copyingPartitions,
}: RestoreProgress): string {
  if (state === 'creating') return `${counted(topics, 'topic')} created`
  const serving = `${topics - loadingTopics} of ${counted(topics, 'topic')} serving`
  if (state === 'loading') return `${serving}, ${formatSize(loadedBytes)} of ${formatSize(sizeBytes)} loaded`
  return state === 'copying' ? `${serving}, ${counted(copyingPartitions, 'tiered partition')} to copy` : serving
}
