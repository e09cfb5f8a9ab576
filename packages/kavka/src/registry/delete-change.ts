/** Deletes a subject or one of its versions. */
import { enumerated, numbered } from '@kavka/operations'
import type { Change, Effect, Refusal } from '@kavka/operations'
import { inBatches, path, type RegistryClient, RegistryFailure } from './registry-client.ts'

export interface SchemaDeletion {
  readonly subject: string
  /** A number or `latest`. Default: all versions. */
  readonly version: string | undefined
  readonly permanent: boolean
}

export interface SchemaDeletionEvidence {
  readonly versions: readonly number[]
  /** All versions of the subject that are not soft-deleted. */
  readonly live: readonly number[]
  /** The schema IDs of `versions`. */
  readonly ids: readonly number[]
  /** The IDs of the schemas that reference one of `versions`. */
  readonly referrers: readonly number[]
  readonly unknown: readonly string[]
}

interface SchemaDeletionSteps {
  readonly versions: readonly number[]
  /** A version must be soft-deleted before it is deleted permanently. */
  readonly softDeletes: boolean
}

export const deleteSchemaChange: Change<
  SchemaDeletion,
  SchemaDeletionEvidence,
  SchemaDeletionSteps,
  void,
  RegistryClient
> = {
  async read(registry, { subject, version, permanent }, isShown) {
    const one = version === undefined ? null : await registry.version(subject, version, version !== 'latest')
    const live = await registry.versions(subject)
    const versions = one === null ? await registry.versions(subject, permanent) : [one.version]
    const ids =
      one === null
        ? await inBatches(versions, async (each) => (await registry.version(subject, each, true)).id)
        : [one.id]
    const referrersOf = (each: number) =>
      registry.find<number[]>('GET', path`/subjects/${subject}/versions/${each}/referencedby`)
    try {
      // The registry rejects the deletion of a referenced version, so this only makes the preview complete.
      const found = await inBatches(isShown ? versions.filter((each) => live.includes(each)) : [], referrersOf)
      return { versions, live, ids, referrers: [...new Set(found.flatMap((each) => each ?? []))], unknown: [] }
    } catch (error) {
      if (!(error instanceof RegistryFailure)) throw error
      const unknown = [`Failed to read which schemas reference ${subject}: ${error.message.replace(/^kavka: /, '')}.`]
      return { versions, live, ids, referrers: [], unknown }
    }
  },

  plan(input, evidence) {
    const { subject, version, permanent } = input
    const { versions, live, ids, unknown } = evidence
    const refusals = [...refusalsOf(input, evidence)]
    return {
      summary:
        version === undefined ? `Delete subject ${subject}` : `Delete version ${versions[0]} of subject ${subject}`,
      targets: [{ type: 'subject', name: subject, id: ids.join(',') }],
      effects: refusals.length > 0 ? [] : [...effectsOf(input, evidence)],
      unknown,
      refusals,
      steps: { versions, softDeletes: !permanent || versions.some((each) => live.includes(each)) },
      pinned: version === undefined ? {} : { version: String(versions[0]) },
    }
  },

  async apply(registry, { versions, softDeletes }, { subject, version, permanent }) {
    // `latest` would name another version after the soft delete.
    const target = path`/subjects/${subject}` + (version === undefined ? '' : path`/versions/${versions[0]!}`)
    if (softDeletes) await registry.call('DELETE', target)
    if (permanent) await registry.call('DELETE', `${target}?permanent=true`)
  },
}

function* refusalsOf({ subject, permanent }: SchemaDeletion, evidence: SchemaDeletionEvidence): Iterable<Refusal> {
  const { versions, live, referrers } = evidence
  if (versions.length === 0) {
    const text = `Subject ${subject} does not exist${permanent ? '' : ' or is already soft-deleted'}.`
    yield { code: 'RESOURCE_NOT_FOUND', text }
  } else if (!permanent && !versions.some((each) => live.includes(each))) {
    yield { code: 'RESOURCE_NOT_FOUND', text: `Version ${versions[0]} of ${subject} is already soft-deleted.` }
  }
  if (referrers.length > 0) {
    const text = `Subject ${subject} is referenced by other schemas (${numbered('ID', referrers)}). Delete them first.`
    yield { code: 'POLICY_VIOLATION', text }
  }
}

function* effectsOf({ subject, permanent }: SchemaDeletion, evidence: SchemaDeletionEvidence): Iterable<Effect> {
  const { versions, live, ids } = evidence
  const [what, count] = [`${numbered('version', versions)} of ${subject}`, versions.length]
  const records = `Records with schema ID ${enumerated(ids.map(String))}`
  yield permanent
    ? {
        kind: 'erases',
        text: `Permanently deletes ${what}. ${records} become unreadable, unless another subject has that schema.`,
        count,
      }
    : { kind: 'deletes', text: `Soft-deletes ${what}. ${records} stay readable.`, count }
  const latest = live.findLast((each) => !versions.includes(each))
  if (latest === live.at(-1)) return
  const text =
    latest === undefined
      ? 'No version remains. Producers that do not register their schema fail, and the next schema is not checked for compatibility.'
      : `Version ${latest} becomes the latest version.`
  yield { kind: 'affects', text }
}
