/**
 * The active controller's changes of the voter set. They run one at a time, and each waits for proof that the new set
 * has a live majority. An instance lasts for one leadership.
 */
import { isDeepStrictEqual } from 'node:util'
import { isLoopbackHost, sleep } from '@kavka/kernel'
import type { Logger, Scheduler } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { LeaderEpoch, NodeId } from '@kavka/protocol'
import { apiError } from '../metadata/decision.ts'
import type { ApiError } from '../metadata/decision.ts'
import type { Quorum } from '../quorum/driver-contract.ts'
import { matchesKey, withoutVoter, withVoter } from '../raft/voters-record.ts'
import type { ReplicaKey, Voter, VoterEndpoint, VotersRecord } from '../raft/voters-record.ts'
import {
  checkAddition,
  checkLiveMajority,
  checkRemoval,
  hasReached,
  nameOf,
  notCaughtUp,
  STATIC_QUORUM,
  voterNotFound,
} from './voter-rules.ts'

/** What the controller needs to know about the addresses of controllers. */
export interface VoterAddresses {
  /** The endpoints of a static voter. Empty if this node does not know them. */
  endpointsOf(id: NodeId): readonly VoterEndpoint[]
  /** Connects to the voter. Resolves with null, or with the reason why the voter did not respond. */
  verify(voter: Voter): Promise<string | null>
}

export interface VoterChangesDependencies {
  readonly quorum: Pick<Quorum, 'state' | 'appendVoters'>
  readonly addresses: VoterAddresses
  readonly scheduler: Scheduler
  readonly log: Logger
  /** Called synchronously after an entry is appended. */
  readonly onAppended: (offset: number, record: VotersRecord) => void
}

export interface AdditionOptions {
  readonly timeoutMs: number
  readonly waitsForCommit: boolean
  /** True if the node adds itself (KIP-1186). */
  readonly isAutomatic: boolean
}

/** `lost`: the leadership ended, and the outcome is unknown. */
export type ChangeOutcome = ApiError | 'lost'

const DONE = apiError(ErrorCode.NONE)
const POLL_MS = 10
/** A running replica stores a new entry within milliseconds. */
const LIVE_WITHIN_MS = 2_000
/** The limit on changes that wait for their turn. */
const QUEUED_MAX = 16
/** Leaves time to send the reason for a timeout before the caller gives up. */
const TIMEOUT_SHARE = 0.8
const CATCH_UP_MS_MAX = 45_000

export class VoterChanges {
  readonly #epoch: LeaderEpoch
  readonly #deps: VoterChangesDependencies
  #last: Promise<unknown> = Promise.resolve()
  #queued = 0

  constructor(epoch: LeaderEpoch, dependencies: VoterChangesDependencies) {
    this.#epoch = epoch
    this.#deps = dependencies
  }

