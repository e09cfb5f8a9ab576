/** Finds out whether a registry would accept schema files, without writing to it. */
import type { Finding, Schema } from '@kavka/schemas'
import type { RegisteredSchemas } from './registered-schemas.ts'
import { path, type RegistryClient, type SchemaBody, type Version } from './registry-client.ts'
import { bodyOf, type SchemaFile } from './schema-files.ts'

export interface Verdict {
  readonly subject: string
  readonly file: string
  readonly status: 'registered' | 'compatible' | 'incompatible'
  /** Null unless the file is already registered. */
  readonly version: number | null
  readonly problems: readonly string[]
  readonly warnings: readonly string[]
}

export type Messages = Pick<Verdict, 'problems' | 'warnings'>

interface Config {
  readonly compatibilityLevel?: string
  readonly compatibilityPolicy?: string
}

const WARNING = 'Warning: '

/** `files` are in dependency order. `level` replaces the compatibility level of the last file's subject. */
export async function verdictsOf(
  schemas: RegisteredSchemas,
  files: readonly SchemaFile[],
  normalize: boolean,
  level?: string,
): Promise<Verdict[]> {
  const registered = new Map<SchemaFile, Version>()
  const verdicts: Verdict[] = []
  for (const each of files) {
    const { subject, file } = each
    const body = bodyOf(each, registered)
    const existing =
      body && (await schemas.registry.find<Version>('POST', path`/subjects/${subject}?normalize=${normalize}`, body))
    if (existing !== null) {
      registered.set(each, existing)
      verdicts.push({ subject, file, status: 'registered', version: existing.version, problems: [], warnings: [] })
      continue
    }
    const ownLevel = each === files.at(-1) ? level : undefined
    const messages =
      body === null || ownLevel !== undefined
        ? await checkHere(schemas, each, ownLevel)
        : await checkInRegistry(schemas, subject, body, normalize)
    verdicts.push({
      subject,
      file,
      status: messages.problems.length > 0 ? 'incompatible' : 'compatible',
      version: null,
      ...messages,
    })
  }
  return verdicts
}

async function checkInRegistry(
  { registry }: RegisteredSchemas,
  subject: string,
  body: SchemaBody,
  normalize: boolean,
): Promise<Messages> {
  const target = path`/compatibility/subjects/${subject}/versions?verbose=true&normalize=${normalize}`
  const response = await registry.find<{ is_compatible: boolean; messages?: string[] }>('POST', target, body)
  const messages = response?.messages ?? []
  const warnings = messages.filter((each) => each.startsWith(WARNING)).map((each) => each.slice(WARNING.length))
  const reasons = messages.filter((each) => !each.startsWith(WARNING))
  if (response === null || response.is_compatible) return { problems: [], warnings }
  return { problems: reasons.length > 0 ? reasons : ['The registry gave no reason.'], warnings }
}

/** The subject's own config, or else the one that it inherits. */
export async function effectiveConfig(registry: RegistryClient, subject: string): Promise<Config> {
  return (
    (await registry.find<Config>('GET', path`/config/${subject}?defaultToGlobal=true`)) ??
    (await registry.call<Config>('GET', '/config'))
  )
}

/** The registry cannot check a file whose imports it does not have yet, or a level that is not set yet. */
async function checkHere(
  schemas: RegisteredSchemas,
  { subject, schema }: SchemaFile,
  newLevel?: string,
): Promise<Messages> {
  const { registry } = schemas
  const versions = await registry.versions(subject)
  if (versions.length === 0) return { problems: [], warnings: [] }
  const config = await effectiveConfig(registry, subject)
  const level = newLevel ?? config.compatibilityLevel ?? 'BACKWARD'
  const isLenient = config.compatibilityPolicy === 'LENIENT'
  const found: Messages[] = []
  for (const version of level === 'NONE' ? [] : level.endsWith('_TRANSITIVE') ? versions : versions.slice(-1)) {
    const old = { name: `version ${version}`, schema: await schemas.referenced({ subject, version }, '') }
    const now = { name: 'the new schema', schema }
    if (!level.startsWith('FORWARD')) found.push(compare(now, old, isLenient))
    if (!level.startsWith('BACKWARD')) found.push(compare(old, now, isLenient))
  }
  return { problems: found.flatMap(({ problems }) => problems), warnings: found.flatMap(({ warnings }) => warnings) }
}

export interface NamedSchema {
  readonly name: string
  readonly schema: Schema
}

export function compare(reader: NamedSchema, writer: NamedSchema, isLenient = false): Messages {
  if (reader.schema.type !== writer.schema.type) {
    return { problems: [`The schema types differ: ${reader.schema.type} and ${writer.schema.type}.`], warnings: [] }
  }
  const { incompatibilities, warnings } = reader.schema.checkReads(writer.schema, { isLenient })
  const explain = ({ rule, path: where, message, remedy }: Finding): string =>
    `${rule} at ${where} (reader: ${reader.name}, writer: ${writer.name}): ${message} ${remedy}`
  return { problems: incompatibilities.map(explain), warnings: warnings.map(explain) }
}

export function messageLines({ problems, warnings }: Messages): string {
  return [...problems, ...warnings.map((each) => WARNING + each)].map((each) => `  ${each}\n`).join('')
}

export function verdictText(verdict: Verdict): string {
  const { subject, file, status, version } = verdict
  const outcome = status === 'registered' ? `already registered as version ${version} of` : `${status} with`
  return `${file} is ${outcome} ${subject}.\n${messageLines(verdict)}`
}
