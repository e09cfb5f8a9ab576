/**
 * The history of one broker registration on the active controller. Fencing does not change it.
 *
 *   healthy ──a finding lasts──▶ degraded ──it is slow or halted, and within the minority──▶ demoted
 *   healthy ◀──a round without one── degraded ◀──its place is needed── demoted
 *   healthy ◀────────────────a stable period, which doubles with each relapse──────────────────── demoted
 */
import { assert, exponentialBackoffMs } from '@kavka/kernel'
import type { Degradation, Symptom } from '@kavka/protocol'
import type { Finding } from './observed-broker.ts'

const STABLE_MS = 10_000
const STABLE_MS_MAX = 600_000
const RELAPSE_MEMORY_MS = 3_600_000

type State = { readonly kind: 'healthy' } | { readonly kind: 'degraded' | 'demoted'; readonly symptom: Symptom }

const TRANSITIONS: Readonly<Record<State['kind'], readonly State['kind'][]>> = {
  healthy: ['degraded'],
  degraded: ['degraded', 'demoted', 'healthy'],
  demoted: ['demoted', 'degraded', 'healthy'],
}

export class BrokerHistory {
  #state: State = { kind: 'healthy' }
  /** The start of the current run of findings that do, or do not, call for a demotion. */
  #streak: { readonly isNote: boolean; readonly sinceMs: number } | null = null
  /** The start of the stable period. */
  #unwellMs: number
  #demotionsMs: readonly number[] = []
  #silentMs = -Infinity
  /** The kind of the lasting finding in the last review. */
  verdict: Finding['kind'] | null = null

  /** `stored` comes from an earlier controller. */
  constructor(stored: Degradation | null, nowMs: number) {
    this.#unwellMs = nowMs
    if (stored !== null) this.#enter({ kind: 'degraded', symptom: stored })
    if (stored?.isDemoted === true) this.demote(nowMs)
  }

  get degradation(): Degradation | null {
    if (this.#state.kind === 'healthy') return null
    const { cause, value, peers } = this.#state.symptom
    return { cause, value, peers, isDemoted: this.isDemoted }
  }

  get isDemoted(): boolean {
    return this.#state.kind === 'demoted'
  }

  /** A finding counts after `confirmationMs`. Without findings, a degraded broker is healthy again after `roundMs`. */
  review(
    found: Finding | null,
    { confirmationMs, roundMs }: Record<'confirmationMs' | 'roundMs', number>,
    nowMs: number,
  ): void {
    // A finding that would not cause a demotion does not prolong one.
    const finding = this.isDemoted && found?.kind === 'note' ? null : found
    const isNote = finding?.kind === 'note'
    if (finding === null) this.#streak = null
    else if (this.#streak?.isNote !== isNote) this.#streak = { isNote, sinceMs: nowMs }
    const hasLasted = finding !== null && nowMs - this.#streak!.sinceMs >= confirmationMs
    const stableMs = this.isDemoted
      ? exponentialBackoffMs(this.#demotionsMs.length - 1, STABLE_MS, STABLE_MS_MAX)
      : roundMs
    this.verdict = hasLasted ? finding.kind : null
    if (hasLasted) {
      this.#enter({ kind: this.isDemoted ? 'demoted' : 'degraded', symptom: finding.symptom })
      this.#unwellMs = nowMs
    } else if (finding === null && this.#state.kind !== 'healthy' && nowMs - this.#unwellMs >= stableMs)
      this.#enter({ kind: 'healthy' })
  }

  /** A demoted broker had not recovered at that time. `cause` replaces `replication`, which names no resource. */
  lingered(atMs: number, cause: Symptom | null = null): void {
    assert(this.#state.kind === 'demoted', 'only a demotion lingers')
    this.#unwellMs = Math.max(this.#unwellMs, atMs)
    if (cause !== null && this.#state.symptom.cause === 'replication') this.#enter({ kind: 'demoted', symptom: cause })
  }

  /** A fencing for silence counts as a stall if it is a relapse. A single interruption proves no fault. */
  fellSilent(symptom: Symptom, nowMs: number): void {
    if (!this.isDemoted && nowMs - this.#silentMs < RELAPSE_MEMORY_MS) {
      this.#enter({ kind: 'degraded', symptom })
      this.verdict = 'halted'
    }
    this.#silentMs = this.#unwellMs = nowMs
  }

  demote(nowMs: number): void {
    assert(this.#state.kind === 'degraded', 'only a degraded broker is demoted')
    this.#demotionsMs = [...this.#demotionsMs.filter((atMs) => nowMs - atMs < RELAPSE_MEMORY_MS), nowMs]
    this.#enter({ ...this.#state, kind: 'demoted' })
  }

  /** The broker has not recovered, so its next demotion is no relapse. */
  reinstate(): void {
    assert(this.#state.kind === 'demoted', 'only a demoted broker is reinstated')
    this.#demotionsMs = this.#demotionsMs.slice(0, -1)
    this.#enter({ ...this.#state, kind: 'degraded' })
  }

  #enter(next: State): void {
    assert(TRANSITIONS[this.#state.kind].includes(next.kind), 'illegal transition', {
      from: this.#state.kind,
      to: next.kind,
    })
    this.#state = next
  }
}