  /** Writes the first `voters` entry, which lists the static voters. Does nothing if the quorum is dynamic. */
  convert(): Promise<ChangeOutcome> {
    return this.#inTurn(async () => {
      const { quorum, addresses } = this.#deps
      if (quorum.state.votersRecord !== null) return DONE
      // A voter that is down gets its directory ID when it returns.
      const voters = quorum.state.voters.map(({ nodeId: id, directoryId }) => ({
        id,
        directoryId,
        endpoints: addresses.endpointsOf(id),
      }))
      return this.#append({ voters, removed: [] }, 'Converted the static quorum to a dynamic quorum')
    })
  }

  async add(voter: Voter, { timeoutMs, waitsForCommit, isAutomatic }: AdditionOptions): Promise<ChangeOutcome> {
    const { quorum } = this.#deps
    const check = (record: VotersRecord): ApiError | null =>
      isAutomatic ? checkAutomatic(record, voter) : checkAddition(record, voter)
    const { votersRecord, highWatermark } = quorum.state
    const early = votersRecord === null ? STATIC_QUORUM : check(votersRecord)
    if (early !== null) return early
    // Catching up can take long, so it does not block other changes.
    const isKnown = (): boolean =>
      quorum.state.observers.some(({ nodeId: id, directoryId }) => matchesKey(voter, { id, directoryId }))
    const withinMs = Math.min(CATCH_UP_MS_MAX, timeoutMs * TIMEOUT_SHARE)
    const isCaughtUp =
      (await this.#until(isKnown, Math.min(withinMs, LIVE_WITHIN_MS))) &&
      (await this.#until(() => hasReached(quorum.state, voter, highWatermark), withinMs))
    if (!isCaughtUp) return this.#isLeader ? notCaughtUp(quorum.state, voter) : 'lost'
    const unreachable = await this.#verify(voter)
    if (unreachable !== null) return unreachable
    return this.#change(async (found) => {
      const outcome = check(found) ?? (await this.#removeFormerDisk(found, voter))
      if (outcome !== DONE) return outcome
      const record = withVoter(quorum.state.votersRecord!, voter)
      return (await this.#checkLive(record)) ?? this.#append(record, `Added voter: ${nameOf(voter)}`, waitsForCommit)
    })
  }

  remove(key: ReplicaKey): Promise<ChangeOutcome> {
    return this.#change((record) => this.#remove(record, key))
  }

  /** Records the endpoints that a voter announces, and its directory ID if that was unknown. */
  async update(voter: Voter): Promise<ChangeOutcome> {
    const unreachable = await this.#verify(voter)
    if (unreachable !== null) return unreachable
    return this.#change(async (record) => {
      const existing = record.voters.find((one) => matchesKey(one, voter))
      if (existing === undefined) return voterNotFound(record.voters, voter)
      if (isDeepStrictEqual(existing, voter)) return DONE
      // The leader can verify its own loopback address, but the other hosts could not use it (KAFKA-20661).
      if (isLoopback(voter) && record.voters.length > 1 && !record.voters.some(isLoopback))
        return apiError(
          ErrorCode.INVALID_REQUEST,
          `Voter ${voter.id} advertises a loopback address, which other hosts cannot reach.`,
        )
      const updated = withVoter(record, voter)
      return (await this.#checkLive(updated)) ?? this.#append(updated, `Updated the endpoints of voter ${voter.id}`)
    })
  }

  async #remove(record: VotersRecord, key: ReplicaKey): Promise<ChangeOutcome> {
    const error = checkRemoval(record, key)
    if (error !== null) return error
    const voter = record.voters.find(({ id }) => id === key.id)!
    const rest = withoutVoter(record, voter)
    return (await this.#checkLive(rest)) ?? this.#append(rest, `Removed voter: ${nameOf(voter)}`)
  }

  /** A node that joins automatically replaces a voter with its ID, unless that voter is still running. */
  async #removeFormerDisk(record: VotersRecord, { id }: Voter): Promise<ChangeOutcome> {
    const former = record.voters.find((voter) => voter.id === id)
    if (former === undefined) return DONE
    const { quorum } = this.#deps
    const { highWatermark } = quorum.state
    if (await this.#until(() => hasReached(quorum.state, former, highWatermark), LIVE_WITHIN_MS))
      return apiError(ErrorCode.DUPLICATE_VOTER, `Another running voter has node.id=${id}: ${nameOf(former)}.`)
    return this.#remove(record, former)
  }

  async #verify(voter: Voter): Promise<ApiError | null> {
    const problem = await this.#deps.addresses.verify(voter)
    if (problem === null) return null
    const recorded = this.#deps.quorum.state.votersRecord?.voters.find(({ id }) => id === voter.id)
    const advice = isDeepStrictEqual(recorded?.endpoints, voter.endpoints)
      ? 'The voter set already has this address. If the node has a new IP address, a retry succeeds when DNS caches have expired.'
      : 'Check the controller listener in its advertised.listeners.'
    return apiError(
      ErrorCode.INVALID_REQUEST,
      `The active controller cannot reach node ${voter.id}: ${problem}. ${advice}`,
    )
  }

  /** Each request first commits a no-op entry. A replica that reaches the high watermark has therefore just fetched. */
  async #checkLive(record: VotersRecord): Promise<ChangeOutcome | null> {
    const { quorum } = this.#deps
    const { highWatermark } = quorum.state
    const check = (): ApiError | null => checkLiveMajority(quorum.state, record, highWatermark)
    await this.#until(() => check() === null, LIVE_WITHIN_MS)
    return this.#isLeader ? check() : 'lost'
  }

  async #append(record: VotersRecord, message: string, waitsForCommit = true): Promise<ChangeOutcome> {
    const { quorum, onAppended, log, scheduler } = this.#deps
    let appended = quorum.appendVoters(this.#epoch, record)
    // An earlier change was acknowledged before its commit. If it cannot commit, check quorum ends the leadership.
    while (!appended.ok && appended.error === 'change-pending') {
      await sleep(scheduler, POLL_MS)
      appended = quorum.appendVoters(this.#epoch, record)
    }
    if (!appended.ok) return 'lost'
    onAppended(appended.value.baseOffset, record)
    const committed = appended.value.committed.then(({ ok }) => {
      if (ok) log.info({ event: 'quorum-changed', voters: record.voters.map(({ id }) => id) }, message)
      return ok ? DONE : ('lost' as const)
    })
    return waitsForCommit ? committed : DONE
  }

  #change(change: (record: VotersRecord) => Promise<ChangeOutcome>): Promise<ChangeOutcome> {
    if (this.#queued >= QUEUED_MAX)
      return Promise.resolve(apiError(ErrorCode.REQUEST_TIMED_OUT, 'Too many voter changes are pending; retry later.'))
    return this.#inTurn(async () => {
      const { votersRecord } = this.#deps.quorum.state
      return votersRecord === null ? STATIC_QUORUM : change(votersRecord)
    })
  }

  #inTurn(change: () => Promise<ChangeOutcome>): Promise<ChangeOutcome> {
    this.#queued++
    const outcome = this.#last.then(() => (this.#isLeader ? change() : ('lost' as const))).finally(() => this.#queued--)
    this.#last = outcome
    return outcome
  }

  async #until(condition: () => boolean, withinMs: number): Promise<boolean> {
    const { scheduler } = this.#deps
    const deadlineMs = scheduler.monotonicMs() + withinMs
    while (this.#isLeader) {
      if (condition()) return true
      if (scheduler.monotonicMs() >= deadlineMs) return false
      await sleep(scheduler, POLL_MS)
    }
    return false
  }

  get #isLeader(): boolean {
    const { kind, epoch } = this.#deps.quorum.state
    return kind === 'leader' && epoch === this.#epoch
  }
}

/** A removed voter stays removed, even if it keeps running or restarts (KAFKA-19850). */
function checkAutomatic(record: VotersRecord, voter: Voter): ApiError | null {
  if (record.removed.some((key) => matchesKey(key, voter)))
    return apiError(
      ErrorCode.INVALID_REQUEST,
      `Node ${voter.id} was removed from the quorum. Run \`kavka quorum add ${voter.id}\` to add it again.`,
    )
  return record.voters.some((one) => matchesKey(one, voter)) ? checkAddition(record, voter) : null
}

function isLoopback({ endpoints }: Voter): boolean {
  return endpoints.some(({ host }) => isLoopbackHost(host))
}
