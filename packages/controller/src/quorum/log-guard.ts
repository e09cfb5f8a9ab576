/**
 * Keeps two metadata logs with one cluster ID apart. Every quorum message passes this guard. It carries the identity of
 * its sender's log, and the Raft core never sees a message of another log. The guard also keeps a node with an empty
 * log from creating a second log while it has reason to believe that one exists.
 */
import type { Clock, Logger } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import type { LogIdentity, RaftMessage } from '../raft/messages.ts'
import type { RaftCore } from '../raft/raft-core.ts'
import type { QuorumStateMachine } from './driver-contract.ts'
import { areDifferentLogs, createdMsOf, haveSameId } from './log-identity.ts'
import { foreignLogAdvice, SecondLogError } from './storage-advice.ts'

export interface LogGuardOptions {
  readonly nodeId: NodeId
  readonly past?: 'new' | 'member'
  readonly creationWaitMs: number
}

interface LogGuardDependencies {
  readonly core: RaftCore
  readonly stateMachine: Pick<QuorumStateMachine, 'identify'>
  readonly clock: Clock
  readonly logger: Logger
}

export interface Admission {
  /** The message for the core, or null. */
  readonly message: RaftMessage | null
  /** Whether the sender must be told of this node's log, because the core will not respond. */
  readonly notifiesSender?: boolean
  readonly isForeign?: true
  /** Set if this node must stop. */
  readonly fatal?: SecondLogError
}

const REPORT_INTERVAL_MS = 60_000
const REPORTED_NODES_MAX = 100

export class LogGuard {
  readonly #options: LogGuardOptions
  readonly #deps: LogGuardDependencies
  readonly #startedMs: number
  /** The voters that have sent a message while this node's log was empty. */
  readonly #heard = new Set<NodeId>()
  readonly #reportedMs = new Map<NodeId, number>()
  #knowsOfLog: boolean
  #identity: LogIdentity | undefined
  /** The log position that `#identity` was derived at. Empty if it was not derived from this node's state. */
  #position = ''

  constructor(options: LogGuardOptions, dependencies: LogGuardDependencies) {
    this.#options = options
    this.#deps = dependencies
    this.#startedMs = dependencies.clock.monotonicMs()
    this.#knowsOfLog = options.past === 'member'
    this.refresh()
  }

  get identity(): LogIdentity | undefined {
    return this.#identity
  }

