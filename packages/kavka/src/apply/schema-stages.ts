/** The stages that register schemas. */
import { resolve } from 'node:path'
import { parseSchema, referencedSubject } from '@kavka/schemas'
import { registerSchemaChange } from '../registry/register-change.ts'
import { RegisteredSchemas } from '../registry/registered-schemas.ts'
import { inBatches } from '../registry/registry-client.ts'
import type { RegistryClient } from '../registry/registry-client.ts'
import { loadSchemaFiles } from '../registry/schema-files.ts'
import type { SchemaFile } from '../registry/schema-files.ts'
import { schemaIn } from '../registry/schema-text.ts'
import { UsageError } from '../usage-error.ts'
import { refusalAt } from './compare.ts'
import type { DeclaredSchema } from './declaration.ts'
import { remark, stageOf } from './stage.ts'
import type { Stage } from './stage.ts'

export async function schemaStages(registry: RegistryClient, schemas: readonly DeclaredSchema[]): Promise<Stage[]> {
  const loader = new SchemaLoader(registry, schemas)
  const loaded = []
  for (const schema of schemas) loaded.push({ schema, files: await loader.filesOf(schema) })
  const stages = await inBatches(
    // A subject is planned before those that import it.
    loaded.toSorted((a, b) => a.files.length - b.files.length),
    async ({ schema, files }) => {
      const input = { subject: schema.name, files, compatibility: schema.compatibility, normalize: false }
      const { plan, apply } = await stageOf(registry, registerSchemaChange, input)
      const refusals = plan.refusals.map(({ code, text }) => refusalAt(schema, code, text))
      return plan.effects.length + refusals.length === 0 ? [] : [{ plan: { ...plan, refusals }, apply }]
    },
  )
  const uses = loaded.flatMap(({ schema, files }) => files.map((file) => ({ schema, file })))
  const refusals = [...Map.groupBy(uses, ({ file }) => file.subject)].flatMap(([subject, [first, ...others]]) => {
    const other = others.find(({ file }) => file.body.schema !== first!.file.body.schema)
    if (other === undefined) return []
    const text = `subject ${subject} would get both ${resolve(other.file.file)} and ${resolve(first!.file.file)}.`
    return [refusalAt(other.schema, 'INVALID_REQUEST', text)]
  })
  return [...stages.flat(), remark({ refusals })]
}

class SchemaLoader {
  readonly #registered: RegisteredSchemas
  readonly #declared: ReadonlyMap<string, DeclaredSchema>
  /** Null while the subject's references are being loaded. */
  readonly #loaded = new Map<string, readonly SchemaFile[] | null>()

  constructor(registry: RegistryClient, schemas: readonly DeclaredSchema[]) {
    this.#registered = new RegisteredSchemas(registry)
    this.#declared = new Map(schemas.filter((one) => one.file ?? one.schema).map((one) => [one.name, one]))
  }

  /** In dependency order. The last is the subject's own schema. */
  async filesOf(declared: DeclaredSchema): Promise<readonly SchemaFile[]> {
    const { name, file, schema, type, at } = declared
    const known = this.#loaded.get(name)
    if (known === null) throw new UsageError(`kavka: ${at}: schemas cannot reference each other`)
    if (known !== undefined) return known
    this.#loaded.set(name, null)
    try {
      const inline = schema === undefined ? [] : await this.#inline(declared, schema)
      const files =
        file === undefined ? inline : await loadSchemaFiles(this.#registered, name, file, type ? { type } : {})
      this.#loaded.set(name, files)
      return files
    } catch (error) {
      throw error instanceof UsageError
        ? new UsageError(error.message.replace(/^kavka: /, () => `kavka: ${at}: `))
        : error
    }
  }

  async #inline({ name: subject, type, references }: DeclaredSchema, text: string): Promise<SchemaFile[]> {
    const file = `the schema of ${subject}`
    const body = { schema: text, schemaType: type ?? schemaIn(Buffer.from(text), file).schemaType }
    const files = new Set<SchemaFile>()
    const parsed: { readonly name: string; readonly schema: SchemaFile['schema'] }[] = []
    const imports: SchemaFile['imports'][number][] = []
    for (const { name, value } of references) {
      const target = referencedSubject(value.subject, subject)
      const declared = value.version === undefined ? this.#declared.get(target) : undefined
      if (declared === undefined) {
        const version = value.version ?? (await this.#registered.registry.version(target, 'latest')).version
        const reference = { name, subject: value.subject, version }
        imports.push(reference)
        parsed.push({ name, schema: await this.#registered.referenced(reference, subject) })
        continue
      }
      const imported = await this.filesOf(declared)
      for (const one of imported) files.add(one)
      imports.push({ name, subject: value.subject, from: imported.at(-1)! })
      parsed.push({ name, schema: imported.at(-1)!.schema })
    }
    const schema = parseSchema(body.schemaType, text, parsed)
    if (!schema.ok) throw new UsageError(`kavka: not a valid ${body.schemaType} schema: ${schema.error}`)
    return [...files, { file, subject, body, schema: schema.value, imports }]
  }
}
