/** The ways in which the process ends: clean shutdown, kill, power failure or disk error, at any point. */
import { assert } from '@kavka/kernel'
import type { FileFault } from '@kavka/testkit'
import { dieAfter } from '../dying-process.ts'
import type { OwnedLog } from './owned-log.ts'

/** The maximum number of disk operations that a dying process completes. */
const LAST_OPERATIONS_MAX = 25
const LAST_STEPS = 4
/** Long enough for one or two checkpoints. */
const CHECKPOINTED_MS = 80
/** More batches than fit in a segment. */
const BATCHES_OF_SEGMENT = 12

export class ProcessEnd {
  readonly #owned: OwnedLog
  readonly #step: () => Promise<void>

  /** `step` performs one random operation. */
  constructor(owned: OwnedLog, step: () => Promise<void>) {
    this.#owned = owned
    this.#step = step
  }

  async come(): Promise<void> {
    const { random, fixture, movesStart, dwellsOnIndexes } = this.#owned
    if (dwellsOnIndexes && random.below(2) === 0) return this.#withOtherIndexes()
    const dice = random.below(8)
    // Leave unsynced deletions by retention.
    if (movesStart && random.below(3) === 0) this.#owned.advanceStart()
    // Leave unsynced index truncations.
    if (random.below(6) === 0) this.#owned.truncate()
    if (dice < 2) await this.closed()
    else if (dice === 2) await this.#ofItsDisk()
    else if (dice < 5) this.#killed()
    else await this.within(() => (dice === 5 ? fixture.close() : this.#lastSteps()))
  }

  /** After a clean shutdown everything is durable. */
  async closed(): Promise<void> {
    await this.#owned.fixture.close()
    this.#owned.history.allSynced()
  }

  /** Dies in the middle of `work`. */
  async within(work: () => Promise<unknown>): Promise<void> {
    const { fixture, random } = this.#owned
    const revive = dieAfter(fixture.fs, random.below(LAST_OPERATIONS_MAX))
    this.#owned.isDying = true
    await work().catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'EIO') throw error
    })
    this.#killed()
    revive()
    this.#isOver()
  }

  /**
   * Injects one of two faults right after a checkpoint: a failed sync of the time index entry that is added when a
   * segment is sealed, or a crash after a truncation.
   */
  async #withOtherIndexes(): Promise<void> {
    const { fixture, random } = this.#owned
    await fixture.scheduler.advance(CHECKPOINTED_MS)
    if (random.below(2) === 0) {
      this.#owned.truncate()
      fixture.crash(random)
      return this.#beforeNextCheckpoint()
    }
    await this.#refused({ operation: 'sync', code: 'EIO', pathIncludes: '.timeindex' }, () => this.#fillSegment())
    await this.#afterNextStart()
  }

  /** Runs one process lifetime in which a single record replaces the truncated records and no index is written. */
  async #beforeNextCheckpoint(): Promise<void> {
    const { fixture } = this.#owned
    await fixture.open()
    this.#owned.obtain()
    await this.#owned.check()
    this.#owned.appendData(1)
    await fixture.settle()
    this.#owned.noteDurable()
    fixture.crash()
  }

  /**
   * Injects a disk error. After a failed sync, the data stays in the page cache without ever being written (ATC'20). A
   * write to a full disk is partial, and fails until the reserve is used up. Files are synced concurrently, so any of
   * them can fail.
   */
  async #ofItsDisk(): Promise<void> {
    const { random } = this.#owned
    const fault =
      random.below(3) > 0
        ? ({ operation: 'sync', code: 'EIO' } as const)
        : ({ operation: 'write', code: 'ENOSPC' } as const)
    const pathIncludes = ['', '.index', '.timeindex', '.timeindex', '.txn'][random.below(5)]!
    const work = [() => this.#lastSteps(), () => this.#fillSegment(), () => this.#leaveCheckpoint()][random.below(3)]!
    await this.#refused({ ...fault, pathIncludes }, work)
    if (random.below(2) === 0) await this.#afterNextStart()
  }

  async #refused(fault: FileFault, work: () => Promise<void>): Promise<void> {
    const { fixture } = this.#owned
    this.#owned.isDying = true
    let hasFailed = false
    const appliesWhile = (): boolean => (hasFailed = true)
    const lift = fixture.fs.inject({ ...fault, appliesWhile, times: fault.code === 'ENOSPC' ? Infinity : 1 })
    await work()
    await fixture.settle()
    assert(!hasFailed || !this.#owned.isOnline, 'a log directory stays online after its disk has failed', { ...fault })
    lift()
    fixture.kill()
    this.#isOver()
  }

  /** Crashes after the next startup, which may have mistaken cached data for durable data. */
  async #afterNextStart(): Promise<void> {
    const { fixture, random } = this.#owned
    await fixture.open()
    await fixture.scheduler.advance(random.below(CHECKPOINTED_MS))
    fixture.crash(random.below(2) === 0 ? random : undefined)
  }

  #killed(): void {
    const { fixture, random } = this.#owned
    if (random.below(3) === 0) fixture.kill()
    else fixture.crash(random.below(3) > 0 ? random : undefined)
  }

  #isOver(): void {
    this.#owned.isDying = false
    this.#owned.isCut = false
  }

  async #lastSteps(): Promise<void> {
    for (let step = 0; !this.#owned.isCut && step < LAST_STEPS; step++) await this.#step()
  }

  /** Appends until the segment rolls, which writes its indexes. */
  async #fillSegment(): Promise<void> {
    const { log } = this.#owned
    const { segmentCount } = log
    for (let count = 0; count < BATCHES_OF_SEGMENT && log.segmentCount === segmentCount; count++)
      this.#owned.appendData()
  }

  /** Deletes the topic during a checkpoint of its log. */
  async #leaveCheckpoint(): Promise<void> {
    await this.#fillSegment()
    void this.#owned.log.flusher.checkpoint()
    this.#owned.replaceTopic()
  }
}
