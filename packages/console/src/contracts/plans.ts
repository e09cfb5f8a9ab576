/** The response of every route that ends in `/dry-run`. */
import { EFFECT_KINDS } from '@kavka/operations'
import * as z from 'zod'

export const plan = z.object({
  id: z.string().describe('Send it as the query parameter plan to apply exactly this plan'),
  summary: z.string(),
  targets: z.array(z.object({ type: z.string(), name: z.string(), id: z.string() })).readonly(),
  effects: z.array(z.object({ kind: z.enum(EFFECT_KINDS), text: z.string(), count: z.number().optional() })).readonly(),
  isDestructive: z.boolean(),
  unknown: z.array(z.string()).readonly().describe('The evidence that could not be read'),
  refusals: z.array(z.object({ code: z.string(), text: z.string(), allowedBy: z.string().optional() })).readonly(),
  steps: z.unknown(),
  pinned: z.unknown().optional().describe('The fields to replace in the body when you apply this plan'),
})
export const confirmedPlan = z.object({
  plan: z.string().max(64).optional().describe('The ID from a dry run. If the plan has changed, the status is 409'),
})

export type Plan = z.infer<typeof plan>
