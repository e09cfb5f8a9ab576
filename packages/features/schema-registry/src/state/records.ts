/** The records of `_schemas`, in Confluent's JSON format. Karapace and Redpanda write variants of it. */
import { failure, success } from '@kavka/kernel'
import type { Result } from '@kavka/kernel'
import * as z from 'zod'
import { flag, int32, metadataSchema, optional, ruleSetSchema } from './data-contract.ts'
import { SCHEMA_TYPES } from './schema-content.ts'
import type { SchemaContent } from './schema-content.ts'
import { qualified } from './subject-name.ts'

export const COMPATIBILITY_LEVELS = [
  'NONE',
  'BACKWARD',
  'BACKWARD_TRANSITIVE',
  'FORWARD',
  'FORWARD_TRANSITIVE',
  'FULL',
  'FULL_TRANSITIVE',
] as const
export const MODES = ['READWRITE', 'READONLY', 'READONLY_OVERRIDE', 'IMPORT'] as const
export type CompatibilityLevel = (typeof COMPATIBILITY_LEVELS)[number]
export type Mode = (typeof MODES)[number]

export const configSchema = z.object({
  alias: optional(z.string()),
  normalize: flag,
  validateFields: flag,
  validateRules: flag,
  compatibilityLevel: optional(z.enum(COMPATIBILITY_LEVELS)),
  compatibilityPolicy: optional(z.enum(['STRICT', 'LENIENT'])),
  compatibilityGroup: optional(z.string()),
  defaultMetadata: optional(metadataSchema),
  overrideMetadata: optional(metadataSchema),
  defaultRuleSet: optional(ruleSetSchema),
  overrideRuleSet: optional(ruleSetSchema),
})
export type Config = z.infer<typeof configSchema>

export const referencesSchema = optional(
  z.array(z.object({ name: z.string(), subject: z.string(), version: int32 })),
).transform((references) => references ?? [])

export interface VersionValue extends SchemaContent {
  readonly subject: string
  readonly version: number
  readonly id: number
  readonly deleted: boolean
}

/** A null value removes the key. The subject of a setting is `''` for the default context. */
export type Change =
  | { readonly type: 'SCHEMA'; readonly subject: string; readonly version: number; readonly value: VersionValue | null }
  | { readonly type: 'CONFIG'; readonly subject: string; readonly value: Config | null }
  | { readonly type: 'MODE'; readonly subject: string; readonly value: Mode | null }
  /** Soft-deletes the versions up to `value`. */
  | { readonly type: 'DELETE_SUBJECT'; readonly subject: string; readonly value: number | null }
  /** Drops the soft-deleted versions. Only other registries write it. */
  | { readonly type: 'CLEAR_SUBJECT'; readonly subject: string; readonly value: true | null }
  | { readonly type: 'CONTEXT'; readonly context: string; readonly value: true | null }
  /** Outlives the compaction of a hard-deleted schema. It is stored as a NOOP, which other registries skip. */
  | { readonly type: 'HIGHEST_ID'; readonly context: string; readonly value: number }

export interface RecordText {
  readonly key: string
  readonly value: string | null
}

const HIGHEST_ID_PREFIX = '__kavka_highest_id:'
const TENANT = 'default'

export function keyText(change: Change): string {
  const { type: keytype } = change
  switch (keytype) {
    case 'SCHEMA':
      return JSON.stringify({ keytype, subject: change.subject, version: change.version, magic: 1 })
    case 'CONTEXT':
      return JSON.stringify({ keytype, tenant: TENANT, context: change.context, magic: 0 })
    case 'HIGHEST_ID':
      return JSON.stringify({ keytype: 'NOOP', subject: HIGHEST_ID_PREFIX + change.context, magic: 0 })
    case 'CONFIG':
    case 'MODE':
    case 'DELETE_SUBJECT':
    case 'CLEAR_SUBJECT':
      return JSON.stringify({ keytype, subject: change.subject === '' ? null : change.subject, magic: 0 })
  }
}

