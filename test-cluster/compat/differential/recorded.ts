import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { gunzipSync, gzipSync } from 'node:zlib'
import { kafkaCache, kafkaVersion, RECORDED_KAFKA_VERSION } from '../../support/apache-kafka/kafka-tools.ts'
import type { Comparable } from './comparable.ts'
import type { Observations } from './observe.ts'

type Versions = ReadonlyMap<number, readonly [number, number]>

interface Recording {
  readonly versions: readonly (readonly [number, readonly [number, number]])[]
  readonly observations: readonly (readonly [string, Comparable])[]
}

/** The responses of other versions are only cached. */
const folder =
  kafkaVersion === RECORDED_KAFKA_VERSION
    ? fileURLToPath(new URL('./answers/', import.meta.url))
    : `${kafkaCache}answers/`
const fileOf = (world: string): string => `${folder}${world.replaceAll(/\W+/g, '-')}.json.gz`

/**
 * Saves Apache Kafka's responses, so that later runs do not need to start Kafka. With `some`, the cases that were not
 * run keep their saved responses.
 */
export function record(world: string, versions: Versions, observations: Observations, extent: 'all' | 'some'): void {
  const before =
    extent === 'some' && existsSync(fileOf(world)) ? recorded(world).observations : new Map<string, Comparable>()
  const sorted = [...new Map([...before, ...observations])].toSorted(([one], [other]) => (one < other ? -1 : 1))
  mkdirSync(folder, { recursive: true })
  writeFileSync(
    fileOf(world),
    gzipSync(JSON.stringify({ versions: [...versions], observations: sorted } satisfies Recording), { level: 9 }),
  )
}

export function recorded(world: string): { readonly versions: Versions; readonly observations: Observations } {
  if (!existsSync(fileOf(world)))
    throw new Error(`Apache Kafka's responses were never recorded on ${world}: run without --recorded first`)
  const { versions, observations } = JSON.parse(gunzipSync(readFileSync(fileOf(world))).toString()) as Recording
  return { versions: new Map(versions), observations: new Map(observations) }
}
