/** Adds a broker's overload and its active safeguards to its health report. */
import type { FeatureReports } from '@kavka/broker'
import type { OverloadWatch } from '../vitals/overload-watch.ts'
import type { BrokerSide } from './broker-side.ts'
import type { MetadataSide } from './metadata-side.ts'

export function conditionReports(broker: BrokerSide, { clock }: MetadataSide, watch: OverloadWatch): FeatureReports {
  return {
    selfReport: () => ({
      overload: watch.report,
      expiryPauses: clock.pauses,
      pausedReplicas: broker.pausedReplicas(),
      tombstoneBlockers: Array.from(broker.replicas.metrics.tombstoneBlockers, ([id, partitions]) => ({
        broker: id,
        partitions,
      })),
    }),
    redact: ({ overload }, { isVisible, mayDescribeCluster }) => ({
      overload: overload && {
        ...overload,
        partitions: overload.partitions.filter(({ topic }) => isVisible(topic)),
        clients: mayDescribeCluster ? overload.clients : [],
      },
    }),
  }
}
