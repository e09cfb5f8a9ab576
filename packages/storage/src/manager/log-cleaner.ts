/**
 * Compacts the logs with `cleanup.policy=compact`, one at a time: the overdue ones first, then the dirtiest. An
 * uncleanable log is skipped for a while.
 */
import { every, forEachInSlices, isResourceShortage } from '@kavka/kernel'
import type { FileSystem, Logger, Random, Scheduler, TimerHandle } from '@kavka/kernel'
import { topicPartitionName } from '@kavka/protocol'
import type { CleaningRunner } from '../log/cleaner/cleaning-runner.ts'
import type { CleaningJob, CleaningOutcome } from '../log/cleaner/cleaning-job.ts'
import type { CleanableRange } from '../log/cleaner/core/cleanable-range-plan.ts'
import type { DigestSecret } from '../log/cleaner/core/key-digest.ts'
import type { DiskLog } from '../log/disk-log.ts'
import type { LogDirectoryStore } from './log-directory-store.ts'
import { CleanerMetrics } from './cleaner-metrics.ts'
import { eraseMarkedInBackground } from '../log/deletion/deletion-gate.ts'
import type { LogCleanerSettings } from './log-manager-options.ts'

export interface LogCleanerDependencies {
  readonly settings: () => LogCleanerSettings
  readonly stores: readonly LogDirectoryStore[]
  readonly fs: FileSystem
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  /** Called before the first compaction. */
  readonly createRunner: () => CleaningRunner
  /** Schedules the removal of replaced files. */
  readonly remove: (paths: readonly string[], delayMs: number) => void
}

interface Candidate {
  readonly log: DiskLog
  readonly store: LogDirectoryStore
  readonly range: CleanableRange
}

const LOOK_INTERVAL_MS_MIN = 100
/** Coordinator logs are checked often, so that they stay small and load quickly after a failover. */
const COORDINATORS_INTERVAL_MS = 1_000
/** A shutdown waits for the running checkpoint, which costs several syncs per log. */
const LOGS_PER_CHECKPOINT_MAX = 128
/** An uncleanable log is retried after this time, because the cause may be temporary. */
const UNCLEANABLE_RETRY_MS = 600_000

export class LogCleaner {
  readonly #dependencies: LogCleanerDependencies
  readonly figures: CleanerMetrics
  #runner: CleaningRunner | null = null
  #timer: TimerHandle | null = null
  #restMs = 0
  readonly #coordinatorsTimer: TimerHandle
  #round: Promise<void> | null = null
  #isStopped = false
  /** Corruption is reported only if a second pass confirms it. */
  #suspect: { readonly log: DiskLog; readonly position: number } | null = null

