/**
 * Chooses the logs whose recovery points advance next. A checkpoint costs several syncs per log, so only a few logs get
 * one at a time. The disk operations per second then do not depend on the number of partitions.
 */
import type { UnsavedBounds } from './log-manager-options.ts'

const LOGS_PER_STEP = 16

interface CheckpointedLog {
  readonly flusher: { readonly isCheckpointDue: boolean; readonly unsavedBytes: number }
}

export interface CheckpointStep<Log> {
  readonly logs: readonly Log[]
  /** Whether to write the checkpoint file afterward. It lists all logs, so not every step writes it. */
  readonly isRecorded: boolean
}

export class CheckpointQueue<Log extends CheckpointedLog> {
  readonly #logs: ReadonlySet<Log>
  readonly #bounds: UnsavedBounds
  /** In order of arrival. */
  readonly #queued = new Set<Log>()
  #unrecordedBytes = 0
  #isRecordDue = false

  constructor(logs: ReadonlySet<Log>, bounds: UnsavedBounds) {
    this.#logs = logs
    this.#bounds = bounds
  }

  /** Call this once per checkpoint interval. */
  intervalPassed(): void {
    this.#queueAll()
    this.#isRecordDue = true
  }

  /** Under heavy writes, the step includes logs ahead of schedule, to bound the recovery time. */
  nextStep(): CheckpointStep<Log> | null {
    const { noticedBytes, bytesMax, logBytesMin } = this.#bounds
    let totalBytes = 0
    for (const { flusher } of this.#logs) totalBytes += flusher.unsavedBytes
    if (totalBytes >= bytesMax && this.#queued.size === 0) this.#queueAll()
    const large =
      totalBytes < noticedBytes ? [] : [...this.#logs].filter((log) => log.flusher.unsavedBytes >= logBytesMin)
    const logs = new Set(large)
    for (const log of this.#queued) {
      if (logs.size >= large.length + LOGS_PER_STEP) break
      this.#queued.delete(log)
      if (this.#logs.has(log)) logs.add(log)
    }
    if (logs.size === 0 && !this.#isRecordDue) return null
    for (const { flusher } of logs) this.#unrecordedBytes += flusher.unsavedBytes
    const isRecorded = this.#isRecordDue || this.#queued.size === 0 || this.#unrecordedBytes >= noticedBytes
    if (isRecorded) this.#unrecordedBytes = 0
    this.#isRecordDue = false
    return { logs: [...logs], isRecorded }
  }

  #queueAll(): void {
    for (const log of this.#logs) if (log.flusher.isCheckpointDue) this.#queued.add(log)
  }
}
