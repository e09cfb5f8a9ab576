/**
 * One pure function that computes a partition's leader, ISR and eligible leader replicas (ELR) for every kind of
 * change. It follows KRaft's rules with KIP-966.
 */
import { assert } from '@kavka/kernel'
import type { NodeId, Uuid } from '@kavka/protocol'
import type { Handover, PartitionRegistration } from '../image.ts'
import type { PartitionChangeRecord } from '../records.ts'
import { partitionChange } from '../records.ts'
import { verifierOf } from './reassignment-verifier.ts'

/**
 * `online`: keep the current leader if possible, else elect any safe candidate. `preferred`: elect the first replica if
 * possible.
 */
export type ElectionKind = 'online' | 'preferred'

/**
 * `ready`: the successor has caught up. `late`: it has not, so the handover ends only if that loses nothing.
 * `timed-out`: the handover ends in any case.
 */
export type HandoverOutcome = 'ready' | 'late' | 'timed-out'

export interface PartitionDecision {
  readonly topicId: Uuid
  readonly partition: PartitionRegistration
  readonly election: ElectionKind
  /** Whether the broker will be unfenced and not shutting down once this decision is applied. */
  isActive(replica: NodeId): boolean
  /** Whether the broker is demoted or in maintenance. It then leads only if no other replica can. */
  isAvoided?(replica: NodeId): boolean
  /** Whether that log directory is full. The replica then leads only if no replica with space can. */
  readonly isFull?: ((replica: NodeId, directory: Uuid) => boolean) | undefined
  /** Whether these followers or the clients cannot reach the broker. It then leads only if the partition needs it. */
  isHeld?(replica: NodeId, isr: readonly NodeId[]): boolean
  /** The followers whose link to the leader has stalled. They lack its latest `acks=1` records. */
  readonly stalled?: readonly number[] | undefined
  /** The replica's broker can use that log directory (KIP-858). */
  isOnline(replica: NodeId, directory: Uuid): boolean
  /** Whether the leader is alive and prepares a handover (`handover.ts`). Otherwise it is replaced at once. */
  readonly canHandOver?: boolean
  readonly handoverOutcome?: HandoverOutcome
  /** The followers that have every record that the leader has acknowledged or will acknowledge. */
  readonly caughtUp?: readonly number[] | undefined
  /** Whether `replica` leaves the election from the ELR to the last leader, which may be about to return. */
  readonly yieldsTo?: ((replica: NodeId, lastLeader: NodeId) => boolean) | undefined
  /** Null if ELR is disabled. */
  readonly elr: { readonly minIsr: number } | null
  /** A replica whose broker shut down uncleanly. It moves from the ISR or the ELR to the last known ELR. */
  readonly restarted?: NodeId
  /** A replica whose log is corrupt or on a new disk. It leaves the ELR and the last known ELR. */
  readonly lost?: NodeId
  /** A replica that has verified its log for the current reassignment. */
  readonly verified?: NodeId
  /** The choice of unclean recovery (`../unclean-recovery`). */
  readonly uncleanLeader?: NodeId
  /** The new directories, if they change. */
  readonly directories?: readonly Uuid[]
  /** The new assignment, if it changes (KIP-455). Requires `directories`. */
  readonly assignment?: Assignment
  /** The new ISR, if it changes. */
  readonly isr?: readonly NodeId[]
  readonly leaderRecovery?: 'recovered' | 'recovering'
}

/**
 * `adding` and `removing` are subsets of `replicas`. A replica is in both if a cancelled or replaced reassignment has
 * filled it. It then leaves like any other replica in `removing`.
 */
export interface Assignment {
  readonly replicas: readonly NodeId[]
  readonly adding: readonly NodeId[]
  readonly removing: readonly NodeId[]
}

interface Elected {
  readonly leader: NodeId | null
  readonly unclean: boolean
}

/** Returns the change record, or null if nothing changes. */
export function decidePartition(asked: PartitionDecision): PartitionChangeRecord | null {
  const decision = withAssignment(asked)
  const isr = decision.isr ?? decision.partition.isr
  const elected = elect(decision, isr, electableOf(decision, eligibleBeforeElection(decision, isr)))
  assert(elected.leader === null || canServe(decision, elected.leader), 'an inactive replica elected', {
    leader: elected.leader,
  })
  if (elected.leader === null || !needsHandover(asked, elected.leader)) return changeOf(asked, decision, elected)
  // Until the election, the leader stays in the ISR and in the assignment.
  const { leader } = asked.partition
  const waiting = withAssignment(
    asked.isr?.includes(leader!) === false ? { ...asked, isr: asked.partition.isr } : asked,
    'stays-ongoing',
  )
  const completesReassignment = decision.partition.replicas.length < waiting.partition.replicas.length
  return changeOf(asked, waiting, { leader, unclean: false }, { successor: elected.leader, completesReassignment })
}

