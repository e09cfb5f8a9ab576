/**
 * Keeps this controller's entry in the voter set current. A voter announces changed endpoints (UpdateRaftVoter). With
 * `controller.quorum.auto.join.enable`, a controller that is not a voter adds itself (KIP-1186).
 */
import { isDeepStrictEqual } from 'node:util'
import type { Logger, Scheduler, TimerHandle } from '@kavka/kernel'
import { ApiKey, ErrorCode, errorName } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import type { ApiError } from '../metadata/decision.ts'
import { KRAFT_VERSION } from '../metadata/features/supported-features.ts'
import { nodeRequest } from '../node-request.ts'
import type { ControllerChannel } from '../ports.ts'
import type { QuorumDriver } from '../quorum/quorum-driver.ts'
import type { VoterDirectory } from '../quorum/voter-directory.ts'
import { matchesKey } from '../raft/voters-record.ts'
import type { Voter, VoterEndpoint } from '../raft/voters-record.ts'

export interface VoterMembershipOptions {
  readonly nodeId: NodeId
  readonly clusterId: string
  readonly joinsAutomatically: boolean
}

export interface VoterMembershipDependencies {
  readonly quorum: Pick<QuorumDriver, 'directoryId' | 'known'>
  readonly voters: Pick<VoterDirectory<unknown>, 'record' | 'set' | 'onChange'>
  readonly channel: Pick<ControllerChannel, 'request'>
  readonly scheduler: Scheduler
  readonly log: Logger
}

interface Task {
  /** Completes the sentence "Failed to …". */
  readonly purpose: string
  readonly message: Parameters<typeof nodeRequest>[1]
}

const CHECK_MS = 100
/** A rejection usually needs an operator, and each attempt writes to the metadata log. */
const RETRY_REJECTED_MS = 3_000
const REQUEST_TIMEOUT_MS = 15_000
/** The node acts only on a voter set that was the latest one this recently, not on one that it is still replaying. */
const FRESH_MS = 2_000

export class VoterMembership {
  readonly #options: VoterMembershipOptions
  readonly #deps: VoterMembershipDependencies
  #endpoints: readonly VoterEndpoint[] = []
  #state: 'stopped' | 'idle' | 'busy' = 'stopped'
  #timer: TimerHandle | null = null
  #unsubscribe = (): void => {}
  #lastWarning = ''

  constructor(options: VoterMembershipOptions, dependencies: VoterMembershipDependencies) {
    this.#options = options
    this.#deps = dependencies
  }

  /** `endpoints` is empty if this node has no controller listener. */
  start(endpoints: readonly VoterEndpoint[]): void {
    if (endpoints.length === 0) return
    this.#endpoints = endpoints
    this.#state = 'idle'
    this.#unsubscribe = this.#deps.voters.onChange(() => this.#wake())
    this.#wake()
  }

  stop(): void {
    this.#state = 'stopped'
    this.#timer?.cancel()
    this.#unsubscribe()
  }

  /** Whether this controller is not a voter yet and adds itself. */
  get isJoining(): boolean {
    const { id, directoryId } = this.#self
    return this.#state !== 'stopped' && !this.#deps.voters.set.hasReplica(id, directoryId) && this.#task() !== null
  }

  #wake(): void {
    if (this.#state === 'idle' && (this.#task() !== null || this.#isDisplaced)) this.#checkAfter(CHECK_MS)
  }

  #checkAfter(delayMs: number): void {
    if (this.#state === 'stopped') return
    this.#state = 'busy'
    this.#timer = this.#deps.scheduler.after(delayMs, () => void this.#check())
  }

  async #check(): Promise<void> {
    const { quorum, scheduler, channel } = this.#deps
    const { nodeId } = this.#options
    if (quorum.known.asOfMs < scheduler.monotonicMs() - FRESH_MS) return this.#checkAfter(CHECK_MS)
    const task = this.#task()
    if (task === null) {
      this.#state = 'idle'
      if (this.#isDisplaced)
        this.#warn(
          `This controller does not vote, because voter ${nodeId} has another directory ID. If that disk is lost, run \`kavka quorum add ${nodeId}\``,
        )
      return
    }
    const reply = await channel.request(nodeRequest(nodeId, task.message), REQUEST_TIMEOUT_MS)
    if (reply.kind !== 'answered') return this.#checkAfter(CHECK_MS)
    const { errorCode, errorMessage } = reply.body as ApiError
    if (errorCode === ErrorCode.NONE) return this.#checkAfter(CHECK_MS)
    this.#warn(`Failed to ${task.purpose} (${errorName(errorCode)})${errorMessage ? `: ${errorMessage}` : ''}`)
    this.#checkAfter(RETRY_REJECTED_MS)
  }

  get #self(): Voter {
    return { id: this.#options.nodeId, directoryId: this.#deps.quorum.directoryId, endpoints: this.#endpoints }
  }

  /** Whether the voter set has this node's ID with another directory. */
  get #isDisplaced(): boolean {
    const { id, directoryId } = this.#self
    const { set } = this.#deps.voters
    return set.has(id) && !set.hasReplica(id, directoryId)
  }

  #task(): Task | null {
    const { record, set } = this.#deps.voters
    const { clusterId, joinsAutomatically } = this.#options
    const self = this.#self
    const voter = { clusterId, voterId: self.id, voterDirectoryId: self.directoryId, listeners: self.endpoints }
    if (set.hasReplica(self.id, self.directoryId)) {
      if (record === null || record.voters.some((one) => isDeepStrictEqual(one, self))) return null
      const kRaftVersionFeature = { minSupportedVersion: 0, maxSupportedVersion: 1 }
      const body = { ...voter, currentLeaderEpoch: -1, kRaftVersionFeature }
      const addresses = self.endpoints.map(({ host, port }) => `${host}:${port}`).join(', ')
      const purpose = `change the address of this voter to ${addresses}; the active controller must be able to reach it`
      return { purpose, message: { apiKey: ApiKey.UpdateRaftVoter, apiVersion: 0, body } }
    }
    if (!joinsAutomatically || record?.removed.some((key) => matchesKey(key, self))) return null
    if (record === null) {
      const featureUpdates = [{ feature: KRAFT_VERSION, maxVersionLevel: 1, upgradeType: 1 }]
      const body = { timeoutMs: REQUEST_TIMEOUT_MS, featureUpdates, validateOnly: false }
      return { purpose: 'convert the static quorum', message: { apiKey: ApiKey.UpdateFeatures, apiVersion: 2, body } }
    }
    const body = { ...voter, timeoutMs: REQUEST_TIMEOUT_MS, ackWhenCommitted: true }
    return { purpose: 'join the quorum', message: { apiKey: ApiKey.AddRaftVoter, apiVersion: 1, body } }
  }

  #warn(message: string): void {
    if (message !== this.#lastWarning) this.#deps.log.warn({ event: 'quorum-membership' }, message)
    this.#lastWarning = message
  }
}
