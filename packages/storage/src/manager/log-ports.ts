/**
 * Creates the resources that logs share. Caches, open files and the end-of-tick writer are per node; the sync queue and
 * the journal are per directory.
 */
import type { FileSystem, Logger, Scheduler } from '@kavka/kernel'
import type { OpenFiles } from '../files/open-files.ts'
import type { LogDirectoryStore } from './log-directory-store.ts'
import type { LogManagerOptions } from './log-manager-options.ts'
import { NameSyncs } from '../log/sync/background-sync.ts'
import type { BatchWorkers } from '../log/batch-workers/batch-workers.ts'
import { IndexMemory } from '../log/index/index-memory.ts'
import type { DiskLogPorts } from '../log/log-state.ts'
import type { ProducerLimit } from '../log/producers/producer-state.ts'
import type { ReadCache } from '../log/read/read-cache.ts'
import type { ReadMemory } from '../log/read/read-memory.ts'
import { ReadAhead } from '../log/recovery/read-ahead.ts'
import { Segment } from '../log/segment/segment.ts'
import type { SegmentOptions } from '../log/segment/segment.ts'
import { SyncQueue } from '../log/sync/sync-queue.ts'
import type { TailCache } from '../log/read/tail-cache.ts'
import type { TickEnd } from '../log/sync/tick-end.ts'
import type { DeletionGate } from '../log/deletion/deletion-gate.ts'

/** Concurrent syncs per directory. This exceeds the thread pool size, so no thread is idle. */
const SYNCS_AT_ONCE = 64

export interface SharedPorts {
  readonly fs: FileSystem
  readonly files: OpenFiles
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly tickEnd: TickEnd
  readonly gate: DeletionGate
  readonly producerLimit: ProducerLimit
  readonly readCache: ReadCache
  readonly tailCache: TailCache
  readonly readMemory: ReadMemory
  readonly batchWorkers?: BatchWorkers | undefined
}

/** Returns the ports for each log directory. */
export function createLogPorts(
  options: Pick<LogManagerOptions, 'indexBytesMax'>,
  stores: readonly LogDirectoryStore[],
  base: SharedPorts,
): ReadonlyMap<LogDirectoryStore, DiskLogPorts> {
  const { fs, scheduler } = base
  const indexMemory = new IndexMemory({ bytesMax: options.indexBytesMax })
  const segmentPorts = { ...base, clock: scheduler, indexMemory }
  const shared = {
    ...base,
    nameSyncs: new NameSyncs({ fs }),
    readAhead: new ReadAhead(base),
    segment: (segmentOptions: SegmentOptions) => new Segment(segmentOptions, segmentPorts),
  }
  const portsOf = (store: LogDirectoryStore): DiskLogPorts => ({
    ...shared,
    logDirectory: store.directory,
    journal: store.journal,
    syncQueue: new SyncQueue({ logsAtOnceMax: SYNCS_AT_ONCE }, { scheduler }),
    recordRecoveryPoints: () => store.recordRecoveryPoints(),
    recordBounds: () => store.recordBounds(),
    syncLogStartOffsets: async () => {
      await store.checkpointLogStartOffsets().catch((error: unknown) => store.directory.fail(error))
      return store.directory.state === 'online'
    },
    recordCleanedOffsets: () => store.compaction.writeAll(),
    recordCleanedOffsetsBeforeWrite: () => store.compaction.markDue(),
    beforeWrite: () => store.compaction.writeIfDue(),
  })
  return new Map(stores.map((store) => [store, portsOf(store)]))
}
