import { brokerConfigKeys } from './broker-keys.ts'
import type { ConfigError } from './config-error.ts'
import { rowsOf } from './config-table.ts'
import { similarNames } from '../similar-names.ts'
import { isUnknownKey } from './load-broker-config.ts'

/** A longer name that merely starts with the key is another setting, not the intended one. */
const LENGTH_DIFFERENCE_MAX = 2

/** Finds the unknown keys that resemble a setting. Other unknown keys may be meant for a config provider or a tool. */
export function misspelledKeys(keys: Iterable<string>): ConfigError[] {
  const known = rowsOf(brokerConfigKeys).map(([, { name }]) => name)
  return [...keys].filter(isUnknownKey).flatMap((key) => {
    const near = similarNames(
      key,
      known.filter((name) => Math.abs(name.length - key.length) <= LENGTH_DIFFERENCE_MAX),
    )
    return near.length === 0
      ? []
      : [{ key, value: null, problem: `is not a setting. Did you mean ${near.join(' or ')}?` }]
  })
}
