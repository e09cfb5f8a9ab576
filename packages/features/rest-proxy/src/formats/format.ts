/** The embedded formats: how a key or value appears in JSON. */
import type { SchemaType } from '@kavka/schemas'
import * as z from 'zod'

export const FORMATS = ['binary', 'json', 'text', 'avro', 'protobuf', 'jsonschema'] as const

export type Format = (typeof FORMATS)[number]

export const formatName = z.string().toLowerCase().pipe(z.enum(FORMATS))

const SCHEMA_TYPES: Partial<Record<Format, SchemaType>> = { avro: 'AVRO', protobuf: 'PROTOBUF', jsonschema: 'JSON' }

/** Null for a format without schemas. */
export function schemaTypeOf(format: Format): SchemaType | null {
  return SCHEMA_TYPES[format] ?? null
}

export function mediaTypeOf(format: Format): string {
  return `application/vnd.kafka.${format}.v2+json`
}

/** The formats that a `Content-Type` or `Accept` header names. */
export function formatsIn(header: string | null): readonly Format[] {
  return FORMATS.filter((format) => header?.toLowerCase().includes(mediaTypeOf(format)))
}
