/** Role transitions. Each function leaves the context consistent and queues any messages that are due. */
import { assert } from '@kavka/kernel'
import type { LeaderEpoch, NodeId } from '@kavka/protocol'
import { epochOf, withJitter } from './context.ts'
import type { RaftContext } from './context.ts'
import { releaseParkedFetches } from './parked-fetches.ts'
import type { HardState } from './ready.ts'
import type { Role } from './roles.ts'

/** Random jitter as a fraction of the fetch timeout, so that followers do not all start elections at the same time. */
const FETCH_TIMEOUT_JITTER = 0.1

/** Returns the new fetch deadline after a response from the leader. */
export function fetchDeadlineMs({ nowMs, options, random }: RaftContext): number {
  return nowMs + options.fetchTimeoutMs * (1 + FETCH_TIMEOUT_JITTER * random.unit())
}

/** The one place that changes the role. */
export function changeRole(context: RaftContext, role: Role): void {
  const previous = context.role
  context.role = role
  // If this node was the leader, complete its parked fetches immediately.
  if (previous.kind === 'leader') releaseParkedFetches(context, previous)
}

export function setHardState(context: RaftContext, hardState: HardState): void {
  context.outbox.setHardState(hardState)
  context.hardState = hardState
}

/** Moves to a higher epoch, in which this node has not voted. */
export function enterEpoch(context: RaftContext, epoch: LeaderEpoch): void {
  assert(epoch > epochOf(context), 'epochs only grow', { from: epochOf(context), to: epoch })
  setHardState(context, { epoch, votedFor: null, leaderId: null })
}

/** Whether this node is in the latest voter set. */
export function isVoter({ voters, options }: RaftContext): boolean {
  return voters.hasReplica(options.nodeId, options.directoryId)
}

/**
 * Whether this node may stand for election. A removed voter may until its removal is committed: it could be the only
 * node with that entry, and then no other node could win (Ongaro 2014, §4.2.2). Its own vote does not count.
 */
export function isElectable(context: RaftContext): boolean {
  const { history, options, highWatermark } = context
  if (!options.isController) return false
  if (isVoter(context)) return true
  // If the set has this ID with another directory, this node has replaced that voter's disk.
  if (context.voters.has(options.nodeId) || !history.hasUncommittedChange(highWatermark)) return false
  return history.previous.hasReplica(options.nodeId, options.directoryId)
}

/**
 * Enters a role without a known leader. After `electionWaitMs`, a voter starts an election and an observer asks a
 * voter.
 */
export function becomeLeaderless(context: RaftContext, electionWaitMs: number): void {
  const { nowMs } = context
  if (isElectable(context)) {
    changeRole(context, { kind: 'unattached', electionDeadlineMs: nowMs + electionWaitMs })
    return
  }
  changeRole(context, {
    kind: 'observer',
    leaderId: null,
    hasFetched: false,
    fetchDeadlineMs: fetchDeadlineMs(context),
    pull: { kind: 'waiting', untilMs: nowMs + electionWaitMs },
  })
}

/** Follows the leader of the current epoch. The first fetch is due immediately. */
function becomeFollower(context: RaftContext, leaderId: NodeId): void {
  const { nowMs, options } = context
  assert(leaderId !== options.nodeId, 'a node does not follow itself')
  assert(context.role.kind !== 'leader', 'a leader steps down only for a higher epoch')
  setHardState(context, { ...context.hardState, leaderId })
  const pulling = { fetchDeadlineMs: fetchDeadlineMs(context), pull: { kind: 'waiting', untilMs: nowMs } as const }
  changeRole(context, { kind: isElectable(context) ? 'follower' : 'observer', leaderId, hasFetched: false, ...pulling })
}

/** Handles the epoch of a message from `from`. Also handles the leader ID, if the message names a leader. */
export function observeEpoch(context: RaftContext, epoch: LeaderEpoch, leaderId: NodeId | null, from: NodeId): void {
  if (epoch < epochOf(context)) return
  const leader = leaderId === context.options.nodeId ? null : leaderId
  if (epoch > epochOf(context)) {
    enterEpoch(context, epoch)
    becomeLeaderless(context, withJitter(context, context.options.electionTimeoutMs))
    // If a suspected node leads a newer epoch, it was still alive after it came under suspicion.
    if (leader !== null) context.suspects.delete(leader)
  }
  if (leader !== null) observeLeader(context, leader, from)
}

function observeLeader(context: RaftContext, leaderId: NodeId, from: NodeId): void {
  const { role, hardState } = context
  const known = hardState.leaderId
  assert(known === null || known === leaderId, 'two leaders in one epoch', { epoch: epochOf(context), known, leaderId })
  assert(role.kind !== 'leader', 'another node claims to lead this epoch', { leaderId })
  if (role.kind === 'follower' || (role.kind === 'observer' && role.leaderId !== null)) return
  // A peer that has not timed out yet still names the old leader. Following that hint would cost a whole fetch timeout,
  // and the two nodes could keep referring each other to the dead leader forever. Only a message from the leader
  // itself, such as its pre-vote response, shows that the leader is alive.
  if (context.suspects.has(leaderId) && from !== leaderId) return
  becomeFollower(context, leaderId)
}
