/** Loads a schema file with the files that it imports, and turns those imports into references. */
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { basename, dirname, join, relative, resolve } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { TextEncodingError } from '@kavka/kernel'
import { contextPrefix, parseSchema, referencedSubject, type Schema, type SchemaType } from '@kavka/schemas'
import { UsageError } from '../usage-error.ts'
import type { RegisteredSchemas } from './registered-schemas.ts'
import { path, type Reference, type SchemaBody, type Version } from './registry-client.ts'
import { avroNames, neededNames, schemaIn } from './schema-text.ts'

export interface FileOptions {
  readonly type?: SchemaType
  readonly importPath?: readonly string[]
  /** `NAME=SUBJECT` or `NAME=SUBJECT@VERSION`. */
  readonly reference?: readonly string[]
  readonly normalize?: true
}

export interface SchemaFile {
  readonly file: string
  readonly subject: string
  readonly body: SchemaBody
  readonly schema: Schema
  /** An import is another file, or a version that is already registered. */
  readonly imports: readonly (
    | Reference
    | { readonly name: string; readonly subject: string; readonly from: SchemaFile }
  )[]
}

export class InvalidSchemaFile extends UsageError {}

/** Returns the files in dependency order. The last is `file`, which is `-` for standard input. */
export async function loadSchemaFiles(
  schemas: RegisteredSchemas,
  subject: string,
  file: string,
  options: FileOptions,
): Promise<SchemaFile[]> {
  const loader = new Loader(schemas, file, options)
  await loader.load(subject, file, file === '-' ? await buffer(process.stdin) : read(file), options.type)
  return [...loader.loaded.values()]
}

/** The request body for a file. Null if one of its imported files is not in `registered`. */
export function bodyOf(file: SchemaFile, registered: ReadonlyMap<SchemaFile, Version>): SchemaBody | null {
  const references = file.imports.map((each) => ({
    name: each.name,
    subject: each.subject,
    version: 'from' in each ? (registered.get(each.from)?.version ?? 0) : each.version,
  }))
  return references.some(({ version }) => version === 0) ? null : { ...file.body, references }
}

function read(file: string): Buffer {
  try {
    return readFileSync(file)
  } catch (error) {
    throw new UsageError(`kavka: cannot read the schema file: ${(error as Error).message}`)
  }
}

function bodyIn(bytes: Buffer, file: string, type: SchemaType | undefined): ReturnType<typeof schemaIn> {
  try {
    return schemaIn(bytes, file, type)
  } catch (error) {
    throw error instanceof TextEncodingError ? new UsageError(`kavka: ${error.message}`) : error
  }
}

function isFile(file: string): boolean {
  try {
    return statSync(file).isFile()
  } catch {
    return false
  }
}

function parseReference(text: string): [name: string, target: { subject: string; version: string }] {
  const [, name, subject, version = 'latest'] = /^([^=]+)=(.+?)(?:@(\d+|latest))?$/.exec(text) ?? []
  if (name === undefined || subject === undefined) {
    throw new UsageError(`kavka: --reference ${text} must have the form NAME=SUBJECT or NAME=SUBJECT@VERSION`)
  }
  return [name, { subject, version }]
}

class Loader {
  /** By absolute path. */
  readonly loaded = new Map<string, SchemaFile>()
  readonly #schemas: RegisteredSchemas
  readonly #root: string
  readonly #directories: readonly string[]
  readonly #given: ReadonlyMap<string, { readonly subject: string; readonly version: string }>
  readonly #loading: string[] = []
  #avroFiles: Map<string, string> | null = null

  constructor(schemas: RegisteredSchemas, file: string, options: FileOptions) {
    this.#schemas = schemas
    this.#root = dirname(file)
    this.#directories = [...(options.importPath ?? []), this.#root]
    this.#given = new Map((options.reference ?? []).map(parseReference))
  }

