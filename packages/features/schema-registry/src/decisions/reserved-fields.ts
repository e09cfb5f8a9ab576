/** The checks that the config `validateFields` turns on. */
import { success } from '@kavka/kernel'
import type { Schema } from '@kavka/schemas'
import type { RegistryResult } from '../schema-registry.ts'
import type { Metadata } from '../state/data-contract.ts'
import { rejected } from '../state/errors.ts'
import type { StoredVersion } from '../state/registry-state.ts'

/** A metadata property that lists field names, separated by commas. */
const RESERVED_PROPERTY = 'confluent:reserved'

/** The first sentence of each message is Confluent's, so that searches find it. */
export function reservedFieldProblems(
  schema: Schema,
  metadata: Metadata | undefined,
  previous: StoredVersion | undefined,
): string[] {
  const reserved = reservedIn(metadata)
  const released = [...reservedIn(previous?.metadata)].filter((name) => !reserved.has(name))
  const used = new Set(schema.topLevelFields().filter((name) => reserved.has(name)))
  return [
    ...released.map(
      (name) => `The new schema has reserved field ${name} removed from its metadata. Keep it in ${RESERVED_PROPERTY}.`,
    ),
    ...[...used].map(
      (name) => `The new schema has field that conflicts with the reserved field ${name}. Give the field another name.`,
    ),
  ]
}

export function checkFieldNames(schema: Schema): RegistryResult<void> {
  const name = schema.type === 'JSON' ? schema.topLevelFields().find((each) => each.startsWith('$$')) : undefined
  if (name === undefined) return success(undefined)
  return rejected(
    'INVALID_SCHEMA',
    `Invalid schema: with validateFields, field names cannot start with $$ (${name.slice(0, 200)})`,
  )
}

function reservedIn(metadata: Metadata | undefined): Set<string> {
  const names = metadata?.properties?.[RESERVED_PROPERTY]?.split(',') ?? []
  return new Set(names.map((name) => name.trim()).filter((name) => name !== ''))
}
