import { RegisteredSchemas } from '../../registry/registered-schemas.ts'
import { type FileOptions, InvalidSchemaFile, loadSchemaFiles } from '../../registry/schema-files.ts'
import type { RegistryOptions } from '../../session/registry-options.ts'
import { verdictsOf, verdictText } from '../../registry/verdicts.ts'
import { withRegistry } from './with-registry.ts'

interface CheckOptions extends RegistryOptions, FileOptions {
  readonly strict?: true
}

/** Exit code 1 is left for failures of the command itself, so that CI can tell them from a bad schema. */
const EXIT_REJECTED = 2

export function checkSchema(subject: string, file: string, options: CheckOptions): Promise<void> {
  return withRegistry(options, async (registry) => {
    const schemas = new RegisteredSchemas(registry)
    try {
      const files = await loadSchemaFiles(schemas, subject, file, options)
      const verdicts = await verdictsOf(schemas, files, options.normalize === true)
      const ok = verdicts.every(
        ({ problems, warnings }) => problems.length + (options.strict ? warnings.length : 0) === 0,
      )
      if (!ok) process.exitCode = EXIT_REJECTED
      return { json: { ok, error: null, schemas: verdicts }, text: verdicts.map(verdictText).join('') }
    } catch (error) {
      if (!(error instanceof InvalidSchemaFile)) throw error
      process.exitCode = EXIT_REJECTED
      const reason = error.message.replace(/^kavka: /, '')
      return { json: { ok: false, error: reason, schemas: [] }, text: `${reason}\n` }
    }
  })
}
