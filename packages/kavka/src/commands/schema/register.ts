import { table } from '../../output/table.ts'
import { loadRegistration, registerSchemaChange } from '../../registry/register-change.ts'
import type { FileOptions } from '../../registry/schema-files.ts'
import { messageLines } from '../../registry/verdicts.ts'
import type { RegistryOptions } from '../../session/registry-options.ts'
import { type ChangeOptions, runChange } from '../../session/run-change.ts'
import { withRegistry } from './with-registry.ts'

interface RegisterOptions extends RegistryOptions, FileOptions, ChangeOptions {
  readonly compatibility?: string
}

export function registerSchema(subject: string, file: string, options: RegisterOptions): Promise<void> {
  return withRegistry(options, async (registry) => {
    const input = await loadRegistration(registry, subject, file, options)
    return runChange(registry, options, registerSchemaChange, input, (files, { steps }) => {
      const rows = files.map((each, index) => {
        const { version, warnings } = steps.checks[index]!
        return { ...each, status: each.version === version ? 'unchanged' : 'registered', warnings }
      })
      const cells = rows.map(({ warnings: _warnings, ...row }) => Object.values(row))
      const notes = messageLines({ problems: [], warnings: rows.flatMap(({ warnings }) => warnings) })
      return { json: rows, text: table(['SUBJECT', 'VERSION', 'ID', 'TYPE', 'STATUS'], cells) + notes }
    })
  })
}
