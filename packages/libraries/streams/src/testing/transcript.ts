/**
 * Compares this package with Kafka Streams' TopologyTestDriver. A transcript has one line for each step:
 * `INPUT => RESULT`. `test-cluster/compat/streams-operators/OperatorOracle.java` defines the inputs.
 */
import { assert } from '@kavka/kernel'

import { TopologyTestDriver } from '../driver/topology-test-driver.ts'
import { StreamsBuilder } from '../dsl/streams-builder.ts'
import { compile } from '../topology/compile.ts'
import type { ProducedRecord } from '../types/test-driver.ts'
import type { Topology } from '../types/topology.ts'
import { joinTopologies } from './join-topologies.ts'
import { STRINGS } from './oracle-parts.ts'
import { outerAndGlobalTopologies } from './outer-and-global-topologies.ts'
import { streamTopologies } from './stream-topologies.ts'
import { tableTopologies } from './table-topologies.ts'
import { windowTopologies } from './window-topologies.ts'

const APPLICATION_ID = 'app'
const DEFINITIONS = {
  ...streamTopologies,
  ...tableTopologies,
  ...joinTopologies,
  ...windowTopologies,
  ...outerAndGlobalTopologies,
}

export const TOPOLOGY_NAMES = Object.keys(DEFINITIONS)

export function inputTopicsOf(name: string): string[] {
  const { subtopologies, globalTables } = compile(topologyOf(name), APPLICATION_ID)
  return [...subtopologies.flatMap(({ sourceTopics }) => sourceTopics), ...globalTables.map(({ topic }) => topic)]
}

/** Splits a transcript into cases. The first line of each names its topology. */
export function casesOf(transcript: string): string[][] {
  return transcript.split(/^(?=case )/m).map((text) => text.trimEnd().split('\n'))
}

/** Returns the lines that this package gives for the inputs of one case. */
export async function replay(lines: readonly string[]): Promise<string[]> {
  const [head = '', ...inputs] = lines.map((line) => line.replace(/ =>.*/, ''))
  const topology = topologyOf(head.split(' ')[1] ?? '')
  using driver = new TopologyTestDriver(topology, { applicationId: APPLICATION_ID })
  const results = [`${head} => ${describe(topology)}`]
  for (const input of inputs) {
    const [topic = '', key = null, value = null, time, header] = input
      .split(' ')
      .map((field) => (field === '-' ? undefined : field))
    if (topic === 'clock') driver.advanceWallClockTime(Number(key))
    else driver.input(topic, STRINGS).pipe(key, value, Number(time), header ? [{ key: header, value: null }] : [])
    await driver.settled()
    results.push(transcriptLine(input, driver.takeRecords()))
  }
  return results
}

/**
 * The order of records counts within a topic. Kavka merges the changelog writes of one commit, so for a changelog only
 * the last write of each key counts. No restore reads a changelog's headers, which Java writes for joins.
 */
export function transcriptLine(input: string, records: readonly ProducedRecord[]): string {
  const topics = [...Map.groupBy(records, ({ topic }) => topic)].map(([topic, produced]) => {
    const name = topic.replace(`${APPLICATION_ID}-`, '').replace(/-changelog$/, '#')
    if (!name.endsWith('#')) return `${name}: ${produced.map(recordText).join(', ')}`
    const lastWrites = new Map(
      produced.map((record) => [bytesText(record.key), recordText({ ...record, headers: [] })]),
    )
    return `${name} ${[...lastWrites.values()].sort().join(', ')}`
  })
  return `${input} => ${topics.sort().join('; ')}`.trimEnd()
}

function topologyOf(name: string): Topology {
  const define = DEFINITIONS[name]
  assert(define !== undefined, 'unknown topology', { name })
  const builder = new StreamsBuilder()
  define(builder)
  return builder.build()
}

function describe(topology: Topology): string {
  const local = (topic: string): string => topic.replace(`${APPLICATION_ID}-`, '')
  const lines = compile(topology, APPLICATION_ID).subtopologies.map((subtopology) => {
    const names = [
      ...subtopology.sources.map(({ topic }) => `from:${local(topic)}`),
      ...[...subtopology.sinkTopics, ...subtopology.repartitionSinkTopics].map((topic) => `to:${local(topic)}`),
      ...subtopology.stores.map(({ name }) => `store:${name}`),
    ]
    return `${subtopology.id} ${names.sort().join(' ')}`
  })
  return lines.join(', ')
}

function recordText({ key, value, timestamp, headers }: ProducedRecord): string {
  return [bytesText(key), bytesText(value), timestamp, ...headers.map((header) => header.key)].join(' ')
}

/** `-` is null, `~7` is seven zero bytes, and `%0a` is any other byte that is not plain text. */
function bytesText(bytes: Buffer | null): string {
  if (bytes === null) return '-'
  return bytes
    .toString('latin1')
    .replace(/[^\w+@/]/g, (character) => `%${character.charCodeAt(0).toString(16).padStart(2, '0')}`)
    .replace(/(?:%00){1,9}/g, (zeros) => `~${zeros.length / 3}`)
}
