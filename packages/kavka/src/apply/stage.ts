import { planChange } from '@kavka/operations'
import type { Change, Plan } from '@kavka/operations'

/** One planned change of a run. The stages of a run are applied in order. */
export interface Stage {
  readonly plan: Omit<Plan<object, unknown>, 'pinned'>
  readonly apply: () => Promise<unknown>
}

export async function stageOf<Input, Evidence, Steps, Result, Client>(
  client: Client,
  change: Change<Input, Evidence, Steps, Result, Client>,
  input: Input,
): Promise<Stage & { readonly plan: { readonly steps: Steps } }> {
  const plan = await planChange(client, change, input)
  return { plan, apply: () => change.apply(client, plan.steps, input) }
}

/** A stage that only adds refusals or notes to the plan. */
export function remark(parts: Partial<Pick<Stage['plan'], 'effects' | 'unknown' | 'refusals'>>): Stage {
  const plan = { summary: '', targets: [], effects: [], unknown: [], refusals: [], steps: null, ...parts }
  return { plan, apply: () => Promise.resolve() }
}
