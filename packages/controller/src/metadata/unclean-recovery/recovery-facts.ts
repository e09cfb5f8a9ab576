/** Combines the metadata of a leaderless partition with the reports of its replicas. */
import type { NodeId, ReportReplicaLogsRequestReplicaLog } from '@kavka/protocol'
import type { DecisionContext } from '../decision.ts'
import { directoryOf, hasOnlineDirectory, MIGRATING_DIRECTORY, UNASSIGNED_DIRECTORY } from '../directories.ts'
import { syncsBeforeAcknowledging } from '../effective-configs.ts'
import type { PartitionRegistration } from '../image.ts'
import type { LocatedPartition } from '../partition-index.ts'
import { isActive } from '../partitions/partition-changes.ts'
import { modeOf } from '../placement-part.ts'
import type { RecoveryFacts } from './choose-leader.ts'
import { ReplicaLogState, UNKNOWN_EPOCH } from './replica-log.ts'
import type { ReplicaLog } from './replica-log.ts'
import { isMetadataStale } from './stale-metadata.ts'

export type Report = ReportReplicaLogsRequestReplicaLog

/** A log that is further ahead of the metadata than this has a corrupt epoch. */
export const EPOCHS_AHEAD_MAX = 1_000

export type ReplicaFacts = Omit<RecoveryFacts, 'consent' | 'waitedMs' | 'timeoutMs'>

export function replicaFacts(
  { image, settings }: DecisionContext,
  { topic, registration }: LocatedPartition,
  reportOf: (replica: NodeId) => Report | null,
): ReplicaFacts {
  const { replicas, isr, elr, lastKnownElr, addingReplicas } = registration
  const eligible = [...isr, ...elr]
  const reports = new Map<NodeId, Report>()
  const [pending, absent]: [NodeId[], NodeId[]] = [[], []]
  for (const id of replicas) {
    const broker = image.brokers.get(id)
    const report = reportOf(id)
    if (broker === undefined) {
      if (eligible.includes(id) || lastKnownElr.includes(id)) absent.push(id)
    } else if (!isActive(image, id)) absent.push(id)
    else if (report === null) pending.push(id)
    else if (report.state === ReplicaLogState.OFFLINE || !hasOnlineDirectory(broker, report.directoryId))
      absent.push(id)
    else reports.set(id, report)
  }
  const isFromBackup = [...reports.values()].filter(({ lastEpoch }) => lastEpoch > registration.leaderEpoch).length > 1
  const epochMax = registration.leaderEpoch + (isFromBackup || isMetadataStale(registration) ? EPOCHS_AHEAD_MAX : 0)
  const logs = Array.from(reports, ([id, report]) => logOf(id, report, registration, epochMax))
  const avoidance = ({ replica }: ReplicaLog): number => Number(modeOf(image, replica) === 'maintenance')
  return {
    // A leader under min ISR cannot advance its high watermark, so the highest one shows the most records.
    logs: logs.toSorted((one, other) => avoidance(one) - avoidance(other) || other.highWatermark - one.highWatermark),
    pending,
    absent,
    eligible,
    lastKnownElr,
    addingReplicas,
    isSynced: syncsBeforeAcknowledging(image, settings, topic.name),
    isMetadataStale: isMetadataStale(registration),
    isFromBackup,
    hasOneReplica: replicas.length - addingReplicas.length === 1,
  }
}

/** The checksum of a batch does not cover its leader epoch, so an epoch that no leader had is a sign of corruption. */
function logOf(replica: NodeId, report: Report, registration: PartitionRegistration, epochMax: number): ReplicaLog {
  const {
    lastEpoch,
    lastEpochStartOffset,
    endOffset,
    highWatermark,
    wasAlwaysEmpty,
    hasLostFiles,
    state,
    directoryId,
  } = report
  const isEpochValid = lastEpoch <= epochMax
  const known = directoryOf(registration, replica)
  return {
    replica,
    lastEpoch: isEpochValid ? lastEpoch : UNKNOWN_EPOCH,
    lastEpochStartOffset,
    endOffset,
    highWatermark,
    wasAlwaysEmpty,
    hasLostFiles,
    isIntact: isEpochValid && state === ReplicaLogState.INTACT,
    isOnKnownDisk: known === directoryId || known === UNASSIGNED_DIRECTORY || known === MIGRATING_DIRECTORY,
  }
}
