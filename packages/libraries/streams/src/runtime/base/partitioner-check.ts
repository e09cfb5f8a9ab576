/**
 * Detects input topics that have equal keys in different partitions, so that a join, a table or an aggregate sees only
 * a part of a key's records. Any partitioner is correct if all producers have always used it.
 */
import { hash } from 'node:crypto'
import { crc32 } from 'node:zlib'
import { partitionOfKey } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'
import { connectedGroups } from '../../topology/graph.ts'
import type { CompiledTopology, SubtopologySource } from '../../topology/topology.ts'

/** Hashing every key would slow a busy application. */
const SAMPLES_PER_BATCH = 16
/** A topic counts as using a partitioner when the odds of a coincidence are below one in this number. */
const ODDS_MIN = 1_000_000
/** One key proves nothing: it can be a heartbeat that is written to every partition on purpose. */
const EVIDENCE_KEYS = 2
/** These two bound the memory for the keys of one group. */
const PLACES_MAX = 32_768
const KEY_BYTES_MAX = 64

const MURMUR2 = partitionOfKey
const CRC32 = (key: Buffer, count: number): number => crc32(key) % count
const PARTITIONERS = [MURMUR2, CRC32]
type Partitioner = (typeof PARTITIONERS)[number]

interface KeyedRecord {
  readonly key: Buffer | null
  readonly offset: number
}

interface Place extends TopicPartition {
  readonly offset: number
}

interface Side {
  readonly source: SubtopologySource
  /** The checksums of distinct keys, until there are enough to rule out a coincidence. */
  readonly keys: Set<number>
  /** For each partitioner, the first keys that contradict it, with a description. */
  readonly contradictions: Map<Partitioner, Map<string, string>>
}

/** The topics whose equal keys must reach the same task. */
interface Group {
  readonly sides: readonly Side[]
  /** Where each sampled key was first seen. */
  readonly places: Map<string, Place>
  readonly splitKeys: Set<string>
  isReported: boolean
}

interface Ports {
  partitionCount(topic: string): number
  /** Called once for each group of topics. It throws to stop the application. */
  report(topic: string, message: string): void
}

export class PartitionerCheck {
  readonly #ports: Ports
  readonly #applicationId: string
  /** By the name of each input topic. */
  readonly #watched = new Map<string, { readonly side: Side; readonly group: Group }>()

  constructor({ applicationId, subtopologies }: CompiledTopology, ports: Ports) {
    this.#ports = ports
    this.#applicationId = applicationId
    for (const { nodes, sources } of subtopologies) {
      const lists = nodes.map(({ copartitioned, keyedBy }) => copartitioned ?? keyedBy ?? [])
      for (const connected of connectedGroups(lists, (list) => list)) {
        const sides = sources
          .filter(({ node }) => connected.some((list) => list.includes(node)))
          .map((source): Side => ({ source, keys: new Set(), contradictions: new Map() }))
        const group: Group = { sides, places: new Map(), splitKeys: new Set(), isReported: false }
        for (const side of sides) if (!side.source.isInternal) this.#watched.set(side.source.topic, { side, group })
      }
    }
  }

  get topics(): string[] {
    return [...this.#watched.keys()]
  }

  sample({ topic, partition }: TopicPartition, records: readonly KeyedRecord[], samples = SAMPLES_PER_BATCH): void {
    const watched = this.#watched.get(topic)
    if (watched === undefined || watched.group.isReported) return
    const { side, group } = watched
    const step = Math.ceil(records.length / samples)
    for (let index = 0; index < records.length; index += step) {
      const { key, offset } = records[index]!
      // librdkafka treats an empty key like a null key.
      if (key === null || key.length === 0) continue
      const name = key.length > KEY_BYTES_MAX ? hash('sha1', key) : key.toString('latin1')
      const place = { topic, partition, offset }
      this.#comparePlaces(group, name, key, place)
      if (group.sides.length > 1) observe(side, name, key, place, this.#ports.partitionCount(topic))
    }
    for (const one of group.sides) for (const other of group.sides) this.#comparePartitioners(group, one, other)
  }

  #comparePlaces(group: Group, name: string, key: Buffer, place: Place): void {
    const first = group.places.get(name)
    if (first === undefined && group.places.size < PLACES_MAX) group.places.set(name, place)
    if (first === undefined || first.partition === place.partition || group.isReported) return
    if (group.splitKeys.add(name).size < EVIDENCE_KEYS) return
    const isRight = partitionOfKey(key, this.#ports.partitionCount(place.topic) || 1) === place.partition
    const cause =
      first.topic === place.topic
        ? 'The topic has gained partitions, or its producers use different partitioners'
        : 'The topics have different partitioners or partition counts'
    const evidence = `The records at ${nameOf(first)} and at ${nameOf(place)} have the same key. ${cause}`
    this.#report(group, isRight ? first.topic : place.topic, evidence)
  }

  /** The application writes a repartition topic with Murmur2, so any other placement contradicts it. */
  #comparePartitioners(group: Group, side: Side, other: Side): void {
    const { topic } = side.source
    const contradictions = side.contradictions.get(MURMUR2)
    if (group.isReported || contradictions === undefined || contradictions.size < EVIDENCE_KEYS) return
    const count = this.#ports.partitionCount(topic)
    const differs = uses(side, CRC32, count) && uses(other, MURMUR2, count)
    if (!other.source.isInternal && !differs) return
    const [contradiction] = contradictions.values()
    this.#report(group, topic, `${contradiction} by the partitioner of ${other.source.topic} (Murmur2)`)
  }

  #report(group: Group, topic: string, evidence: string): void {
    group.isReported = true
    this.#ports.report(
      topic,
      `Topic ${topic} is not partitioned as its joins, tables or aggregates need, so their results would be wrong. ` +
        `${evidence}. Read the topic with stream().repartition(), followed by toTable() for a table. Alternatively, ` +
        'write it again with the Murmur2 partitioner (partitioner=murmur2_random in clients that use librdkafka). If ' +
        `the application has processed the topic before, also run "kavka streams reset ${this.#applicationId}"`,
    )
  }
}

function nameOf({ topic, partition, offset }: Place): string {
  return `offset ${offset} of ${topic}-${partition}`
}

function observe(side: Side, name: string, key: Buffer, place: Place, count: number): void {
  const hashed = partitionKeyOf(side.source, key)
  if (hashed === null || count < 2 || place.partition >= count) return
  if (count ** side.keys.size < ODDS_MIN) side.keys.add(crc32(hashed))
  for (const partitioner of PARTITIONERS) {
    const contradictions = side.contradictions.get(partitioner) ?? new Map<string, string>()
    if (contradictions.size >= EVIDENCE_KEYS) continue
    const expected = partitioner(hashed, count)
    if (expected === place.partition) continue
    contradictions.set(name, `The key at ${nameOf(place)} belongs in partition ${expected}`)
    side.contradictions.set(partitioner, contradictions)
  }
}

function partitionKeyOf(source: SubtopologySource, key: Buffer): Buffer | null {
  try {
    return source.key.partitionKey?.(key) ?? key
  } catch {
    // The task reports the malformed key when it processes the record.
    return null
  }
}

function uses({ keys, contradictions }: Side, partitioner: Partitioner, count: number): boolean {
  return count ** keys.size >= ODDS_MIN && (contradictions.get(partitioner)?.size ?? 0) < EVIDENCE_KEYS
}
