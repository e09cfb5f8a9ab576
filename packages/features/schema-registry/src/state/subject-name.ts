/** Subject names. Outside the default context, a name is `:.context:name`, and `:.context:` is the context. */
import { success } from '@kavka/kernel'
import type { RegistryResult } from '../schema-registry.ts'
import { rejected } from './errors.ts'

export const DEFAULT_CONTEXT = '.'
/** Its settings apply to all contexts. It holds no subjects. */
export const GLOBAL_CONTEXT = '.__GLOBAL'
const SUBJECT_LENGTH_MAX = 1_024
const ALL_CONTEXTS = ':*:'

export function splitSubject(subject: string): { readonly context: string; readonly name: string } {
  if (!subject.startsWith(':.')) return { context: DEFAULT_CONTEXT, name: subject }
  const end = subject.indexOf(':', 1)
  return end < 0
    ? { context: subject.slice(1), name: '' }
    : { context: subject.slice(1, end), name: subject.slice(end + 1) }
}

export function contextOf(subject: string): string {
  return splitSubject(subject).context
}

/** The stored form of a name. A name without a context belongs to `defaultContext`. */
export function qualified(subject: string, defaultContext = DEFAULT_CONTEXT): string {
  const { context, name } = subject.startsWith(':.')
    ? splitSubject(subject)
    : { context: defaultContext, name: subject }
  return context === DEFAULT_CONTEXT ? name : `:${context}:${name}`
}

/** Accepts `name`, `.name` and `:.name:`. */
export function contextNamed(text: string): string {
  const name = text.replace(/^:/, '').replace(/:$/, '')
  return name.startsWith('.') ? name : `.${name}`
}

/** A prefix selects subjects of one context, unless it starts with `:*:`. */
export function prefixMatcher(prefix = ALL_CONTEXTS): (subject: string) => boolean {
  if (prefix.startsWith(ALL_CONTEXTS))
    return (subject) => splitSubject(subject).name.startsWith(prefix.slice(ALL_CONTEXTS.length))
  const wanted = splitSubject(prefix)
  return (subject) => {
    const { context, name } = splitSubject(subject)
    return context === wanted.context && name.startsWith(wanted.name)
  }
}

/** Checks the name of a subject or context that is about to be stored. Other registries do not limit its length. */
export function checkName(
  subject: string,
  kind: 'subject' | 'subject-or-context',
  anyLength = false,
): RegistryResult<void> {
  const { context, name } = splitSubject(subject)
  const invalid = (reason: string): RegistryResult<never> =>
    rejected('INVALID_SUBJECT', `The specified subject '${subject.slice(0, 200)}' is not valid: ${reason}`)
  if (subject.length > SUBJECT_LENGTH_MAX && !anyLength)
    return invalid(`it is longer than ${SUBJECT_LENGTH_MAX} characters`)
  if (/[\p{Cc}\p{Cs}]/u.test(subject)) return invalid('it contains a control character')
  if (name === '' && kind === 'subject') return invalid('the name is empty')
  if (name === '__GLOBAL' || name === '__EMPTY' || name.startsWith(ALL_CONTEXTS) || name.startsWith(':.'))
    return invalid('the name is reserved')
  if (context === GLOBAL_CONTEXT && name !== '') return invalid(`context ${GLOBAL_CONTEXT} holds only settings`)
  return success(undefined)
}
