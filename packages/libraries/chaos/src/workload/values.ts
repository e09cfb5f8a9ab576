import { systemScheduler } from '@kavka/kernel'
import { batchBaseOffset, batchesIn, batchLastOffset, buildBatch, recordsOf, verifyBatchCrc } from '@kavka/protocol'

const WRITERS_MAX = 1000
const VALUE_BYTES = 100
/** Large enough that the leader checks the batch on a thread. */
const LARGE_BATCH_BYTES = 400 * 1024
const LARGE_EVERY = 41
const CODECS = ['zstd', 'gzip', 'lz4', 'snappy'] as const

/** Returns a value that is unique in a history and encodes its writer and sequence index. */
export function valueOf(writer: number, index: number): number {
  if (writer >= WRITERS_MAX) throw new Error('too many writers')
  return index * WRITERS_MAX + writer
}

export interface SequencedProducer {
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
}

/** Builds a batch. Pass null for a non-idempotent producer. A few batches are large and compressed. */
export function batchOf(values: readonly number[], producer: SequencedProducer | null): Buffer {
  const timestamp = Math.floor(systemScheduler.wallMs())
  const index = Math.floor((values[0] ?? 0) / WRITERS_MAX)
  const isLarge = index % LARGE_EVERY === LARGE_EVERY - 1
  const valueBytes = isLarge ? Math.ceil(LARGE_BATCH_BYTES / values.length) : VALUE_BYTES
  const records = values.map((value) => ({
    timestamp,
    key: null,
    value: Buffer.from(String(value).padEnd(valueBytes, '.')),
  }))
  return buildBatch(records, { ...producer, compression: isLarge ? CODECS[index % CODECS.length]! : 'none' })
}

export interface Decoded {
  readonly offsets: readonly number[]
  readonly values: readonly number[]
  /** The next offset to fetch, or null if there was no complete batch. */
  readonly next: number | null
  /** Set if decoding stopped at a malformed batch or a checksum mismatch. */
  readonly corrupt: string | null
}

/** Decodes the records from offset `from` on. The fetched data may start earlier and end with a partial batch. */
export function decodeFetched(bytes: Buffer, from: number): Decoded {
  const offsets: number[] = []
  const values: number[] = []
  let next: number | null = null
  for (const step of batchesIn(bytes)) {
    if (step.kind === 'truncated') break
    const decoded = step.kind === 'complete' && verifyBatchCrc(bytes, step.at) ? recordsOf(bytes, step.at) : null
    if (decoded === null || !decoded.ok)
      return { offsets, values, next, corrupt: `bad bytes served at ${batchBaseOffset(bytes, step.at)}` }
    for (const record of decoded.value) {
      if (record.offset < from) continue
      offsets.push(record.offset)
      values.push(Number.parseInt(record.value?.toString() ?? 'NaN', 10))
    }
    next = batchLastOffset(bytes, step.at) + 1
  }
  return { offsets, values, next, corrupt: null }
}
