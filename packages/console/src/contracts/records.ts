import * as z from 'zod'
import { int32, offset, position, resourceName } from './fields.ts'
import { schemaType } from './schemas.ts'
import { topicParams } from './topics.ts'

/**
 * The bytes are represented as text if they are valid UTF-8, and otherwise as Base64. JSON is not parsed, so its 64-bit
 * numbers stay exact.
 */
const payload = z.object({
  encoding: z.enum(['utf8', 'base64']),
  data: z.string(),
  sizeBytes: z.number(),
  /** True if `data` is only a prefix of the payload. The route for a single record returns the whole payload. */
  truncated: z.boolean(),
  /** Present if a key or value has the ID of a registered schema that the principal may read. */
  decoded: z.object({ schemaId: z.number(), schemaType, json: z.string(), truncated: z.boolean() }).optional(),
  /** The reason why a key or value with the ID of a registered schema is not decoded. */
  decodeError: z.string().optional(),
})

const record = z.object({
  partition: z.number(),
  offset: z.number(),
  timestampMs: z.number(),
  key: payload.nullable(),
  value: payload.nullable(),
  headers: z.array(z.object({ key: z.string(), value: payload.nullable() })),
  transaction: z
    .enum(['aborted', 'pending'])
    .optional()
    .describe('Only with read_uncommitted. A pending record is in or behind an open transaction'),
})

const heldBackPartition = z.object({ partition: z.number(), lastStableOffset: z.number(), records: z.number() })

const progress = z.object({
  scannedRecords: z.number(),
  scannedBytes: z.number(),
  matched: z.number(),
  /** From 0 to 1. */
  fraction: z.number(),
  heldBack: z.array(heldBackPartition).describe('The newer records that an open transaction hides'),
})

const recordEvent = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('records'),
    records: z.array(record),
    isAfterGap: z.boolean().optional().describe('The tail skipped records before these'),
  }),
  progress.extend({
    type: z.literal('progress'),
    skipped: z.number().optional().describe('The offsets that the tail has skipped in total'),
  }),
  /** Pass `cursor` to continue the scan. It is null when no records are left. */
  progress.extend({ type: z.literal('done'), cursor: z.string().nullable() }),
])

const partitionList = z
  .string()
  .regex(/^\d{1,9}(,\d{1,9})*$/, 'Expected partition numbers separated by commas')
  .optional()

const isolation = z.enum(['read_uncommitted', 'read_committed']).default('read_committed')

function scanQuery(limitDefault: number, limitMax: number) {
  return z.object({
    from: position.default('newest').describe('newest (backward), or forward from start, an offset, -N or @TIME'),
    until: position.optional().describe('Omit the records from this offset or @TIME on'),
    partitions: partitionList,
    ranges: z
      .string()
      .regex(/^\d{1,9}:\d{1,15}-\d{1,15}(,\d{1,9}:\d{1,15}-\d{1,15})*$/, 'Expected PARTITION:FIRST-LAST,...')
      .optional()
      .describe('Read only these offsets, one range per partition: 0:10-19,1:5-7'),
    filter: z.string().max(2_000).optional(),
    timeZone: z.string().max(64).optional().describe('For times without an offset in the filter. Default: UTC'),
    limit: z.coerce.number().int().min(1).max(limitMax).default(limitDefault),
    cursor: z.string().optional(),
    isolation,
  })
}

const recordQuery = scanQuery(50, 1_000)
const tailQuery = recordQuery.pick({ partitions: true, filter: true, timeZone: true, isolation: true })
const recordPage = progress.extend({ records: z.array(record), cursor: z.string().nullable() })

/** A string is UTF-8 text. A payload of a browsed record can be sent as it is, unless it is truncated. */
const newPayload = z
  .union([
    z.string(),
    z.object({ encoding: z.enum(['utf8', 'base64']), data: z.string(), truncated: z.literal(false).optional() }),
  ])
  .nullable()
const schemaPayload = z.object({
  encoding: z.literal('schema'),
  data: z.string().describe('JSON text, in the form in which records are decoded'),
  subject: resourceName,
  version: int32.optional().describe('Default: the latest'),
  message: resourceName.optional().describe('The full name of a Protobuf message. Default: the first'),
})
const newPart = z.union([newPayload, schemaPayload])
const newRecord = z.object({
  partition: int32.optional(),
  key: newPart.optional(),
  value: newPart,
  headers: z.array(z.object({ key: z.string(), value: newPayload })).optional(),
})
const recordPosition = z.object({ partition: z.number(), offset })
const producedRecord = recordPosition.extend({
  positions: z.array(recordPosition).optional().describe('All positions, if a tombstone went to several partitions'),
})

const params = topicParams
export const listRecords = {
  method: 'GET',
  path: '/topics/:topic/records',
  summary: 'Read or search a page of records',
  params,
  query: recordQuery,
  response: recordPage,
} as const
export const searchRecords = {
  method: 'GET',
  path: '/topics/:topic/records/search',
  summary: 'Read or search records, with progress',
  params,
  query: recordQuery,
  event: recordEvent,
} as const
export const tailRecords = {
  method: 'GET',
  path: '/topics/:topic/records/tail',
  summary: 'Follow new records',
  params,
  query: tailQuery,
  event: recordEvent,
} as const
export const exportRecords = {
  method: 'GET',
  path: '/topics/:topic/records/export',
  summary: 'Export records as CSV or JSON Lines',
  params,
  query: recordQuery.extend({
    limit: z.coerce.number().int().min(1).optional().describe('Default: all records'),
    format: z.enum(['csv', 'jsonl']).default('jsonl'),
    decode: z.enum(['true', 'false']).default('false').describe('Whether to decode keys and values'),
  }),
} as const
export const getRecord = {
  method: 'GET',
  path: '/topics/:topic/partitions/:partition/records/:offset',
  summary: 'Read one record in full',
  params: params.extend({ partition: z.coerce.number().pipe(int32), offset: z.coerce.number().pipe(offset) }),
  query: z.object({ isolation }),
  response: record,
} as const
export const produceRecord = {
  method: 'POST',
  path: '/topics/:topic/records',
  summary: 'Produce a record',
  params,
  body: newRecord,
  response: producedRecord,
  status: 201,
} as const

export type Payload = z.infer<typeof payload>
export type BrowsedRecord = z.infer<typeof record>
export type ScanProgress = z.infer<typeof progress>
export type RecordEvent = z.infer<typeof recordEvent>
export type RecordQuery = z.infer<typeof recordQuery>
export type TailQuery = z.infer<typeof tailQuery>
export type HeldBackPartition = z.infer<typeof heldBackPartition>
export type RecordPage = z.infer<typeof recordPage>
export type NewPayload = z.infer<typeof newPayload>
export type SchemaPayload = z.infer<typeof schemaPayload>
export type NewPart = z.infer<typeof newPart>
export type NewRecord = z.infer<typeof newRecord>
export type ProducedRecord = z.infer<typeof producedRecord>
