/** Finds client properties that no part of the client reads. */
import { rowsOf, similarNames } from '@kavka/kernel'
import { producerKeys } from '../producer/producer-keys.ts'
import { shareConsumerKeys } from '../share-consumer/share-consumer-keys.ts'
import { clientKeys } from '../config/client-keys.ts'
import { consumerKeys } from '../config/consumer-keys.ts'
import type { ClientProperties } from '../config/load-config.ts'

export interface UnknownSetting {
  readonly name: string
  /** The setting that was probably meant, or null if the name does not look like a misspelling. */
  readonly suggestion: string | null
}

/** Real settings of Apache Kafka and librdkafka that resemble a setting of this client. */
const FOREIGN_SETTINGS: readonly string[] = ['compression.lz4.level', 'sasl.mechanisms']

/** A longer name that merely starts with the property is another setting. */
const LENGTH_DIFFERENCE_MAX = 2

/** Shorter names resemble each other by chance, so their first letters must also match. */
const DISTINCT_LENGTH_MIN = 12

/** The settings of all client types count as known, because producers and consumers often share one file. */
export function unknownSettings(properties: ClientProperties): UnknownSetting[] {
  const tables: readonly object[] = [clientKeys, producerKeys, consumerKeys, shareConsumerKeys]
  const known = tables.flatMap((table) => rowsOf(table).map(([, { name }]) => name))
  return Object.keys(properties)
    .filter((name) => !known.includes(name))
    .map((name) => ({ name, suggestion: suggestionFor(name, known) }))
}

/** Returns a warning for each probable misspelling. Other unknown properties may be meant for another client. */
export function misspellingWarnings(properties: ClientProperties): string[] {
  return unknownSettings(properties)
    .filter(({ suggestion }) => suggestion !== null)
    .map(({ name, suggestion }) => `Ignoring the unknown client setting ${name}. Did you mean ${suggestion}?`)
}

function suggestionFor(name: string, known: readonly string[]): string | null {
  if (FOREIGN_SETTINGS.includes(name)) return null
  const normalized = name.toLowerCase().replaceAll(/[_-]/g, '.')
  const candidates = known
    .filter((one) => Math.abs(one.length - name.length) <= LENGTH_DIFFERENCE_MAX)
    .filter((one) => name.length >= DISTINCT_LENGTH_MIN || one[0] === normalized[0])
  return similarNames(normalized, candidates)[0] ?? null
}
