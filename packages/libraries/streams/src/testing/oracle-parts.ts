/** The parts that the compared topologies share. Each has a twin in `OperatorOracle.java`. */
import type { StreamsBuilder } from '../dsl/streams-builder.ts'
import { Serdes } from '../serdes/serdes.ts'
import type { KStream, KTable } from '../types/dsl.ts'

export type Text = string | null
export type Definitions = Readonly<Record<string, (builder: StreamsBuilder) => void>>

export const STRINGS = { key: Serdes.string, value: Serdes.string }
export const STORE = { store: 's', ...STRINGS }
export const GROUP = { name: 'g', ...STRINGS }

export function stream(builder: StreamsBuilder, topic = 'a'): KStream<Text, Text> {
  return builder.stream(topic, STRINGS)
}

export function table(builder: StreamsBuilder, topic = 'a'): KTable<string, Text> {
  return builder.table(topic, { store: `t${topic}`, ...STRINGS })
}

export function rekeyed(builder: StreamsBuilder, topic = 'a'): KStream<Text, Text> {
  return stream(builder, topic).selectKey((_, value) => value)
}

/** Java's driver has one stream time for all subtopologies, so every record must reach a window after a repartition. */
export function allRekeyed(builder: StreamsBuilder, topic = 'a'): KStream<Text, Text> {
  return stream(builder, topic).selectKey<Text>((_, value) => `r${value}`)
}

export function out<K extends Text, V extends Text | number>(results: KStream<K, V>, topic = 'out'): void {
  results.map<Text, Text>((key, value) => [key, value === null ? null : String(value)]).to(topic, STRINGS)
}

export function emit<V extends Text | number>(results: KTable<string, V>): void {
  out(results.toStream())
}

export function isOdd(value: Text): boolean {
  return value === '1' || value === '3'
}

export function both(left: Text | number, right: Text | number): string {
  return `${left}+${right}`
}

/** The result depends on the order of the calls, and stays short. */
export function append(first: Text, second: Text): string {
  return `${first}${second ?? 'n'}`.slice(-4)
}
