/** Describes the replicas that `copy/replica-starts.ts` has stored. */
import { topicPartitionName } from '@kavka/protocol'
import type { NamedPartition } from '../link-metadata.ts'

const ADVICE =
  'The partition loses those records when such a replica becomes its leader. If it has not led yet, you can keep them by removing it with a reassignment. Add it again only when its broker is running and has deleted the log'

export function laterReplicas(partitions: readonly NamedPartition[]): string[] {
  const names = replicaNames(partitions, (startOffset) => startOffset >= 0)
  return names === '' ? [] : [`These replicas deleted old records before the reversal: ${names}. ${ADVICE}`]
}

export function uncheckedReplicas(partitions: readonly NamedPartition[]): string[] {
  const names = replicaNames(partitions, (startOffset) => startOffset < 0)
  return names === ''
    ? []
    : [
        `These replicas have not reported their log start offset, and may have deleted old records before the reversal: ${names}. ${ADVICE}`,
      ]
}

function replicaNames(partitions: readonly NamedPartition[], selects: (startOffset: number) => boolean): string {
  return partitions
    .flatMap((partition) =>
      partition.replicaStarts
        .filter(({ startOffset }) => selects(startOffset))
        .map(({ brokerId, startOffset }) => {
          const start = startOffset < 0 ? '' : ` (log start offset ${startOffset})`
          return `${topicPartitionName(partition)} on broker ${brokerId}${start}`
        }),
    )
    .join(', ')
}
