/** Every change to a cluster takes three steps: read the evidence, compute a pure plan, and apply exactly that plan. */
import { hash } from 'node:crypto'
import type { KafkaClient } from '@kavka/client'
import type { Plan, ShownPlan } from './plan.ts'

/** `Client` is whatever the change reads and writes, such as a schema registry. */
export interface Change<Input, Evidence, Steps, Result, Client = KafkaClient> {
  /** Writes nothing. Without `isShown`, it may omit evidence that serves only the effects. */
  read(client: Client, input: Input, isShown: boolean): Promise<Evidence>
  /** Pure. */
  plan(input: Input, evidence: Evidence): Plan<Input, Steps>
  /** Decides nothing. It takes only secrets, such as a password, from `input`. Rejects with a `ClientError`. */
  apply(client: Client, steps: Steps, input: Input): Promise<Result>
}

export type Applied<Input, Steps, Result> =
  | { readonly kind: 'applied'; readonly plan: ShownPlan<Input, Steps>; readonly result: Result }
  /** `outdated`: the targets or the steps differ from those of the confirmed plan. */
  | { readonly kind: 'refused' | 'outdated'; readonly plan: ShownPlan<Input, Steps> }

export async function planChange<Input, Evidence, Steps, Result, Client>(
  client: Client,
  change: Change<Input, Evidence, Steps, Result, Client>,
  input: Input,
  isShown = true,
): Promise<ShownPlan<Input, Steps>> {
  const plan = change.plan(input, await change.read(client, input, isShown))
  return { id: planId(plan), ...plan }
}

export function planId({ targets, steps }: Pick<Plan<object, unknown>, 'targets' | 'steps'>): string {
  return hash('sha256', JSON.stringify([targets, steps]), 'base64url').slice(0, 22)
}

/**
 * Plans again, because a prompt can stay open for hours. To apply a plan that was shown, pass its ID, and merge its
 * `pinned` into the input. No state is kept between the two calls, so any node can serve the second.
 */
export async function applyChange<Input, Evidence, Steps, Result, Client>(
  client: Client,
  change: Change<Input, Evidence, Steps, Result, Client>,
  input: Input,
  confirmedId?: string,
): Promise<Applied<Input, Steps, Result>> {
  const plan = await planChange(client, change, input, false)
  if (confirmedId !== undefined && confirmedId !== plan.id) return { kind: 'outdated', plan }
  if (plan.refusals.length > 0) return { kind: 'refused', plan }
  return { kind: 'applied', plan, result: await change.apply(client, plan.steps, input) }
}
