/** `kavka schema import`. It writes only what the target lacks, so it can be repeated, also after an interruption. */
import { randomUUID } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import { readPropertiesFile } from '@kavka/client'
import { counted, enumerated } from '@kavka/operations'
import type { Change, Effect, ShownPlan } from '@kavka/operations'
import { contextPrefix } from '@kavka/schemas'
import { endpointsOf } from '../../registry/registry-access.ts'
import {
  inBatches,
  path,
  RegistryClient,
  RegistryFailure,
  type SchemaBody,
  type Version,
} from '../../registry/registry-client.ts'
import {
  type Config,
  configPath,
  type HeldVersion,
  modeOf,
  readContents,
  type RegistryContents,
  versionKey,
} from '../../registry/registry-contents.ts'
import { asUsageError } from '../../session/failures.ts'
import type { RegistryOptions } from '../../session/registry-options.ts'
import { type ChangeOptions, runChange } from '../../session/run-change.ts'
import { UsageError } from '../../usage-error.ts'
import { withRegistry } from './with-registry.ts'

interface ImportOptions extends RegistryOptions, ChangeOptions {
  readonly from: string
  readonly fromConfig?: string
  readonly include?: readonly string[]
}

interface ImportInput {
  readonly origin: RegistryClient
  readonly include: readonly string[]
}

interface ImportEvidence {
  readonly source: RegistryContents
  readonly present: RegistryContents
  readonly conflicts: readonly string[]
  /** The read-only subjects of the source. */
  readonly modes: SubjectModes
}

type SubjectModes = readonly (readonly [subject: string, mode: string])[]

interface ImportSteps {
  readonly subjects: readonly string[]
  /** The number of versions that the target already has. */
  readonly unchanged: number
  readonly additions: readonly HeldVersion[]
  /** Referrers come first, because a referenced version cannot be deleted. */
  readonly deletions: readonly HeldVersion[]
  readonly configs: readonly (readonly [scope: string, config: Config])[]
  readonly modes: SubjectModes
  /** Restored after the import. */
  readonly presentModes: SubjectModes
}

const LISTED_MAX = 20

const importChange: Change<ImportInput, ImportEvidence, ImportSteps, void, RegistryClient> = {
  async read(target, { origin, include }) {
    const source = await readContents(origin, include)
    const present = await readContents(target, source.subjects)
    const conflicts = await conflictsOf(target, source, present)
    return { source, present, conflicts, modes: await readOnlyModes(origin, source) }
  },

  plan({ origin }, evidence) {
    const { conflicts } = evidence
    const steps = stepsOf(evidence)
    const text = listText('Nothing was imported, because the registries conflict', conflicts, ' ', '; ')
    return {
      summary: `Import the schemas of ${origin.url}`,
      targets: [],
      effects: conflicts.length > 0 ? [] : effectsOf(steps),
      unknown: [],
      refusals: conflicts.length > 0 ? [{ code: 'DUPLICATE_RESOURCE', text: `${text}.` }] : [],
      steps,
    }
  },

  async apply(target, steps) {
    const failures = await apply(target, steps)
    const summary = 'kavka: the import is incomplete; run it again after fixing these errors'
    if (failures.length > 0) throw new UsageError(listText(summary, failures, '\n  ', '\n  '))
  },
}

export function importSchemas(options: ImportOptions): Promise<void> {
  return withRegistry(options, async (target) => {
    const origin = await openSource(options)
    const input = { origin, include: options.include ?? [] }
    const result = await runChange(target, options, importChange, input, (_, { steps }) => {
      const counts = countsOf(steps)
      return {
        json: { dryRun: false, ...counts },
        text: `Imported from ${origin.url} to ${target.url}:
  subjects in the source:    ${counts.subjects}
  versions imported:         ${counts.imported}
  versions already present:  ${counts.unchanged}
  versions soft-deleted:     ${counts.softDeleted}
  configs changed:           ${counts.configs}
  modes changed:             ${counts.modes}\n`,
      }
    })
    if (options.dryRun !== true) return result
    const plan = result.json as ShownPlan<ImportInput, ImportSteps>
    return { ...result, json: { dryRun: true, ...countsOf(plan.steps), ...plan } }
  })
}

