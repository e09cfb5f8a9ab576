/** Splits a decision's records to fit the maximum size of a metadata log entry. */
import type { Decision } from '../metadata/decision.ts'
import { encodePartRecord, isPartRecord } from '../metadata/part-records.ts'
import type { MetadataRecord } from '../metadata/records.ts'
import { ENTRY_BYTES_MAX } from '../raft/messages.ts'

/** The same limit as Kafka's. Fencing a broker with hundreds of thousands of replicas takes many entries. */
export const RECORDS_PER_PART_MAX = 10_000
/** Half of the entry limit, which leaves room for other records in the entry. Size estimates are upper bounds. */
export const PART_BYTES_MAX = ENTRY_BYTES_MAX / 2

const RECORD_BYTES = 96
const REPLICA_BYTES = 32
/** Per replica of a new partition: its ID in the replica list, its ID in the ISR, and its directory. */
const NEW_REPLICA_BYTES = 5 + 5 + 18
/** A UTF-16 unit takes three bytes of UTF-8 at most. */
const BYTES_PER_CHARACTER = 3

/**
 * Splits the records into log entries if every prefix is valid, and keeps them together otherwise. Returns null if an
 * atomic batch is too large for one entry.
 */
export function partsOf({
  records,
  atomicity = 'whole',
}: Decision<unknown>): readonly (readonly MetadataRecord[])[] | null {
  if (atomicity === 'whole') return bytesOf(records) > PART_BYTES_MAX ? null : [records]
  const parts: MetadataRecord[][] = []
  let bytes = 0
  for (const record of records) {
    const size = bytesOfOne(record)
    if (size > PART_BYTES_MAX) return null
    const open = parts.at(-1)
    if (open === undefined || open.length === RECORDS_PER_PART_MAX || bytes + size > PART_BYTES_MAX) {
      parts.push([record])
      bytes = size
    } else {
      open.push(record)
      bytes += size
    }
  }
  return parts
}

/** Returns an upper bound on the encoded size. */
export function bytesOf(records: readonly MetadataRecord[]): number {
  let bytes = 0
  for (const record of records) bytes += bytesOfOne(record)
  return bytes
}

/** These sizes need an encoding, and each is asked for twice. */
const partRecordSizes = new WeakMap<MetadataRecord, number>()

function bytesOfOne(record: MetadataRecord): number {
  if (isPartRecord(record))
    return RECORD_BYTES + partRecordSizes.getOrInsertComputed(record, () => encodePartRecord(record).length)
  switch (record.kind) {
    case 'config': {
      const { resourceName, name, value } = record
      return RECORD_BYTES + BYTES_PER_CHARACTER * (resourceName.length + name.length + (value?.length ?? 0))
    }
    case 'topic':
      return RECORD_BYTES + BYTES_PER_CHARACTER * record.name.length
    case 'partition':
      return RECORD_BYTES + NEW_REPLICA_BYTES * record.replicas.length
    case 'partition-change':
      return RECORD_BYTES + partitionChangeBytes(record)
    case 'register-broker':
    case 'register-controller':
      return RECORD_BYTES + BYTES_PER_CHARACTER * JSON.stringify(record).length
    case 'broker-change':
      return RECORD_BYTES + REPLICA_BYTES * ((record.logDirs?.length ?? 0) + (record.cordonedLogDirs?.length ?? 0))
    case 'feature-level':
      return RECORD_BYTES + BYTES_PER_CHARACTER * record.name.length
    case 'no-op':
    case 'producer-ids':
    case 'remove-topic':
    case 'unregister-broker':
    case 'unregister-controller':
      return RECORD_BYTES
  }
}

function partitionChangeBytes(record: MetadataRecord & { readonly kind: 'partition-change' }): number {
  const { isr, elr, lastKnownElr, replicas, directories, addingReplicas, removingReplicas } = record
  let ids = 0
  for (const list of [isr, elr, lastKnownElr, replicas, directories, addingReplicas, removingReplicas])
    ids += list?.length ?? 0
  return REPLICA_BYTES * ids
}
