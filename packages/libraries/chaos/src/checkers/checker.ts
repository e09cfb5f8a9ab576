import type { History } from '../history/operation.ts'

/** The result of one checker. A count of 0 is a pass. */
export interface CheckResult {
  readonly checker: string
  readonly count: number
  /** The first few violations. */
  readonly messages: readonly string[]
}

/** The period from the injection of a fault until it was healed. */
export interface FaultWindow {
  readonly fromMs: number
  readonly toMs: number
}

export interface CheckContext {
  readonly faults: readonly FaultWindow[]
  /** How long reads may lag behind acknowledged writes while no fault is active. */
  readonly lagMsMax: number
  /** `min.insync.replicas` of the topic. */
  readonly inSyncMin: number
  /** The partitions whose final read did not finish. Their records are unavailable, which does not prove loss. */
  readonly unread?: ReadonlySet<string>
}

/** Finds violations in a history. An empty result is a pass. */
export interface Checker {
  readonly name: string
  /** A one-sentence description of the violation that this checker detects. */
  readonly finds: string
  check(history: History, context: CheckContext): readonly string[]
}

const MESSAGES_MAX = 20

export function resultOf(checker: string, messages: readonly string[]): CheckResult {
  return { checker, count: messages.length, messages: messages.slice(0, MESSAGES_MAX) }
}

export function runCheckers(checkers: readonly Checker[], history: History, context: CheckContext): CheckResult[] {
  return checkers.map((checker) => resultOf(checker.name, checker.check(history, context)))
}
