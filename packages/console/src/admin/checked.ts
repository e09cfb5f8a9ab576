import { throwFirstError } from '@kavka/client'
import type { Outcome } from '@kavka/client'

/** Throws the first error among the outcomes of an admin request. */
export function checked(outcomes: readonly Outcome[]) {
  throwFirstError(outcomes)
  return { ok: true } as const
}
