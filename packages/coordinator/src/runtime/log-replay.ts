import {
  batchesIn,
  batchIsControl,
  batchIsTransactional,
  batchMagic,
  batchProducerId,
  openRecords,
  readControlRecord,
  recordsOf,
  verifyBatchCrc,
} from '@kavka/protocol'
import type { LogRecord, RecordCursor } from '@kavka/protocol'
import type { CoordinatorCore } from './coordinator-core.ts'
import { RepeatedKeys } from './repeated-keys.ts'
import type { RecordsOfBatch } from './repeated-keys.ts'

/** Replaying this many records takes a few milliseconds. The event loop runs between slices. */
const RECORDS_PER_SLICE_MAX = 2_000

type Addition =
  | { readonly kind: 'added'; readonly recordCount: number }
  | { readonly kind: 'failed'; readonly reason: string }

interface ReplayedBatch {
  /** The number of records read. */
  readonly recordCount: number
  /** The number of records to replay. */
  readonly leftCount: number
  replay(core: CoordinatorCore): void
}

/**
 * Replays a section of a coordinator's log. A record is skipped if its key occurs again later in the section. Groups
 * commit the same partitions repeatedly, so skipping saves most of the work. Cores must tolerate skipped records,
 * because compaction removes the same records. Transactional records are never skipped, because their outcome is not
 * known yet. Nothing is skipped for cores that use delta records.
 */
export class LogReplay {
  readonly #core: CoordinatorCore
  #batches: ReplayedBatch[] = []
  #done = 0
  readonly #keys = new RepeatedKeys()
  #sizeBytes = 0

  constructor(core: CoordinatorCore) {
    this.#core = core
  }

  /** The size of the batches waiting for replay. */
  get sizeBytes(): number {
    return this.#sizeBytes
  }

  /** Adds whole batches. Records before `from`, at the start of the first batch, are skipped. */
  add(bytes: Buffer, from: number): Addition {
    let recordCount = 0
    for (const step of batchesIn(bytes)) {
      if (step.kind !== 'complete') return { kind: 'failed', reason: `batch after offset ${from} is ${step.kind}` }
      const isValid = batchMagic(bytes, step.at) < 2 || verifyBatchCrc(bytes, step.at)
      if (!isValid) return { kind: 'failed', reason: `batch after offset ${from} has a checksum mismatch` }
      const isLastEnough = this.#core.recordsBuildOnOthers !== true && isPlain(bytes, step.at)
      const batch = isLastEnough ? openPlain(bytes, step.at, from, this.#keys) : openOther(bytes, step.at, from)
      if (typeof batch === 'string') return { kind: 'failed', reason: batch }
      this.#batches.push(batch)
      recordCount += batch.recordCount
    }
    this.#sizeBytes += bytes.length
    return { kind: 'added', recordCount }
  }

  /** Replays the next slice. Returns false when nothing is left. */
  continue(): boolean {
    for (let replayed = 0; replayed < RECORDS_PER_SLICE_MAX && this.#done < this.#batches.length; this.#done++) {
      const batch = this.#batches[this.#done]!
      replayed += batch.leftCount
      batch.replay(this.#core)
    }
    if (this.#done < this.#batches.length) return true
    this.#batches = []
    this.#done = 0
    this.#keys.clear()
    this.#sizeBytes = 0
    return false
  }
}

/** Coordinators write everything except transactional data as plain v2 batches. */
function isPlain(bytes: Buffer, at: number): boolean {
  return batchMagic(bytes, at) === 2 && !batchIsTransactional(bytes, at) && !batchIsControl(bytes, at)
}

/** Returns the batch, or an error message. Records without a key are ignored, since coordinators never write them. */
function openPlain(bytes: Buffer, at: number, from: number, keys: RepeatedKeys): ReplayedBatch | string {
  const opened = openRecords(bytes, at)
  if (!opened.ok) return opened.error.message
  const cursor = opened.value
  const batch = new PlainBatch(cursor)
  for (let index = 0; cursor.next(); index++) {
    const isWanted = cursor.offset >= from
    batch.note(isWanted, cursor.hasKey)
    if (isWanted && cursor.hasKey) keys.add(batch, index, cursor.keyStart, cursor.keyEnd)
  }
  return cursor.fault === null ? batch : cursor.fault.message
}

class PlainBatch implements ReplayedBatch, RecordsOfBatch {
  readonly bytes: Buffer
  readonly #cursor: RecordCursor
  /** Indexed by the record's position in the batch. */
  readonly #isReplayed: boolean[] = []
  recordCount = 0
  leftCount = 0

  constructor(cursor: RecordCursor) {
    this.bytes = cursor.bytes
    this.#cursor = cursor
  }

  note(isWanted: boolean, hasKey: boolean): void {
    this.#isReplayed.push(isWanted && hasKey)
    if (isWanted) this.recordCount++
    if (isWanted && hasKey) this.leftCount++
  }

  replaced(index: number): void {
    this.#isReplayed[index] = false
    this.leftCount--
  }

  replay(core: CoordinatorCore): void {
    if (this.leftCount === 0) return
    const cursor = this.#cursor.fromStart()
    for (let index = 0; cursor.next(); index++) {
      if (this.#isReplayed[index] === true)
        core.replay({ offset: cursor.offset, key: cursor.key()!, value: cursor.value(), producerId: -1 })
    }
  }
}

/** Records of transactions, their markers, and batches of older formats. */
function openOther(bytes: Buffer, at: number, from: number): ReplayedBatch | string {
  const read = recordsOf(bytes, at)
  if (!read.ok) return read.error.message
  const records = read.value.filter(({ offset }) => offset >= from)
  const producerId = batchMagic(bytes, at) === 2 ? batchProducerId(bytes, at) : -1
  const replayOne = batchMagic(bytes, at) === 2 && batchIsControl(bytes, at) ? replayControl : replayRecord
  return {
    recordCount: records.length,
    leftCount: records.length,
    replay: (core) => {
      for (const record of records) replayOne(core, record, producerId)
    },
  }
}

function replayRecord(core: CoordinatorCore, { offset, key, value }: LogRecord, producerId: number): void {
  if (key !== null) core.replay({ offset, key, value, producerId })
}

function replayControl(core: CoordinatorCore, record: LogRecord, producerId: number): void {
  const control = readControlRecord(record)
  if (control.kind === 'end-transaction')
    core.replayMarker({ offset: record.offset, producerId, result: control.outcome })
}
