import { failure, success } from '../result.ts'
import type { Result } from '../result.ts'
import { brokerConfigKeys } from './broker-keys.ts'
import type { BrokerConfig } from './broker-keys.ts'
import { mayHoldBucketCredentials } from './bucket-keys.ts'
import type { ConfigError } from './config-error.ts'
import { rowsOf } from './config-table.ts'
import type { AnyConfigKey } from './config-table.ts'
import { contradictionsOf } from './contradictions.ts'
import { withCurrentNames } from './earlier-names.ts'
import { isForJava, isForZooKeeper } from './foreign-keys.ts'
import { keysWithoutEffect } from './keys-without-effect.ts'
import { listenerKeyOf } from './listener-keys.ts'
import { withLoneNodeFilledIn } from './single-node.ts'
import { textAsMeant } from './value-mistakes.ts'
import { clientAuthWarnings, unenforcedRestrictions } from './unenforced-restrictions.ts'

const rowByName = new Map(rowsOf(brokerConfigKeys).map(([, row]) => [row.name, row]))

export interface LoadedBrokerConfig {
  readonly config: BrokerConfig
  /** The explicitly set keys and their text. DescribeConfigs reports them as static. */
  readonly explicit: ReadonlyMap<string, string>
  /** Warnings about ignored, renamed and derived keys. */
  readonly warnings: readonly string[]
}

/** Parses the properties of a node. Reports all invalid values, not only the first. */
export function loadBrokerConfig(
  given: ReadonlyMap<string, string>,
): Result<LoadedBrokerConfig, readonly ConfigError[]> {
  const renamed = withCurrentNames(asMeant(given))
  const { properties, notes } = withLoneNodeFilledIn(renamed.properties)
  const errors: ConfigError[] = []
  const values = new Map<string, unknown>()
  const explicit = new Map<string, string>()
  for (const [property, row] of rowsOf(brokerConfigKeys)) {
    const text = properties.get(row.name)
    if (text === undefined) {
      if (row.default === undefined) errors.push({ key: row.name, value: null, problem: `must be set. ${row.doc}` })
      values.set(property, row.default)
      continue
    }
    const parsed = row.parse(text)
    if (parsed.ok) values.set(property, parsed.value)
    else errors.push({ key: row.name, value: shown(row, text), problem: withAllowed(parsed.error, row.allowed) })
    explicit.set(row.name, text)
  }
  for (const [key, text] of properties) {
    const row = listenerKeyOf(key)
    if (row === null) continue
    const parsed = row.parse(text)
    if (!parsed.ok) errors.push({ key, value: shown(row, text), problem: withAllowed(parsed.error, row.allowed) })
    explicit.set(key, text)
  }
  if (errors.length > 0) return failure(errors)
  const config = Object.fromEntries(values) as BrokerConfig
  const contradictions = [...contradictionsOf(config), ...unenforcedRestrictions(properties, config)]
  if (contradictions.length > 0) return failure(contradictions)
  return success({
    config,
    explicit,
    warnings: [...renamed.notes, ...notes, ...clientAuthWarnings(properties, config), ...warningsFor(properties)],
  })
}

/** Hides passwords, because errors are logged. */
function shown({ name, type }: Pick<AnyConfigKey, 'name' | 'type'>, text: string): string {
  return type === 'PASSWORD' || mayHoldBucketCredentials(name, text) ? '…' : text
}

function asMeant(properties: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  return new Map(
    Array.from(properties, ([key, text]) => [
      key,
      textAsMeant(rowByName.get(key) ?? listenerKeyOf(key) ?? { holds: 'value' }, text),
    ]),
  )
}

function withAllowed(problem: string, allowed: string): string {
  return allowed === '' ? problem : `${problem} (allowed: ${allowed})`
}

/** Categories of ignored keys. A key belongs to the first category that matches. */
const KEYS_PASSED_OVER: ReadonlyArray<readonly [belongs: (key: string) => boolean, what: string]> = [
  [isForZooKeeper, 'ignored because Kavka does not use ZooKeeper'],
  [(key) => keysWithoutEffect.has(key), 'accepted for compatibility, without effect in Kavka'],
  [
    isForJava,
    'ignored because Kavka runs on Node.js, not on the JVM (to set the heap size, use NODE_OPTIONS=--max-old-space-size=MEGABYTES)',
  ],
  [() => true, 'unknown configuration key; ignored'],
]

/** Whether the key means nothing to Kavka, Kafka or the JVM. */
export function isUnknownKey(key: string): boolean {
  const isRenamed = !withCurrentNames(new Map([[key, '']])).properties.has(key)
  if (isRenamed || rowByName.has(key) || listenerKeyOf(key) !== null) return false
  return KEYS_PASSED_OVER.slice(0, -1).every(([belongs]) => !belongs(key))
}

/** Returns one warning per category, because Kafka's sample files set a dozen JVM tuning keys. */
function warningsFor(properties: ReadonlyMap<string, string>): string[] {
  const keys = [...properties.keys()].filter(
    (key) => (!rowByName.has(key) && listenerKeyOf(key) === null) || keysWithoutEffect.has(key),
  )
  const kindOf = (key: string): string => KEYS_PASSED_OVER.find(([belongs]) => belongs(key))![1]
  return KEYS_PASSED_OVER.flatMap(([, what]) => {
    const ofThisKind = keys.filter((key) => kindOf(key) === what)
    return ofThisKind.length === 0 ? [] : [`${ofThisKind.join(', ')}: ${what}`]
  })
}