  /** Neither fact changes again, so a cluster in use does not derive its identity again. */
  get #isFinal(): boolean {
    return this.#position !== '' && this.#identity?.hasTopics === true && this.#identity.id !== null
  }

  /**
   * Call when the leader's snapshot has replaced the log. The state machine cannot identify the log until it has loaded
   * the snapshot, so the leader's identity applies until the next `refresh`.
   */
  snapshotReceived(ofLeader: LogIdentity | undefined): void {
    if (this.#isFinal) return
    this.#identity = ofLeader
    this.#position = ''
  }

  /** Call when the state machine has applied everything that the core has delivered. */
  refresh(): void {
    if (this.#isFinal) return
    const { log, appliedOffset } = this.#deps.core
    const position = `${appliedOffset} ${log.endOffset} ${log.lastEpoch}`
    if (position === this.#position) return
    this.#position = position
    this.#identity = this.#deps.stateMachine.identify?.(log.slice(appliedOffset, log.endOffset, Infinity))
  }

  /** Returns the message with this node's identity, or null if it must not be sent. */
  outbound(message: RaftMessage): RaftMessage | null {
    if (this.#wouldCreateSecondLog(message)) return null
    return this.#identity === undefined ? message : { ...message, log: this.#identity }
  }

  inbound(message: RaftMessage): Admission {
    const own = this.#identity
    const other = message.log
    if (own !== undefined && other !== undefined && !haveSameId(own, other)) {
      if (areDifferentLogs(own, other)) return this.#fromForeignLog(message, own, other)
      if (own.hasMetadata && !other.hasMetadata) return fromEmptyLog(message, this.#deps.core)
      if (!own.hasMetadata && other.hasMetadata && !this.#mayFollow(message)) return { message: null }
    }
    if (this.#hasMissedGrowth(message)) return { message: null, fatal: new SecondLogError(message.from) }
    return { message: this.#wouldCreateSecondLog(message) || this.#isTooEarly(message) ? null : message }
  }

  /**
   * Only a node of the newer log ever stops, and only on evidence that does not depend on clocks. A stale node that
   * returns must not stop a cluster that is in use.
   */
  #fromForeignLog(message: RaftMessage, own: LogIdentity, other: LogIdentity): Admission {
    const { core, clock, logger } = this.#deps
    const { from } = message
    const admission = { message: null, isForeign: true, notifiesSender: isRequest(message) } as const
    // A leader announces itself only to its voters, so this node used to be a voter of a quorum that still works.
    const isOutvoted = message.kind === 'begin-quorum-epoch' && core.voters.isOnly(this.#options.nodeId)
    const isMistake = own.hasTopics ? other.hasTopics && isOutvoted : other.hasTopics || isOutvoted
    if (isMistake && createdMsOf(own) > createdMsOf(other))
      return { ...admission, fatal: new SecondLogError(from, { own, other }) }
    const nowMs = clock.monotonicMs()
    if (nowMs - (this.#reportedMs.get(from) ?? -Infinity) < REPORT_INTERVAL_MS) return admission
    if (this.#reportedMs.size >= REPORTED_NODES_MAX) this.#reportedMs.clear()
    this.#reportedMs.set(from, nowMs)
    logger.error(
      { event: 'foreign-metadata-log', peerId: from, logId: own.id, peerLogId: other.id },
      foreignLogAdvice(from, own, other),
    )
    return admission
  }

  /** Handles a message from a log with metadata while this node's log has none. */
  #mayFollow({ from, epoch, kind }: RaftMessage): boolean {
    const { core, logger } = this.#deps
    if (!this.#knowsOfLog && kind === 'begin-quorum-epoch-response') {
      logger.warn(
        { event: 'quorum-waiting', peerId: from },
        `Node ${from} has a metadata log of this cluster, so this node does not create one and waits for the leader. ` +
          'If this node is new and the quorum does not list it as a voter, restart it with empty data directories',
      )
    }
    this.#knowsOfLog = true
    // A leader is in the middle of creating a log. Its epoch says nothing about the same epoch of the other log.
    return core.role.kind !== 'leader' || (epoch > core.role.epoch && !core.voters.isOnly(this.#options.nodeId))
  }

  /** A single voter whose log was restored from a backup may predate the growth of its quorum. */
  #hasMissedGrowth({ isDynamic }: RaftMessage): boolean {
    const { voters, votersRecord } = this.#deps.core
    return isDynamic === true && votersRecord === null && voters.isOnly(this.#options.nodeId)
  }

  #wouldCreateSecondLog(message: RaftMessage): boolean {
    if (!this.#knowsOfLog || this.#deps.core.logEndOffset !== 0) return false
    if (message.kind === 'vote-request') return message.logEndOffset === 0
    // This is the response to a request that was sent before this node knew of the log.
    return message.kind === 'vote-response' && message.granted && message.to === this.#options.nodeId
  }

  /** A voter that has not responded yet may have the log, so a majority of empty voters waits for it for a while. */
  #isTooEarly(message: RaftMessage): boolean {
    const { core, clock } = this.#deps
    const { nodeId, creationWaitMs } = this.#options
    if (core.logEndOffset !== 0 || clock.monotonicMs() - this.#startedMs >= creationWaitMs) return false
    if (core.voters.has(message.from)) this.#heard.add(message.from)
    if (message.kind !== 'vote-response' || !message.granted) return false
    return core.voters.others(nodeId).some((id) => !this.#heard.has(id))
  }
}

/** A node without metadata may fetch and vote. It never leads a node with metadata or names a leader for it. */
function fromEmptyLog(message: RaftMessage, { voters }: RaftCore): Admission {
  if (message.kind === 'fetch-request' || message.kind === 'fetch-snapshot-request') return { message }
  if ('leaderId' in message) return { message: { ...message, leaderId: null } }
  // The core rejects a candidate without entries, and its response names the leader. It may ignore a non-voter.
  const isHarmless = message.kind === 'vote-request' && message.logEndOffset === 0
  return { message: isHarmless ? message : null, notifiesSender: !isHarmless || !voters.has(message.from) }
}

/** Only requests get a notification, so that two nodes do not notify each other forever. */
function isRequest(message: RaftMessage): boolean {
  return !('leaderId' in message)
}
