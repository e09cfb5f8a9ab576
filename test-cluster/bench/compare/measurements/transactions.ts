import { addressed } from '../clusters/compared-cluster.ts'
import { comparedTopic } from '../compared-topic.ts'
import { transactionLoad } from '../load/transaction-load.ts'
import { bothSides } from '../measurement.ts'
import type { Bench, Figures, Measurement } from '../measurement.ts'
import { withServerUsage } from '../server-usage.ts'
import { RECORD_BYTES } from './produce-shapes.ts'

const TRANSACTIONS = 600

export const transactions: Measurement = {
  name: 'transactions',
  group: 'Transactions of 100 records, acks=all',
  phase: 'warm',
  profile: 'full',
  sides: bothSides,
  rows: {
    p50: { title: 'One transaction at a time, p50', unit: 'ms', better: 'lower', target: 0.5 },
    p99: { title: 'One transaction at a time, p99', unit: 'ms', better: 'lower', target: 1 },
  },
  measure: (bench) => measureTransactions(bench, TRANSACTIONS, 100),
}

/** `cpu` is the servers' CPU time per transaction in milliseconds. Unlike the latencies, it includes the warm-up. */
export async function measureTransactions(
  bench: Bench,
  count: number,
  recordsPerTransaction: number,
): Promise<Figures> {
  const topic = await comparedTopic(bench, 'transactions', { partitions: 3 })
  const load = { ...addressed(bench.cluster), topic, recordsPerTransaction, recordBytes: RECORD_BYTES }
  const { result, usage } = await withServerUsage(bench.cluster, () =>
    transactionLoad({ ...load, transactions: count, warmupTransactions: Math.floor(count / 5) }),
  )
  return { p50: result.at(0.5), p99: result.at(0.99), cpu: (usage.cpuSeconds * 1000) / count }
}
