import { numbered } from '@kavka/operations'
import { deleteSchemaChange } from '../../registry/delete-change.ts'
import type { RegistryOptions } from '../../session/registry-options.ts'
import { type ChangeOptions, runChange } from '../../session/run-change.ts'
import { withRegistry } from './with-registry.ts'

interface DeleteOptions extends RegistryOptions, ChangeOptions {
  readonly permanent?: true
}

export function deleteSchema(subject: string, version: string | undefined, options: DeleteOptions): Promise<void> {
  const permanent = options.permanent === true
  return withRegistry(options, (registry) =>
    runChange(registry, options, deleteSchemaChange, { subject, version, permanent }, (_, { steps: { versions } }) => ({
      json: { subject, versions, permanent },
      text: `${permanent ? 'Permanently deleted' : 'Soft-deleted'} ${numbered('version', versions)} of ${subject}.\n`,
    })),
  )
}
