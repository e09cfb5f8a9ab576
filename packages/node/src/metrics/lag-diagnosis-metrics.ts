/** Lag in seconds and its diagnosed cause, for the groups that this broker coordinates. */
import type { GaugeSample, Metrics } from '@kavka/kernel'
import type { GroupReport } from '@kavka/protocol'

export function registerLagDiagnosisMetrics(
  metrics: Metrics,
  groups: () => readonly GroupReport[],
  skippedCount: () => number,
): void {
  metrics.gauge({
    name: 'kavka_consumergroup_undiagnosed_groups',
    help: 'Groups without lag in seconds and without a diagnosis, because the heap is too small.',
    collect: () => [[skippedCount()]],
  })
  metrics.gauge({
    name: 'kavka_consumergroup_lag_seconds',
    help: 'Age of the oldest record that the group has not consumed.',
    labels: ['consumergroup'],
    collect: () =>
      groups().flatMap(({ id, lagSeconds }): GaugeSample[] => (lagSeconds === null ? [] : [[lagSeconds, id]])),
  })
  metrics.gauge({
    name: 'kavka_consumergroup_uncommitted_partitions',
    help: 'Subscribed partitions that have records but no committed offset. kafka_consumergroup_lag omits them.',
    labels: ['consumergroup'],
    collect: () => groups().map(({ id, uncommittedPartitions }): GaugeSample => [uncommittedPartitions, id]),
  })
  metrics.gauge({
    name: 'kavka_consumergroup_lag_cause',
    help: '1 for the diagnosed cause of the lag; the cause is "none" if the group keeps up or catches up.',
    labels: ['consumergroup', 'cause'],
    collect: () => groups().map(({ id, diagnosis }): GaugeSample => [1, id, diagnosis?.cause ?? 'none']),
  })
}