function countsOf({ subjects, additions, unchanged, deletions, configs, modes }: ImportSteps) {
  const changes = { softDeleted: deletions.length, configs: configs.length, modes: modes.length }
  return { subjects: subjects.length, imported: additions.length, unchanged, ...changes }
}

function effectsOf({ additions, deletions, configs, modes }: ImportSteps): readonly Effect[] {
  const effect = (kind: Effect['kind'], verb: string, noun: string, names: readonly string[]): Effect[] =>
    names.length === 0
      ? []
      : [{ kind, text: `${verb} ${counted(names.length, noun)}: ${enumerated(names)}.`, count: names.length }]
  const [added, deleted] = [additions.map(versionKey), deletions.map(versionKey)]
  const isLive = new Set(deleted).difference(new Set(added))
  const imported = deleted.filter((key) => !isLive.has(key))
  const scopes = configs.map(([scope]) => scope || 'the global config')
  const modeTexts = modes.map(([subject, mode]) => `${subject} to ${mode}`)
  return [
    ...effect('creates', 'Imports', 'version', added),
    ...effect('affects', 'Soft-deletes, as in the source,', 'imported version', imported),
    ...effect('deletes', 'Soft-deletes, as in the source,', 'existing version', [...isLive]),
    ...effect('changes', 'Changes', 'config', scopes),
    ...effect('changes', 'Sets', 'subject mode', modeTexts),
  ]
}

/** The source gets only its own properties, never the credentials of this cluster. */
async function openSource({ from, fromConfig }: ImportOptions): Promise<RegistryClient> {
  try {
    const properties = fromConfig === undefined ? {} : readPropertiesFile(fromConfig)
    return new RegistryClient(await endpointsOf(from, properties), '--from-config')
  } catch (error) {
    throw asUsageError(error)
  }
}

function listText(summary: string, items: readonly string[], indent: string, separator: string): string {
  const more = items.length > LISTED_MAX ? [`and ${items.length - LISTED_MAX} more`] : []
  return `${summary}:${indent}${[...items.slice(0, LISTED_MAX), ...more].join(separator)}`
}

function contentOf({ schemaType = 'AVRO', schema, references, metadata, ruleSet }: SchemaBody): SchemaBody {
  return {
    schemaType,
    schema,
    references: references ?? [],
    metadata: metadata ?? undefined,
    ruleSet: ruleSet ?? undefined,
  }
}

async function conflictsOf(
  target: RegistryClient,
  source: RegistryContents,
  present: RegistryContents,
): Promise<string[]> {
  const idKey = ({ subject, id }: Version): string => `${contextPrefix(subject)}${id}`
  const owners = new Map([...present.versions.values()].map((each) => [idKey(each), each]))
  /** The texts can differ in form, which only the registry can judge. */
  const isSame = async (held: Version, owner: Version): Promise<boolean> => {
    if (isDeepStrictEqual(contentOf(held), contentOf(owner))) return true
    const lookUp = path`/subjects/${owner.subject}?deleted=true&normalize=true`
    const found = await target.find<Version>('POST', lookUp, contentOf(held)).catch((error: unknown) => {
      // The schema's references are not in the target, so it cannot be the one that is there.
      if (error instanceof RegistryFailure && error.status === 422) return null
      throw error
    })
    return found?.id === held.id
  }
  const found = await inBatches([...source.versions], async ([key, held]) => {
    const [twin, owner] = [present.versions.get(key), owners.get(idKey(held))]
    if (twin !== undefined && twin.id !== held.id)
      return [`${key} has ID ${held.id} in the source, but ID ${twin.id} in the target`]
    if (owner === undefined || (await isSame(held, twin ?? owner))) return []
    return [`ID ${held.id} of ${key} belongs to another schema in the target, in ${versionKey(owner)}`]
  })
  return found.flat()
}

/**
 * The source as a whole is read-only during a migration, which must not carry over. Some registries report that mode
 * for every subject, even for one that does not exist.
 */
