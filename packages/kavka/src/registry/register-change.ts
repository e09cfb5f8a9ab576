/** Registers a schema file with its imports, and sets the compatibility level of its subject. */
import { planRegistration } from '@kavka/operations'
import type { Change, RegistrationEvidence, RegistrationSteps } from '@kavka/operations'
import type { SchemaType } from '@kavka/schemas'
import { RegisteredSchemas } from './registered-schemas.ts'
import { inBatches, path, type RegistryClient, type Version } from './registry-client.ts'
import { bodyOf, type FileOptions, loadSchemaFiles, type SchemaFile } from './schema-files.ts'
import { effectiveConfig, verdictsOf } from './verdicts.ts'

export interface SchemaRegistration {
  readonly subject: string
  /** In dependency order. Empty if only the compatibility level is set. */
  readonly files: readonly SchemaFile[]
  readonly compatibility: string | undefined
  readonly normalize: boolean
}

export interface RegisteredFile {
  readonly subject: string
  readonly version: number
  readonly id: number
  readonly type: SchemaType
}

/** Returns the input of `registerSchemaChange`. Throws InvalidSchemaFile. */
export async function loadRegistration(
  registry: RegistryClient,
  subject: string,
  file: string | null,
  options: FileOptions & { readonly compatibility?: string | undefined } = {},
): Promise<SchemaRegistration> {
  const files = file === null ? [] : await loadSchemaFiles(new RegisteredSchemas(registry), subject, file, options)
  return { subject, files, compatibility: options.compatibility?.toUpperCase(), normalize: options.normalize === true }
}

/** Checks all files first, so that an incompatible schema does not leave new versions of its imports behind. */
export const registerSchemaChange: Change<
  SchemaRegistration,
  RegistrationEvidence,
  RegistrationSteps & { readonly checks: RegistrationChecks },
  readonly RegisteredFile[],
  RegistryClient
> = {
  async read(registry, { subject, files, compatibility: to, normalize }) {
    const from =
      to === undefined ? undefined : ((await effectiveConfig(registry, subject)).compatibilityLevel ?? 'BACKWARD')
    const compatibility = to === undefined || from === undefined || from === to ? null : { from, to }
    const verdicts = await verdictsOf(new RegisteredSchemas(registry), files, normalize, compatibility?.to)
    const versions = await inBatches(files, (file) => registry.versions(file.subject))
    const schemas = verdicts.map((verdict, index) => ({
      ...verdict,
      text: files[index]!.body.schema,
      latestVersion: versions[index]!.at(-1) ?? null,
    }))
    return { schemas, compatibility, unknown: [] }
  },

  plan(input, evidence) {
    const plan = planRegistration(input, evidence)
    const checks = evidence.schemas.map(({ version, warnings }) => ({ version, warnings }))
    return { ...plan, steps: { ...plan.steps, checks } }
  },

  async apply(registry, { compatibility, checks }, { subject: root, files, normalize }) {
    if (compatibility !== null) await registry.call('PUT', path`/config/${root}`, { compatibility })
    const registered = new Map<SchemaFile, Version>()
    for (const [index, file] of files.entries()) {
      const [{ subject }, body] = [file, bodyOf(file, registered)]
      // An unchanged import needs no Write permission. A lookup ignores new metadata, so the root is always sent.
      if (checks[index]!.version === null || file === files.at(-1))
        await registry.call('POST', path`/subjects/${subject}/versions?normalize=${normalize}`, body)
      registered.set(file, await registry.call('POST', path`/subjects/${subject}?normalize=${normalize}`, body))
    }
    return Array.from(registered, ([{ subject, schema }, { version, id }]) => ({
      subject,
      version,
      id,
      type: schema.type,
    }))
  },
}

/** For each file, the version that already has it. */
type RegistrationChecks = readonly { readonly version: number | null; readonly warnings: readonly string[] }[]
