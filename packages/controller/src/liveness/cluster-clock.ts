/**
 * Compares this node's wall clock with the voters' clocks, so that one wrong clock cannot expire data.
 *
 * Each clock is stored as its *origin*: its reading when this node's monotonic clock was 0. A jump of the local wall
 * clock does not move the origins of the other clocks, so the first reading after the jump detects it.
 */
import type { Clock, Logger, Scheduler } from '@kavka/kernel'
import type { ExpiryPause, NodeId } from '@kavka/protocol'
import { judgeClock, skewOf } from './clock-verdict.ts'
import type { ClockVerdict } from './clock-verdict.ts'
import type { ClockReading, Pong } from './messages.ts'
import { PING_INTERVAL_MS } from './timing.ts'

/** With fewer voters, the brokers with the lowest IDs count too. Three clocks can outvote a wrong one. */
const CLOCKS_MIN = 3
const READING_AGE_MS_MAX = 10_000
/** Smaller changes of an origin are network delay or rounding. */
const JITTER_MS = 1_000
/** A node that has no other clock to compare with waits this long for a jump to be corrected. */
const JUMP_HOLD_MS = 600_000
/** Clocks are unknown for a moment after each start and failover, which is not worth a report. */
const UNKNOWN_MS_MAX = 30_000

export interface ClusterClockOptions {
  readonly nodeId: NodeId
  readonly skewMsMax: number
  /** All nodes read the same clock, so there is nothing to compare. */
  readonly isShared: boolean
}

export class ClusterClock {
  readonly #options: ClusterClockOptions
  readonly #clock: Clock
  readonly #log: Logger
  readonly #peers = new Map<NodeId, { readonly originMs: number; readonly readMs: number }>()
  #voters: readonly NodeId[] = []
  #hasOtherBrokers: () => boolean = () => false
  #joinedMs = Infinity
  #verdict: ClockVerdict['kind'] = 'unknown'
  #loggedVerdict: ClockVerdict['kind'] = 'confirmed'
  /** The majority's origin. The last known one stays in use while there is no majority. */
  #agreedOriginMs: number | null = null
  #ownOriginMs: number
  #correctionMs = 0
  /** The latest forward jump, unless it has been corrected. */
  #jump: { readonly fromOriginMs: number; readonly atMs: number } | null = null
  #reviewedMs = -Infinity
  /** Infinity unless the verdict is `unknown`. */
  #unknownSinceMs = Infinity

  constructor(options: ClusterClockOptions, { clock, log }: { readonly clock: Clock; readonly log: Logger }) {
    this.#options = options
    this.#clock = clock
    this.#log = log
    this.#ownOriginMs = clock.wallMs() - clock.monotonicMs()
  }

  get isShared(): boolean {
    return this.#options.isShared
  }

  /** How far this node's clock is ahead of the majority, or negative if it is behind. 0 within the allowed skew. */
  get offsetMs(): number {
    this.#refresh()
    return this.#agreedOriginMs === null ? 0 : this.#correctionMs
  }

  get isConfirmed(): boolean {
    this.#refresh()
    return this.isShared || this.#verdict === 'confirmed'
  }

