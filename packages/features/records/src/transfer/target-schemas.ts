/** Finds or registers the schemas of an export in the target's registry, where IDs and versions differ. */
import type { Schema } from '@kavka/schemas'
import type { SchemaName } from '../codecs/index.ts'
import { InvalidInput } from '../json-lines/index.ts'
import type { ExportedReference, ExportedSchema } from '../json-lines/index.ts'
import type { SchemaText } from './schema-collector.ts'
import type { Part } from './schema-names.ts'

export interface TargetVersion {
  readonly id: number
  readonly version: number
  /** Absent before Confluent Platform 8. */
  readonly guid?: string
}

export interface TargetRegistry {
  hasId(id: number): Promise<boolean>
  /** Null if the subject does not exist. */
  latest(subject: string): Promise<{ readonly id: number; readonly schema: Schema } | null>
  lookUp(subject: string, text: SchemaText): Promise<TargetVersion | null>
  /** Empty if the schema is compatible with the subject. */
  incompatibilities(subject: string, text: SchemaText): Promise<readonly string[]>
  register(subject: string, text: SchemaText): Promise<TargetVersion>
}

export interface MissingSchema {
  readonly subject: string
  readonly incompatibilities: readonly string[]
}

/** The schemas of one export. */
export class TargetSchemas {
  readonly #sourceTopic: string
  readonly #topic: string
  readonly #used = { key: new Map<SchemaName, ExportedSchema>(), value: new Map<SchemaName, ExportedSchema>() }
  readonly #referenced = new Map<string, ExportedSchema>()
  readonly #found = new Map<ExportedSchema, TargetVersion>()

  constructor(sourceTopic: string, topic: string) {
    this.#sourceTopic = sourceTopic
    this.#topic = topic
  }

  get isEmpty(): boolean {
    return this.#used.key.size + this.#used.value.size === 0
  }

  add(line: ExportedSchema): void {
    // A schema can refer only to earlier lines, so references form no cycle.
    for (const reference of line.references) this.#target(reference)
    if (line.id === undefined) this.#referenced.getOrInsert(`${line.version} ${line.subject}`, line)
    else this.#used[line.part === 'key' ? 'key' : 'value'].getOrInsert(line.id, line)
  }

  has(name: SchemaName, part: Part): boolean {
    return this.#used[part].has(name)
  }

  /** The name of a schema in the target. Until it is found or registered, this is its name in the source. */
  targetName(name: SchemaName, part: Part): SchemaName {
    const line = this.#used[part].get(name)
    const found = line && this.#found.get(line)
    return found === undefined ? name : typeof name === 'string' ? (found.guid ?? found.id) : found.id
  }

  async parse(name: SchemaName, part: Part): Promise<Schema> {
    const { ReferenceResolver } = await import('@kavka/schemas')
    const line = this.#used[part].get(name)!
    return new ReferenceResolver(
      (subject, version) => Promise.resolve(this.#target({ subject, version })),
      (reason) => new InvalidInput(reason),
    ).parse(line, line.subject ?? this.#sourceTopic)
  }

  /** Writes nothing. A schema whose reference is missing can be checked only when it is registered. */
  async missing(registry: TargetRegistry): Promise<MissingSchema[]> {
    const missing: MissingSchema[] = []
    for (const line of this.#inOrder()) {
      const [subject, text] = [this.#subjectOf(line), this.#textOf(line)]
      const found = text && (await registry.lookUp(subject, text))
      if (found !== null) this.#found.set(line, found)
      else missing.push({ subject, incompatibilities: text ? await registry.incompatibilities(subject, text) : [] })
    }
    return missing
  }

  async register(registry: TargetRegistry): Promise<void> {
    for (const line of this.#inOrder()) {
      if (this.#found.has(line)) continue
      const [subject, text] = [this.#subjectOf(line), this.#textOf(line)!]
      this.#found.set(line, (await registry.lookUp(subject, text)) ?? (await registry.register(subject, text)))
    }
  }

  /** References come first. Older versions precede newer ones, so that the target's latest version is the newest. */
  #inOrder(): ReadonlySet<ExportedSchema> {
    const ordered = new Set<ExportedSchema>()
    const add = (line: ExportedSchema): void => {
      if (ordered.has(line)) return
      for (const reference of line.references) add(this.#target(reference))
      ordered.add(line)
    }
    const used = [...this.#used.key.values(), ...this.#used.value.values()]
    for (const line of used.toSorted((a, b) => (a.version ?? 0) - (b.version ?? 0))) add(line)
    return ordered
  }

  #target({ subject, version }: Omit<ExportedReference, 'name'>): ExportedSchema {
    const line = this.#referenced.get(`${version} ${subject}`)
    if (line !== undefined) return line
    throw new InvalidInput(`the export lacks the referenced schema ${subject} version ${version}; export again`)
  }

  #subjectOf({ id, part, subject }: ExportedSchema): string {
    if (subject === undefined) return `${this.#topic}-${part}`
    const isOfTopic = id !== undefined && subject.startsWith(`${this.#sourceTopic}-`)
    return isOfTopic ? this.#topic + subject.slice(this.#sourceTopic.length) : subject
  }

  /** Null while a referenced schema is missing in the target. */
  #textOf({ schemaType, schema, references, metadata, ruleSet }: ExportedSchema): SchemaText | null {
    const versions = references.map((reference) => this.#found.get(this.#target(reference))?.version)
    if (versions.includes(undefined)) return null
    const renumbered = references.map((reference, index) => ({ ...reference, version: versions[index]! }))
    return { schemaType, schema, references: renumbered, metadata, ruleSet }
  }
}
