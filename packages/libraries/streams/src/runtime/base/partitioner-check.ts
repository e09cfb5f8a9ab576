/**
 * Detects joined topics whose producers put equal keys into different partitions. Any partitioner is correct if all
 * sides use it, so a key is reported only if it contradicts the partitioner of another side.
 */
import { crc32 } from 'node:zlib'
import { partitionOfKey } from '@kavka/client'
import type { TopicPartition } from '@kavka/protocol'
import type { CompiledTopology, SubtopologySource } from '../../topology/topology.ts'

/** Hashing every key would slow a busy application. */
const SAMPLES_PER_BATCH = 16
/** A topic counts as using a partitioner when the odds of a coincidence are below one in this number. */
const ODDS_MIN = 1_000_000

const MURMUR2 = { name: 'Murmur2, the default of Java and kavka/streams', partitionOf: partitionOfKey }
const CRC32 = {
  name: 'CRC-32, the default of librdkafka',
  partitionOf: (key: Buffer, count: number): number => crc32(key) % count,
}
const PARTITIONERS = [MURMUR2, CRC32]
type Partitioner = (typeof PARTITIONERS)[number]

interface KeyedRecord {
  readonly key: Buffer | null
  readonly offset: number
}

interface Side {
  readonly source: SubtopologySource
  /** The checksums of distinct keys, until there are enough to rule out a coincidence. */
  readonly keys: Set<number>
  /** Describes the first record that contradicts each partitioner. */
  readonly contradictions: Map<Partitioner, string>
  isReported: boolean
}

interface Ports {
  partitionCount(topic: string): number
  /** Called once for each topic. */
  report(topic: string, message: string): void
}

export class PartitionerCheck {
  readonly #ports: Ports
  /** By the name of each joined input topic. */
  readonly #joined = new Map<string, { readonly side: Side; readonly sides: readonly Side[] }>()

  constructor({ subtopologies }: CompiledTopology, ports: Ports) {
    this.#ports = ports
    for (const { copartitionGroups, sources } of subtopologies) {
      for (const group of copartitionGroups) {
        const sides = sources
          .filter(({ topic }) => group.includes(topic))
          .map((source): Side => ({ source, keys: new Set(), contradictions: new Map(), isReported: false }))
        for (const side of sides) if (!side.source.isInternal) this.#joined.set(side.source.topic, { side, sides })
      }
    }
  }

  sample({ topic, partition }: TopicPartition, records: readonly KeyedRecord[]): void {
    const joined = this.#joined.get(topic)
    if (joined === undefined) return
    const count = this.#ports.partitionCount(topic)
    if (count < 2 || partition >= count) return
    const step = Math.ceil(records.length / SAMPLES_PER_BATCH)
    for (let index = 0; index < records.length; index += step) observe(joined.side, records[index]!, partition, count)
    for (const side of joined.sides) for (const other of joined.sides) this.#compare(side, other, count)
  }

  #compare(side: Side, other: Side, count: number): void {
    if (side.isReported || other.isReported) return
    const expected = partitionerOf(other, count)
    const contradiction = expected && side.contradictions.get(expected)
    if (expected === undefined || contradiction === undefined) return
    // The remedy is to move both sides to Murmur2, so it applies to the side that does not use Murmur2.
    const culprit = expected === MURMUR2 ? side : other
    const { topic } = culprit.source
    culprit.isReported = true
    this.#ports.report(
      topic,
      `The join of topics ${side.source.topic} and ${other.source.topic} misses matches, because they are not ` +
        `co-partitioned. ${contradiction} by the partitioner of ${other.source.topic} (${expected.name}). ` +
        `Read ${topic} with stream().repartition() or globalTable(), or write it again with the Murmur2 partitioner ` +
        '(partitioner=murmur2_random in clients that use librdkafka)',
    )
  }
}

function observe(side: Side, { key, offset }: KeyedRecord, partition: number, count: number): void {
  // librdkafka treats an empty key like a null key.
  const hashed = key === null || key.length === 0 ? null : partitionKeyOf(side.source, key)
  if (hashed === null) return
  if (count ** side.keys.size < ODDS_MIN) side.keys.add(crc32(hashed))
  for (const partitioner of PARTITIONERS) {
    if (side.contradictions.has(partitioner)) continue
    const expected = partitioner.partitionOf(hashed, count)
    if (expected === partition) continue
    const where = `offset ${offset} of ${side.source.topic}-${partition}`
    side.contradictions.set(partitioner, `The key at ${where} belongs in partition ${expected}`)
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

function partitionerOf({ source, keys, contradictions }: Side, count: number): Partitioner | undefined {
  if (source.isInternal) return MURMUR2
  return count ** keys.size < ODDS_MIN ? undefined : PARTITIONERS.find((one) => !contradictions.has(one))
}