  /** The nodes that expire nothing, among this node and the voters. */
  get pauses(): ExpiryPause[] {
    if (this.isShared) return []
    this.#refresh()
    const nowMs = this.#clock.monotonicMs()
    const { nodeId: ownId, skewMsMax } = this.#options
    const origins = [...this.#voters, ...this.#countedBrokers(nowMs)].map((id) => this.#originOf(id, nowMs))
    if (this.#verdict === 'unknown') {
      if (origins.length === 1 && this.#jump !== null && this.#voters.includes(ownId))
        return [{ nodeId: ownId, reason: 'jumped', offsetMs: Math.round(this.#ownOriginMs - this.#jump.fromOriginMs) }]
      return nowMs - this.#unknownSinceMs < UNKNOWN_MS_MAX ? [] : [{ nodeId: ownId, reason: 'unknown', offsetMs: 0 }]
    }
    return [...new Set([ownId, ...this.#voters])].flatMap((nodeId) => {
      const originMs = this.#originOf(nodeId, nowMs)
      const skew = originMs === null ? null : skewOf(originMs, origins, skewMsMax)
      return skew === null ? [] : { nodeId, ...skew }
    })
  }

  /**
   * Returns `local` with the majority's wall time. A clock that is behind would otherwise store old timestamps, which
   * the other nodes would expire. Leases must use `local`, because a jump shows them that the host was suspended.
   */
  corrected(local: Scheduler): Scheduler {
    if (this.isShared) return local
    return {
      base: local,
      wallMs: () => {
        const wallMs = local.wallMs()
        this.#refresh()
        return wallMs - this.#correctionMs
      },
      monotonicMs: () => local.monotonicMs(),
      isConfirmed: () => this.isConfirmed,
      after: (delayMs, callback) => local.after(delayMs, callback),
      soon: (callback) => local.soon(callback),
    }
  }

  /** `hasOtherBrokers`: whether another broker is registered that is not a voter. */
  start(hasOtherBrokers: () => boolean): void {
    this.#hasOtherBrokers = hasOtherBrokers
    this.#joinedMs = this.#clock.monotonicMs()
  }

  /** Call it with every round of pings, so that a change is logged even if nothing reads the clock. */
  setVoters(voters: readonly NodeId[]): void {
    this.#voters = voters
    this.#reviewedMs = -Infinity
    this.#refresh()
  }

  /** The delay of a ping is unknown, so the clock of a voter is taken from its pongs instead. */
  onPing(from: NodeId, wallMs: number | null): void {
    if (wallMs === null || this.#voters.length >= CLOCKS_MIN || this.#voters.includes(from)) return
    const nowMs = this.#clock.monotonicMs()
    this.#store(from, wallMs - nowMs, nowMs)
  }

  /** `sentMs` is the monotonic time of the ping. */
  onPong(from: NodeId, clocks: Pong['clocks'], sentMs: number): void {
    const answeredMs = (sentMs + this.#clock.monotonicMs()) / 2
    // Two voters would otherwise keep the reading of a stopped broker fresh by passing it back and forth.
    const isVoter = this.#voters.includes(this.#options.nodeId)
    for (const { nodeId, wallMs } of clocks)
      if (nodeId === from || !isVoter) this.#store(nodeId, wallMs - answeredMs, sentMs)
  }

  /** The clocks for a pong: this node's uncorrected clock, and those of the brokers that count. */
  readings(): ClockReading[] {
    const nowMs = this.#clock.monotonicMs()
    const { nodeId } = this.#options
    const brokers = this.#countedBrokers(nowMs).filter((id) => id !== nodeId)
    return [
      { nodeId, wallMs: Math.round(this.#clock.wallMs()) },
      ...brokers.map((id) => ({ nodeId: id, wallMs: Math.round(this.#originOf(id, nowMs)! + nowMs) })),
    ]
  }

  #store(nodeId: NodeId, originMs: number, readMs: number): void {
    if (nodeId === this.#options.nodeId || readMs < (this.#peers.get(nodeId)?.readMs ?? -Infinity)) return
    this.#peers.set(nodeId, { originMs, readMs })
    this.#reviewedMs = -Infinity
  }

  #originOf(nodeId: NodeId, nowMs: number): number | null {
    if (nodeId === this.#options.nodeId) return this.#ownOriginMs
    const peer = this.#peers.get(nodeId)
    return peer !== undefined && nowMs - peer.readMs < READING_AGE_MS_MAX ? peer.originMs : null
  }

  #countedBrokers(nowMs: number): NodeId[] {
    const missing = CLOCKS_MIN - this.#voters.length
    if (missing <= 0) return []
    return [this.#options.nodeId, ...this.#peers.keys()]
      .filter((id) => !this.#voters.includes(id) && this.#originOf(id, nowMs) !== null)
      .toSorted((one, other) => one - other)
      .slice(0, missing)
  }

  /** Runs for every append, so it usually only reads the two local clocks. */
  #refresh(): void {
    if (this.isShared) return
    const nowMs = this.#clock.monotonicMs()
    const originMs = this.#clock.wallMs() - nowMs
    const movedMs = Math.abs(originMs - this.#ownOriginMs)
    if (movedMs < JITTER_MS && nowMs - this.#reviewedMs < PING_INTERVAL_MS) return
    const { skewMsMax } = this.#options
    if (originMs > this.#ownOriginMs + skewMsMax) this.#jump = { fromOriginMs: this.#ownOriginMs, atMs: nowMs }
    else if (this.#jump !== null && originMs <= this.#jump.fromOriginMs + skewMsMax) this.#jump = null
    this.#ownOriginMs = originMs
    this.#reviewedMs = nowMs
    this.#review(nowMs)
  }

  #review(nowMs: number): void {
    const { nodeId, skewMsMax } = this.#options
    const counted = [...this.#voters, ...this.#countedBrokers(nowMs)]
    const origins = counted.map((id) => this.#originOf(id, nowMs))
    const isAlone = counted.length === 1 && counted[0] === nodeId
    const verdict: ClockVerdict =
      isAlone && this.#mustWait(nowMs) ? { kind: 'unknown' } : judgeClock(this.#ownOriginMs, origins, skewMsMax)
    this.#verdict = verdict.kind
    this.#unknownSinceMs = verdict.kind === 'unknown' ? Math.min(this.#unknownSinceMs, nowMs) : Infinity
    if (verdict.kind === 'confirmed') this.#agreedOriginMs = this.#ownOriginMs
    else if (verdict.kind === 'wrong') this.#agreedOriginMs = verdict.majorityMs
    else if (isAlone) this.#agreedOriginMs = null
    // If no majority was ever known, the latest clock is the safe one: its timestamps can only delay a deletion.
    const bestOriginMs = this.#agreedOriginMs ?? Math.max(this.#ownOriginMs, ...origins.filter((one) => one !== null))
    const offsetMs = Math.round(this.#ownOriginMs - bestOriginMs)
    if (Math.abs(offsetMs) <= skewMsMax) this.#correctionMs = 0
    else if (Math.abs(offsetMs - this.#correctionMs) >= JITTER_MS) this.#correctionMs = offsetMs
    this.#logChange()
  }

  /** Whether a node that knows no other clock must not trust its own yet. */
  #mustWait(nowMs: number): boolean {
    if (this.#voters.length === 0 || nowMs - (this.#jump?.atMs ?? -Infinity) < JUMP_HOLD_MS) return true
    return nowMs - this.#joinedMs < READING_AGE_MS_MAX && this.#hasOtherBrokers()
  }

  #logChange(): void {
    if (this.#verdict === 'unknown' || this.#verdict === this.#loggedVerdict) return
    this.#loggedVerdict = this.#verdict
    if (this.#verdict === 'confirmed')
      return this.#log.info({ event: 'clock-skew-ended' }, 'The clock of this node agrees with the majority again')
    const offsetMs = this.#correctionMs
    const problem =
      this.#verdict === 'wrong'
        ? `is ${Math.abs(offsetMs)} ms ${offsetMs > 0 ? 'ahead of' : 'behind'} the majority`
        : 'disagrees with another node, and neither clock has a majority'
    this.#log.warn(
      { event: 'clock-skew', offsetMs },
      `The clock of this node ${problem} (kavka.clock.skew.max.ms=${this.#options.skewMsMax}). ` +
        'This node deletes nothing by time until the clocks agree. Synchronize the clocks, for example with NTP',
    )
  }
}
