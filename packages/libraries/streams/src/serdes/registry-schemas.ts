import {
  ReferenceResolver,
  type RegisteredText,
  type ResolvedReference,
  type Schema,
  type SchemaIdentifier,
} from '@kavka/schemas'

import { StreamsError } from '../types/errors.ts'
import type { RegistryHttp } from './registry-http.ts'

export interface Registered {
  readonly id: number
  readonly schema: Schema
}

type Signal = AbortSignal | undefined
type Version = RegisteredText & { readonly id: number }

/** Data in another format can look like many different IDs, and an ID can be registered later. */
const MISSING_MAX = 1_000
const MISSING_EXPIRY_MS = 5_000

/** The schemas of one registry, cached for synchronous use. Without `http`, the registry is a mock. */
export class RegistrySchemas {
  readonly #http: RegistryHttp | null
  readonly #schemas = new Map<number | string, Schema>()
  readonly #missingUntilMs = new Map<number | string, number>()
  readonly #loadedVersions = new Set<string>()

  constructor(http: RegistryHttp | null) {
    this.#http = http
  }

  get isMock(): boolean {
    return this.#http === null
  }

  cached(identifier: SchemaIdentifier): Schema | undefined {
    return this.#schemas.get(nameOf(identifier))
  }

  /** Returns no promise if the schema is cached, or if the registry has just said that it does not exist. */
  load(identifier: SchemaIdentifier, subject: string, signal: Signal): Promise<void> | undefined {
    const name = nameOf(identifier)
    if (this.#schemas.has(name) || this.isMock || (typeof name === 'number' && name <= 0)) return undefined
    if ((this.#missingUntilMs.get(name) ?? 0) > performance.now()) return undefined
    return this.#fetch(name, subject, signal)
  }

  /** Loads every schema that a stored value can have, including those of soft-deleted versions. */
  async loadSubject(subject: string, signal: Signal): Promise<void> {
    const versions = await this.#http?.find<number[]>(`${subjectPath(subject)}/versions?deleted=true`, signal)
    for (const version of versions ?? []) {
      if (this.#loadedVersions.has(`${version} ${subject}`)) continue
      await this.#cache(await this.#version(subject, version, signal), subject, signal)
      this.#loadedVersions.add(`${version} ${subject}`)
    }
  }

  async latest(subject: string, signal: Signal): Promise<Registered | null> {
    const version = await this.#http?.find<Version>(`${subjectPath(subject)}/versions/latest`, signal)
    return version ? { id: version.id, schema: await this.#cache(version, subject, signal) } : null
  }

  async references({ references = [] }: RegisteredText, subject: string, signal: Signal): Promise<ResolvedReference[]> {
    const resolver = this.#resolver(signal)
    const resolved: ResolvedReference[] = []
    for (const reference of references) {
      resolved.push({ name: reference.name, schema: await resolver.referenced(reference, subject) })
    }
    return resolved
  }

  /** Returns null if `mayAdd` is false and the subject does not have the schema. */
  async register(text: RegisteredText, subject: string, mayAdd: boolean, signal: Signal): Promise<number | null> {
    const target = subjectPath(subject) + (mayAdd ? '/versions' : '')
    return (await this.#http?.find<{ id: number }>(target, signal, text))?.id ?? null
  }

  add({ id, schema }: Registered): void {
    this.#schemas.set(id, schema)
  }

  /** Equal schemas share an ID, as in a real registry, so that equal keys have equal bytes. */
  mockId(schema: Schema): number {
    const index = [...this.#schemas.values()].findIndex(({ canonicalText }) => canonicalText === schema.canonicalText)
    return 1 + (index === -1 ? this.#schemas.size : index)
  }

  async #fetch(name: number | string, subject: string, signal: Signal): Promise<void> {
    const target = `/schemas/${typeof name === 'number' ? 'ids' : 'guids'}/${name}`
    // A registry can authorize by subject, but finds nothing under it if the producer used another naming strategy.
    const text =
      (await this.#http?.find<RegisteredText>(`${target}?subject=${encodeURIComponent(subject)}`, signal)) ??
      (await this.#http?.find<RegisteredText>(target, signal))
    if (text) return void this.#schemas.set(name, await this.#resolver(signal).parse(text, subject))
    if (this.#missingUntilMs.size >= MISSING_MAX) this.#missingUntilMs.clear()
    this.#missingUntilMs.set(name, performance.now() + MISSING_EXPIRY_MS)
  }

  async #cache(version: Version, subject: string, signal: Signal): Promise<Schema> {
    const schema = this.#schemas.get(version.id) ?? (await this.#resolver(signal).parse(version, subject))
    this.#schemas.set(version.id, schema)
    return schema
  }

  async #version(subject: string, version: number, signal: Signal): Promise<Version> {
    const found = await this.#http?.find<Version>(`${subjectPath(subject)}/versions/${version}?deleted=true`, signal)
    if (found) return found
    throw new StreamsError(`The schema registry has no version ${version} of subject ${subject}`)
  }

  #resolver(signal: Signal): ReferenceResolver {
    return new ReferenceResolver(
      (subject, version) => this.#version(subject, version, signal),
      (reason) => new StreamsError(`Cannot load a schema: ${reason}`),
    )
  }
}

export function nameOf(identifier: SchemaIdentifier): number | string {
  return 'id' in identifier ? identifier.id : identifier.guid
}

function subjectPath(subject: string): string {
  return `/subjects/${encodeURIComponent(subject)}`
}
