import type { Steps } from '@kavka/schemas'
import { rejected } from '../state/errors.ts'
import { mebibytes } from '../state/memory-use.ts'
import { stepsOf } from '../state/queries.ts'
import type { Contents } from '../state/queries.ts'
import type { ArgumentsOf, Command, CommandName, Decision } from './command.ts'
import { deleteContext, deleteSubject, deleteVersion } from './deletions.ts'
import { register } from './registration.ts'
import { deleteConfig, deleteMode, setConfig, setMode } from './setting-changes.ts'

const DECISIONS: {
  [Name in CommandName]: (contents: Contents, given: ArgumentsOf<Name>) => Decision<Name> | Steps<Decision<Name>>
} = { register, deleteVersion, deleteSubject, setConfig, deleteConfig, setMode, deleteMode, deleteContext }

/** Settings can still change in a registry that accepts no more schemas. */
const SETTINGS_HEADROOM = 9 / 8

/** Evaluates a command against the contents without changing them. */
export function* decide<Name extends CommandName>(contents: Contents, command: Command<Name>): Steps<Decision<Name>> {
  const decision: Decision<Name> = yield* stepsOf(DECISIONS[command.name](contents, command.arguments))
  if (!decision.ok) return decision
  const { state, bytesMax } = contents
  const growth = decision.value.changes.reduce((sum, change) => sum + state.growthOf(change), 0)
  if (growth <= 0 || bytesMax === undefined) return decision
  if (state.bytes + growth <= bytesMax(command.name === 'register' ? 1 : SETTINGS_HEADROOM)) return decision
  return rejected(
    'NOT_PERMITTED',
    `The schema registry is full: its contents use ${mebibytes(state.bytes)}, and the limit is ${mebibytes(bytesMax())}. Groups and topics share this memory. Permanently delete unused subjects, or increase the heap of the brokers`,
  )
}

/** A newer node may forward a command that this one does not know. */
export function isCommand({ name }: Command): boolean {
  return Object.hasOwn(DECISIONS, name)
}
