/** Registers a broker with the active controller, and retries until it succeeds or fails permanently. */
import { exponentialBackoffMs, sleep } from '@kavka/kernel'
import type { Logger, Scheduler } from '@kavka/kernel'
import type { ControllerReply } from '@kavka/controller'
import { ErrorCode, errorName } from '@kavka/protocol'
import type { BrokerRegistrationResponse, NodeId } from '@kavka/protocol'

/** Backoff while no controller is known, which usually means that an election is in progress. */
export const RETRY_PAUSE_MS = 20
/**
 * Initial backoff, doubled on each retry. Brokers that start together with the controllers wait only for a short
 * election.
 */
const FIRST_PAUSE_MS = 2
/** Backoff after the controller was unreachable or rejected the request. */
export const REFUSED_PAUSE_MS = 100
const WAITING_LOG_EVERY_MS = 30_000

type Refusal =
  | { readonly kind: 'final'; readonly reason: string }
  | { readonly kind: 'retry'; readonly reason: string; readonly pauseMs: number }

export interface BrokerRegistrarDeps {
  readonly scheduler: Scheduler
  readonly logger: Logger
  /** Sends one BrokerRegistration request. */
  send(): Promise<ControllerReply>
  isStopped(): boolean
  registered(brokerEpoch: number): void
  failed(reason: string): void
}

export class BrokerRegistrar {
  readonly #nodeId: NodeId
  readonly #deps: BrokerRegistrarDeps
  /** The last logged rejection, so that retries do not repeat it. */
  #loggedRejection: string | null = null

  constructor(nodeId: NodeId, deps: BrokerRegistrarDeps) {
    this.#nodeId = nodeId
    this.#deps = deps
  }

  async register(deadlineMs: number): Promise<void> {
    let logAtMs = this.#deps.scheduler.monotonicMs() + WAITING_LOG_EVERY_MS
    for (let attempt = 0; !this.#deps.isStopped(); attempt++) {
      const electionPauseMs = exponentialBackoffMs(attempt, FIRST_PAUSE_MS, RETRY_PAUSE_MS)
      const reply = await this.#deps.send()
      if (this.#deps.isStopped()) return
      const refusal = this.#registrationRejection(reply, electionPauseMs)
      if (refusal === null) {
        this.#loggedRejection = null
        return this.#deps.registered((reply as { body: BrokerRegistrationResponse }).body.brokerEpoch)
      }
      if (refusal.kind === 'final') return this.#deps.failed(refusal.reason)
      if (this.#deps.scheduler.monotonicMs() > deadlineMs) {
        return this.#deps.failed(
          `Failed to register with the controller within initial.broker.registration.timeout.ms: ${refusal.reason}`,
        )
      }
      if (this.#deps.scheduler.monotonicMs() >= logAtMs) {
        logAtMs = this.#deps.scheduler.monotonicMs() + WAITING_LOG_EVERY_MS
        this.#deps.logger.warn(`Waiting to register with the controller: ${refusal.reason}`)
      }
      await sleep(this.#deps.scheduler, refusal.pauseMs)
    }
  }

  #registrationRejection(reply: ControllerReply, electionPauseMs: number): Refusal | null {
    if (reply.kind === 'not-controller')
      return { kind: 'retry', reason: 'no active controller', pauseMs: electionPauseMs }
    if (reply.kind === 'unreachable')
      return { kind: 'retry', reason: 'the controller cannot be reached', pauseMs: REFUSED_PAUSE_MS }
    const errorCode = (reply.body as Partial<BrokerRegistrationResponse>).errorCode ?? ErrorCode.NONE
    if (errorCode === ErrorCode.NONE) return null
    const reason = this.#reasonOf(errorCode)
    if (errorCode === ErrorCode.INCONSISTENT_CLUSTER_ID) return { kind: 'final', reason }
    if (this.#loggedRejection !== reason)
      this.#deps.logger.warn({ reason }, 'The controller rejected the broker registration; retrying')
    this.#loggedRejection = reason
    return { kind: 'retry', reason, pauseMs: REFUSED_PAUSE_MS }
  }

  #reasonOf(errorCode: number): string {
    if (errorCode === ErrorCode.DUPLICATE_BROKER_REGISTRATION)
      return `another broker with node.id=${this.#nodeId} is running at a different address, or stopped only recently (DUPLICATE_BROKER_REGISTRATION)`
    if (errorCode === ErrorCode.POLICY_VIOLATION)
      return `this broker is decommissioned. Stop it, or run \`kavka broker recommission ${this.#nodeId}\` to use it again (POLICY_VIOLATION)`
    return `the controller returned ${errorName(errorCode)}`
  }
}
