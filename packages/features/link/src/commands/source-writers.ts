/** Finds out whether anything still writes to partitions of the source. */
import { BrokerError, listTransactions, offsetsAt, OffsetTime, producersFromLeaders } from '@kavka/client'
import type { KafkaClient, ProducerState } from '@kavka/client'
import { counted, listed } from '@kavka/operations'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { attempt } from '../attempts.ts'

const LOOKUP = { timeoutMs: 3_000 }

/** The source at the start of a promotion. The lists are in the order of `partitions`. */
export interface SourceEnds {
  readonly partitions: readonly TopicPartition[]
  readonly endOffsets: readonly number[]
  /** Null before Kafka 2.8. */
  readonly producers: readonly (readonly ProducerState[] | null)[]
}

export async function sourceEnds(client: KafkaClient, partitions: readonly TopicPartition[]): Promise<SourceEnds> {
  const producers = (await producersFromLeaders(client, partitions, LOOKUP)).map(({ value }) => value)
  return { partitions, producers, endOffsets: await latestOffsets(client, partitions) }
}

/** Returns a sentence for each topic that has new records or an open transaction, or else for unreplicated records. */
export async function writersSince(client: KafkaClient, before: SourceEnds): Promise<string[]> {
  const logEnds = await latestOffsets(client, before.partitions, { isLogEnd: true })
  const stable = await latestOffsets(client, before.partitions, { isolationLevel: 'read_committed' })
  const ends = await latestOffsets(client, before.partitions)
  const busy = before.partitions
    .map(({ topic, partition }, index) => ({
      topic,
      partition,
      growth: ends[index]! - before.endOffsets[index]!,
      isOpen: stable[index]! < ends[index]!,
      earlier: before.producers[index],
    }))
    .filter(({ growth, isOpen }) => growth !== 0 || isOpen)
  if (busy.length === 0) return unreplicated(before, logEnds)
  const [states, transactions] = await Promise.all([
    producersFromLeaders(client, busy, LOOKUP),
    attempt(() => listTransactions(client, {})),
  ])
  const names = new Map(
    (transactions.ok ? transactions.value : []).map((one) => [
      one.producerId,
      ` (transactional.id ${one.transactionalId})`,
    ]),
  )
  return Array.from(
    Map.groupBy(
      busy.map((one, index) => ({ ...one, now: states[index]!.value })),
      ({ topic }) => topic,
    ),
    ([topic, partitions]) => {
      const ids = new Set(partitions.flatMap(({ earlier, now }) => activeAmong(now ?? [], earlier ?? [])))
      const growth = partitions.reduce((sum, one) => sum + Math.abs(one.growth), 0)
      const evidence =
        growth > 0
          ? `received ${counted(growth, 'record')} in the source during the check`
          : 'has an open transaction in the source, which must end or time out'
      const advice =
        growth > 0
          ? `Stop the applications that write to it, and repeat the command. If the source has ACLs, \`kafka-acls.sh --list --topic ${topic} --resource-pattern-type match\` shows their possible principals`
          : 'Stop its producer cleanly or wait for its transaction.timeout.ms, and repeat the command. If the transaction stays open, run `kafka-transactions.sh find-hanging` in the source'
      const unnamed = partitions.some(({ now }) => now === null)
        ? 'The source does not describe its producers'
        : 'The source lists no active producer ID, which is normal for a producer that is not idempotent'
      return `Topic ${topic} ${evidence}. ${ids.size === 0 ? unnamed : `Active producer IDs: ${listed(Array.from(ids, (id) => `${id}${names.get(id) ?? ''}`))}`}. ${advice}`
    },
  )
}

async function latestOffsets(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  options?: Parameters<typeof offsetsAt>[3],
): Promise<readonly number[]> {
  try {
    return await offsetsAt(client, partitions, OffsetTime.LATEST, options)
  } catch (error) {
    if (!(error instanceof BrokerError) || error.code !== ErrorCode.OFFSET_NOT_AVAILABLE) throw error
    throw new BrokerError(
      error.code,
      `${error.message}. Check the partition's ISR in the source with \`kafka-topics.sh --describe\`. The high watermark of a new leader may not advance while the partition is under min ISR`,
    )
  }
}

/** A leader acknowledges writes with acks=1 even while its high watermark cannot advance. */
function unreplicated({ partitions, endOffsets }: SourceEnds, logEnds: readonly number[]): string[] {
  return partitions.flatMap((partition, index) => {
    const count = logEnds[index]! - endOffsets[index]!
    return count <= 0
      ? []
      : `Partition ${topicPartitionName(partition)} has ${counted(count, 'record')} above its high watermark in the source, where the link cannot read. Stop its producers, and wait until it has min.insync.replicas in its ISR`
  })
}

function activeAmong(now: readonly ProducerState[], earlier: readonly ProducerState[]): number[] {
  const keyOf = ({ producerId, producerEpoch, lastSequence }: ProducerState): string =>
    `${producerId} ${producerEpoch} ${lastSequence}`
  const idle = new Set(earlier.map(keyOf))
  return now
    .filter((one) => one.currentTxnStartOffset >= 0 || !idle.has(keyOf(one)))
    .map(({ producerId }) => producerId)
}
