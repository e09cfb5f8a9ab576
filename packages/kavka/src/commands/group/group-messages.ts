/** What the commands on groups and transactions write to standard error. */
import { visibleLine } from '@kavka/kernel'
import { numbered } from '@kavka/operations'
import type { PartialList, ShownPlan } from '@kavka/operations'
import { willPrompt } from '../../output/confirm.ts'
import type { ConfirmOptions } from '../../output/confirm.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { asUsageError, isGroupDenial } from '../../session/failures.ts'

/** A denial does not name its group. */
export function failureOfGroup(group: string): (error: unknown) => never {
  return (error) => {
    throw isGroupDenial(error) ? asUsageError(error, group) : error
  }
}

/** A script has not seen the plan, so it gets the consequences for the application as warnings. */
export function warnOfEffects({ effects }: Pick<ShownPlan, 'effects'>, options: ConfirmOptions): void {
  if (willPrompt(options)) return
  for (const { kind, text } of effects) if (kind === 'affects') process.stderr.write(`Warning: ${visibleLine(text)}\n`)
}

/** Returns whether the list is partial. A broker that fails to respond also sets the exit code 1. */
export function warnIfPartial(list: PartialList<unknown>, what: string, options: ClientOptions): boolean {
  if (list.unavailableBrokers.length === 0) return false
  const brokers = numbered('broker', list.unavailableBrokers)
  process.stderr.write(
    `Warning: ${what} may be missing, because ${brokers} did not answer. Run kavka cluster health.\n`,
  )
  if (list.hasTimedOut && options.embedding === undefined && options.watch !== true) process.exitCode = 1
  return true
}
