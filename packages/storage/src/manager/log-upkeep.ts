/** Periodic log maintenance: retention, overdue syncs, producer expiry and checkpoints. */
import { every, forEachInSlices } from '@kavka/kernel'
import type { Scheduler, TimerHandle } from '@kavka/kernel'
import type { LogDirectoryStore } from './log-directory-store.ts'
import type { LogManagerOptions } from './log-manager-options.ts'
import type { DiskLog } from '../log/disk-log.ts'
import { boundProducers } from './producer-bound.ts'
import type { RecordMemory } from './record-memory.ts'

/** The interval between checkpoint steps, and for checking the number of producers. */
const BOUNDS_CHECK_INTERVAL_MS = 1_000
const MEMORY_IDLE_MS = 15_000
const FULL_DISK_RETENTION_INTERVAL_MS = 3_000

export interface UpkeepSubjects {
  readonly stores: readonly LogDirectoryStore[]
  /** Each log is open when the iterator returns it. */
  readonly logs: () => Iterable<DiskLog>
  readonly memory: RecordMemory
  readonly applyRetention: () => void
  readonly reviewSpace: () => void
  /** Applies retention to a partition that has a replica on a full disk. */
  readonly freeSpace: (log: DiskLog) => void
  /** Throws if the path no longer leads to the log directory that was opened. */
  readonly verifyDirectory: (path: string) => void
}

/** Returns the timers, which the caller must cancel. A failed checkpoint takes its directory offline. */
export function startUpkeep(
  options: LogManagerOptions,
  { stores, logs, memory, applyRetention, reviewSpace, freeSpace, verifyDirectory }: UpkeepSubjects,
  scheduler: Scheduler,
): readonly TimerHandle[] {
  const onLogs = (act: (log: DiskLog) => void) => () => void forEachInSlices(scheduler, logs(), act)
  const onStores = (act: (store: LogDirectoryStore) => Promise<void>) => () => {
    for (const store of stores) {
      if (store.directory.state === 'online') act(store).catch((error: unknown) => store.directory.fail(error))
    }
  }
  const checkProducers = async (): Promise<void> => {
    let count = 0
    await forEachInSlices(scheduler, logs(), ({ producerCount }) => (count += producerCount))
    if (count > options.producersMax) boundProducers(logs(), options.producersMax)
  }
  const verifyDirectories = onStores(async (store) => verifyDirectory(store.directory.path))
  const continueCheckpoints = onStores((store) => store.continueCheckpoints())
  return [
    every(scheduler, options.retentionCheckIntervalMs, applyRetention),
    every(
      scheduler,
      FULL_DISK_RETENTION_INTERVAL_MS,
      onLogs((log) => log.needsSpace && freeSpace(log)),
    ),
    every(scheduler, MEMORY_IDLE_MS, () => {
      memory.tailCache.freeIfIdle()
      memory.readMemory.freeIfIdle()
    }),
    every(
      scheduler,
      options.flushCheckIntervalMs,
      onLogs((log) => log.flusher.syncWhenOverdue()),
    ),
    every(scheduler, BOUNDS_CHECK_INTERVAL_MS, () => {
      verifyDirectories()
      void checkProducers()
      continueCheckpoints()
      reviewSpace()
    }),
    every(
      scheduler,
      options.producerIdExpirationCheckIntervalMs,
      onLogs((log) => log.removeExpiredProducers()),
    ),
    every(
      scheduler,
      options.highWatermarkCheckpointIntervalMs,
      onStores(async (store) => {
        await Promise.all([store.checkpointHighWatermarks(), store.compaction.writePeriodic()])
      }),
    ),
    every(
      scheduler,
      options.recoveryPointCheckpointIntervalMs,
      onStores((store) => store.beginCheckpoints()),
    ),
    every(
      scheduler,
      options.logStartOffsetCheckpointIntervalMs,
      onStores((store) => store.checkpointLogStartOffsets()),
    ),
  ]
}
