/** Selects the logs for an extra checkpoint, which bounds the data that a recovery reads. */
import type { DiskLog } from '../log/disk-log.ts'
import type { LogManagerOptions, UnsavedBounds } from './log-manager-options.ts'

/** Logs with and without `flush.messages=1` are counted separately, so that neither kind causes syncs of the other. */
export function logsOverBounds(
  logs: Iterable<DiskLog>,
  { unsaved, unsynced }: Pick<LogManagerOptions, 'unsaved' | 'unsynced'>,
): DiskLog[] {
  const syncedByRecord: DiskLog[] = []
  const others: DiskLog[] = []
  for (const log of logs) {
    if (log.unsavedBytes > 0 && log.isCheckpointDue('all-records'))
      (log.isSyncedByRecord ? syncedByRecord : others).push(log)
  }
  return [...over(syncedByRecord, unsaved), ...over(others, unsynced)]
}

function over(logs: readonly DiskLog[], { noticedBytes, bytesMax, logBytesMin }: UnsavedBounds): readonly DiskLog[] {
  const total = logs.reduce((sum, log) => sum + log.unsavedBytes, 0)
  if (total < noticedBytes) return []
  return total >= bytesMax ? logs : logs.filter((log) => log.unsavedBytes >= logBytesMin)
}
