/** Transaction metrics under Kafka's names, including partitions with hanging transactions. */
import type { Clock, Metrics } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { PartitionView } from '@kavka/replication'
import type { AnswerListener, Transaction } from '@kavka/coordinator'
import { countOf, isLed } from './partition-metrics.ts'

/** As in Kafka, a transaction counts as late once it has exceeded the maximum transaction timeout by this much. */
const MARKERS_MS = 5 * 60_000
const QUANTILES = [0.5, 0.75, 0.95, 0.98, 0.99, 0.999]

export interface TransactionMetricsSource {
  partitions(): Iterable<PartitionView>
  /** `transaction.max.timeout.ms`. */
  readonly timeoutMsMax: number
  /** The transactions that this broker coordinates. */
  transactions(): Iterable<Transaction>
  endsWithoutMarkers(): number
  markersWithoutLeader(): number
  completionsToWriteAgain(): number
}

export function registerTransactionMetrics(metrics: Metrics, clock: Clock, source: TransactionMetricsSource): void {
  metrics.gauge({
    name: 'kafka_server_replicamanager_partitionswithlatetransactionscount',
    help: 'Partitions led by this broker with a hanging transaction; list them with kafka-transactions find-hanging.',
    collect: () => [[lateCount(source, clock.wallMs())]],
  })
  metrics.gauge({
    name: 'kafka_server_replicamanager_produceridcount',
    help: 'Producer IDs tracked by the partitions on this broker.',
    collect: () => [[producerCount(source.partitions())]],
  })
  const gauge = (name: string, help: string, valueOf: () => number): void =>
    metrics.gauge({ name: `kafka_server_transaction_coordinator_metrics_${name}`, help, collect: () => [[valueOf()]] })
  gauge('active_transaction_total_time_max', 'Milliseconds since the oldest open transaction began.', () =>
    longestOpenMs(source.transactions(), clock.wallMs()),
  )
  metrics.untyped({
    name: 'kafka_server_transaction_coordinator_metrics_transactional_id_count',
    help: 'Transactional ids coordinated by this broker.',
    collect: () => [[[...source.transactions()].length]],
  })
  gauge('ends_without_markers', 'Committed or aborted transactions whose markers are not all written yet.', () =>
    source.endsWithoutMarkers(),
  )
  registerMarkers(metrics, source)
}

/**
 * Measures the requests in which a leader verifies that a partition is in a transaction or adds the partition to it
 * (KIP-890).
 */
export function verificationMeter(metrics: Metrics, clock: Clock): AnswerListener {
  const prefix = 'kafka_server_addpartitionstotxnmanager'
  const failures = metrics
    .counter({
      name: `${prefix}_verificationfailurerate_total`,
      help: 'Partition verifications that the transaction coordinator rejected or did not respond to.',
    })
    .child()
  const times = metrics
    .summary({
      name: `${prefix}_verificationtimems`,
      help: 'Time to verify a partition with its transaction coordinator, in milliseconds.',
      quantiles: QUANTILES,
    })
    .child()
  return (errorCode, elapsedMs) => {
    if (errorCode !== ErrorCode.NONE) failures.add()
    times.observe(elapsedMs, clock.monotonicMs())
  }
}

function registerMarkers(metrics: Metrics, source: TransactionMetricsSource): void {
  const gauge = (name: string, help: string, collect: () => number): void =>
    metrics.gauge({
      name: `kafka_coordinator_transaction_transactionmarkerchannelmanager_${name}`,
      help,
      collect: () => [[collect()]],
    })
  gauge('unknowndestinationqueuesize', 'Transaction markers waiting for their partition to have a leader.', () =>
    source.markersWithoutLeader(),
  )
  gauge('logappendretryqueuesize', 'Completed transactions whose final log append is waiting for a retry.', () =>
    source.completionsToWriteAgain(),
  )
}

function producerCount(partitions: Iterable<PartitionView>): number {
  let count = 0
  for (const { log } of partitions) count += log.producerCount
  return count
}

function lateCount(source: TransactionMetricsSource, nowMs: number): number {
  const oldestMs = nowMs - source.timeoutMsMax - MARKERS_MS
  return countOf(source.partitions(), (view) => isLed(view) && (view.log.quietestTransactionMs ?? Infinity) < oldestMs)
}

function longestOpenMs(transactions: Iterable<Transaction>, nowMs: number): number {
  let longestMs = 0
  for (const { state, startedWallMs } of transactions)
    if (state === 'Ongoing') longestMs = Math.max(longestMs, nowMs - startedWallMs)
  return longestMs
}
