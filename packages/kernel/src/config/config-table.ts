import type { ConfigKey } from './config-key.ts'

type ValueOf<K> = K extends ConfigKey<infer T> ? T : never

/** The typed object that a table of declarations describes. */
export type ConfigValues<Table> = { readonly [Name in keyof Table]: ValueOf<Table[Name]> }

/** A declaration with its value type erased, for code that handles all keys. */
export type AnyConfigKey = ConfigKey<unknown>

/** Rows of a table as [property, declaration]. */
export function rowsOf(table: object): ReadonlyArray<readonly [string, AnyConfigKey]> {
  return Object.entries(table) as ReadonlyArray<readonly [string, AnyConfigKey]>
}
