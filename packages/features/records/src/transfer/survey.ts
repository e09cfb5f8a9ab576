/** The first pass of a transfer: it reads every record, and keeps only what the checks of the target need. */
import { deflateRawSync } from 'node:zlib'
import type { RecordLine } from '../json-lines/index.ts'
import type { RecordTranslator } from './record-translator.ts'
import type { SourcePass } from './source.ts'

export interface Survey {
  records: number
  nullKeys: number
  tombstones: number
  /** The partition count of the source topic, or null if the input does not state it. */
  sourcePartitions: number | null
  /** By source partition. Records without a partition are under -1. */
  readonly bytes: Map<number, number>
  /** The size of a batch that has only the largest record. */
  batchBytesMax: number
  /** Infinite if no record has a timestamp. */
  oldestMs: number
  newestMs: number
}

const BATCH_OVERHEAD_BYTES = 61
/** The attributes, the two deltas and the header count. */
const RECORD_OVERHEAD_BYTES = 4
/** Smaller records fit any usual limit, so their compressed size is not worth computing. */
const COMPRESSED_FROM_BYTES = 65_536

export async function surveyOf(
  pass: SourcePass,
  translator: RecordTranslator,
  {
    isCompressed = false,
    onProgress,
  }: { readonly isCompressed?: boolean; readonly onProgress?: ProgressListener } = {},
): Promise<Survey> {
  const survey: Survey = {
    records: 0,
    nullKeys: 0,
    tombstones: 0,
    sourcePartitions: null,
    bytes: new Map(),
    batchBytesMax: 0,
    oldestMs: Infinity,
    newestMs: -Infinity,
  }
  translator.rewind()
  for await (const lines of pass.chunks) {
    for (const line of lines) if (line.kind === 'export') survey.sourcePartitions = line.export.partitions
    for (const record of await translator.translate(lines)) add(survey, record, isCompressed)
    onProgress?.(survey.records, pass.fraction())
  }
  return survey
}

export type ProgressListener = (records: number, fraction: number) => void

function add(survey: Survey, record: RecordLine, isCompressed: boolean): void {
  const { partition = -1, timestamp, key, value } = record
  let bytes = storedBytesOf(record)
  if (isCompressed && value !== null && bytes > COMPRESSED_FROM_BYTES && bytes > survey.batchBytesMax)
    bytes += deflateRawSync(value, { level: 1 }).length - value.length
  survey.records++
  if (key === null) survey.nullKeys++
  else if (value === null) survey.tombstones++
  survey.bytes.set(partition, (survey.bytes.get(partition) ?? 0) + bytes)
  survey.batchBytesMax = Math.max(survey.batchBytesMax, BATCH_OVERHEAD_BYTES + bytes)
  if (timestamp === undefined) return
  survey.oldestMs = Math.min(survey.oldestMs, timestamp)
  survey.newestMs = Math.max(survey.newestMs, timestamp)
}

export function storedBytesOf({ key, value, headers }: RecordLine): number {
  let bytes = RECORD_OVERHEAD_BYTES + withLength(key?.length) + withLength(value?.length)
  for (const header of headers) bytes += withLength(Buffer.byteLength(header.key)) + withLength(header.value?.length)
  return withLength(bytes)
}

/** Adds the size of the length, which is a zigzag varint. */
function withLength(bytes = 0): number {
  return bytes + Math.ceil((33 - Math.clz32(bytes)) / 7)
}
