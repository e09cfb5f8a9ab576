import { assert } from '@kavka/kernel'
import { BatchBuilder, recordsOf } from '@kavka/protocol'
import type { RecordRanges } from '@kavka/protocol'
import type { BatchResult } from './batch-result.ts'
import { RecordSlice } from './record-slice.ts'

/** The stream that records come from. */
export interface PackSource {
  /** `expectedBytes` is a hint. */
  open(partition: number, expectedBytes: number): PackedRecords
}

/** Called once for the records, or once for each of their parts if they were split. */
type Settled = (records: PackedRecords, outcome: Error | BatchResult) => void

/** The records of a batch that were encoded when they were added. They share one callback. */
export class PackedRecords {
  readonly source: PackSource
  readonly builder: BatchBuilder
  /** The caller's number for each record. */
  readonly ids: number[] = []
  readonly timestamps: number[] = []
  /** The share of `buffer.memory`. It stays with the original when the records are split. */
  reservedBytes = 0
  readonly #settled: Settled

  constructor(source: PackSource, settled: Settled, expectedBytes = 0) {
    this.source = source
    this.#settled = settled
    this.builder = new BatchBuilder(expectedBytes)
  }

  append(record: RecordRanges, timestamp: number, id: number): void {
    this.builder.append(record, timestamp)
    this.ids.push(id)
    this.timestamps.push(timestamp)
  }

  /** `starts` has the index of the first record of each part. */
  split(starts: readonly number[]): readonly PackedRecords[] {
    const records = recordsOf(this.builder.build(), 0)
    assert(records.ok, 'the producer cannot read its own batch')
    const slice = new RecordSlice()
    return starts.map((start, index) => {
      const part = new PackedRecords(this.source, this.#settled)
      for (let at = start; at < (starts[index + 1] ?? this.ids.length); at++)
        part.append(slice.set(records.value[at]!), this.timestamps[at]!, this.ids[at]!)
      return part
    })
  }

  settle(outcome: Error | BatchResult): void {
    this.#settled(this, outcome)
  }
}
