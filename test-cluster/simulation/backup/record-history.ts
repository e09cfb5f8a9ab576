/** Interprets a sequence of batches as a `read_committed` consumer does. */
import { recordsOf } from '@kavka/protocol'
import type { FetchResponsePartitionData } from '@kavka/protocol'
import { validBatchesOf } from '../node/shadow-log.ts'
import type { ShadowBatch } from '../node/shadow-log.ts'

export interface StoredBatch extends ShadowBatch {
  readonly bytes: Buffer
  /** A tier knows the outcome of a transaction even if its marker was lost with the local log. */
  readonly tieredOutcome?: Outcome
  /** Set for a tiered batch if its producer's next marker may belong to a later transaction. */
  readonly mayLackMarker?: boolean
}

/** The key and the value are in Latin-1, which keeps every byte. */
export interface PlainRecord {
  readonly offset: number
  readonly key: string | null
  readonly value: string | null
}

export type Outcome = 'commit' | 'abort' | 'open'

/** Consecutive points share most of their objects. */
const parsed = new WeakMap<Buffer, readonly StoredBatch[]>()
const decoded = new WeakMap<StoredBatch, readonly PlainRecord[]>()

export function storedBatchesOf(bytes: Buffer): readonly StoredBatch[] {
  let at = 0
  const batches =
    parsed.get(bytes) ??
    validBatchesOf(bytes).map((one) => ({ ...one, bytes: bytes.subarray(at, (at += one.sizeBytes)) }))
  parsed.set(bytes, batches)
  return batches
}

/** Returns the data batches in order. A batch outside a transaction counts as committed. */
export function withOutcomes(batches: readonly StoredBatch[]): (readonly [StoredBatch, Outcome])[] {
  const markers = new Map<number, Outcome>()
  const found: (readonly [StoredBatch, Outcome])[] = []
  for (const batch of batches.toReversed()) {
    if (batch.marker !== undefined) markers.set(batch.producerId, batch.marker)
    else if (batch.count > 0) {
      const marker = batch.mayLackMarker === true ? undefined : markers.get(batch.producerId)
      found.push([batch, batch.isTransactional ? (marker ?? batch.tieredOutcome ?? 'open') : 'commit'])
    }
  }
  return found.toReversed()
}

export function plainRecordsOf(batch: StoredBatch): readonly PlainRecord[] {
  if (decoded.has(batch)) return decoded.get(batch)!
  const read = recordsOf(batch.bytes, 0)
  if (!read.ok) throw new Error(`Cannot decode the batch at offset ${batch.base}`)
  const records = read.value.map(({ offset, key, value }) => ({
    offset,
    key: key?.toString('latin1') ?? null,
    value: value?.toString('latin1') ?? null,
  }))
  decoded.set(batch, records)
  return records
}

export function committedRecords(log: {
  readonly batches: readonly StoredBatch[]
  readonly startOffset: number
}): PlainRecord[] {
  return withOutcomes(log.batches)
    .flatMap(([batch, outcome]) => (outcome === 'commit' ? plainRecordsOf(batch) : []))
    .filter(({ offset }) => offset >= log.startOffset)
}

/** Returns the records of a fetch response from `offset` on, without the transactions that it lists as aborted. */
export function consumedRecords(
  batches: readonly StoredBatch[],
  abortedTransactions: FetchResponsePartitionData['abortedTransactions'],
  offset: number,
): PlainRecord[] {
  const ahead = (abortedTransactions ?? []).toSorted((a, b) => a.firstOffset - b.firstOffset)
  const aborted = new Set<number>()
  return batches.flatMap((batch) => {
    while (ahead.length > 0 && ahead[0]!.firstOffset <= batch.last) aborted.add(ahead.shift()!.producerId)
    if (batch.marker === 'abort') aborted.delete(batch.producerId)
    if (batch.marker !== undefined || (batch.isTransactional && aborted.has(batch.producerId))) return []
    return plainRecordsOf(batch).filter((record) => record.offset >= offset)
  })
}

/** Returns the records that compaction must keep. */
export function liveRecords(records: readonly PlainRecord[]): PlainRecord[] {
  const latest = new Map(records.map((record) => [record.key, record]))
  return records.filter((record) => latest.get(record.key) === record && record.value !== null)
}