async function readOnlyModes(origin: RegistryClient, source: RegistryContents): Promise<[string, string][]> {
  const modes = [...source.modes].filter(([, mode]) => mode.startsWith('READONLY'))
  const contexts = [...new Set(modes.map(([subject]) => contextPrefix(subject)))]
  const inherited = new Map(
    await inBatches(contexts, async (prefix) => {
      const mode = await modeOf(origin, prefix + randomUUID()).catch((error: unknown) => {
        if (error instanceof RegistryFailure && error.status === 403) return null
        throw error
      })
      return [prefix, mode] as const
    }),
  )
  return modes.filter(([subject, mode]) => mode !== inherited.get(contextPrefix(subject)))
}

function stepsOf({ source, present, modes }: ImportEvidence): ImportSteps {
  const versions = [...source.versions.values()]
  const differs = ([scope, config]: readonly [string, Config]): boolean =>
    Object.entries(config).some(
      ([key, value]) => value !== null && !isDeepStrictEqual(value, present.configs.get(scope)?.[key]),
    )
  return {
    subjects: source.subjects,
    unchanged: versions.filter((each) => present.versions.has(versionKey(each))).length,
    additions: versions.filter((each) => !present.versions.has(versionKey(each))),
    deletions: versions
      .filter((each) => each.isDeleted && !present.versions.get(versionKey(each))?.isDeleted)
      .toReversed(),
    configs: [...source.configs].filter(differs),
    modes: modes.filter(([subject, mode]) => present.modes.get(subject) !== mode),
    presentModes: [...present.modes],
  }
}

/** Returns the failures. Only the subjects that change are put in IMPORT mode, so the others stay writable. */
async function apply(target: RegistryClient, plan: ImportSteps): Promise<string[]> {
  const [modes, presentModes] = [new Map(plan.modes), new Map(plan.presentModes)]
  const changed = new Set([...plan.additions, ...plan.deletions].map(({ subject }) => subject))
  // A read-only subject also rejects changes to its config.
  for (const [scope] of plan.configs) if (presentModes.has(scope)) changed.add(scope)
  const incomplete = new Set<string>()
  const failures: string[] = []
  const attempt = async (what: string, ...request: Parameters<RegistryClient['call']>): Promise<boolean> => {
    try {
      await target.call(...request)
      return true
    } catch (error) {
      if (!(error instanceof RegistryFailure) || error.status >= 500) throw error
      failures.push(`${what}: ${error.message.replace(/^kavka: /, '')}`)
      return false
    }
  }
  try {
    for (const subject of changed) await target.call('PUT', path`/mode/${subject}?force=true`, { mode: 'IMPORT' })
    for (const held of plan.additions) {
      const { subject, id, version } = held
      const body = { ...contentOf(held), id, version }
      if (!(await attempt(versionKey(held), 'POST', path`/subjects/${subject}/versions`, body))) incomplete.add(subject)
    }
    for (const held of plan.deletions) {
      const route = path`/subjects/${held.subject}/versions/${held.version}`
      if (!(await attempt(`deleting ${versionKey(held)}`, 'DELETE', route))) incomplete.add(held.subject)
    }
    // Config comes last, because `normalize` and `alias` would change what the requests above store.
    for (const [scope, { compatibilityLevel, ...rest }] of plan.configs) {
      if (incomplete.has(scope)) continue
      await attempt(`the config of ${scope || 'the registry'}`, 'PUT', configPath(scope), {
        ...rest,
        compatibility: compatibilityLevel,
      })
    }
  } finally {
    for (const subject of plan.subjects) {
      const before = presentModes.get(subject)
      // A subject that is already in IMPORT mode was left so by an interrupted import.
      if (before !== 'IMPORT' && !changed.has(subject) && !modes.has(subject)) continue
      const mode = modes.get(subject) ?? (before === 'IMPORT' ? undefined : before)
      if (mode === undefined) await target.find('DELETE', path`/mode/${subject}`)
      else await target.call('PUT', path`/mode/${subject}`, { mode })
    }
  }
  return failures
}