  async load(subject: string, file: string, bytes: Buffer, type: SchemaType | undefined): Promise<SchemaFile> {
    if (this.#loading.includes(resolve(file))) {
      const cycle = [...this.#loading, file].map((each) => basename(each)).join(' → ')
      throw new InvalidSchemaFile(`kavka: schemas in a registry cannot import each other: ${cycle}`)
    }
    this.#loading.push(resolve(file))
    const body = bodyIn(bytes, file, type)
    const imports: SchemaFile['imports'][number][] = [...(body.references ?? [])]
    for (const name of neededNames(body.schemaType, body.schema)) {
      const found = imports.some((each) => each.name === name)
        ? null
        : await this.#import(name, body.schemaType, file, subject)
      if (found !== null) imports.push(found)
    }
    const references = []
    for (const each of imports) {
      references.push({
        name: each.name,
        schema: 'from' in each ? each.from.schema : await this.#schemas.referenced(each, subject),
      })
    }
    const schema = parseSchema(body.schemaType, body.schema, references)
    if (!schema.ok)
      throw new InvalidSchemaFile(`kavka: ${file} is not a valid ${body.schemaType} schema: ${schema.error}`)
    const loaded = { file, subject, body, schema: schema.value, imports }
    this.loaded.set(this.#loading.pop()!, loaded)
    return loaded
  }

  /** Tries `--reference`, then the files, then the subject with this name. */
  async #import(
    name: string,
    type: SchemaType,
    importer: string,
    referrer: string,
  ): Promise<SchemaFile['imports'][number] | null> {
    const { registry } = this.#schemas
    const given = this.#given.get(name)
    if (given !== undefined) {
      const { version } = await registry.version(referencedSubject(given.subject, referrer), given.version)
      return { name, subject: given.subject, version }
    }
    const file = this.#find(name, type, importer)
    if (file === undefined) {
      const latest = await registry.find<Version>(
        'GET',
        path`/subjects/${referencedSubject(name, referrer)}/versions/latest`,
      )
      return latest === null ? null : { name, subject: name, version: latest.version }
    }
    const prefix = contextPrefix(referrer)
    const known = this.loaded.get(resolve(file))
    const from = known ?? (await this.load(prefix + this.#subjectOf(name, type, file), file, read(file), type))
    return { name, subject: from.subject.slice(prefix.length), from }
  }

  /** A `$ref` is relative to its own file, so the same text can name different files. */
  #subjectOf(name: string, type: SchemaType, file: string): string {
    if (type === 'AVRO') return avroNames(schemaIn(read(file), file, type).schema).defined[0] ?? name
    if (type === 'PROTOBUF') return name
    const paths = this.#directories.map((directory) => relative(directory, file).replaceAll('\\', '/'))
    return paths.find((each) => !each.startsWith('../')) ?? paths.at(-1)!.replace(/^(\.\.\/)+/, '')
  }

  #find(name: string, type: SchemaType, importer: string): string | undefined {
    if (type === 'AVRO') return (this.#avroFiles ??= this.#indexAvroFiles()).get(name)
    const directories = type === 'JSON' ? [dirname(importer), ...this.#directories] : [...this.#directories]
    // An import path starts at the root of the .proto tree, which is above a file that is stored by its package.
    if (type === 'PROTOBUF' && name.includes('/')) {
      for (let below = resolve(this.#root); below !== dirname(below); below = dirname(below)) {
        directories.push(relative('.', dirname(below)))
      }
    }
    return directories.map((directory) => join(directory, name)).find(isFile)
  }

  /** A file's top-level type takes precedence over a copy of that type inside another file. */
  #indexAvroFiles(): Map<string, string> {
    const files = this.#directories.flatMap((directory) => {
      try {
        return readdirSync(directory)
          .sort()
          .map((name) => join(directory, name))
      } catch (error) {
        throw new UsageError(`kavka: cannot read the import path: ${(error as Error).message}`)
      }
    })
    const definitions = files
      .filter((file) => file.endsWith('.avsc') && isFile(file))
      .map((file) => avroNames(schemaIn(read(file), file).schema).defined.map((name) => [name, file] as const))
    return new Map([...definitions.flatMap((each) => each.slice(0, 1)), ...definitions.flat()].toReversed())
  }
}
