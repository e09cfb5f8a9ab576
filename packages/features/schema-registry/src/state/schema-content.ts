/** What an ID stands for: the text, the references, the metadata and the rule set. */
import { createHash, hash } from 'node:crypto'
import type { SchemaType } from '@kavka/schemas'
import type { SchemaReference } from '../schema-registry.ts'
import { rulesOf } from './data-contract.ts'
import type { Metadata, RuleSet } from './data-contract.ts'

export const SCHEMA_TYPES = ['JSON', 'PROTOBUF', 'AVRO'] as const satisfies readonly SchemaType[]

export interface SchemaContent {
  readonly schemaType: SchemaType
  readonly references: readonly SchemaReference[]
  readonly metadata?: Metadata | undefined
  readonly ruleSet?: RuleSet | undefined
  readonly schema: string
}

export function digestOf(text: string): string {
  return hash('sha256', text, 'base64')
}

/** Omits empty lists and maps, which some clients send and others leave out. */
export function contractText({ metadata, ruleSet }: Pick<SchemaContent, 'metadata' | 'ruleSet'>): string {
  const isEmpty = (value: unknown): boolean =>
    typeof value === 'object' &&
    value !== null &&
    Object.values(value).every((part) => part === undefined || isEmpty(part))
  return JSON.stringify([metadata, ruleSet], (key, value: unknown) =>
    key !== '' && isEmpty(value) ? undefined : value,
  )
}

/** The guid cannot serve as the identity, because MD5 collisions can be constructed. */
export function identityOf(content: SchemaContent): string {
  const references = content.references.map(({ name, subject, version }) => [name, subject, version])
  return digestOf(`${content.schemaType}${JSON.stringify(references)}${contractText(content)}${content.schema}`)
}

/** Confluent's guid. It is not stored, and records in topics refer to it, so the input must never change. */
export function guidOf({ schema, references, metadata, ruleSet }: SchemaContent): string {
  const md5 = createHash('md5').update(schema)
  const add = (...texts: readonly (string | undefined)[]): void => {
    for (const text of texts) md5.update(text ?? '')
  }
  for (const { name, subject, version } of references) {
    const bytes = Buffer.alloc(4)
    bytes.writeInt32BE(version)
    md5.update(name).update(subject).update(bytes)
  }
  if (metadata !== undefined) {
    add('\u0001')
    for (const text of [Object.entries(metadata.tags ?? {}), Object.entries(metadata.properties ?? {})].flat(3))
      add(text)
    for (const name of metadata.sensitive ?? []) add(name)
  }
  if (ruleSet !== undefined) add('\u0001')
  for (const rule of rulesOf(ruleSet)) {
    add(rule.name, rule.doc, rule.kind, rule.mode, rule.type)
    for (const text of [rule.tags ?? [], Object.entries(rule.params ?? {})].flat(2)) add(text)
    add(rule.expr, rule.onSuccess, rule.onFailure, rule.disabled ? '\u0001' : '\u0000')
  }
  return md5.digest('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}