/** Whether the leader may still acknowledge records that `successor` lacks, and can be asked to stop that. */
function needsHandover(asked: PartitionDecision, successor: NodeId): boolean {
  const { partition, canHandOver, handoverOutcome, assignment, directories = partition.directories } = asked
  const { leader, handover } = partition
  if (leader === null || leader === successor || canHandOver !== true) return false
  if (asked.caughtUp?.includes(successor) === true) return false
  if (handoverOutcome === 'timed-out' || (handoverOutcome === 'ready' && handover?.successor === successor))
    return false
  const directory = directories[(assignment ?? partition).replicas.indexOf(leader)]
  return directory !== undefined && asked.isOnline(leader, directory)
}

function changeOf(
  { topicId, partition }: PartitionDecision,
  decision: PartitionDecision,
  elected: Elected,
  handover?: Handover,
): PartitionChangeRecord | null {
  const isr = decision.isr ?? decision.partition.isr
  const candidates = eligibleBeforeElection(decision, isr)
  const isrAfter = isrAfterElection(decision, isr, elected)
  const elrAfter = eligibleAfterElection(decision, candidates, isrAfter, elected.leader)
  const after = {
    leader: elected.leader,
    isr: isrAfter,
    elr: elrAfter,
    lastKnownElr: lastKnownAfter(decision, isrAfter, elected),
    replicas: decision.partition.replicas,
    addingReplicas: decision.partition.addingReplicas,
    removingReplicas: decision.partition.removingReplicas,
    directories: decision.directories ?? decision.partition.directories,
    leaderRecovery: recoveryAfter(decision, elected),
  }
  const change = differenceOf(topicId, partition, after, handover)
  return change !== null && elected.unclean ? { ...change, leaderRecovery: 'recovering' } : change
}

/** A partition that loses its leader is not recovering, because that state marks stale metadata. */
function recoveryAfter({ partition, leaderRecovery }: PartitionDecision, elected: Elected): 'recovered' | 'recovering' {
  if (elected.unclean) return 'recovering'
  if (elected.leader === null && partition.leader !== null) return 'recovered'
  return leaderRecovery ?? partition.leaderRecovery
}

/**
 * Applies the target assignment. A reassignment (KIP-455) completes when all added replicas are in the ISR, and a
 * replica that stays is known to be intact (`reassignment-verifier.ts`). The replicas in `removing` are then dropped.
 */
function withAssignment(decision: PartitionDecision, progress?: 'stays-ongoing'): PartitionDecision {
  const { partition } = decision
  const directories = decision.directories ?? partition.directories
  const { replicas, adding, removing } = decision.assignment ?? {
    replicas: partition.replicas,
    adding: partition.addingReplicas,
    removing: partition.removingReplicas,
  }
  if (adding.length + removing.length === 0 && decision.assignment === undefined) return decision
  const stays = (id: NodeId): boolean => !removing.includes(id)
  const isr = (decision.isr ?? partition.isr).filter((id) => replicas.includes(id))
  const remaining = isr.filter(stays)
  const added = adding.filter(stays)
  const ongoing = { ...partition, replicas, addingReplicas: adding, removingReplicas: removing, directories }
  const isCaughtUp = remaining.length > 0 && added.every((id) => remaining.includes(id))
  const hasJustCopied = added.some((id) => !partition.isr.includes(id))
  const verifier = hasJustCopied ? null : verifierOf({ ...ongoing, isr })
  const awaitsVerification = verifier !== null && verifier !== decision.verified
  if (!isCaughtUp || awaitsVerification || progress === 'stays-ongoing')
    return { ...decision, partition: ongoing, isr, directories }
  const kept = directories.filter((_, i) => stays(replicas[i]!))
  const target = {
    ...partition,
    replicas: replicas.filter(stays),
    addingReplicas: [],
    removingReplicas: [],
    directories: kept,
  }
  return { ...decision, partition: target, isr: remaining, directories: kept }
}

