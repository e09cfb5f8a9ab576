/** The health verdicts as this broker sees them, for the alerts. */
import { VERDICT_KINDS } from '@kavka/client'
import type { ClusterDiagnosis } from '@kavka/client'
import type { GaugeSample, Metrics } from '@kavka/kernel'

export function registerClusterVerdictMetrics(
  metrics: Metrics,
  diagnosis: () => ClusterDiagnosis | null,
  unusedKinds: () => readonly string[],
): void {
  metrics.gauge({
    name: 'kavka_cluster_problems',
    help: 'Partitions, topics or nodes that each kind of health verdict names. Aggregate over brokers with max.',
    labels: ['kind'],
    collect: () => {
      const { verdicts = [], isStale = false } = diagnosis() ?? {}
      const unused = new Set(unusedKinds())
      const possible = VERDICT_KINDS.filter((kind) => !unused.has(kind))
      // A broker with stale metadata must not claim that the other problems are absent.
      const kinds = diagnosis() === null ? [] : possible.filter((kind) => !isStale || kind === 'no-controller')
      return kinds.map((kind): GaugeSample => [
        verdicts.reduce((sum, one) => sum + (one.kind === kind ? one.count : 0), 0),
        kind,
      ])
    },
  })
}
