/** Serves a change of `@kavka/operations`. */
import { BrokerError } from '@kavka/client'
import { HttpError, route } from '@kavka/http'
import type { Route, RouteContext, RouteDeclaration } from '@kavka/http'
import { applyChange, isDestructive, outdatedText, planChange, refusalText } from '@kavka/operations'
import type { Change } from '@kavka/operations'
import { ErrorCode } from '@kavka/protocol'
import * as z from 'zod'
import { confirmedPlan, plan } from '../contracts/plans.ts'

interface ChangeRoute<Params, Query, Body, Response, Input, Evidence, Steps, Result> extends RouteDeclaration<
  Params,
  Query,
  Body
> {
  readonly response: z.ZodType<Response>
  readonly status?: number
  readonly change: Change<Input, Evidence, Steps, Result>
  /** The fields that a plan pins must pass from the body to the input unchanged. */
  readonly inputOf: (context: RouteContext<Params, Query, Body>) => NoInfer<Input>
  readonly responseOf: (result: Result) => NoInfer<Response>
}

/**
 * Returns the route and its dry run. The dry run has a path of its own, because a node that ignored a query parameter
 * would apply the change.
 */
export function changeRoutes<Params, Query, Body, Response, Input, Evidence, Steps, Result>(
  declared: ChangeRoute<Params, Query, Body, Response, Input, Evidence, Steps, Result>,
): readonly Route[] {
  const { change, inputOf, responseOf, ...contract } = declared
  const query: z.ZodType =
    contract.query instanceof z.ZodObject ? contract.query.safeExtend(confirmedPlan.shape) : confirmedPlan
  return [
    route({
      ...contract,
      query: query as z.ZodType<Query & z.infer<typeof confirmedPlan>>,
      handle: async (context) => {
        const applied = await applyChange(context.kafka, change, inputOf(context), context.query.plan)
        if (applied.kind === 'applied') return responseOf(applied.result)
        if (applied.kind === 'outdated') throw new HttpError(409, 'PLAN_OUTDATED', outdatedText(applied.plan))
        const { refusals } = applied.plan
        const texts = refusals.map((refusal) => refusalText(refusal, (field) => `"${field}": true`))
        throw new BrokerError(ErrorCode[refusals[0]!.code], texts.join(' '))
      },
    }),
    route({
      ...contract,
      path: `${contract.path}/dry-run`,
      summary: `${contract.summary}: plan only`,
      writes: false,
      status: 200,
      response: plan,
      handle: async (context) => {
        const shown = await planChange(context.kafka, change, inputOf(context))
        return { ...shown, isDestructive: isDestructive(shown) }
      },
    }),
  ]
}
