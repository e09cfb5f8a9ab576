/**
 * Finds the partitions that hold keys. Clients hash keys differently, and a topic can have gained partitions, so only
 * the records tell where a tombstone must go.
 */
import { BrokerError, describeConfigs, offsetsAt, OffsetTime, partitionOfKey } from '@kavka/client'
import type { ConsumerRecord, KafkaClient } from '@kavka/client'
import { ConfigResourceType, ErrorCode } from '@kavka/protocol'
import { RecordScan } from './record-scan.ts'
import type { ScanPlan } from './record-scan.ts'

/** The keys that `TombstoneRouter` keeps in memory if it does not know the tombstones in advance. */
const MISPLACED_KEYS_MAX = 2_000_000

/** Yields the matching records of all partitions. Aborted records count, because their bytes are stored too. */
export async function* storedRecords(
  kafka: KafkaClient,
  topic: string,
  plan: Pick<ScanPlan, 'matches' | 'memory'>,
  signal: AbortSignal = new AbortController().signal,
): AsyncGenerator<readonly ConsumerRecord[]> {
  const partitions = kafka.cluster.topic(topic)!.partitions.map(({ partition }) => ({ topic, partition }))
  const starts = await offsetsAt(kafka, partitions, OffsetTime.EARLIEST)
  const ends = await offsetsAt(kafka, partitions, OffsetTime.LATEST)
  const ranges = partitions.map((one, index) => ({ ...one, start: starts[index]!, end: ends[index]! }))
  const all = { ...plan, ranges, isBackward: false, isolation: 'read_uncommitted', limit: Infinity } as const
  yield* new RecordScan(kafka, { ...all, isWhole: true }, signal).chunks()
}

export class TombstoneRouter {
  /** By the key's bytes as Latin-1 text. */
  readonly #found = new Map<string, number[]>()
  readonly #partitionCount: number
  readonly #knowsKeys: boolean

  private constructor(partitionCount: number, knowsKeys: boolean) {
    this.#partitionCount = partitionCount
    this.#knowsKeys = knowsKeys
  }

  /**
   * Reads the whole topic. `keys` is null if any key can follow. Returns null if the topic has one partition or is not
   * compacted.
   */
  static async open(
    kafka: KafkaClient,
    topic: string,
    keys: readonly Buffer[] | null,
    { signal, memory }: Pick<ScanPlan, 'memory'> & { readonly signal?: AbortSignal } = {},
  ): Promise<TombstoneRouter | null> {
    await kafka.refresh([topic])
    const count = kafka.cluster.topic(topic)?.partitions.length ?? 1
    if (count === 1 || !(await mayBeCompacted(kafka, topic))) return null
    const router = new TombstoneRouter(count, keys !== null)
    const wanted = keys && new Set(keys.map((key) => key.toString('latin1')))
    const matches: ScanPlan['matches'] = ({ key, partition }) =>
      key !== null && (wanted?.has(key.toString('latin1')) ?? partitionOfKey(key, count) !== partition)
    try {
      for await (const records of storedRecords(kafka, topic, { matches, memory }, signal))
        for (const { key, partition } of records) router.#add(key!, partition)
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error
      const cause = `Cannot find the partition of a tombstone's key in ${topic}: ${error.message.replace(/\.$/, '')}`
      throw new BrokerError(error.code, `${cause}. Name the partition to write the tombstone without a search`)
    }
    return router
  }

  /** False if the topic is known to have no record with the key. */
  mayHold(key: Buffer): boolean {
    return !this.#knowsKeys || this.#found.has(key.toString('latin1'))
  }

  /** Never empty. */
  partitionsOf(key: Buffer): readonly number[] {
    const found = this.#found.get(key.toString('latin1')) ?? []
    return this.#knowsKeys && found.length > 0 ? found : [...found, partitionOfKey(key, this.#partitionCount)]
  }

  #add(key: Buffer, partition: number): void {
    const partitions = this.#found.getOrInsert(key.toString('latin1'), [])
    if (!partitions.includes(partition)) partitions.push(partition)
    if (!this.#knowsKeys && this.#found.size > MISPLACED_KEYS_MAX)
      throw new BrokerError(ErrorCode.INVALID_REQUEST, `over ${MISPLACED_KEYS_MAX} keys use another partitioner`)
  }
}

async function mayBeCompacted(kafka: KafkaClient, topic: string): Promise<boolean> {
  try {
    const configs = await describeConfigs(kafka, { type: ConfigResourceType.TOPIC, name: topic })
    return configs.find(({ name }) => name === 'cleanup.policy')?.value?.includes('compact') !== false
  } catch (error) {
    if (error instanceof BrokerError && error.code === ErrorCode.TOPIC_AUTHORIZATION_FAILED) return true
    throw error
  }
}
