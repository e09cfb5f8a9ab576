/**
 * The I/O shell around the Raft core. It passes messages and time to the core, then executes the core's output in this
 * order: send, write, apply. Only one write is in flight at a time. Output that is produced during a write is added to
 * the next write, so a busy leader fsyncs in batches.
 */
import { assert, DeadlineTimer, failure, Signal, success } from '@kavka/kernel'
import type { Logger, Result } from '@kavka/kernel'
import type { LeaderEpoch, NodeId, Offset, Uuid } from '@kavka/protocol'
import type { RaftMessage } from '../raft/messages.ts'
import { fetchTimesWithin, RAFT_DEFAULTS } from '../raft/options.ts'
import type { RaftOptions } from '../raft/options.ts'
import { VoterSet } from '../raft/quorum.ts'
import { RaftCore } from '../raft/raft-core.ts'
import { NO_EPOCH } from '../raft/raft-log.ts'
import type { PersistedState, Ready, RoleState, Write } from '../raft/ready.ts'
import type { VoterChangeError } from '../raft/voter-change.ts'
import { voterSetOf } from '../raft/voters-record.ts'
import type { VotersRecord } from '../raft/voters-record.ts'
import type { AcceptedProposals, ProposalError, Quorum, QuorumState } from './driver-contract.ts'
import { DRIVER_DEFAULTS } from './driver-options.ts'
import type { QuorumDriverDependencies, QuorumDriverOptions } from './driver-options.ts'
import { LogApplier } from './log-applier.ts'
import { LogGuard } from './log-guard.ts'
import { Proposals } from './proposals.ts'
import { quorumStateOf } from './quorum-state.ts'
import { RaftStorage } from './raft-storage.ts'
import { accepted, ignoredVotersAdvice } from './storage-advice.ts'
import type { VoterDirectory } from './voter-directory.ts'

/** The name of the corresponding Kafka logger. */
const LOGGER_NAME = 'org.apache.kafka.raft.KafkaRaftClient'

export class QuorumDriver implements Quorum {
  #options: RaftOptions & Record<keyof typeof DRIVER_DEFAULTS, number> & Pick<QuorumDriverOptions, 'past'>
  readonly #directory: VoterDirectory<unknown>
  readonly #dependencies: QuorumDriverDependencies
  readonly #logger: Logger
  readonly #proposals: Proposals
  /** The offset that all responsive nodes know to be committed. Infinity once the driver has stopped. */
  #knownUpTo = 0
  readonly #knownChanges = new Signal()
  readonly #rejectedNodes = new Set<NodeId>()
  #core: RaftCore | null = null
  #applier: LogApplier | null = null
  #guard: LogGuard | null = null
  #storage: RaftStorage | null = null
  #phase: 'new' | 'running' | 'stopping' | 'stopped' = 'new'
  #writing: Promise<void> = Promise.resolve()
  #pumpIsScheduled = false
  #adoptedVoters: VoterSet | null = null
  readonly #timer: DeadlineTimer

