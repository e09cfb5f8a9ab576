/** Converts between the registry's records and Kafka's. A header marks the records of this cluster's registry. */
import type { FetchedRecords } from '@kavka/client'
import { buildBatch } from '@kavka/protocol'
import type { RecordText } from '../state/records.ts'
import type { LoggedRecord } from '../state/registry-state.ts'

/** Its value is the cluster ID, so a copy from another Kavka cluster counts as another registry's records. */
const WRITER_HEADER = 'kavka.schema.registry'
const BATCH_BYTES_MAX = 256 * 1024
const RECORD_OVERHEAD_BYTES = 80

export interface Batch {
  readonly bytes: Buffer
  readonly recordCount: number
}

export function batchesOf(records: readonly RecordText[], clusterId: string, timestamp: number): Batch[] {
  const headers = [{ key: WRITER_HEADER, value: Buffer.from(clusterId) }]
  const groups: { key: Buffer; value: Buffer | null }[][] = []
  let groupBytes = Infinity
  for (const text of records) {
    const record = { key: Buffer.from(text.key), value: text.value === null ? null : Buffer.from(text.value) }
    const bytes = RECORD_OVERHEAD_BYTES + record.key.length + (record.value?.length ?? 0)
    if (groupBytes + bytes > BATCH_BYTES_MAX) {
      groups.push([])
      groupBytes = 0
    }
    groups.at(-1)!.push(record)
    groupBytes += bytes
  }
  return groups.map((group) => ({
    bytes: buildBatch(group.map((record) => ({ ...record, timestamp, headers }))),
    recordCount: group.length,
  }))
}

export function loggedRecordsOf({ records }: FetchedRecords, clusterId: string): LoggedRecord[] {
  return records.map(({ offset, timestamp, key, value, headers }) => ({
    offset,
    timestampMs: timestamp,
    key: key?.toString() ?? '',
    value: value?.toString() ?? null,
    isOwn: headers.some((header) => header.key === WRITER_HEADER && header.value?.toString() === clusterId),
  }))
}
