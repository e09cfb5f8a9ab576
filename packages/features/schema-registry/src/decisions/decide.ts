import type { Steps } from '@kavka/schemas'
import { stepsOf } from '../state/queries.ts'
import type { Contents } from '../state/queries.ts'
import type { ArgumentsOf, Command, CommandName, Decision } from './command.ts'
import { deleteContext, deleteSubject, deleteVersion } from './deletions.ts'
import { register } from './registration.ts'
import { deleteConfig, deleteMode, setConfig, setMode } from './setting-changes.ts'

const DECISIONS: {
  [Name in CommandName]: (contents: Contents, given: ArgumentsOf<Name>) => Decision<Name> | Steps<Decision<Name>>
} = { register, deleteVersion, deleteSubject, setConfig, deleteConfig, setMode, deleteMode, deleteContext }

/** Evaluates a command against the contents without changing them. */
export function decide<Name extends CommandName>(contents: Contents, command: Command<Name>): Steps<Decision<Name>> {
  return stepsOf(DECISIONS[command.name](contents, command.arguments))
}

/** A newer node may forward a command that this one does not know. */
export function isCommand({ name }: Command): boolean {
  return Object.hasOwn(DECISIONS, name)
}
