/**
 * Finds out what recovery would make of a closed log, without changing any of its files. It checks every batch that
 * recovery would read, and the newest segments in any case.
 */
import type { File, FileSystem, Logger, Scheduler } from '@kavka/kernel'
import type { Offset } from '@kavka/protocol'
import { parseLeaderEpochs } from '../../files/checkpoint-text.ts'
import type { LogCheckpoints } from '../../files/log-checkpoints.ts'
import { BadBlockFile, readWithFillerIfExists } from '../../files/bad-block-file.ts'
import { offsetFileName } from '../../files/log-directory-names.ts'
import { segmentsIn } from '../../files/trash-manifest.ts'
import type { ProducerStateView } from '../../partition-log.ts'
import type { BatchView } from '../batches/batch-view.ts'
import { walkBatches } from '../batches/walk-batches.ts'
import { surveySegment } from '../corruption/segment-survey.ts'
import type { SurveyScope } from '../corruption/segment-survey.ts'
import { LEADER_EPOCH_FILE } from '../epochs/leader-epoch-file.ts'
import { LeaderEpochs } from '../epochs/leader-epochs.ts'
import { ProducerSnapshots } from '../producers/producer-snapshots.ts'
import { ProducerState } from '../producers/producer-state.ts'
import { producerBatchOf, transactionMarkerOf } from '../producers/transaction-markers.ts'
import { classifyRanges } from './torn-writes.ts'

/** Older segments are checked when they are read, as in a live log. Checking them here would delay a large restore. */
const CHECKED_BYTES_MIN = 256 * 1024 * 1024
const SLICE_BYTES = 4 * 1024 * 1024

export interface InspectedLog {
  /** The end of the log without a torn write. */
  readonly endOffset: number
  /** The leader epoch of the last batch, or -1. */
  readonly lastEpoch: number
  /** The epoch before `lastEpoch`, or -1. */
  readonly previousEpoch: number
  readonly lastEpochStartOffset: number
  readonly openTransactions: readonly ProducerStateView[]
  /** The first corruption. A torn write is not corruption. */
  readonly problem: string | null
}

/** The result has only the open transactions, which are never evicted. */
const ONLY_OPEN_TRANSACTIONS = { countMax: 10_000, onAdded: () => {} }

export interface InspectionPorts {
  readonly fs: FileSystem
  readonly scheduler: Scheduler
  readonly logger: Logger
  isCancelled(): boolean
}

/** Also syncs the segments above the recovery point, so the result survives a power failure. Throws disk errors. */
export function inspectLog(directory: string, saved: LogCheckpoints, ports: InspectionPorts): Promise<InspectedLog> {
  return new Inspection(directory, saved, ports).run()
}

class Inspection {
  readonly #directory: string
  readonly #recoveryPoint: number
  readonly #durableEnd: number
  readonly #ports: InspectionPorts
  readonly #producers: ProducerState
  #replayFrom = 0
  #endOffset = 0
  #lastEpoch = -1
  #previousEpoch = -1
  #lastEpochStartOffset = 0
  #problem: string | null = null

  constructor(directory: string, { recoveryPoint, highWatermark }: LogCheckpoints, ports: InspectionPorts) {
    this.#directory = directory
    this.#recoveryPoint = recoveryPoint
    this.#durableEnd = Math.max(recoveryPoint, highWatermark)
    this.#ports = ports
    this.#producers = new ProducerState(directory, ONLY_OPEN_TRANSACTIONS)
  }

