import type { MetadataRecord } from './records.ts'

/**
 * Serializes metadata records. The transport package implements it with protobuf. A payload is either one entry of the
 * metadata log (one atomic batch) or a snapshot.
 */
export interface RecordCodec {
  /** The concatenation of several payloads is a payload with all their records. */
  encode(records: readonly MetadataRecord[]): Uint8Array
  /** Throws if the bytes are corrupt or were written by an incompatible version. */
  decode(bytes: Uint8Array): MetadataRecord[]
  /** Like `decode`, but on demand, so that the records of a snapshot are never all in memory. */
  decodeEach(bytes: Uint8Array): Iterable<MetadataRecord>
}
