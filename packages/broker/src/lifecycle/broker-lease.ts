/** The lease that protects a broker's leaderships. Each successful heartbeat renews it. */
import type { Scheduler } from '@kavka/kernel'
import type { VoterLease } from '@kavka/controller'
import { currentBrokerMs } from '@kavka/coordinator'
import type { MetadataFreshness } from './metadata-currency.ts'

export interface BrokerLeaseOptions {
  /** `broker.session.timeout.ms` */
  readonly sessionTimeoutMs: number
  /** `replica.lag.time.max.ms` */
  readonly replicaLagMsMax: number
}

export interface BrokerLeaseDeps {
  readonly scheduler: Scheduler
  /** The offset of the latest metadata record that this broker has applied. */
  metadataOffset(): number
  /** The last time at which this broker had applied all committed metadata. */
  readonly currency: Pick<MetadataFreshness, 'asOfMs' | 'note'>
  readonly voterLease: Pick<VoterLease, 'holds' | 'allowsEarlyFencing'>
}

export class BrokerLease {
  readonly #options: BrokerLeaseOptions
  readonly #deps: BrokerLeaseDeps
  /** Successors of a demoted broker may commit without it, so it holds no lease before it has applied this offset. */
  #offset = -1
  /** The send time of the last successful heartbeat, from which the lease is measured. */
  #startMs = -Infinity
  /** The same time on the wall clock, because the monotonic clock stops while the host is suspended. */
  #startWallMs = -Infinity

  constructor(options: BrokerLeaseOptions, deps: BrokerLeaseDeps) {
    this.#options = options
    this.#deps = deps
  }

  get offset(): number {
    return this.#offset
  }

  /**
   * Whether this broker holds its lease. The lease starts at the earlier of two times: when a successful heartbeat was
   * sent, and when the metadata was last fresh. The lease lasts half of the session timeout or half of
   * `replica.lag.time.max.ms`, whichever is shorter.
   * During the lease, the broker cannot have been replaced because of missed heartbeats. A leader that was elected for
   * another reason (preferred leader election) cannot have committed anything without this broker. The other half of
   * the timeout is a margin for clock drift and for a response from a deposed controller.
   * A broker that can be fenced before its session timeout must also hold its `VoterLease`.
   */
  get holds(): boolean {
    if (this.#deps.metadataOffset() < this.#offset) return false
    const { sessionTimeoutMs, replicaLagMsMax } = this.#options
    const leaseMs = currentBrokerMs({ brokerSessionTimeoutMs: sessionTimeoutMs, replicaLagTimeMaxMs: replicaLagMsMax })
    const { scheduler, currency } = this.#deps
    const silenceMs = scheduler.monotonicMs() - Math.min(this.#startMs, currency.asOfMs)
    const isSilent = Math.max(silenceMs, scheduler.wallMs() - this.#startWallMs) >= leaseMs
    return !isSilent && this.#deps.voterLease.holds(this.#startMs)
  }

  /** Whether this broker may have been fenced as silent although its session has not timed out. */
  mayBeFencedEarly(isFenced: boolean): boolean {
    const { voterLease, scheduler } = this.#deps
    if (!voterLease.allowsEarlyFencing || (!isFenced && voterLease.holds(this.#startMs))) return false
    return scheduler.monotonicMs() - this.#startMs < this.#options.sessionTimeoutMs
  }

  /** `demotedOffset` is -1 unless the broker is demoted. */
  renew(sentMs: number, sentWallMs: number, demotedOffset: number): void {
    this.#startMs = sentMs
    this.#startWallMs = sentWallMs
    this.#offset = Math.max(this.#offset, demotedOffset)
  }
}
