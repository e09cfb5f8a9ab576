/** Syncs indexes, epochs and producer snapshots, periodically and on a clean close, to shorten the next startup. */
import { syncFile } from './background-sync.ts'
import type { LogState } from '../log-state.ts'

/** Whether a checkpoint would move the recovery point, or update the list of segments. */
export function isCheckpointDue(log: LogState): boolean {
  // A checkpoint shortens the next startup and lets compaction continue, but it must not use the last space of a disk.
  if (!log.ports.logDirectory.space.hasSpareRoom) return false
  return log.unavailable() === null && (targetOf(log) > log.recovery.checkpointed || log.storedSegments.isStale)
}

/**
 * Advances the checkpointed point after syncing the batches, index entries, leader epochs and list of
 * segments below it.
 * The producer snapshot is not synced, because it is verified on load. Syncs do not block the event loop.
 */
export async function checkpointLog(log: LogState): Promise<void> {
  if (!isCheckpointDue(log)) return
  const { ports } = log
  const { generation } = log.access
  const target = targetOf(log)
  log.recovery.checkpointStarted()
  const written = log.guarded(() => writeDerivedFiles(log, target))
  if (written === null) return
  try {
    const syncs = written.map((path) => syncFile(ports.fs, path))
    // A transaction index can be a new file. The other indexes were created with the segment.
    if (written.some((path) => path.endsWith('.txnindex'))) syncs.push(ports.nameSyncs.sync(log.directory))
    await Promise.all(syncs)
    // A truncation may have rewritten indexes below a synced offset, and the next regular sync can be far off.
    if (log.isSyncedByRecord || log.writer.hasDirtyNames) await log.writer.sync()
    // If the log was deleted, its path may belong to a new log.
    if (!log.isClosed) await log.epochs.writeInBackground()
    if (!log.isClosed) await log.storedSegments.write()
  } catch (error) {
    // ENOENT is expected if the log was deleted and its directory renamed. Any other disk error fails the log
    // directory.
    const isGone = log.isClosed && (error as NodeJS.ErrnoException).code === 'ENOENT'
    if (!isGone) ports.logDirectory.fail(error)
  }
  // A concurrent truncation has lowered the point, and the written state may refer to removed records.
  if (generation !== log.access.generation || ports.logDirectory.failure !== null) return
  log.recovery.checkpointCompleted(Math.min(target, log.recoveryPoint))
}

/**
 * Syncs all data, seals the indexes and takes a snapshot. Returns false if the log directory has failed, or has space
 * only for the first step. The next startup then recovers the log.
 */
export async function closeCleanly(log: LogState): Promise<boolean> {
  const { ports, writer } = log
  const hasSpace = ports.logDirectory.space.state !== 'exhausted'
  log.guarded(() => {
    if (!writer.write() || !hasSpace) return
    const written = log.segments.active.writeIndexes()
    for (const path of written) writer.coverPath(path)
    if (written.length > 0) writer.coverDirectory(log.directory)
    // Not synced: the next startup scans from the last offset entry and recreates this time entry.
    log.segments.active.seal()
    log.writeSnapshot()
  })
  try {
    const isSynced = !writer.hasUnsynced || (await writer.sync())
    if (isSynced && hasSpace) await Promise.all([log.epochs.complete(log.logEndOffset), log.storedSegments.write()])
  } catch (error) {
    ports.logDirectory.fail(error)
  }
  log.forgetFiles()
  log.tail.clear()
  if (ports.logDirectory.failure !== null || !hasSpace) return false
  log.recovery.checkpointCompleted(log.logEndOffset)
  return true
}

/** With per-record durability a checkpoint covers the whole log. Otherwise it must not force additional syncs. */
function targetOf(log: LogState): number {
  return log.isSyncedByRecord ? log.logEndOffset : log.recoveryPoint
}

/** Returns the written index files. The previous snapshot is kept until the next checkpoint. */
function writeDerivedFiles(log: LogState, target: number): string[] {
  log.writer.write()
  log.snapshots.removeStrays(new Set(log.segments.all.map((segment) => segment.baseOffset)))
  if (
    target === log.producers.endOffset &&
    log.hasProducersToKeep &&
    log.recovery.claimProducerSnapshot(log.ports.scheduler.monotonicMs(), log.producers.count)
  )
    log.writeSnapshot()
  return log.segments.active.writeIndexes()
}
