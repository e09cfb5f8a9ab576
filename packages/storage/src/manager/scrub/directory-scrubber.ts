/**
 * Runs the scrub passes of one log directory. A pass visits the logs in the order of their names. Startup verifies no
 * old segments, so each start of the broker begins a pass or resumes the unfinished one.
 */
import { isResourceShortage } from '@kavka/kernel'
import type { FileSystem, Logger, Scheduler, TimerHandle } from '@kavka/kernel'
import { ReplacedFile } from '../../files/replaced-file.ts'
import type { DiskLog } from '../../log/disk-log.ts'
import type { LogDirectoryStore } from '../log-directory-store.ts'
import { formatScrubCheckpoint, readScrubCheckpoint, SCRUB_CHECKPOINT_FILE } from './scrub-checkpoint.ts'
import type { ScrubCheckpoint } from './scrub-checkpoint.ts'
import { backgroundLimits, ScrubThrottle, urgentLimits } from './scrub-throttle.ts'

/** Also the delay of the first pass, which leaves the disk to the replicas that catch up. */
const REVIEW_MS = 10_000
const CHECKPOINT_MS = 60_000
const FINDINGS_MAX = 100
/** Empty logs need no disk operation, and would otherwise all be visited in one event-loop tick. */
const LOGS_PER_TICK = 200

export interface ScrubSettings {
  readonly isEnabled: boolean
  readonly intervalMs: number
  readonly bytesPerSecond: number
}

export interface ScrubberDependencies {
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly settings: () => ScrubSettings
}

export interface ScrubPass {
  readonly totalBytes: number
  readBytes: number
  corruptSegments: number
  /** The messages for the first corrupt segments. */
  readonly findings: string[]
}

export interface ScrubStatus {
  readonly path: string
  readonly state: 'idle' | 'running' | 'disabled' | 'offline'
  /** The time since `ScrubCheckpoint.sinceMs`. */
  readonly ageMs: number
  readonly hasFullPass: boolean
  /** The running pass, or else the last one since startup. */
  readonly pass: Readonly<ScrubPass> | null
  /** Whether `scrubNow` has started that pass. */
  readonly isRequested: boolean
  readonly readBytesTotal: number
  readonly corruptSegmentsTotal: number
}

export class DirectoryScrubber {
  readonly #store: LogDirectoryStore
  readonly #deps: ScrubberDependencies
  readonly #file: ReplacedFile
  readonly #totals = { readBytesTotal: 0, corruptSegmentsTotal: 0 }
  #checkpoint: ScrubCheckpoint
  #saving = Promise.resolve()
  #savedMs = 0
  #timer: TimerHandle | null = null
  #running: ScrubThrottle | null = null
  #pass: ScrubPass | null = null
  #isRequested = false
  #startedMs = -Infinity
  #endedMs = -Infinity
  #isStopped = false

