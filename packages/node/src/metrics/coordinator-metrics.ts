/** Kafka's metrics that the group, transaction and share coordinators have in common. */
import { INTERNAL_TOPICS } from '@kavka/broker'
import type { CoordinatorName } from '@kavka/broker'
import { SlidingMean } from '@kavka/kernel'
import type { Clock, Metrics } from '@kavka/kernel'
import type { PartitionState } from '@kavka/coordinator'

export interface CoordinatorMetricsSource {
  isLoaded(partition: number): boolean
  /** Absent for the transaction coordinator, as in Kafka. */
  readonly partitionCount?: (state: PartitionState) => number
}

/** The window of Kafka's `-rate`, `-avg` and `-max` metrics. */
export const LAST_30_S = { windowsMax: 30, windowMs: 1_000 }
const states: readonly PartitionState[] = ['loading', 'active', 'failed']

export function registerCoordinatorMetrics(
  metrics: Metrics,
  sources: Readonly<Record<CoordinatorName, CoordinatorMetricsSource>>,
): void {
  for (const { coordinator } of INTERNAL_TOPICS) {
    const source = sources[coordinator]
    if (source.partitionCount === undefined) continue
    metrics.gauge({
      name: `kafka_server_${coordinator}_coordinator_metrics_num_partitions`,
      help: 'State partitions that this coordinator leads, by load state.',
      labels: ['state'],
      collect: () => states.map((state) => [source.partitionCount!(state), state]),
    })
  }
}

export function loadTimeMeter(
  metrics: Metrics,
  clock: Clock,
  coordinator: CoordinatorName,
): (elapsedMs: number) => void {
  const prefix = `kafka_server_${coordinator}_coordinator_metrics`
  const loads = new SlidingMean(LAST_30_S)
  metrics.gauge({
    name: `${prefix}_partition_load_time_max`,
    help: 'Maximum time to load a state partition in the last 30 s, in milliseconds.',
    collect: () => [[loads.sum.max(clock.monotonicMs())]],
  })
  metrics.gauge({
    name: `${prefix}_partition_load_time_avg`,
    help: 'Average time to load a state partition in the last 30 s, in milliseconds.',
    collect: () => [[loads.value(clock.monotonicMs())]],
  })
  return (elapsedMs) => loads.record(elapsedMs, clock.monotonicMs())
}
