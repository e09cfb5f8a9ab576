/** Share coordinator and share group metrics under Kafka's names. */
import { SlidingMean, SlidingRate } from '@kavka/kernel'
import type { Clock, Metrics } from '@kavka/kernel'
import { SHARE_GROUP_STATE_TOPIC } from '@kavka/protocol'
import type { WriteListener } from '@kavka/coordinator'
import { LAST_30_S } from './coordinator-metrics.ts'

const PREFIX = 'kafka_server_share_coordinator_metrics'
const SECONDS = (LAST_30_S.windowsMax * LAST_30_S.windowMs) / 1_000

export function shareWriteMeter(metrics: Metrics, clock: Clock): WriteListener {
  const gauge = (name: string, help: string, valueOf: (nowMs: number) => number): void =>
    metrics.gauge({ name: `${PREFIX}_${name}`, help, collect: () => [[valueOf(clock.monotonicMs())]] })
  const writes = metrics.counter({ name: `${PREFIX}_write_total`, help: 'Share state writes.' }).child()
  const times = new SlidingMean(LAST_30_S)
  gauge('write_rate', 'Share state writes per second in the last 30 s.', (nowMs) => times.count.total(nowMs) / SECONDS)
  gauge('write_latency_max', 'Maximum share state write latency in the last 30 s, in milliseconds.', (nowMs) =>
    times.sum.max(nowMs),
  )
  gauge('write_latency_avg', 'Average share state write latency in the last 30 s, in milliseconds.', (nowMs) =>
    times.value(nowMs),
  )
  return (elapsedMs) => {
    writes.add()
    times.record(elapsedMs, clock.monotonicMs())
  }
}

export function registerShareMetrics(
  metrics: Metrics,
  source: { prunedOffsets(): Iterable<readonly [partition: number, offset: number]> },
): void {
  metrics.gauge({
    name: `${PREFIX}_last_pruned_offset`,
    help: 'Offset up to which the share state partition was last pruned.',
    labels: ['topic', 'partition'],
    collect: () =>
      Array.from(source.prunedOffsets(), ([partition, offset]) => [offset, SHARE_GROUP_STATE_TOPIC, String(partition)]),
  })
}

export function shareRebalanceMeter(metrics: Metrics, clock: Clock): () => void {
  const prefix = 'kafka_server_group_coordinator_metrics_share_group_rebalance'
  const recent = new SlidingRate(LAST_30_S)
  let count = 0
  metrics.untyped({ name: `${prefix}_count`, help: 'Share group rebalances.', collect: () => [[count]] })
  metrics.gauge({
    name: `${prefix}_rate`,
    help: 'Share group rebalances per second in the last 30 s.',
    collect: () => [[recent.total(clock.monotonicMs()) / SECONDS]],
  })
  return () => {
    count++
    recent.record(1, clock.monotonicMs())
  }
}
