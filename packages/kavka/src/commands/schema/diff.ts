import { type DiffLine, diffLines, readableText } from '@kavka/schemas'
import { RegisteredSchemas } from '../../registry/registered-schemas.ts'
import { type FileOptions, loadSchemaFiles } from '../../registry/schema-files.ts'
import type { RegistryOptions } from '../../session/registry-options.ts'
import { UsageError } from '../../usage-error.ts'
import { compare, messageLines, type Messages, type NamedSchema } from '../../registry/verdicts.ts'
import { withRegistry } from './with-registry.ts'

const CONTEXT_LINES = 3
const SIGNS = { same: ' ', removed: '-', added: '+' } as const

const isVersion = (text: string): boolean => /^(\d+|latest)$/.test(text)

export function diffSchemas(
  subject: string,
  from: string | undefined,
  to: string | undefined,
  options: RegistryOptions & FileOptions,
): Promise<void> {
  return withRegistry(options, async (registry) => {
    const schemas = new RegisteredSchemas(registry)
    const load = async (side: string): Promise<NamedSchema> => {
      if (!isVersion(side))
        return { name: side, schema: (await loadSchemaFiles(schemas, subject, side, options)).at(-1)!.schema }
      const found = await registry.version(subject, side, side !== 'latest')
      return { name: `version ${found.version}`, schema: await schemas.parse(found, subject) }
    }
    const previous = async (): Promise<string> => {
      const versions = await registry.versions(subject)
      if (versions.length >= 2) return String(versions.at(-2))
      throw new UsageError(
        `kavka: subject ${subject} ${versions.length === 0 ? 'does not exist' : 'has only one version'}`,
      )
    }
    const isOneFile = from !== undefined && to === undefined && !isVersion(from)
    const old = await load(isOneFile ? 'latest' : (from ?? (await previous())))
    const now = await load(isOneFile ? from : (to ?? 'latest'))
    const [before, after] = [old, now].map(({ schema }) => readableText(schema.type, schema.canonicalText))
    const lines = diffLines(before!, after!)
    const [backward, forward] = [compare(now, old), compare(old, now)]
    const verdicts = `${verdictLine('Backward', now, old, backward)}${verdictLine('Forward', old, now, forward)}`
    return {
      json: { subject, from: old.name, to: now.name, lines, backward, forward },
      text: `--- ${old.name}\n+++ ${now.name}\n${changedLines(lines) || 'The texts are the same.\n'}\n${verdicts}`,
    }
  })
}

function changedLines(lines: readonly DiffLine[]): string {
  const isShown = (index: number): boolean =>
    lines.slice(Math.max(0, index - CONTEXT_LINES), index + CONTEXT_LINES + 1).some(({ change }) => change !== 'same')
  const printed = lines.map(({ change, text }, index) => {
    if (!isShown(index)) return ''
    return `${index > 0 && !isShown(index - 1) ? '@@\n' : ''}${SIGNS[change]}${text}\n`
  })
  return printed.join('')
}

function verdictLine(direction: string, reader: NamedSchema, writer: NamedSchema, messages: Messages): string {
  const [answer, verb] = messages.problems.length === 0 ? ['yes', 'can'] : ['no', 'cannot']
  return `${direction} compatible: ${answer}; ${reader.name} ${verb} read data written with ${writer.name}.\n${messageLines(messages)}`
}