/** Whether the replica's broker is active and its log directory is online. */
function canServe(decision: PartitionDecision, replica: NodeId): boolean {
  const { replicas, directories } = decision.partition
  const directory = (decision.directories ?? directories)[replicas.indexOf(replica)]
  return decision.isActive(replica) && directory !== undefined && decision.isOnline(replica, directory)
}

/** Whether the replica can lead without data loss: it is in the ISR, or in the ELR while the ISR is empty. */
function mayLead(
  decision: PartitionDecision,
  isr: readonly NodeId[],
  elr: readonly NodeId[],
  replica: NodeId,
): boolean {
  const isComplete = isr.includes(replica) || (isr.length === 0 && elr.includes(replica))
  return isComplete && canServe(decision, replica)
}

/**
 * The ELR has every committed record, but only the last leader has those that it acknowledged alone with `acks=1`. A
 * live leader hands them over instead.
 */
function electableOf(decision: PartitionDecision, elr: readonly NodeId[]): readonly NodeId[] {
  const { partition, directories = partition.directories, canHandOver, yieldsTo } = decision
  const last = partition.leader ?? partition.lastKnownElr[0]
  if (last === undefined || canHandOver === true || !elr.includes(last)) return elr
  if (!decision.isOnline(last, directories[partition.replicas.indexOf(last)]!)) return elr
  return elr.filter((replica) => replica === last || yieldsTo?.(replica, last) !== true)
}

function elect(decision: PartitionDecision, isr: readonly NodeId[], elr: readonly NodeId[]): Elected {
  const {
    partition: { replicas, leader, handover },
    election,
  } = decision
  if (decision.uncleanLeader !== undefined) return { leader: decision.uncleanLeader, unclean: true }
  const preferred = replicas[0]!
  const isSafe = (replica: NodeId): boolean => mayLead(decision, isr, elr, replica)
  const isReachable = (replica: NodeId): boolean =>
    isSafe(replica) && (replica === leader || decision.isHeld?.(replica, isr) !== true)
  const isWritable = (replica: NodeId): boolean => isReachable(replica) && !isFull(decision, replica)
  const isWanted = (replica: NodeId): boolean => decision.isAvoided?.(replica) !== true && isWritable(replica)
  if (election === 'preferred' && isWanted(preferred)) return { leader: preferred, unclean: false }
  const isFit = (replica: NodeId): boolean => isWanted(replica) && decision.stalled?.includes(replica) !== true
  const successor = handover !== undefined && isFit(handover.successor) ? handover.successor : undefined
  // Writes wait for a late handover, so it is cancelled if the leader can stay.
  const isHandingOver = successor !== undefined && (decision.handoverOutcome ?? 'ready') === 'ready'
  if (leader !== null && isWanted(leader) && !isHandingOver) return { leader, unclean: false }
  const caughtUp = replicas.find((replica) => decision.caughtUp?.includes(replica) === true && isFit(replica))
  const wanted = caughtUp ?? successor ?? replicas.find(isFit) ?? replicas.find(isWanted)
  const leaderFirst = leader === null ? replicas : [leader, ...replicas]
  const clean = wanted ?? leaderFirst.find(isWritable) ?? leaderFirst.find(isReachable)
  return { leader: clean ?? replicas.find(isSafe) ?? null, unclean: false }
}

function isFull(
  { partition, directories = partition.directories, isFull }: PartitionDecision,
  replica: NodeId,
): boolean {
  return isFull?.(replica, directories[partition.replicas.indexOf(replica)]!) === true
}

/**
 * A replica that leaves the ISR while the partition is under min ISR stays eligible, because the high watermark cannot
 * advance.
 */
function eligibleBeforeElection(decision: PartitionDecision, isr: readonly NodeId[]): readonly NodeId[] {
  const { partition, elr } = decision
  if (elr === null) return partition.elr.filter((replica) => isTrustedReplica(decision, replica))
  if (isr.length >= Math.min(elr.minIsr, partition.replicas.length)) return []
  return partition.replicas.filter((replica) => {
    const eligible = partition.isr.includes(replica) || partition.elr.includes(replica)
    return eligible && !isr.includes(replica) && isTrustedReplica(decision, replica)
  })
}

function isTrustedReplica({ partition, restarted, lost }: PartitionDecision, replica: NodeId): boolean {
  return partition.replicas.includes(replica) && replica !== restarted && replica !== lost
}

