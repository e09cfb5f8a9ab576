import { addressed } from '../clusters/compared-cluster.ts'
import { comparedTopic } from '../compared-topic.ts'
import { transactionLoad } from '../load/transaction-load.ts'
import { bothSides } from '../measurement.ts'
import type { Measurement } from '../measurement.ts'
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
  async measure(bench) {
    const topic = await comparedTopic(bench, 'transactions', { partitions: 3 })
    const load = { ...addressed(bench.cluster), topic, recordsPerTransaction: 100, recordBytes: RECORD_BYTES }
    const latencies = await transactionLoad({
      ...load,
      transactions: TRANSACTIONS,
      warmupTransactions: TRANSACTIONS / 5,
    })
    return { p50: latencies.at(0.5), p99: latencies.at(0.99) }
  },
}
