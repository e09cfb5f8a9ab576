/**
 * The rules of unclean recovery (KIP-966): which replica of a leaderless partition is elected, and when.
 *
 * A member of the last known ELR had all committed records when its broker shut down uncleanly, and nothing has been
 * committed since. Its log therefore proves completeness if it is intact, on the same disk, and synced before each
 * acknowledgment.
 */
import type { NodeId } from '@kavka/protocol'
import { compareLogs, divergesFrom } from './replica-log.ts'
import type { ReplicaLog } from './replica-log.ts'

/** Brokers that restart together should all be compared, in case a disk has lost data that it reported as synced. */
export const GRACE_MS = 2_000

export interface RecoveryFacts {
  /** The logs of the replicas that can lead now. Their order decides if nothing else does. */
  readonly logs: readonly ReplicaLog[]
  /** Replicas on active brokers whose report has not arrived. */
  readonly pending: readonly NodeId[]
  /** Replicas that cannot lead now and may have records that no other replica has. */
  readonly absent: readonly NodeId[]
  /** The ISR and the ELR. */
  readonly eligible: readonly NodeId[]
  readonly lastKnownElr: readonly NodeId[]
  readonly addingReplicas: readonly NodeId[]
  /** Whether the topic syncs records before it acknowledges them. */
  readonly isSynced: boolean
  /** After `kavka quorum recover`, records may have been committed without the last known ELR. */
  readonly isMetadataStale: boolean
  /** Several logs have a later leader epoch than the metadata, so the metadata log comes from an older backup. */
  readonly isFromBackup: boolean
  /** Not counting the replicas that a reassignment is adding. */
  readonly hasOneReplica: boolean
  /** `setting`: `unclean.leader.election.enable`. `request`: ElectLeaders. */
  readonly consent: 'none' | 'setting' | 'request'
  readonly waitedMs: number
  readonly timeoutMs: number
}

export type Choice =
  | { readonly kind: 'elect'; readonly leader: NodeId; readonly isComplete: boolean; readonly why: string }
  /** `until` is the first event that ends the wait, unless the missing replicas report earlier. */
  | { readonly kind: 'wait'; readonly until: 'grace' | 'timeout' | 'consent' }

/** At least one replica must be able to lead. */
export function chooseLeader(facts: RecoveryFacts): Choice {
  const { logs, pending, absent, eligible, lastKnownElr, consent, waitedMs, timeoutMs } = facts
  const proof = proofOf(facts)
  // An equal log that left the ISR earlier can have missed a DeleteRecords request.
  const best = bestOf(
    proof === null ? logs : [proof, ...logs.filter((log) => log.isIntact && !divergesFrom(log, proof))],
  )!
  const leader = best.replica
  const isComplete = proof !== null
  const elect = (why: string): Choice => ({ kind: 'elect', leader, isComplete, why })
  const electAfter = (until: 'grace' | 'timeout', why: string): Choice =>
    waitedMs >= (until === 'grace' ? Math.min(GRACE_MS, timeoutMs) : timeoutMs) ? elect(why) : { kind: 'wait', until }

  const missing = [...pending, ...absent]
  const isEmpty = best.endOffset === 0
  if (missing.length === 0) {
    // The disk of the only replica may just be unmounted.
    const isDiskMissing = facts.hasOneReplica && isEmpty && logs.some(({ isOnKnownDisk }) => !isOnKnownDisk)
    return isDiskMissing && consent === 'none' ? { kind: 'wait', until: 'consent' } : elect('no replica is missing')
  }
  if (consent === 'request') {
    const why = 'an administrator requested an unclean election'
    return pending.length === 0 ? elect(why) : electAfter('timeout', why)
  }
  // An empty log is complete if its replica was in sync and has kept its files. Any other may have been deleted.
  const mayBeDeleted = isEmpty && !(best.wasAlwaysEmpty && isSound(best) && lastKnownElr.includes(leader))
  // One log alone waits longer for an eligible replica.
  const awaitsEligible = missing.some((id) => eligible.includes(id))
  const isConfirmed =
    logs.filter((log) => isSound(log) && !isNew(log, facts)).length > 1 || !(awaitsEligible || mayBeDeleted)
  if (proof !== null && isConfirmed) return electAfter('grace', `replica ${proof.replica} was in sync until it stopped`)
  if (consent === 'setting') {
    const isDoubtful = pending.length > 0 || mayBeDeleted || !best.isIntact
    return electAfter(isDoubtful ? 'timeout' : 'grace', 'unclean.leader.election.enable is true')
  }
  if (proof !== null && !mayBeDeleted)
    return electAfter('timeout', `replica ${proof.replica} was in sync until it stopped`)
  // After a quorum recovery, the missing members of the last known ELR are usually the hosts that were lost.
  const awaitsLastKnown = proof === null && !facts.isMetadataStale && missing.some((id) => lastKnownElr.includes(id))
  const wasInSync = logs.some((log) => isSound(log) && !log.hasLostFiles && lastKnownElr.includes(log.replica))
  if (awaitsEligible || awaitsLastKnown || !wasInSync) return { kind: 'wait', until: 'consent' }
  return electAfter('timeout', 'kavka.unclean.recovery.timeout.ms has passed')
}

/** Returns a log that has all committed records, or null if no log is known to have them. */
function proofOf({ logs, lastKnownElr, isSynced, isMetadataStale, isFromBackup }: RecoveryFacts): ReplicaLog | null {
  if (!isSynced || isMetadataStale || isFromBackup) return null
  const committed = Math.max(...logs.map(({ highWatermark }) => highWatermark))
  const hasRecords = logs.some(({ endOffset }) => endOffset > 0)
  const isLongEnough = ({ endOffset }: ReplicaLog): boolean => endOffset >= committed && endOffset > 0 === hasRecords
  return bestOf(logs.filter((log) => lastKnownElr.includes(log.replica) && isSound(log) && isLongEnough(log)))
}

/** A replica that a reassignment has not filled yet says nothing about the committed records. */
function isNew({ replica }: ReplicaLog, { addingReplicas, lastKnownElr }: RecoveryFacts): boolean {
  return addingReplicas.includes(replica) && !lastKnownElr.includes(replica)
}

function isSound({ isIntact, isOnKnownDisk }: ReplicaLog): boolean {
  return isIntact && isOnKnownDisk
}

function bestOf(logs: readonly ReplicaLog[]): ReplicaLog | null {
  return logs.reduce<ReplicaLog | null>((best, log) => (best === null || compareLogs(log, best) > 0 ? log : best), null)
}
