/** The metadata logs that a node has set aside. */
import { expiryTimeMs, isDiskError } from '@kavka/kernel'
import type { FileSystem, Logger, Scheduler } from '@kavka/kernel'
import { METADATA_FOLDER } from './metadata-directory.ts'

/** The number is the time of the rename. */
const KEPT_NAME = new RegExp(`^${METADATA_FOLDER}\\.(\\d+)\\.corrupt$`)
const EXPIRY_INTERVAL_MS = 3_600_000
const SETTING = 'kavka.stray.log.retention.ms'

/** The names of the corrupt logs that were set aside. */
export function keptLogsIn(metadataDirectory: string, fs: FileSystem): string[] {
  return fs.list(metadataDirectory).filter((name) => KEPT_NAME.test(name))
}

interface ExpiryDependencies {
  readonly fs: FileSystem
  readonly scheduler: Scheduler
  readonly logger: Logger
  /** -1 means unlimited. */
  retentionMs(): number
  hasActiveController(): boolean
}

/**
 * Deletes the kept logs after the retention of stray logs, and no sooner than an hour after the start. `StrayExpiry`
 * covers only the log directories of brokers. Returns a function that stops the timer.
 */
export function expireKeptLogs(metadataDirectory: string, deps: ExpiryDependencies): () => void {
  const { fs, scheduler, logger } = deps
  if (keptLogsIn(metadataDirectory, fs).length === 0) return () => {}
  const check = (): void => {
    timer = scheduler.after(EXPIRY_INTERVAL_MS, check)
    if (deps.retentionMs() < 0 || !deps.hasActiveController()) return
    try {
      for (const name of keptLogsIn(metadataDirectory, fs)) {
        if (Number(KEPT_NAME.exec(name)![1]) + deps.retentionMs() > expiryTimeMs(scheduler)) continue
        const path = `${metadataDirectory}/${name}`
        fs.removeDirectory(path)
        logger.warn({ event: 'stray-log-deleted', path }, `Deleted ${path} because it is older than ${SETTING}`)
      }
    } catch (error) {
      if (!isDiskError(error)) throw error
      logger.warn({}, `Failed to apply ${SETTING} in ${metadataDirectory}; will retry: ${error.message}`)
    }
  }
  let timer = scheduler.after(EXPIRY_INTERVAL_MS, check)
  return () => timer.cancel()
}
