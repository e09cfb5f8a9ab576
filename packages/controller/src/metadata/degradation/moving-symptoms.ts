/**
 * Checks that a demotion has helped. If the symptom leaves the demoted broker and appears on a busy one, it follows the
 * load. The demotion is then undone, and no busy broker is demoted for that symptom until the overload has ended.
 */
import type { DegradationCause, NodeId } from '@kavka/protocol'
import type { ObservedBroker } from './observed-broker.ts'
import { hasSymptom, isStrained, movableMeasure } from './symptoms.ts'
import type { Measure } from './symptoms.ts'

/** A symptom that appears later than this after a demotion has another cause. */
const TRIAL_MS = 60_000
/** An overload has ended when no busy broker has had the symptom for this long. */
const CALM_MS = 600_000

interface Trial {
  readonly measure: Measure
  readonly endMs: number
  /** The demotion cannot have caused the symptom of these brokers. */
  readonly strainedBefore: readonly NodeId[]
}

export class MovingSymptoms {
  /** By demoted broker. A trial outlasts a short demotion, because the symptom takes time to reappear. */
  readonly #trials = new Map<NodeId, Trial>()
  /** The symptoms that follow the load, each with the last time at which a busy broker had it. */
  readonly #seenMs = new Map<Measure, number>()

  demoted(id: NodeId, cause: DegradationCause, brokers: readonly ObservedBroker[], nowMs: number): void {
    const measure = movableMeasure(cause)
    if (measure === null) this.#trials.delete(id)
    else this.#trials.set(id, { measure, endMs: nowMs + TRIAL_MS, strainedBefore: strained(measure, brokers) })
  }

  /** Returns the demotions to undo. */
  review(brokers: readonly ObservedBroker[], nowMs: number): Map<NodeId, DegradationCause> {
    const undone = new Map<NodeId, DegradationCause>()
    for (const [id, { measure, endMs, strainedBefore }] of this.#trials) {
      const vitals = brokers.find((broker) => broker.id === id)?.vitals ?? null
      const hasLeft = vitals !== null && !hasSymptom(measure, vitals)
      const hasMoved = hasLeft && strained(measure, brokers).some((other) => !strainedBefore.includes(other))
      if (hasMoved || nowMs >= endMs) this.#trials.delete(id)
      if (!hasMoved) continue
      undone.set(id, measure.cause)
      this.#seenMs.set(measure, nowMs)
    }
    for (const [measure, seenMs] of this.#seenMs) {
      if (strained(measure, brokers).length > 0) this.#seenMs.set(measure, nowMs)
      else if (nowMs - seenMs >= CALM_MS) this.#seenMs.delete(measure)
    }
    return undone
  }

  followsLoad(cause: DegradationCause, { vitals }: ObservedBroker): boolean {
    const measure = movableMeasure(cause)
    return measure !== null && vitals !== null && this.#seenMs.has(measure) && isStrained(measure, vitals)
  }
}

function strained(measure: Measure, brokers: readonly ObservedBroker[]): NodeId[] {
  return brokers.filter(({ vitals }) => vitals !== null && isStrained(measure, vitals)).map(({ id }) => id)
}
