/** Encodes metadata log records as protobuf (proto/kavka/internal/v1/metadata.proto). */
import type { MetadataRecord, RecordCodec } from '@kavka/controller'
import type { Reader } from 'protobufjs'
import { decodeMetadataBatch, encodeMetadataBatch } from '../gen/metadata.ts'
import { decodeProto, encodeProto } from '../proto-runtime.ts'
import { recordFromWire } from './record-from-wire.ts'
import { recordToWire } from './record-to-wire.ts'

const CHUNK_BYTES = 16 * 1024

export const protobufRecordCodec: RecordCodec = {
  encode: (records: readonly MetadataRecord[]): Uint8Array =>
    encodeProto(encodeMetadataBatch, { records: records.map((record) => ({ record: recordToWire(record) })) }),
  /** Throws WireDecodeError. */
  decode,
  *decodeEach(bytes: Uint8Array): Generator<MetadataRecord> {
    for (let rest = bytes; rest.length > 0;) {
      const length = decodeProto(skipChunk, rest)
      yield* decode(rest.subarray(0, length))
      rest = rest.subarray(length)
    }
  },
}

function decode(bytes: Uint8Array): MetadataRecord[] {
  return decodeProto(decodeMetadataBatch, bytes).records.map(({ record }) => recordFromWire(record))
}

/** Returns the length of the first few fields. Any sequence of whole fields is a valid batch. */
function skipChunk(reader: Reader, end: number): number {
  while (reader.pos < Math.min(end, CHUNK_BYTES)) reader.skipType(reader.uint32() & 7)
  return reader.pos
}