  constructor(store: LogDirectoryStore, fs: FileSystem, deps: ScrubberDependencies) {
    this.#store = store
    this.#deps = deps
    this.#file = new ReplacedFile(`${store.directory.path}/${SCRUB_CHECKPOINT_FILE}`, { fs })
    const nowMs = deps.scheduler.wallMs()
    const stored = readScrubCheckpoint(fs, this.#file.path) ?? { sinceMs: nowMs, hasFullPass: false, next: null }
    this.#checkpoint = { ...stored, sinceMs: Math.min(stored.sinceMs, nowMs) }
  }

  get status(): ScrubStatus {
    const { sinceMs, hasFullPass } = this.#checkpoint
    const resting = this.#deps.settings().isEnabled ? 'idle' : 'disabled'
    return {
      path: this.#store.directory.path,
      state: this.#isOffline ? 'offline' : this.#running === null ? resting : 'running',
      ageMs: Math.max(0, Math.floor(this.#deps.scheduler.wallMs() - sinceMs)),
      hasFullPass,
      pass: this.#pass,
      isRequested: this.#isRequested,
      ...this.#totals,
    }
  }

  /** Starts the schedule. Further calls have no effect. */
  start(): void {
    if (this.#isStopped) return
    this.#timer ??= this.#deps.scheduler.after(REVIEW_MS, () => {
      this.#timer = null
      this.start()
      this.#review()
    })
  }

  /** Replaces a running pass with a full one. Null selects the rate of the settings. */
  scrubNow(bytesPerSecond: number | null): void {
    if (this.#isStopped || this.#isOffline) return
    this.#interrupt()
    this.#checkpoint = { ...this.#checkpoint, next: null }
    this.#isRequested = true
    void this.#run(bytesPerSecond)
  }

  /** Resolves when the checkpoint file is no longer being written. */
  stop(): Promise<void> {
    this.#isStopped = true
    this.#timer?.cancel()
    this.#interrupt()
    return this.#saving
  }

  get #isOffline(): boolean {
    return this.#store.directory.state === 'offline'
  }

  #interrupt(): void {
    this.#running?.stop()
    this.#running = null
  }

  #review(): void {
    const { isEnabled, intervalMs } = this.#deps.settings()
    if (!isEnabled && !this.#isRequested) this.#interrupt()
    const nowMs = this.#deps.scheduler.monotonicMs()
    // The rest after a pass lets a waiting command read its result.
    if (!isEnabled || this.#running !== null || this.#isOffline || nowMs < this.#endedMs + REVIEW_MS) return
    const isUnfinished = this.#endedMs < this.#startedMs
    if (!isUnfinished && nowMs < this.#startedMs + intervalMs) return
    this.#isRequested = false
    void this.#run(null)
  }

  async #run(bytesPerSecond: number | null): Promise<void> {
    const { scheduler, settings } = this.#deps
    const from = this.#checkpoint.next ?? { partition: '', offset: 0 }
    // A log that moves to another directory stays in this list, because the pass there may be beyond its name.
    const logs = [...this.#store.logs]
      .filter(({ name }) => name >= from.partition)
      .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    const totalBytes = logs.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
    const pass: ScrubPass = { totalBytes, readBytes: 0, corruptSegments: 0, findings: [] }
    const throttle = new ScrubThrottle(
      scheduler,
      () => (bytesPerSecond === null ? backgroundLimits(settings().bytesPerSecond) : urgentLimits(bytesPerSecond)),
      (bytes) => {
        pass.readBytes += bytes
        this.#totals.readBytesTotal += bytes
      },
    )
    this.#running = throttle
    this.#pass = pass
    this.#startedMs = this.#savedMs = scheduler.monotonicMs()
    for (const [index, log] of logs.entries()) {
      if (index % LOGS_PER_TICK === 0) await throttle.pause(1)
      await this.#scrub(log, log.name === from.partition ? from.offset : 0, pass, throttle)
      if (throttle.isStopped) return
    }
    this.#running = null
    if (!this.#isOffline) this.#complete(pass)
  }

  async #scrub(log: DiskLog, fromOffset: number, pass: ScrubPass, throttle: ScrubThrottle): Promise<void> {
    for await (const { endOffset, corruption } of log.scrub(fromOffset, throttle)) {
      if (throttle.isStopped) return
      if (corruption !== null) {
        this.#totals.corruptSegmentsTotal++
        if (++pass.corruptSegments <= FINDINGS_MAX) pass.findings.push(corruption)
      }
      this.#checkpoint = { ...this.#checkpoint, next: { partition: log.name, offset: endOffset } }
      if (this.#deps.scheduler.monotonicMs() - this.#savedMs >= CHECKPOINT_MS) this.#save()
    }
  }

  #complete({ readBytes, corruptSegments }: ScrubPass): void {
    const { scheduler, logger } = this.#deps
    const directory = this.#store.directory.path
    this.#endedMs = scheduler.monotonicMs()
    this.#checkpoint = { sinceMs: scheduler.wallMs(), hasFullPass: true, next: null }
    this.#save()
    if (readBytes + corruptSegments === 0) return
    const tookMs = Math.round(this.#endedMs - this.#startedMs)
    logger.info(
      { event: 'scrub-completed', directory, readBytes, corruptSegments, tookMs },
      `Scrubbed log directory ${directory}: read ${readBytes} bytes and found ${corruptSegments} corrupt segment(s)`,
    )
  }

  #save(): void {
    this.#savedMs = this.#deps.scheduler.monotonicMs()
    this.#saving = this.#saving.then(async () => {
      try {
        if (!this.#isOffline) await this.#file.replaceInBackground(formatScrubCheckpoint(this.#checkpoint))
      } catch (error) {
        if (!isResourceShortage(error)) this.#store.directory.fail(error)
      }
    })
  }
}