  constructor(options: QuorumDriverOptions, dependencies: QuorumDriverDependencies) {
    this.#options = {
      ...RAFT_DEFAULTS,
      ...DRIVER_DEFAULTS,
      ...fetchTimesWithin(options.fetchTimeoutMs),
      ...options,
      voters: options.initialRecord ? voterSetOf(options.initialRecord) : options.voters.set,
      contacts: () => options.voters.contacts,
    }
    this.#directory = options.voters
    this.#dependencies = dependencies
    this.#timer = new DeadlineTimer(dependencies.scheduler, () => this.#pump())
    this.#logger = dependencies.logger.child({ logger: LOGGER_NAME })
    this.#proposals = new Proposals(this.#options)
  }

  /** Rejects if the store is corrupt or belongs to another cluster, node or voter set. */
  async start(): Promise<void> {
    assert(this.#phase === 'new', 'a driver starts once', { phase: this.#phase })
    const { store, random, scheduler, stateMachine } = this.#dependencies
    const { clusterId, nodeId, directoryId, voters } = this.#options
    const identity = { clusterId, nodeId, voterIds: voters.ids, ...(directoryId && { directoryId }) }
    this.#storage = accepted(await RaftStorage.open(store, identity), this.#options)
    const stored = this.#storage.identity
    this.#options = {
      ...this.#options,
      directoryId: stored.directoryId ?? null,
      voters: this.#options.initialRecord === null ? new VoterSet(stored.voterIds as NodeId[]) : voters,
    }
    const persisted = accepted(await this.#storage.load(), this.#options)
    const { snapshot } = persisted
    // A starting node has no session to keep alive, so it loads without pauses.
    if (snapshot !== null) Array.from(stateMachine.loadSnapshot(snapshot.bytes, snapshot.offset, snapshot.epoch))
    this.#logStart(persisted)
    const core = new RaftCore(this.#options, { random }, persisted, scheduler.monotonicMs())
    if (core.votersRecord === null && core.voters.ids.length < voters.ids.length)
      this.#logger.warn({ event: 'quorum-membership' }, ignoredVotersAdvice(core.voters.ids, voters.ids))
    this.#core = core
    this.#directory.progress = () => ({
      epoch: core.role.epoch,
      isLeader: core.role.kind === 'leader',
      logEndOffset: core.logEndOffset,
      highWatermark: core.highWatermark,
      voterIds: core.voters.ids,
    })
    this.#applier = new LogApplier(this.#options, {
      core,
      stateMachine,
      scheduler,
      proposals: this.#proposals,
      logger: this.#logger,
      guarded: (slice) => this.#guarded(slice),
      schedulePump: () => this.#schedulePump(),
    })
    this.#guard = new LogGuard(this.#options, { core, stateMachine, clock: scheduler, logger: this.#logger })
    this.#phase = 'running'
    this.#pump()
  }

  resign(): void {
    this.#input((core) => core.resign())
    this.#pump()
  }

  async stop(): Promise<void> {
    this.resign()
    if (this.#phase === 'running') this.#phase = 'stopping'
    this.#timer.cancel()
    this.#applier?.stop()
    await this.#writing
    this.#phase = 'stopped'
    this.#proposals.failAll()
    this.#noteKnown(Infinity)
  }

  get state(): QuorumState {
    return quorumStateOf(this.#core, this.#options, this.#dependencies.scheduler)
  }

  get role(): RoleState {
    return this.#core?.role ?? this.state
  }

  /** The directory ID under which this node votes. It is final once the driver has started. */
  get directoryId(): Uuid | null {
    return this.#options.directoryId
  }

  /** The latest `voters` entry, if it is known to be committed. */
  get committedVoters(): VotersRecord | null {
    return this.#core?.hasUncommittedVoters === false ? this.#core.votersRecord : null
  }

  get logEndOffset(): Offset {
    return this.#core?.logEndOffset ?? (0 as Offset)
  }

  /**
   * Every entry committed before `asOfMs` is below `highWatermark`. `asOfMs` is monotonic time, or -Infinity if
   * unknown.
   */
  get known(): { readonly asOfMs: number; readonly highWatermark: Offset } {
    return { asOfMs: this.#core?.currentAsOfMs ?? -Infinity, highWatermark: this.#core?.highWatermark ?? (0 as Offset) }
  }

  /** The number of this node's committed proposals and their total commit latency. */
  get committed(): { readonly count: number; readonly waitedMs: number } {
    return this.#proposals.committed
  }

  append(epoch: LeaderEpoch, payloads: readonly Uint8Array[]): Result<AcceptedProposals, ProposalError> {
    assert(payloads.length > 0, 'nothing to append')
    const core = this.#core
    if (core === null || this.#phase !== 'running') return failure('not-leader')
    if (core.role.kind !== 'leader' || core.role.epoch !== epoch) return failure('not-leader')
    if (!this.#proposals.hasRoomFor(payloads)) return failure('too-many-pending')
    const proposed = core.propose(epoch, payloads)
    assert(proposed.ok, 'the leader of the epoch accepts')
    return success(this.#track(proposed.value, epoch, payloads))
  }

  appendVoters(epoch: LeaderEpoch, record: VotersRecord): Result<AcceptedProposals, VoterChangeError> {
    if (this.#core === null || this.#phase !== 'running') return failure('not-leader')
    const proposed = this.#core.proposeVoters(epoch, record)
    return proposed.ok ? success(this.#track(proposed.value, epoch, [new Uint8Array()])) : proposed
  }

  #track(baseOffset: Offset, epoch: LeaderEpoch, payloads: readonly Uint8Array[]): AcceptedProposals {
    const lastOffset = (baseOffset + payloads.length - 1) as Offset
    const nowMs = this.#dependencies.scheduler.monotonicMs()
    this.#schedulePump()
    return { baseOffset, epoch, committed: this.#proposals.add(lastOffset, epoch, payloads, nowMs) }
  }

  async knownEverywhere(withinMs: number): Promise<void> {
    const core = this.#core
    if (core === null || this.#phase !== 'running') return
    const { highWatermark } = core
    this.#noteKnown(core.knownEverywhereUpTo)
    await this.#knownChanges.until(() => this.#knownUpTo >= highWatermark, this.#dependencies.scheduler, withinMs)
  }

  #noteKnown(upTo: number): void {
    if (upTo === this.#knownUpTo) return
    this.#knownUpTo = upTo
    this.#knownChanges.notify()
  }

  receive(message: RaftMessage): void {
    if (message.clusterId !== this.#options.clusterId)
      return this.#warnRejected(message, 'another cluster (INCONSISTENT_CLUSTER_ID)')
    this.#input((core) => {
      const admission = this.#guard!.inbound(message)
      if (admission.notifiesSender === true) this.#notify(message.from)
      if (admission.fatal !== undefined) return this.#fail(admission.fatal)
      // The leader that this node follows may have been replaced by an empty node at the same address.
      if (admission.isForeign) core.peerUnreachable(message.from)
      if (admission.message === null) return
      if (message.epoch - core.role.epoch > EPOCH_JUMP_MAX)
        return this.#warnRejected(message, 'an implausibly high epoch')
      const { snapshotOffset } = core
      core.step(admission.message)
      if (core.snapshotOffset !== snapshotOffset) this.#guard!.snapshotReceived(message.log)
    })
  }

  /** Sends a response that has no effect on a Raft core and only carries the identity of this node's log. */
  #notify(to: NodeId): void {
    const { clusterId, nodeId: from } = this.#options
    this.#send([{ kind: 'begin-quorum-epoch-response', clusterId, from, to, epoch: NO_EPOCH, leaderId: null }])
  }

  peerReachable(nodeId: NodeId): void {
    this.#input((core) => core.peerReachable(nodeId))
  }

  peerUnreachable(nodeId: NodeId): void {
    this.#input((core) => core.peerUnreachable(nodeId))
  }

  /** Runs before messages are sent, so that the transport knows the address of a new voter. */
  #publishVoters({ voters, votersRecord }: RaftCore): void {
    if (voters === this.#adoptedVoters) return
    this.#adoptedVoters = voters
    this.#directory.adopt(votersRecord, voters)
    if (votersRecord === null) return
    this.#logger.info({ event: 'quorum-voters', voters: voters.ids }, `The voters are now ${voters.ids.join(', ')}`)
  }

  /** Inputs from the same event-loop tick are processed together at the end of the tick. */
  #input(apply: (core: RaftCore) => void): void {
    this.#guarded((core) => {
      core.advanceTo(this.#dependencies.scheduler.monotonicMs())
      apply(core)
      this.#schedulePump()
    })
  }

  #schedulePump(): void {
    if (this.#pumpIsScheduled) return
    this.#pumpIsScheduled = true
    this.#dependencies.scheduler.soon(() => {
      this.#pumpIsScheduled = false
      this.#pump()
    })
  }

  #pump(): void {
    this.#guarded((core) => {
      core.advanceTo(this.#dependencies.scheduler.monotonicMs())
      while (this.#perform(core, core.ready({ withholdsCommitted: this.#applier!.isLoading })));
      if (!this.#applier!.isLoading) this.#guard!.refresh()
      this.#directory.log = this.#guard!.identity
      this.#noteKnown(core.knownEverywhereUpTo)
      this.#armTimer(core)
    })
  }

  /** Returns whether there was anything to do. */
  #perform(core: RaftCore, ready: Ready): boolean {
    this.#publishVoters(core)
    this.#send(ready.messages)
    if (ready.write !== null) this.#writing = this.#write(ready.write, ready.messagesAfterSync)
    if (ready.roleChange !== null) this.#changeRole(ready.roleChange)
    if (ready.snapshotToInstall !== null) this.#applier!.load(ready.snapshotToInstall)
    this.#applier!.apply(ready.committed)
    if (core.role.kind !== 'leader') this.#proposals.failAll()
    return ready.messages.length > 0 || ready.write !== null || ready.committed.length > 0
  }

  #send(messages: readonly RaftMessage[]): void {
    for (const message of messages) {
      // As the leader, this node could not act until its load ends. It still votes for other nodes.
      if (message.kind === 'vote-request' && this.#applier!.isLoading) continue
      const outbound = this.#guard!.outbound(message)
      if (outbound !== null) this.#dependencies.peers.send(message.to, outbound)
    }
  }

  async #write(write: Write, messagesAfterSync: readonly RaftMessage[]): Promise<void> {
    assert(this.#storage !== null, 'writing before the store is open')
    try {
      await this.#storage.write(write, this.#dependencies.scheduler)
    } catch (error) {
      return this.#fail(error)
    }
    this.#guarded((core) => {
      this.#send(messagesAfterSync)
      core.advanceTo(this.#dependencies.scheduler.monotonicMs())
      core.persisted(write.id)
    })
    this.#pump()
  }

  #changeRole(role: RoleState): void {
    const { kind, epoch, leaderId } = role
    this.#logger.info({ role: kind, epoch, leaderId }, `Now ${kind} epoch=${epoch} leader=${leaderId ?? '-'}`)
    this.#dependencies.stateMachine.onRoleChange(role)
  }

  /** Runs `action` if the driver is running. An exception indicates a bug and stops the node. */
  #guarded(action: (core: RaftCore) => void): void {
    if (this.#core === null || this.#phase !== 'running') return
    try {
      action(this.#core)
    } catch (error) {
      this.#fail(error)
    }
  }

  #fail(error: unknown): void {
    if (this.#phase === 'stopped') return
    this.#phase = 'stopped'
    this.#timer.cancel()
    this.#logger.fatal({ err: error }, 'Fatal error in the metadata quorum driver; this node has left the quorum')
    this.#proposals.failAll()
    this.#noteKnown(Infinity)
    this.#dependencies.onFatal(error)
  }

  /**
   * Deadlines usually move to a later time. It is cheaper to let the timer fire early and re-arm it than to reschedule
   * it on every change.
   */
  #armTimer({ nextDeadlineMs }: RaftCore): void {
    if (this.#phase === 'running' && nextDeadlineMs !== Infinity) this.#timer.set(nextDeadlineMs)
  }

  #warnRejected({ from, clusterId, epoch }: RaftMessage, of: string): void {
    if (this.#rejectedNodes.has(from) || this.#rejectedNodes.size >= REJECTED_NODES_MAX) return
    this.#rejectedNodes.add(from)
    this.#logger.warn({ from, clusterId, epoch }, `Ignoring quorum messages from ${of}`)
  }

  #logStart({ hardState, snapshot, logStart, entries }: PersistedState): void {
    const { epoch } = hardState
    const logEndOffset = logStart.offset + entries.length
    this.#logger.info({ epoch, logEndOffset, snapshot: snapshot?.offset ?? null }, 'Starting the metadata quorum')
    if (logEndOffset > 0 || this.#options.past !== 'member') return
    this.#logger.warn(
      {},
      'This node has no metadata log and will not create a new cluster; waiting for a controller that has the log',
    )
  }
}

/**
 * The largest accepted increase of the epoch. Epochs are persisted as int32 values, so an epoch near the maximum would
 * block all further elections. Real elections would take years to raise the epoch by this much.
 */
const EPOCH_JUMP_MAX = 2 ** 24

/** A rejected message is logged once per sending node, for at most this many nodes. */
const REJECTED_NODES_MAX = 100
