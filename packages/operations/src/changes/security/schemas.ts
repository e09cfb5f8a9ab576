/** Plans a schema registration. The command reads the evidence over HTTP, and the console from its node's registry. */
import { hash } from 'node:crypto'
import type { Effect, Plan, Refusal } from '../plan.ts'

export const COMPATIBILITY_LEVELS: readonly string[] = [
  'NONE',
  ...['BACKWARD', 'FORWARD', 'FULL'].flatMap((level) => [level, `${level}_TRANSITIVE`]),
]

export interface CheckedSchema {
  readonly subject: string
  /** The file that has the schema, if any. */
  readonly file?: string
  readonly text: string
  /** Null for a new subject, or if the principal may not read it. */
  readonly latestVersion: number | null
  /** The version that already has this schema. */
  readonly version: number | null
  readonly problems: readonly string[]
  readonly warnings: readonly string[]
}

export interface RegistrationEvidence {
  /** Imported schemas come before those that import them. */
  readonly schemas: readonly CheckedSchema[]
  /** Null if the subject keeps its compatibility level. */
  readonly compatibility: { readonly from: string; readonly to: string } | null
  readonly unknown: readonly string[]
}

export interface RegistrationSteps {
  /** The level to set before the registration. */
  readonly compatibility: string | null
  readonly schemas: readonly { readonly subject: string; readonly sha256: string }[]
}

export function planRegistration(
  { subject }: { readonly subject: string },
  { schemas, compatibility, unknown }: RegistrationEvidence,
): Plan<object, RegistrationSteps> {
  const refusals = schemas.flatMap((schema): Refusal[] => {
    if (schema.problems.length === 0) return []
    const text = `${schema.file ?? 'The schema'} is incompatible with ${schema.subject}. ${schema.problems.join(' ')}`
    return [{ code: 'POLICY_VIOLATION', text }]
  })
  if (compatibility !== null && !COMPATIBILITY_LEVELS.includes(compatibility.to)) {
    const text = `Invalid compatibility level '${compatibility.to}': expected ${COMPATIBILITY_LEVELS.join(', ')}.`
    refusals.push({ code: 'INVALID_CONFIG', text })
  }
  const isNew = ({ latestVersion }: CheckedSchema): boolean => latestVersion === null && unknown.length === 0
  const isNewSubject = schemas.some((one) => one.subject === subject && isNew(one))
  const levelEffects = compatibility === null ? [] : [compatibilityEffect(subject, compatibility, isNewSubject)]
  return {
    summary:
      schemas.length === 0 ? `Set the compatibility of subject ${subject}` : `Register a schema in subject ${subject}`,
    targets: schemas.map((one) => ({ type: 'subject', name: one.subject, id: String(one.latestVersion ?? '') })),
    effects:
      refusals.length > 0 ? [] : [...levelEffects, ...schemas.flatMap((one) => registrationEffects(one, isNew(one)))],
    unknown,
    refusals,
    steps: {
      compatibility: compatibility?.to ?? null,
      schemas: schemas.map((one) => ({ subject: one.subject, sha256: hash('sha256', one.text) })),
    },
  }
}

function compatibilityEffect(
  subject: string,
  { from, to }: NonNullable<RegistrationEvidence['compatibility']>,
  isNew: boolean,
): Effect {
  if (isNew) return { kind: 'creates', text: `Sets the compatibility of subject ${subject} to ${to}.` }
  const drops = (direction: string): boolean =>
    [direction, 'FULL'].some((one) => from.startsWith(one)) && ![direction, 'FULL'].some((one) => to.startsWith(one))
  const risks = [
    drops('BACKWARD') ? ' A new version may be unable to read existing records.' : '',
    drops('FORWARD') ? ' Existing consumers may be unable to read records of a new version.' : '',
    from.endsWith('_TRANSITIVE') && !/_TRANSITIVE$|^NONE$/.test(to) ? ' Only the latest version is checked.' : '',
  ]
  return {
    kind: 'changes',
    text: `Changes the compatibility of subject ${subject} from ${from} to ${to}.${risks.join('')}`,
  }
}

function registrationEffects(
  { subject, file, latestVersion, version, warnings }: CheckedSchema,
  isNew: boolean,
): readonly Effect[] {
  if (version !== null) return []
  const place =
    latestVersion === null ? `in subject ${subject}` : `after version ${latestVersion} of subject ${subject}`
  const role = isNew ? `the first version of subject ${subject}` : `a new version ${place}`
  return [
    { kind: 'creates', text: `Registers ${file ?? 'the schema'} as ${role}.` },
    ...warnings.map((warning): Effect => ({ kind: 'affects', text: `Warning: ${warning}` })),
  ]
}
