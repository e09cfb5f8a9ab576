/**
 * A sans-IO Raft core modeled on KRaft. Its inputs are messages, time and write completions, and its output is a
 * `Ready`. See README.md. This file only dispatches inputs. The shared state is in context.ts.
 */
import { assert, failure, success } from '@kavka/kernel'
import type { Random, Result } from '@kavka/kernel'
import type { LeaderEpoch, NodeId, Offset } from '@kavka/protocol'
import { epochOf, envelope, isDynamicExchange, withJitter } from './context.ts'
import type { RaftContext } from './context.ts'
import { currentAsOfMs } from './freshness.ts'
import { countOwnVote, handleVoteRequest, handleVoteResponse, sendVoteRequest } from './election.ts'
import { handleFetchRequest, handleFetchSnapshotRequest } from './fetch-serving.ts'
import { knownEverywhereUpTo } from './known-everywhere.ts'
import { advanceHighWatermark, announce, appendAsLeader, resign } from './leadership.ts'
import { ENTRY_BYTES_MAX } from './messages.ts'
import type { BeginQuorumEpoch, Entry, RaftMessage } from './messages.ts'
import { assertRaftOptions } from './options.ts'
import type { RaftOptions } from './options.ts'
import { Outbox } from './outbox.ts'
import { completeParkedFetches } from './parked-fetches.ts'
import type { Progress } from './progress.ts'
import { isReplica, loseLeader, sendFetch } from './pull-requests.ts'
import { handleEndQuorumEpoch, handleFetchResponse } from './pulling.ts'
import type { VoterSet } from './quorum.ts'
import { LOG_ORIGIN, NO_EPOCH, RaftLog, offsetAfter } from './raft-log.ts'
import type { PersistedState, Ready, RoleState } from './ready.ts'
import { roleStateOf } from './roles.ts'
import { handleFetchSnapshotResponse } from './snapshot-download.ts'
import { nextDeadlineMs, runDue } from './timers.ts'
import { becomeLeaderless, isVoter, observeEpoch } from './transitions.ts'
import { adoptVoters, proposeVoters } from './voter-change.ts'
import type { VoterChangeError } from './voter-change.ts'
import { VoterHistory } from './voter-history.ts'
import type { VotersRecord } from './voters-record.ts'

/** The state of a node that has never run. */
export const BLANK_STATE: PersistedState = {
  hardState: { epoch: NO_EPOCH, votedFor: null, leaderId: null },
  snapshot: null,
  logStart: LOG_ORIGIN,
  entries: [],
}

/** The limit on committed payload bytes per `Ready`, so that catching up does not block the event loop. */
const COMMITTED_BYTES_MAX = 8 * 1024 * 1024

export class RaftCore {
  readonly #context: RaftContext
  #applied: Offset
  #reported: RoleState | null = null

  constructor(options: RaftOptions, dependencies: { readonly random: Random }, state: PersistedState, nowMs: number) {
    assertRaftOptions(options)
    assertConsistent(state)
    const committed = state.snapshot?.offset ?? LOG_ORIGIN.offset
    const history = new VoterHistory(options.voters)
    history.resetTo(committed, state.snapshot?.voters)
    history.append(state.entries.filter(({ offset }) => offset >= committed))
    this.#context = {
      options,
      random: dependencies.random,
      get voters() {
        return history.current
      },
      history,
      log: new RaftLog(state.logStart, state.entries),
      outbox: new Outbox(state.hardState),
      nowMs,
      hardState: state.hardState,
      role: { kind: 'unattached', electionDeadlineMs: nowMs },
      highWatermark: committed,
      currentAsOfMs: -Infinity,
      snapshot: state.snapshot,
      suspects: new Set(),
      nextSequence: dependencies.random.below(2 ** 30),
      pullBytesMax: Infinity,
    }
    this.#applied = committed
    becomeLeaderless(this.#context, this.#firstWaitMs())
  }

