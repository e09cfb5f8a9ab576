/**
 * The lines of the JSON Lines format. `kavka consume --json` prints only records. An export starts with an `export`
 * line, has each `schema` line before the first line that needs it, and finishes with an `end` line.
 */
import type { RecordHeader } from '@kavka/protocol'
import type { SchemaType } from '@kavka/schemas'
import type { SchemaName } from '../codecs/index.ts'

export interface ExportHeader {
  readonly version: 1
  readonly topic: string
  /** The partition count of the topic, even if only some partitions were exported. */
  readonly partitions: number
  /** False if no schema registry was asked, so that the file cannot tell which bytes have a schema ID. */
  readonly schemas: boolean
}

export interface ExportedReference {
  readonly name: string
  readonly subject: string
  readonly version: number
}

/** Records name a schema by `id` for their key or value (`part`). Other schemas name it by `subject` and `version`. */
export interface ExportedSchema {
  readonly id?: SchemaName | undefined
  readonly part?: 'key' | 'value' | undefined
  readonly subject?: string | undefined
  readonly version?: number | undefined
  readonly schemaType: SchemaType
  readonly schema: string
  readonly references: readonly ExportedReference[]
  readonly metadata?: unknown
  readonly ruleSet?: unknown
}

export interface RecordLine {
  readonly kind: 'record'
  readonly topic: string | undefined
  readonly partition: number | undefined
  readonly offset: number | undefined
  readonly timestamp: number | undefined
  /** JSON text if `keySchemaId` is set. The same holds for `value`. */
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: readonly RecordHeader[]
  readonly keySchemaId: SchemaName | undefined
  readonly valueSchemaId: SchemaName | undefined
  /** The stored bytes of a decoded key or value. */
  readonly rawKey: Buffer | undefined
  readonly rawValue: Buffer | undefined
}

export type ControlLine =
  | { readonly kind: 'export'; readonly export: ExportHeader }
  | { readonly kind: 'schema'; readonly schema: ExportedSchema }
  /** The user who exported the records was not allowed to read this schema. */
  | { readonly kind: 'deniedSchema'; readonly deniedSchema: SchemaName }
  | { readonly kind: 'end'; readonly end: { readonly records: number } }

export type Line = RecordLine | ControlLine
