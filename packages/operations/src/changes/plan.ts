/** What a change would do. A plan is JSON and holds no secret. Its texts are whole sentences. */
import type { ErrorName } from '@kavka/protocol'

/** A command asks before it applies a plan with one of these effects. */
const DESTRUCTIVE_KINDS = ['deletes', 'erases', 'skips', 'repeats', 'moves', 'revokes'] as const
export const EFFECT_KINDS = ['creates', 'changes', 'grants', 'affects', ...DESTRUCTIVE_KINDS] as const

export type EffectKind = (typeof EFFECT_KINDS)[number]

export interface Effect {
  readonly kind: EffectKind
  readonly text: string
  /** The records, partitions or other things that the text counts. */
  readonly count?: number
}

export interface Target {
  readonly type: string
  readonly name: string
  /** Differs for a later resource of the same name. For a resource without an ID, it is the state that matters. */
  readonly id: string
}

/** A reason why the plan cannot be applied. */
export interface Refusal {
  readonly code: ErrorName
  readonly text: string
  /** The boolean input that accepts this effect. The command's option has that name: `allowSkip` is `--allow-skip`. */
  readonly allowedBy?: string
}

export interface Plan<Input, Steps> {
  /** Imperative and without a full stop, such as "Delete records of topic orders". */
  readonly summary: string
  readonly targets: readonly Target[]
  /** Empty if nothing changes. */
  readonly effects: readonly Effect[]
  /** The evidence that could not be read. The plan may have more effects than it lists. */
  readonly unknown: readonly string[]
  readonly refusals: readonly Refusal[]
  /** The writes. Invariant: planning again with `pinned` gives the same steps while records are written and read. */
  readonly steps: Steps
  /** Replaces the input that depends on the time, such as `end`, with the values that the effects describe. */
  readonly pinned?: Partial<Input>
}

export interface ShownPlan<Input = object, Steps = unknown> extends Plan<Input, Steps> {
  /** A hash of the targets and the steps. */
  readonly id: string
}

export function isDestructive({ effects }: Pick<Plan<object, unknown>, 'effects'>): boolean {
  return effects.some(({ kind }) => DESTRUCTIVE_KINDS.some((one) => one === kind))
}

/** `optionOf` spells an input as the caller's interface does. */
export function refusalText({ text, allowedBy }: Refusal, optionOf: (input: string) => string): string {
  return allowedBy === undefined ? text : `${text} To accept that, add ${optionOf(allowedBy)}.`
}

export function outdatedText({ targets }: Pick<Plan<object, unknown>, 'targets'>): string {
  const [first, second] = targets
  const subject = first === undefined || second !== undefined ? 'The cluster' : `The ${first.type} ${first.name}`
  return `${subject} has changed since the plan was shown. Nothing was changed; review the new plan.`
}