  get role(): RoleState {
    return roleStateOf(this.#context.role, epochOf(this.#context), this.#context.options.nodeId)
  }

  /** The latest voter set in the log, committed or not. */
  get voters(): VoterSet {
    return this.#context.voters
  }

  /** The record of `voters`, or null if the quorum is static. */
  get votersRecord(): VotersRecord | null {
    return this.#context.history.record
  }

  get hasUncommittedVoters(): boolean {
    return this.#context.history.hasUncommittedChange(this.#context.highWatermark)
  }

  get highWatermark(): Offset {
    return this.#context.highWatermark
  }

  /**
   * Every entry that was committed before this time (on the core's clock) is below the high watermark. -Infinity if
   * unknown.
   */
  get currentAsOfMs(): number {
    return currentAsOfMs(this.#context)
  }

  /** See `knownEverywhereUpTo`. */
  get knownEverywhereUpTo(): number {
    return knownEverywhereUpTo(this.#context)
  }

  get logEndOffset(): Offset {
    return this.#context.log.endOffset
  }

  /** A read-only view of the in-memory log. */
  get log(): Pick<RaftLog, 'start' | 'endOffset' | 'syncedEnd' | 'lastEpoch' | 'epochAt' | 'slice'> {
    return this.#context.log
  }

  /** The offset of the stored snapshot, or 0 if there is no snapshot. */
  get snapshotOffset(): Offset {
    return this.#context.snapshot?.offset ?? LOG_ORIGIN.offset
  }

  /** All entries below this offset have been delivered as committed. */
  get appliedOffset(): Offset {
    return this.#applied
  }

  /** The progress of all replicas, in core time. Null if this node is not the leader. */
  get progress(): { readonly voters: readonly Progress[]; readonly observers: readonly Progress[] } | null {
    const { role } = this.#context
    if (role.kind !== 'leader') return null
    return { voters: [...role.voters.values()], observers: [...role.observers.values()] }
  }

  /** When `advanceTo` must be called next, unless other input arrives first. */
  get nextDeadlineMs(): number {
    return nextDeadlineMs(this.#context.role)
  }

  /** Advances the clock and runs due timers. Call it before every other input. */
  advanceTo(nowMs: number): void {
    assert(nowMs >= this.#context.nowMs, 'time must not go back', { from: this.#context.nowMs, to: nowMs })
    this.#context.nowMs = nowMs
    runDue(this.#context)
  }

  /** Handles a message. Messages from another cluster, for another node or from this node are dropped. */
  step(message: RaftMessage): void {
    const context = this.#context
    const { clusterId, nodeId } = context.options
    if (message.clusterId !== clusterId || message.to !== nodeId || message.from === nodeId) return
    if (onlyFromVoters(message) && !mayBeVoter(context, message)) return
    context.suspects.delete(message.from)
    observeEpoch(context, message.epoch, leaderNamedBy(message), message.from)
    this.#dispatch(message)
    adoptVoters(context)
    runDue(context)
  }

  #dispatch(message: RaftMessage): void {
    const context = this.#context
    switch (message.kind) {
      case 'vote-request':
        return handleVoteRequest(context, message)
      case 'vote-response':
        return handleVoteResponse(context, message)
      case 'begin-quorum-epoch':
        return this.#refuseStaleLeader(message)
      case 'begin-quorum-epoch-response':
        // Only the epoch of this message matters, and the epoch has already been handled.
        return
      case 'end-quorum-epoch':
        return handleEndQuorumEpoch(context, message)
      case 'fetch-request':
        return handleFetchRequest(context, message)
      case 'fetch-response':
        return handleFetchResponse(context, message)
      case 'fetch-snapshot-request':
        return handleFetchSnapshotRequest(context, message)
      case 'fetch-snapshot-response':
        return handleFetchSnapshotResponse(context, message)
    }
  }

  #refuseStaleLeader(message: BeginQuorumEpoch): void {
    const context = this.#context
    if (message.epoch >= epochOf(context)) return
    const { leaderId } = this.role
    context.outbox.send({ ...envelope(context, message.from), kind: 'begin-quorum-epoch-response', leaderId })
  }

  /** Appends one entry per payload if this node leads in `epoch`. Returns the offset of the first entry. */
  propose(epoch: LeaderEpoch, payloads: readonly Uint8Array[]): Result<Offset, 'not-leader'> {
    const context = this.#context
    for (const { length } of payloads) assert(length <= ENTRY_BYTES_MAX, 'an entry is too large', { length })
    if (context.role.kind !== 'leader' || epoch !== epochOf(context)) return failure('not-leader')
    return success(appendAsLeader(context, 'data', payloads))
  }

  /** Appends a `voters` entry if this node leads in `epoch`. The new set takes effect immediately. */
  proposeVoters(epoch: LeaderEpoch, record: VotersRecord): Result<Offset, VoterChangeError> {
    return epoch === epochOf(this.#context) ? proposeVoters(this.#context, record) : failure('not-leader')
  }

  /** Reports that the write is durable and its `messagesAfterSync` were sent. */
  persisted(writeId: number): void {
    const context = this.#context
    context.outbox.writeDone(writeId)
    context.log.writeDone()
    countOwnVote(context)
    advanceHighWatermark(context)
    adoptVoters(context)
  }

  /** Stores a snapshot of all entries below `offset`, which must not exceed the applied offset. */
  snapshotTaken(offset: Offset, bytes: Uint8Array): void {
    const context = this.#context
    assert(offset <= this.#applied, 'a snapshot must cover only applied entries', { offset, applied: this.#applied })
    assert(offset > this.snapshotOffset, 'a snapshot must be newer than the previous one')
    const epoch = context.log.epochAt(offsetAfter(offset, -1))
    assert(epoch !== null, 'the last entry of a snapshot is known')
    const voters = context.history.trimTo(offset)
    context.snapshot = { offset, epoch, bytes, ...(voters && { voters }) }
    context.outbox.keepSnapshot(context.snapshot)
    context.log.trimTo(context.log.startRetaining(offset, context.options.logRetainedBytes))
  }

  /** Reports that the node's process is gone. This speeds up failover and is not needed for safety. */
  peerUnreachable(nodeId: NodeId): void {
    const context = this.#context
    const { role, options, random } = context
    if (nodeId === options.nodeId) return
    context.suspects.add(nodeId)
    if (!isReplica(role)) return
    const asked = role.pull.kind === 'waiting' ? role.leaderId : role.pull.from
    if (asked === nodeId) loseLeader(context, random.unit() * options.leaderGoneJitterMs)
  }

  /** Reports a new connection to the node. Earlier messages may have been lost, so pending requests are resent. */
  peerReachable(nodeId: NodeId): void {
    const context = this.#context
    const { role } = context
    context.suspects.delete(nodeId)
    if (isReplica(role)) {
      if (role.pull.kind === 'fetching' && role.pull.from === nodeId) sendFetch(context, role)
    } else if (!context.voters.has(nodeId)) {
      return
    } else if (role.kind === 'prospective' && !role.granted.has(nodeId)) {
      sendVoteRequest(context, nodeId, 'pre-vote')
    } else if (role.kind === 'candidate' && !role.granted.has(nodeId)) {
      sendVoteRequest(context, nodeId, 'vote')
    } else if (role.kind === 'leader' && nodeId !== context.options.nodeId) {
      announce(context, nodeId)
    }
  }

  /** Resigns if this node is the leader, so that another voter is elected immediately. */
  resign(): void {
    const { role } = this.#context
    if (role.kind === 'leader') resign(this.#context, role)
  }

  /**
   * Returns all output since the last call. After one or more inputs, call this method until the result is empty.
   * `withholdsCommitted` leaves the committed entries for a later call or for `takeCommitted`.
   */
  ready({ withholdsCommitted = false } = {}): Ready {
    const context = this.#context
    if (context.role.kind === 'leader' && context.role.hasNewData) completeParkedFetches(context, context.role)
    const snapshotToInstall = context.outbox.takeSnapshotToInstall()
    if (snapshotToInstall !== null) this.#applied = snapshotToInstall.offset
    return {
      ...context.outbox.take(context.log),
      snapshotToInstall,
      committed: withholdsCommitted || snapshotToInstall !== null ? [] : this.takeCommitted(COMMITTED_BYTES_MAX),
      roleChange: this.#takeRoleChange(),
    }
  }

  /** Delivers the next committed entries, or none if `ready` has to deliver a snapshot first. */
  takeCommitted(bytesMax: number): readonly Entry[] {
    const { log, highWatermark } = this.#context
    assert(highWatermark <= log.endOffset, 'committed beyond the log', { highWatermark, end: log.endOffset })
    assert(this.#applied <= highWatermark, 'an uncommitted entry was applied', {
      applied: this.#applied,
      highWatermark,
    })
    if (this.#applied === highWatermark || this.#context.outbox.hasSnapshotToInstall) return []
    const entries = log.slice(this.#applied, highWatermark, bytesMax)
    this.#applied = offsetAfter(this.#applied, entries.length)
    return entries
  }

  #takeRoleChange(): RoleState | null {
    const role = this.role
    const before = this.#reported
    if (before?.kind === role.kind && before.epoch === role.epoch && before.leaderId === role.leaderId) return null
    this.#reported = role
    return role
  }

  /**
   * The voter with the lowest ID requests votes immediately, so that a cluster starts quickly. If a leader already
   * exists, the rejections name that leader.
   */
  #firstWaitMs(): number {
    const context = this.#context
    if (!isVoter(context) || context.voters.isLowest(context.options.nodeId)) return 0
    return withJitter(context, context.options.electionTimeoutAtStartMs)
  }
}

function assertConsistent(state: PersistedState): void {
  const { snapshot, logStart, entries, hardState } = state
  assert(logStart.offset === 0 || snapshot !== null, 'a trimmed log needs a snapshot')
  assert(snapshot === null || snapshot.offset >= logStart.offset, 'a gap between snapshot and log')
  assert(snapshot === null || snapshot.offset <= logStart.offset + entries.length, 'the log ends inside the snapshot')
  const lastEpoch = entries.at(-1)?.epoch ?? logStart.previousEpoch
  assert(lastEpoch <= hardState.epoch, 'the log knows a later epoch than the node', {
    lastEpoch,
    epoch: hardState.epoch,
  })
}

/** A joining node knows no voters yet, and the voter set of a dynamic quorum may have changed. */
function mayBeVoter(context: RaftContext, message: RaftMessage): boolean {
  const { voters } = context
  return voters.has(message.from) || voters.ids.length === 0 || isDynamicExchange(context, message)
}

/** Observers only fetch. Any other message from a non-voter is ignored. */
function onlyFromVoters(message: RaftMessage): boolean {
  return message.kind !== 'fetch-request' && message.kind !== 'fetch-snapshot-request'
}

function leaderNamedBy(message: RaftMessage): NodeId | null {
  switch (message.kind) {
    case 'begin-quorum-epoch':
      return message.from
    case 'vote-response':
    case 'begin-quorum-epoch-response':
    case 'fetch-response':
    case 'fetch-snapshot-response':
      return message.leaderId
    case 'vote-request':
    case 'end-quorum-epoch':
    case 'fetch-request':
    case 'fetch-snapshot-request':
      return null
  }
}
