/** Registers a schema in this node's registry. */
import { HttpError } from '@kavka/http'
import { planRegistration } from '@kavka/operations'
import type { Change, CheckedSchema, RegistrationEvidence, RegistrationSteps } from '@kavka/operations'
import type { CallerRegistry, SchemaInput, SubjectVersion } from '@kavka/schema-registry'
import { valueOf } from './caller-registry.ts'

interface Registration {
  readonly subject: string
  readonly schema: SchemaInput
  readonly registry: () => Promise<CallerRegistry>
}

type Check = Pick<CheckedSchema, 'version' | 'problems' | 'warnings'>

const UNCHECKED: Check = { version: null, problems: [], warnings: [] }

export async function checkSchema(registry: CallerRegistry, subject: string, schema: SchemaInput): Promise<Check> {
  const existing = await registry.lookUp(subject, schema)
  if (existing.ok) return { ...UNCHECKED, version: existing.value.version }
  return { version: null, ...valueOf(await registry.checkCompatibility(subject, schema)) }
}

export const registerSchemaChange: Change<Registration, RegistrationEvidence, RegistrationSteps, SubjectVersion> = {
  async read(_, { subject, schema, registry: open }, isShown) {
    const registry = await open()
    const latest = await registry.version(subject, 'latest')
    const unknown: string[] = []
    // The registry repeats the check when it registers, and a principal with only Write may register.
    const check = !isShown
      ? UNCHECKED
      : await checkSchema(registry, subject, schema).catch((error: unknown) => {
          if (!(error instanceof HttpError && error.status === 403)) throw error
          unknown.push(`Failed to check the compatibility: ${error.message}`)
          return UNCHECKED
        })
    const latestVersion = latest.ok ? latest.value.version : null
    return { schemas: [{ subject, text: schema.schema, latestVersion, ...check }], compatibility: null, unknown }
  },

  plan: planRegistration,

  apply: async (_client, _steps, { subject, schema, registry }) =>
    valueOf(await (await registry()).register(subject, schema)),
}