  async run(): Promise<InspectedLog> {
    const { fs } = this.#ports
    const directory = this.#directory
    const bases = segmentsIn(fs, directory).toSorted((one, other) => one - other)
    const pathOf = (baseOffset: number): string => `${directory}/${offsetFileName(baseOffset, '.log')}`
    const snapshots = new ProducerSnapshots(directory, fs.list(directory), this.#ports)
    snapshots.peek(this.#producers, Math.max(this.#recoveryPoint, bases[0] ?? 0), bases[0] ?? 0)
    this.#replayFrom = this.#producers.endOffset
    let first = bases.length
    for (let bytes = 0; first > 0 && (bytes < CHECKED_BYTES_MIN || bases[first]! > this.#replayFrom);)
      bytes += fs.sizeBytes(pathOf(bases[--first]!))
    for (let index = first, goesOn = true; index < bases.length && goesOn; index++) {
      const [firstOffset, endOffset] = [bases[index]!, bases[index + 1] ?? null]
      const file = new BadBlockFile(fs.open(pathOf(firstOffset), 'read-write'), fs)
      try {
        goesOn = await this.#scan(file, { start: 0, end: file.sizeBytes(), firstOffset, endOffset })
        if ((endOffset ?? Infinity) > this.#recoveryPoint) await file.sync()
      } finally {
        file.close()
      }
    }
    await fs.syncDirectoryInBackground(directory)
    return {
      endOffset: this.#endOffset,
      lastEpoch: this.#lastEpoch,
      previousEpoch: this.#previousEpoch,
      lastEpochStartOffset: this.#lastEpochStartOffset,
      openTransactions: this.#producers.views().filter((one) => one.currentTransactionStartOffset >= 0),
      problem: this.#problem,
    }
  }

  /** Returns false if the log ends in this segment. */
  async #scan(file: BadBlockFile, scope: SurveyScope): Promise<boolean> {
    const survey = surveySegment(file, scope)
    let step = survey.next()
    for (; step.done !== true; step = survey.next()) if (!(await this.#pause())) return false
    const evidence = { durableEnd: this.#durableEnd, mayHaveLostWrites: true }
    const { corrupt, tail } = classifyRanges(file, step.value.ranges, evidence)
    this.#endOffset = scope.firstOffset
    let start = 0
    for (const range of corrupt) {
      await this.#replay(file, start, range.start)
      this.#problem ??= `${file.path} is corrupt at byte ${range.start}: ${range.problem}`
      this.#skipTo(Math.min(range.endOffset, scope.endOffset ?? Infinity))
      start = range.end
    }
    await this.#replay(file, start, tail?.start ?? scope.end)
    if (tail?.isUnreadable === true) this.#problem ??= `${file.path} is unreadable after byte ${tail.start}`
    if (scope.endOffset === null) return false
    // Compaction leaves gaps between segments, but only below the recovery point.
    const isCut = tail !== null || (this.#endOffset < scope.endOffset && scope.endOffset > this.#recoveryPoint)
    if (isCut && this.#endOffset >= this.#durableEnd) return false
    if (isCut) this.#problem ??= `${file.path} ends at offset ${this.#endOffset}, before the next segment`
    return true
  }

  async #replay(file: File, from: number, end: number): Promise<void> {
    for (let start = from; start < end;) {
      const sliceEnd = start + SLICE_BYTES
      const walked = walkBatches(file, { start, end }, (batch, position) =>
        position < sliceEnd ? this.#note(batch) : 'stop',
      )
      start = walked.position
      if (walked.kind === 'bad') this.#problem ??= `${file.path} is corrupt at byte ${start}: ${walked.message}`
      if (walked.kind === 'bad' || !(await this.#pause())) return
    }
  }

  #note(batch: BatchView): null {
    const { baseOffset, leaderEpoch, producerId } = batch
    if (leaderEpoch < this.#lastEpoch) this.#problem ??= `the leader epoch decreases at offset ${baseOffset}`
    this.#noteEpoch(leaderEpoch, baseOffset)
    this.#endOffset = batch.lastOffset + 1
    if (producerId < 0 || baseOffset < this.#replayFrom) return null
    this.#producers.apply(producerBatchOf(batch), transactionMarkerOf(batch))
    this.#producers.onHighWatermark(this.#endOffset)
    return null
  }

  /** Only the checkpoint file knows the epoch of corrupt batches. */
  #skipTo(endOffset: number): void {
    const text = readWithFillerIfExists(this.#ports.fs, `${this.#directory}/${LEADER_EPOCH_FILE}`)?.toString() ?? ''
    const parsed = parseLeaderEpochs(text)
    const epoch = new LeaderEpochs(parsed.ok ? parsed.value : []).epochOf((endOffset - 1) as Offset)
    if (epoch !== null) this.#noteEpoch(epoch, this.#endOffset)
    this.#endOffset = endOffset
  }

  #noteEpoch(epoch: number, startOffset: number): void {
    if (epoch === this.#lastEpoch) return
    this.#previousEpoch = this.#lastEpoch
    this.#lastEpoch = epoch
    this.#lastEpochStartOffset = startOffset
  }

  /** Lets the event loop run. Returns false if the inspection was cancelled. */
  async #pause(): Promise<boolean> {
    await new Promise<void>((resolve) => this.#ports.scheduler.soon(resolve))
    return !this.#ports.isCancelled()
  }
}
