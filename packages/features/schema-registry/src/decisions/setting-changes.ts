/** Changes to the config and the mode of a subject or a context. */
import { success } from '@kavka/kernel'
import { ruleSetProblem } from '../state/data-contract.ts'
import { rejected, subjectNotFound } from '../state/errors.ts'
import type { Contents } from '../state/queries.ts'
import type { Change } from '../state/records.ts'
import { effectiveConfig, effectiveMode } from '../state/settings.ts'
import { checkName, contextOf, GLOBAL_CONTEXT, splitSubject } from '../state/subject-name.ts'
import { checkWritable } from './command.ts'
import type { ArgumentsOf, Decision } from './command.ts'

/** Fields that the request omits keep their values. */
export function setConfig({ state }: Contents, { subject, config }: ArgumentsOf<'setConfig'>): Decision<'setConfig'> {
  const named = checkName(subject, 'subject-or-context', state.versions(subject).length > 0)
  if (!named.ok) return named
  const writable = checkWritable(state, subject)
  if (!writable.ok) return writable
  const problem = ruleSetProblem(config.defaultRuleSet) ?? ruleSetProblem(config.overrideRuleSet)
  if (problem !== null) return rejected('INVALID_RULES', problem)
  const given = Object.entries(config).filter(([, value]) => value !== undefined)
  const value = { ...state.configs.get(subject), ...Object.fromEntries(given) }
  return success({ changes: [{ type: 'CONFIG', subject, value }], result: null })
}

export function deleteConfig({ state }: Contents, { subject }: ArgumentsOf<'deleteConfig'>): Decision<'deleteConfig'> {
  const writable = checkWritable(state, subject)
  if (!writable.ok) return writable
  const isSet = state.configs.has(subject)
  if (!isSet && subject !== '') return subjectNotFound(subject)
  return success({
    changes: isSet ? [{ type: 'CONFIG', subject, value: null }] : [],
    result: effectiveConfig(state, subject),
  })
}

export function setMode({ state }: Contents, { subject, mode, force }: ArgumentsOf<'setMode'>): Decision<'setMode'> {
  const named = checkName(subject, 'subject-or-context', mode === 'IMPORT' || state.versions(subject).length > 0)
  if (!named.ok) return named
  if (mode === 'IMPORT' && !force && effectiveMode(state, subject) !== 'IMPORT') {
    if (state.subjects().some((other) => covers(subject, other) && state.liveVersions(other).length > 0))
      return rejected(
        'NOT_PERMITTED',
        'Cannot import since found existing subjects. Set force=true to import beside them',
      )
  }
  const changes: Change[] = state.modes.get(subject) === mode ? [] : [{ type: 'MODE', subject, value: mode }]
  return success({ changes, result: null })
}

export function deleteMode(
  { state }: Contents,
  { subject, recursive }: ArgumentsOf<'deleteMode'>,
): Decision<'deleteMode'> {
  const scopes = [...state.modes.keys()].filter((other) => other === subject || (recursive && covers(subject, other)))
  if (scopes.length === 0 && subject !== '') return subjectNotFound(subject)
  const changes = scopes.map((scope): Change => ({ type: 'MODE', subject: scope, value: null }))
  return success({ changes, result: state.modes.get(subject) ?? effectiveMode(state, subject) })
}

function covers(scope: string, subject: string): boolean {
  const { context, name } = splitSubject(scope)
  return name === '' ? context === GLOBAL_CONTEXT || context === contextOf(subject) : scope === subject
}
