/** Plans a run's transactional clients and their topics. */
import type { Random } from '@kavka/kernel'
import { TRANSACTION_STATE_TOPIC } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import type { Flow } from './attempt.ts'

export const POSTINGS_TOPIC = 'postings'
export const POSTINGS_PARTITIONS = 2
/**
 * A compacted topic. Plain producers write records without keys, and the leading underscores make them skip this topic.
 */
export const BALANCES_TOPIC = '__balances'
export const outputs: readonly TopicPartition[] = [
  { topic: POSTINGS_TOPIC, partition: 0 },
  { topic: POSTINGS_TOPIC, partition: 1 },
  { topic: BALANCES_TOPIC, partition: 0 },
]

export const transactionalTopics: readonly (readonly [
  name: string,
  partitions: number,
  configs: Readonly<Record<string, string>>,
])[] = [
  [POSTINGS_TOPIC, POSTINGS_PARTITIONS, { 'retention.ms': '-1' }],
  [BALANCES_TOPIC, 1, { 'cleanup.policy': 'compact' }],
  // This topic is created explicitly, because its default segment size is so large that no segment would ever fill.
  [TRANSACTION_STATE_TOPIC, 2, { 'cleanup.policy': 'compact' }],
]

export interface TransactionalLoad {
  /** The transaction protocol of each pipeline. */
  readonly flows: readonly Flow[]
  /** If true, two processes share the first pipeline's transactional ID. */
  readonly hasDouble: boolean
  readonly transactionTimeoutMs: number
}

const SHARE_OF_SEEDS = 4

export function chooseTransactions(random: Random): TransactionalLoad | null {
  if (random.below(SHARE_OF_SEEDS) > 0) return null
  const flows = Array.from({ length: 1 + random.below(3) }, (): Flow => (random.unit() < 0.6 ? 'newer' : 'older'))
  return { flows, hasDouble: random.unit() < 0.5, transactionTimeoutMs: [1_000, 3_000, 8_000][random.below(3)]! }
}
