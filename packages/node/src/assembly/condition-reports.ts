/** Adds a broker's overload, its active safeguards and its lost records to its health report. */
import type { FeatureReports } from '@kavka/broker'
import type { OverloadWatch } from '../vitals/overload-watch.ts'
import type { BrokerSide } from './broker-side.ts'
import type { MetadataSide } from './metadata-side.ts'

const LOSSES_MAX = 100

export function conditionReports(broker: BrokerSide, { clock }: MetadataSide, watch: OverloadWatch): FeatureReports {
  return {
    selfReport: () => ({
      overload: watch.report,
      expiryPauses: clock.pauses,
      duplicateIds: broker.membership.duplicateIds,
      pausedReplicas: broker.pausedReplicas(),
      tombstoneBlockers: Array.from(broker.replicas.metrics.tombstoneBlockers, ([id, partitions]) => ({
        broker: id,
        partitions,
      })),
      losses: [...broker.logs.logs()]
        .flatMap(({ topicPartition, repair }) => {
          const loss = repair?.loss ?? null
          return loss === null ? [] : { ...topicPartition, ...loss }
        })
        .toSorted((one, other) => one.ageMs - other.ageMs)
        .slice(0, LOSSES_MAX),
    }),
    redact: ({ overload, losses }, { isVisible, mayDescribeCluster }) => ({
      losses: losses?.filter(({ topic }) => isVisible(topic)),
      overload: overload && {
        ...overload,
        partitions: overload.partitions.filter(({ topic }) => isVisible(topic)),
        clients: mayDescribeCluster ? overload.clients : [],
      },
    }),
  }
}
