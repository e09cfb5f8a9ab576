/** The order in which the logs of the locked log directories are opened at startup and closed at shutdown. */
import { TimeSlicer } from '@kavka/kernel'
import type { FileSystem, Logger, Random, Scheduler } from '@kavka/kernel'
import { removeCleanShutdown, writeCleanShutdown } from '../files/clean-shutdown.ts'
import type { OpenFiles } from '../files/open-files.ts'
import { setRebootMarker } from '../files/reboot-marker.ts'
import type { LogDirectoryStore } from './log-directory-store.ts'
import type { ReadCache } from '../log/read/read-cache.ts'
import { replayJournal } from './journal-replay.ts'
import { forEachConcurrently } from './for-each-concurrently.ts'
import type { LogStartupError } from './open-log-directories.ts'
import type { PartitionLogs } from './partition-logs.ts'
import { removeUnfinishedCopies } from './set-aside-directories.ts'
import type { TrashBin } from './trash-bin.ts'

/** The number of logs that are closed concurrently. */
const CLOSING_MAX = 64

export interface DirectoryContents {
  readonly stores: readonly LogDirectoryStore[]
  readonly logs: PartitionLogs
  readonly bins: ReadonlyMap<LogDirectoryStore, TrashBin>
  readonly fs: FileSystem
  readonly files: OpenFiles
  readonly readCache: ReadCache
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
}

/** Replays the journals and loads the logs. A directory whose disk fails goes offline without affecting the others. */
export async function openLogs(contents: DirectoryContents): Promise<LogStartupError | null> {
  const { stores, logs, bins, fs } = contents
  for (const store of stores) {
    if (store.directory.state === 'offline') continue
    try {
      await replayJournal(store, contents)
      const bin = bins.get(store)!
      bin.open()
      removeUnfinishedCopies(fs, store.directory.path)
      const problem = await logs.open(store)
      if (problem !== null) return { kind: 'corrupt', message: problem }
      for (const topicId of bin.topicIds) bin.forgetMoved(topicId)
      removeCleanShutdown(fs, store.directory.path)
      setRebootMarker(fs, store.directory.path, false)
    } catch (error) {
      store.directory.fail(error)
    }
  }
  if (stores.some((store) => store.directory.state === 'online')) return null
  return {
    kind: 'failed',
    message: `No log directory can be used: ${stores.map((store) => store.directory.failure!.message).join('; ')}`,
  }
}

/** Call it when all background work has stopped. */
export async function closeLogs(contents: DirectoryContents, brokerEpoch: number): Promise<void> {
  const { stores, logs, fs, files, readCache, scheduler } = contents
  await Promise.all(stores.map((store) => store.settled()))
  const unclean = new Set<LogDirectoryStore>()
  const slicer = new TimeSlicer(scheduler)
  await forEachConcurrently(logs.all(), CLOSING_MAX, async ({ log, store }) => {
    if (slicer.isOver) await slicer.next()
    if (!(await log.close()) || log.needsRecovery) unclean.add(store)
  })
  await Promise.all(stores.map((store) => store.closeJournal()))
  readCache.clear()
  files.closeAll()
  for (const store of stores) {
    if (store.directory.state === 'online') closeStore(fs, store, unclean.has(store) ? null : brokerEpoch)
    store.unlock()
  }
}

function closeStore(fs: FileSystem, store: LogDirectoryStore, brokerEpoch: number | null): void {
  try {
    store.writeCheckpoints()
    if (brokerEpoch !== null) writeCleanShutdown(fs, store.directory.path, brokerEpoch)
  } catch (error) {
    store.directory.fail(error)
  }
}

/** Releases everything without writing, after a failed startup. */
export function abandonLogs({ stores, logs, files }: DirectoryContents): void {
  for (const { log } of logs.all()) log.abandon()
  files.closeAll()
  for (const store of stores) store.unlock()
}
