/** The flushes and checkpoints of one log that no append asks for. The log manager decides when they run. */
import type { Offset } from '@kavka/protocol'
import { checkpointLog, isCheckpointDue } from './log-checkpoint.ts'
import type { LogState } from '../log-state.ts'
import { abortedIn } from '../recovery/aborted-rebuild.ts'
import { syncSoon } from '../append/segment-roll.ts'

export class LogFlusher {
  readonly #state: LogState

  constructor(state: LogState) {
    this.#state = state
  }

  /** Syncs if unsynced data is older than `flush.ms`. */
  syncWhenOverdue(): void {
    const { writer, config, logEndOffset } = this.#state
    if (writer.durableEndOffset >= logEndOffset && !writer.hasDirtyNames) return
    if (writer.hasUnsynced && writer.unsyncedMs() >= config.flushMs) writer.requestSync()
  }

  /** Whether a checkpoint would move the recovery point, or update the list of segments. */
  get isCheckpointDue(): boolean {
    return isCheckpointDue(this.#state)
  }

  /** The bytes appended since the last checkpoint, which a recovery would have to read. */
  get unsavedBytes(): number {
    return this.#state.recovery.unsavedBytes
  }

  /** The recovery point that is in the checkpoint file or is being written to it. */
  get recordedPoint(): Offset {
    return this.#state.recovery.recorded as Offset
  }

  /**
   * Asynchronously syncs the state that recovery relies on. `takeRecoveryPoint` then returns the offset that it covers.
   */
  checkpoint(): Promise<void> {
    return checkpointLog(this.#state)
  }

  /**
   * Returns the recovery point that the caller will record. The recovery point of a corrupt log does not change,
   * because it marks the data that must not be discarded.
   */
  takeRecoveryPoint(): Offset {
    if (this.#state.corruption === null) this.#state.recovery.take()
    return this.recordedPoint
  }

  /** Writes the pending batches and completes a segment swap, without waiting for a sync. */
  settleFiles(): void {
    if (this.#state.unavailable() !== null) return
    this.#state.access.finishSwap()
    this.#state.guarded(() => this.#state.writer.write())
  }

  /** Makes the directory entries durable that a killed process or the recovery has left unsynced. */
  async syncFoundNames(): Promise<void> {
    const { writer, ports, directory } = this.#state
    if (writer.hasUnsyncedNames(directory)) await ports.nameSyncs.sync(directory)
  }

  /** Durably writes `leader-epoch-checkpoint`, for a log that will be judged without being loaded. */
  saveEpochs(): void {
    if (this.#state.unavailable() === null) this.#state.guarded(() => this.#state.epochs.write())
  }

  /** A recovered tail may exist only in the page cache, so it must be synced before it counts as durable. */
  syncRecovered(recoveryPoint: number): void {
    const log = this.#state
    const { segments } = log
    for (const segment of segments.all.slice(segments.indexFor(Math.max(0, recoveryPoint - 1)))) {
      // Loading a corrupt transaction index rebuilds it. Replacing its file blocks, so that is not left to a roll.
      const wasCorrupt = log.guarded(() => segment.aborted === null)
      log.guarded(() => abortedIn(log, segment))
      if (segment !== segments.active) segment.seal()
      else if (wasCorrupt === true && log.corruption === null) log.guarded(() => segment.writeIndexes())
      log.coverSegment(segment)
    }
    syncSoon(log)
  }
}
