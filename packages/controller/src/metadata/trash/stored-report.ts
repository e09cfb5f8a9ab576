/**
 * A broker's report replaces its previous one. The stored report keeps what the previous ones knew about each replica,
 * because the broker loses that knowledge when it evicts the replica or when its manifest is corrupt.
 */
import type { TrashReportRecord, UpdateTrashRequestReport } from '@kavka/protocol'
import type { MetadataRecord } from '../records.ts'
import type { TrashEntry } from './trash-part.ts'

type LostReplica = TrashReportRecord['lostReplicas'][number]

export function storedReport(entry: TrashEntry, report: UpdateTrashRequestReport): MetadataRecord {
  const before = entry.state === 'purged' ? undefined : entry.reports.get(report.brokerId)
  const earlier = [...(before?.lostReplicas ?? []), ...(before?.replicas.filter(({ isIntact }) => isIntact) ?? [])]
  const lost = new Map(earlier.map((replica) => [keyOf(replica), boundsOf(replica)]))
  const replicas = report.replicas.map((replica) => {
    const known = lost.get(keyOf(replica))
    if (known === undefined) return replica
    const isIntact = replica.isIntact && replica.endOffset >= known.endOffset
    if (isIntact) lost.delete(keyOf(replica))
    return { ...replica, isIntact, logStartOffset: Math.max(replica.logStartOffset, known.logStartOffset) }
  })
  return { ...report, kind: 'trash-report', replicas, lostReplicas: [...lost.values()] }
}

function keyOf({ partition, directoryId }: LostReplica): string {
  return `${partition} ${directoryId}`
}

function boundsOf({ partition, directoryId, logStartOffset, endOffset, isRecovered }: LostReplica): LostReplica {
  return { partition, directoryId, logStartOffset, endOffset, isRecovered }
}
