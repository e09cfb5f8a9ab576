/**
 * A JSON record codec for tests. Image part records are stored as Base64. The production codec is in the transport
 * package.
 */
import { decodePartRecord, encodePartRecord, isPartRecord } from '../metadata/part-records.ts'
import type { RecordCodec } from '../metadata/record-codec.ts'
import type { MetadataRecord } from '../metadata/records.ts'

export const jsonRecordCodec: RecordCodec = {
  encode(records) {
    const texts = records.map((record) => (isPartRecord(record) ? encodePartRecord(record).toString('base64') : record))
    return new TextEncoder().encode(`${JSON.stringify(texts)}\n`)
  },
  decodeEach: (bytes) => jsonRecordCodec.decode(bytes),
  decode(bytes) {
    const lines = new TextDecoder().decode(bytes).split('\n').slice(0, -1)
    const texts = lines.flatMap((line) => JSON.parse(line) as (MetadataRecord | string)[])
    return texts.map((text) => (typeof text === 'string' ? decodePartRecord(Buffer.from(text, 'base64')) : text))
  },
}