export function valueText(change: Change): string | null {
  if (change.value === null) return null
  const subject = 'subject' in change && change.subject !== '' ? change.subject : undefined
  switch (change.type) {
    case 'SCHEMA': {
      const { version, id, metadata, ruleSet, schema, deleted } = change.value
      const schemaType = change.value.schemaType === 'AVRO' ? undefined : change.value.schemaType
      const references = change.value.references.length === 0 ? undefined : change.value.references
      return JSON.stringify({ subject, version, id, schemaType, references, metadata, ruleSet, schema, deleted })
    }
    case 'CONFIG':
      return JSON.stringify({ subject, ...change.value })
    case 'MODE':
      return JSON.stringify({ subject, mode: change.value })
    case 'DELETE_SUBJECT':
      return JSON.stringify({ subject, version: change.value })
    case 'CLEAR_SUBJECT':
      return JSON.stringify({ subject })
    case 'CONTEXT':
      return JSON.stringify({ tenant: TENANT, context: change.context })
    case 'HIGHEST_ID':
      return JSON.stringify({ id: change.value })
  }
}

const keySchema = z.object({
  keytype: z.string(),
  subject: optional(z.string()),
  version: optional(z.int32()),
  context: optional(z.string()),
  seq: optional(z.number()),
})
const idSchema = z.object({ id: z.int32() })
const versionSchema = z.object({ version: z.int32() })
/** Redpanda deletes all versions of the subject, and names none. */
const deletionSchema = z.object({ version: z.int32().default(2 ** 31 - 1) })
const modeSchema = z.object({ mode: z.enum(MODES) })
const storedSchema = z.object({
  id: z.int32(),
  schemaType: optional(z.enum(SCHEMA_TYPES)).transform((type) => type ?? 'AVRO'),
  references: referencesSchema,
  metadata: optional(metadataSchema),
  ruleSet: optional(ruleSetSchema),
  schema: z.string(),
  deleted: optional(z.boolean()).transform((deleted) => deleted ?? false),
})

export interface ReadRecord {
  /** Null for a record without effect, such as a NOOP. */
  readonly change: Change | null
  /** Redpanda's sequence number. */
  readonly seq: number | undefined
}

/** The error says why the record is unreadable. */
export function readRecord(record: RecordText): Result<ReadRecord, string> {
  try {
    const key = keySchema.parse(JSON.parse(record.key))
    const value: unknown = record.value === null || record.value === '' ? null : JSON.parse(record.value)
    return success({ change: changeOf(key, value), seq: key.seq })
  } catch (error) {
    if (error instanceof z.ZodError) return failure(problemOf(error))
    if (error instanceof SyntaxError) return failure(error.message)
    throw error
  }
}

export function problemOf({ issues: [issue] }: z.ZodError): string {
  return issue!.path.length === 0 ? issue!.message : `${issue!.path.join('.')}: ${issue!.message}`
}

function changeOf(key: z.infer<typeof keySchema>, json: unknown): Change | null {
  const subject = qualified(key.subject ?? '')
  const read = <Value>(schema: z.ZodType<Value>): Value | null => (json === null ? null : schema.parse(json))
  switch (key.keytype) {
    case 'SCHEMA': {
      const { version } = versionSchema.parse(key)
      const stored = read(storedSchema)
      return { type: 'SCHEMA', subject, version, value: stored && { ...stored, subject, version } }
    }
    case 'CONFIG':
      return { type: 'CONFIG', subject, value: read(configSchema) }
    case 'MODE':
      return { type: 'MODE', subject, value: read(modeSchema)?.mode ?? null }
    case 'DELETE_SUBJECT':
      return { type: 'DELETE_SUBJECT', subject, value: read(deletionSchema)?.version ?? null }
    case 'CLEAR_SUBJECT':
      return { type: 'CLEAR_SUBJECT', subject, value: json === null ? null : true }
    case 'CONTEXT':
      return key.context === undefined
        ? null
        : { type: 'CONTEXT', context: key.context, value: json === null ? null : true }
    case 'NOOP':
      if (json === null || !subject.startsWith(HIGHEST_ID_PREFIX)) return null
      return { type: 'HIGHEST_ID', context: subject.slice(HIGHEST_ID_PREFIX.length), value: idSchema.parse(json).id }
    default:
      return null
  }
}

/** The ID in an unreadable record, such as a schema of an unknown type. It must not be assigned again. */
export function idInUnreadable(record: RecordText): { readonly subject: string; readonly id: number } | null {
  try {
    return {
      subject: keySchema.parse(JSON.parse(record.key)).subject ?? '',
      ...idSchema.parse(JSON.parse(record.value ?? '')),
    }
  } catch {
    return null
  }
}
