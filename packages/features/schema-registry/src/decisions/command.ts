/** The writes of the registry. Commands and their results are JSON, because nodes forward them to the writer. */
import { success } from '@kavka/kernel'
import type { RegistryResult } from '../schema-registry.ts'
import { rejected } from '../state/errors.ts'
import type { VersionNumber } from '../state/queries.ts'
import type { Change, Config, Mode } from '../state/records.ts'
import type { RegistryState, StoredVersion } from '../state/registry-state.ts'
import type { SchemaContent } from '../state/schema-content.ts'
import { effectiveMode } from '../state/settings.ts'

/** A schema that a client submits for a subject. An empty text stands for the subject's latest schema. */
export interface Submission extends SchemaContent {
  readonly subject: string
  readonly normalize: boolean
  readonly id?: number | undefined
  readonly version?: number | undefined
}

export interface Registered {
  readonly stored: StoredVersion
  /** Compatible changes that alter values. */
  readonly warnings: readonly string[]
}

interface Signatures {
  register: [Submission, Registered]
  deleteVersion: [{ subject: string; version: VersionNumber; permanent: boolean }, number]
  deleteSubject: [{ subject: string; permanent: boolean }, number[]]
  setConfig: [{ subject: string; config: Config }, null]
  deleteConfig: [{ subject: string }, Config]
  setMode: [{ subject: string; mode: Mode; force: boolean }, null]
  deleteMode: [{ subject: string; recursive: boolean }, Mode]
  deleteContext: [{ context: string }, null]
}

export type CommandName = keyof Signatures
export type ArgumentsOf<Name extends CommandName> = Readonly<Signatures[Name][0]>
export type ResultOf<Name extends CommandName> = Signatures[Name][1]

export interface Command<Name extends CommandName = CommandName> {
  readonly name: Name
  readonly arguments: ArgumentsOf<Name>
}

/** The result holds once the changes are committed. */
export type Decision<Name extends CommandName> = RegistryResult<{
  readonly changes: readonly Change[]
  readonly result: ResultOf<Name>
}>

export function checkWritable(state: RegistryState, subject: string): RegistryResult<void> {
  return effectiveMode(state, subject).startsWith('READONLY')
    ? rejected('NOT_PERMITTED', `${subject === '' ? 'The registry' : `Subject ${subject}`} is in read-only mode`)
    : success(undefined)
}