/** A leader that is elected from outside the ISR becomes the only member of the ISR. */
function isrAfterElection(decision: PartitionDecision, isr: readonly NodeId[], elected: Elected): readonly NodeId[] {
  if (elected.leader !== null && !isr.includes(elected.leader)) return [elected.leader]
  // Without ELR, the last ISR member stays in the ISR, unless it was removed or may have lost records.
  const { partition, elr } = decision
  if (isr.length === 0 && elr === null) return partition.isr.filter((replica) => isTrustedReplica(decision, replica))
  return isr
}

/**
 * Checks the ISR size again. If the ISR has reached min ISR through the election, the leader can commit without the ELR
 * members, so these members are no longer eligible.
 */
function eligibleAfterElection(
  { partition, elr }: PartitionDecision,
  candidates: readonly NodeId[],
  isr: readonly NodeId[],
  leader: NodeId | null,
): readonly NodeId[] {
  if (elr === null ? leader !== null : isr.length >= Math.min(elr.minIsr, partition.replicas.length)) return []
  return candidates.filter((replica) => !isr.includes(replica))
}

/**
 * The last known ELR (KIP-966) holds the last leader, and the replicas that had all committed records until an unclean
 * shutdown. It is cleared as soon as a leader can commit without them. Its members must be current replicas, because a
 * replica that a reassignment removed has deleted its log.
 */
function lastKnownAfter(decision: PartitionDecision, isr: readonly NodeId[], elected: Elected): readonly NodeId[] {
  const { partition, elr, restarted, lost } = decision
  const canCommit = elr === null || isr.length >= Math.min(elr.minIsr, partition.replicas.length)
  if (elected.leader !== null && (canCommit || elected.unclean)) return []
  const lastLeader = elected.leader === null && isr.length === 0 && partition.leader !== null ? [partition.leader] : []
  const dropped = [...partition.isr, ...partition.elr].filter((id) => id === restarted)
  const isReplica = (id: NodeId): boolean => partition.replicas.includes(id)
  return [...new Set([...lastLeader, ...partition.lastKnownElr, ...dropped])].filter(
    (id) => isReplica(id) && !isr.includes(id) && id !== lost,
  )
}

type PartitionAfter = Pick<
  PartitionRegistration,
  | 'replicas'
  | 'addingReplicas'
  | 'removingReplicas'
  | 'leader'
  | 'isr'
  | 'elr'
  | 'lastKnownElr'
  | 'directories'
  | 'leaderRecovery'
>

function differenceOf(
  topicId: Uuid,
  before: PartitionRegistration,
  after: PartitionAfter,
  handover: Handover | undefined,
): PartitionChangeRecord | null {
  const loses = before.replicas.some((id) => !after.replicas.includes(id))
  const isSame = after.leader === before.leader
  // As in Kafka, removing a replica bumps the leader epoch, so that its acknowledgments are ignored.
  const unchanged = loses && after.leader !== null ? after.leader : 'unchanged'
  const leader: PartitionChangeRecord['leader'] = isSame ? unchanged : (after.leader ?? 'none')
  const change = {
    leader,
    replicas: ifChanged(before.replicas, after.replicas),
    addingReplicas: ifChanged(before.addingReplicas, after.addingReplicas),
    removingReplicas: ifChanged(before.removingReplicas, after.removingReplicas),
    isr: ifChanged(before.isr, after.isr),
    elr: ifChanged(before.elr, after.elr),
    lastKnownElr: ifChanged(before.lastKnownElr, after.lastKnownElr),
    directories: ifChanged(before.directories, after.directories),
    leaderRecovery: after.leaderRecovery === before.leaderRecovery ? null : after.leaderRecovery,
  }
  const { leader: _, ...sets } = change
  const isSameHandover =
    handover?.successor === before.handover?.successor &&
    handover?.completesReassignment === before.handover?.completesReassignment
  if (isSame && !isSameHandover)
    return partitionChange(topicId, before.partition, { ...change, handover: handover ?? 'none' })
  if (leader === 'unchanged' && Object.values(sets).every((set) => set === null)) return null
  return partitionChange(topicId, before.partition, change)
}

function ifChanged<Id>(before: readonly Id[], after: readonly Id[]): readonly Id[] | null {
  return before.length === after.length && before.every((id, i) => id === after[i]) ? null : after
}