  constructor(dependencies: LogCleanerDependencies) {
    this.#dependencies = dependencies
    this.figures = new CleanerMetrics(dependencies)
    this.#rest()
    this.#coordinatorsTimer = every(
      dependencies.scheduler,
      COORDINATORS_INTERVAL_MS,
      () => void this.#lookAtCoordinators(),
    )
  }

  /** Resolves when no compaction is running. */
  async stop(): Promise<void> {
    this.#isStopped = true
    this.#timer?.cancel()
    this.#coordinatorsTimer.cancel()
    this.#runner?.stop()
    await this.#round
    this.#runner?.rest()
  }

  /** Applies changed settings to the running pass and the current backoff. */
  settingsChanged(): void {
    this.#runner?.setBytesPerSecond(this.#dependencies.settings().ioBytesPerSecondMax)
    if (this.#round !== null || this.#isStopped || this.#restMs === this.#backoffMs) return
    this.#timer?.cancel()
    this.#rest()
  }

  /** Ends the backoff. Returns false if the cleaner is disabled. */
  start(): boolean {
    if (this.#isRunning) void this.clean()
    return this.#isRunning
  }

  /** Compacts all logs that are due. */
  clean(): Promise<void> {
    this.#timer?.cancel()
    this.#round ??= this.#cleanAll().finally(() => {
      this.#round = null
      this.#runner?.rest()
      if (!this.#isStopped) this.#rest()
    })
    return this.#round
  }

  get #backoffMs(): number {
    return Math.max(LOOK_INTERVAL_MS_MIN, this.#dependencies.settings().backoffMs)
  }

  #rest(): void {
    this.#restMs = this.#backoffMs
    this.#timer = this.#dependencies.scheduler.after(this.#restMs, () => void this.clean())
  }

  async #lookAtCoordinators(): Promise<void> {
    if (this.#round !== null || !this.#dependencies.settings().isEnabled) return
    let isDue = false
    for (const store of this.#dependencies.stores) {
      const logs = [...store.logs].filter((log) => log.cleaner.isCoordinatorLog)
      const sealed = logs.filter((log) => log.cleaner.sealForCoordinator())
      if (sealed.length > 0)
        await store.checkpointRecoveryPoints(sealed).catch((error: unknown) => store.directory.fail(error))
      isDue ||= logs.some(
        (log) =>
          log.cleaner.range()?.isDue === true && !log.cleaner.isUncleanable(this.#dependencies.scheduler.monotonicMs()),
      )
    }
    if (isDue && !this.#isStopped) await this.clean()
  }

  async #cleanAll(): Promise<void> {
    const { scheduler, stores } = this.#dependencies
    for (let sealedMs = -Infinity; ;) {
      // The round of a busy node may never end.
      if (scheduler.monotonicMs() - sealedMs >= this.#backoffMs) {
        for (const store of stores) await this.#makeCleanable(store)
        sealedMs = scheduler.monotonicMs()
      }
      const next = this.#mostUrgent()
      if (next === null) return
      const { store } = next
      try {
        await this.#cleanLog(next)
      } catch (error) {
        store.directory.fail(error)
      }
    }
  }

  get #isRunning(): boolean {
    return !this.#isStopped && this.#dependencies.settings().isEnabled
  }

  /**
   * Seals the overdue and the requested records, and advances the recovery points of the logs that are due, so that no
   * pass waits for the periodic checkpoint. Thousands of logs can be due at once.
   */
  async #makeCleanable(store: LogDirectoryStore): Promise<void> {
    const waiting: DiskLog[] = []
    await forEachInSlices(this.#dependencies.scheduler, store.logs, (log) => {
      const { cleaner } = log
      if (cleaner.isCompacted && this.#isRunning && (cleaner.sealOverdue() || cleaner.awaitsCheckpoint()))
        waiting.push(log)
    })
    while (waiting.length > 0) {
      await store.settled()
      if (!this.#isRunning) return
      const logs = waiting.splice(0, LOGS_PER_CHECKPOINT_MAX).filter((log) => store.logs.has(log))
      await store.checkpointRecoveryPoints(logs).catch((error: unknown) => store.directory.fail(error))
    }
  }

  #mostUrgent(): Candidate | null {
    if (!this.#isRunning) return null
    const nowMs = this.#dependencies.scheduler.monotonicMs()
    const candidates: Candidate[] = []
    let delayMsMax = 0
    for (const store of this.#dependencies.stores) {
      if (store.directory.state === 'offline') continue
      for (const log of store.logs) {
        if (!log.cleaner.isCompacted) continue
        delayMsMax = Math.max(delayMsMax, log.cleaner.delayMs())
        if (log.cleaner.isUncleanable(nowMs)) continue
        const range = log.cleaner.range()
        if (range?.isDue !== true) log.cleaner.takeBack()
        if (range !== null) candidates.push({ log, store, range })
      }
    }
    this.figures.looked(
      candidates.map(({ range }) => range),
      delayMsMax,
    )
    const due = candidates.filter(({ range }) => range.isDue)
    return due.length === 0 ? null : due.reduce((first, other) => (precedes(other.range, first.range) ? other : first))
  }

  async #cleanLog({ log, store }: Candidate): Promise<void> {
    const { settings, scheduler, createRunner } = this.#dependencies
    // A pass that ends at an old recovery point would be followed by another one for the rest.
    if (log.cleaner.awaitsCheckpoint()) await store.checkpointRecoveryPoints([log])
    // The range depends on recovery points, which may still be being written.
    await store.settled()
    // The log may have been truncated or moved in the meantime.
    const range = log.cleaner.range()
    if (store.directory.state === 'offline' || range === null || !store.logs.has(log)) return
    const { dedupeBufferBytes: keyBytesMax, dedupeBufferLoadFactor: keyLoadFactor, ioBufferBytes: ioBytes } = settings()
    const job = log.cleaner.begin(range, { memory: { keyBytesMax, keyLoadFactor, ioBytes }, secret: this.#newSecret() })
    if (job === null) return
    const startedMs = scheduler.monotonicMs()
    const problem = this.#roomProblem(job, store)
    if (problem !== null) return this.#setAside(log, problem)
    await store.compaction.writeInBackground('replacedEndOffset')
    // A concurrent `stop` found no running pass to cancel and is waiting for this one.
    if (this.#isStopped) return log.cleaner.end(null)
    this.#runner ??= createRunner()
    const { path } = store.directory
    const boundTo = { path, identity: this.#dependencies.fs.identityOf(path) }
    const outcome = await this.#runner.clean({ ...job, boundTo }, settings().ioBytesPerSecondMax, async (group) => {
      const replaced = await log.cleaner.swapIn(group)
      return replaced !== null && this.#makeRoom(replaced, job, { log, store })
    })
    await this.#conclude({ log, store, range }, outcome, scheduler.monotonicMs() - startedMs)
  }

  async #conclude({ log, store, range }: Candidate, outcome: CleaningOutcome, tookMs: number): Promise<void> {
    const partition = topicPartitionName(log.topicPartition)
    const isValid = log.cleaner.isValid
    if (outcome.kind === 'cleaned') {
      const { statistics, cleanedEndOffset } = outcome
      log.cleaner.end(outcome)
      this.figures.cleaned(statistics, tookMs)
      this.#dependencies.logger.info(
        {
          event: 'log-compacted',
          partition,
          from: range.firstDirtyOffset,
          to: cleanedEndOffset,
          ...statistics,
          tookMs: Math.round(tookMs),
        },
        'Cleaned a log',
      )
      await store.compaction
        .writeInBackground('cleanedEndOffset')
        .catch((error: unknown) => store.directory.fail(error))
    } else if (outcome.kind === 'unchanged') {
      log.cleaner.end(outcome)
    } else if (outcome.kind === 'stopped' || !isValid) {
      log.cleaner.end(null)
    } else if (outcome.kind === 'corrupt') {
      log.cleaner.end(null)
      this.#suspectCorruption(log, outcome)
    } else if (outcome.kind === 'refused' || outcome.kind === 'lost') {
      this.figures.refused(outcome.kind === 'lost')
      this.#setAside(log, outcome.problem)
    } else if (isResourceShortage(outcome)) {
      this.#setAside(log, outcome.message)
    } else {
      log.cleaner.end(null)
      store.directory.fail(Object.assign(new Error(outcome.message), { code: outcome.code }))
    }
  }

  #suspectCorruption(log: DiskLog, corruption: Extract<CleaningOutcome, { readonly kind: 'corrupt' }>): void {
    const isKnown = this.#suspect?.log === log && this.#suspect.position === corruption.position
    this.#suspect = isKnown ? null : { log, position: corruption.position }
    if (isKnown) log.cleaner.markCorrupt(corruption)
  }

  #setAside(log: DiskLog, problem: string): void {
    const partition = topicPartitionName(log.topicPartition)
    log.cleaner.end(null)
    log.cleaner.setAside(problem, this.#dependencies.scheduler.monotonicMs() + UNCLEANABLE_RETRY_MS)
    this.#dependencies.logger.error(
      { partition, path: log.directory },
      `Failed to compact a log; it is marked as uncleanable and keeps growing: ${problem}`,
    )
  }

  /**
   * Removes replaced files after the usual delay, or immediately if disk space is short; readers keep their open
   * descriptors. Returns false if space is still short.
   */
  async #makeRoom(
    replaced: readonly string[],
    job: CleaningJob,
    { log, store }: Pick<Candidate, 'log' | 'store'>,
  ): Promise<boolean> {
    const { fs, remove } = this.#dependencies
    try {
      const isShort = this.#roomProblem(job, store) !== null
      if (isShort) for (const path of replaced) await eraseMarkedInBackground(fs, path)
      else remove(replaced, log.config.fileDeleteDelayMs)
      return !isShort || this.#roomProblem(job, store) === null
    } catch (error) {
      store.directory.fail(error)
      return false
    }
  }

  /** Source segments stay on disk until after the swap. */
  #roomProblem({ segments, segmentBytes }: CleaningJob, { directory }: LogDirectoryStore): string | null {
    const logBytes = segments.reduce((sum, segment) => sum + segment.sizeBytes, 0)
    const neededBytes = 2 * Math.min(logBytes, segmentBytes)
    const usableBytes = directory.space.usableBytes()
    return usableBytes >= neededBytes
      ? null
      : `the disk has ${usableBytes} bytes free, but compaction needs ${neededBytes}`
  }

  #newSecret(): DigestSecret {
    const bytes = Buffer.from(this.#dependencies.random.bytes(16))
    return [bytes.readInt32LE(0), bytes.readInt32LE(4), bytes.readInt32LE(8), bytes.readInt32LE(12)]
  }
}

function precedes(one: CleanableRange, other: CleanableRange): boolean {
  return one.overdueMs === other.overdueMs ? one.dirtyRatio > other.dirtyRatio : one.overdueMs > other.overdueMs
}
