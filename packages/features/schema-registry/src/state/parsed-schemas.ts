/** Parses schemas with their references, and caches the stored ones. */
import { parseSchemaInSteps, SCHEMA_LIMITS } from '@kavka/schemas'
import type { ParseOptions, ResolvedReference, Schema, Steps } from '@kavka/schemas'
import type { RegistryResult } from '../schema-registry.ts'
import { rejected } from './errors.ts'
import type { RegistryState, StoredVersion } from './registry-state.ts'
import { digestOf } from './schema-content.ts'
import type { SchemaContent } from './schema-content.ts'
import { contextOf, qualified } from './subject-name.ts'

/** A parsed schema takes many times the memory of its text. */
const CACHED_CHARACTERS_MAX = 8 * 1024 * 1024
const HEAP_BYTES_PER_CACHED_CHARACTER = 256
/** Parsing this much takes a few milliseconds. */
const QUICK_CHARACTERS_MAX = 8 * 1024

/** `isUnsupported` means that another registry may have accepted the schema. */
export type Parsed = RegistryResult<Schema> & { readonly isUnsupported?: boolean }
export type TextForm = 'canonical' | 'equivalence'

/** Requests that need a schema while it is being parsed advance the same steps. */
interface Entry {
  readonly steps: Steps<Parsed>
  result: Parsed | null
}

export class ParsedSchemas {
  readonly #state: RegistryState
  /** In the order of insertion. A version cannot be removed while it is referenced, so entries never become stale. */
  readonly #cache = new Map<StoredVersion, Entry>()
  readonly #digests = {
    canonical: new WeakMap<StoredVersion, string | null>(),
    equivalence: new WeakMap<StoredVersion, string | null>(),
  }
  readonly #charactersMax: number
  #cachedCharacters = 0

  constructor(state: RegistryState, heapBytesMax = Infinity) {
    this.#charactersMax = Math.min(CACHED_CHARACTERS_MAX, heapBytesMax / HEAP_BYTES_PER_CACHED_CHARACTER)
    this.#state = state
  }

  stored(version: StoredVersion): Steps<Parsed> {
    return this.#stored(version, new Map(), 0)
  }

  isSlowToParse(version: StoredVersion): boolean {
    const { schema, references } = version
    const isQuick = schema.length <= QUICK_CHARACTERS_MAX && references.length === 0
    return !isQuick && (this.#cache.get(version)?.result ?? null) === null
  }

  *submitted(content: SchemaContent, context: string, options: ParseOptions): Steps<Parsed> {
    const references = yield* this.#resolved(content, context, new Map(), 0)
    return Array.isArray(references) ? yield* parse(content, references, options) : references
  }

  /** Outlives the cache entry, so that a lookup does not parse all versions again. Null for an invalid schema. */
  *digest(version: StoredVersion, form: TextForm): Steps<string | null> {
    const known = this.#digests[form].get(version)
    if (known !== undefined) return known
    const parsed = yield* this.stored(version)
    const digest = parsed.ok ? yield* digestIn(form, parsed.value) : null
    this.#digests[form].set(version, digest)
    return digest
  }

  /** `used` keeps what one request has parsed, or an eviction could parse a reference once for every path to it. */
  *#stored(version: StoredVersion, used: Map<StoredVersion, Entry>, level: number): Steps<Parsed> {
    let entry = used.get(version) ?? this.#cache.get(version)
    if (entry === undefined) {
      const references = yield* this.#resolved(version, contextOf(version.subject), used, level)
      if (!Array.isArray(references)) return references
      entry = this.#cache.get(version) ?? this.#add(version, parse(version, references, { isStored: true }))
    }
    used.set(version, entry)
    while (entry.result === null) {
      const step = entry.steps.next()
      // Steps that have thrown in another request end without a value.
      if (step.done) entry.result = step.value ?? invalid('the parser failed')
      else yield
    }
    return entry.result
  }

  *#resolved(
    { references }: SchemaContent,
    context: string,
    used: Map<StoredVersion, Entry>,
    level: number,
  ): Steps<ResolvedReference[] | Parsed> {
    const { references: referencesMax, referenceDepth } = SCHEMA_LIMITS
    if (references.length > referencesMax) return invalid(`it has more than ${referencesMax} references`, true)
    // An imported topic can contain a cycle.
    if (level > referenceDepth) return invalid(`a chain of references is longer than ${referenceDepth} schemas`, true)
    const resolved: ResolvedReference[] = []
    for (const { name, subject, version } of references) {
      const target = this.#state.version(qualified(subject, context), version)
      if (target === undefined)
        return invalid(`No schema reference found for subject "${subject}" and version ${version} (${name})`)
      const parsed = yield* this.#stored(target, used, level + 1)
      if (!parsed.ok) return { ...parsed, isUnsupported: true }
      resolved.push({ name, schema: parsed.value })
    }
    return resolved
  }

  #add(version: StoredVersion, steps: Steps<Parsed>): Entry {
    for (const oldest of this.#cache.keys()) {
      if (this.#cachedCharacters <= this.#charactersMax) break
      this.#cache.delete(oldest)
      this.#cachedCharacters -= oldest.schema.length
    }
    const entry = { steps, result: null }
    this.#cache.set(version, entry)
    this.#cachedCharacters += version.schema.length
    return entry
  }
}

export function* digestIn(form: TextForm, schema: Schema): Steps<string> {
  return digestOf(form === 'canonical' ? schema.canonicalText : yield* schema.equivalenceText())
}

function* parse(
  content: SchemaContent,
  references: readonly ResolvedReference[],
  options: ParseOptions,
): Steps<Parsed> {
  const parsed = yield* parseSchemaInSteps(content.schemaType, content.schema, references, options)
  return parsed.ok ? parsed : invalid(parsed.error, parsed.isUnsupported)
}

function invalid(reason: string, isUnsupported = false): Parsed {
  return { ...rejected('INVALID_SCHEMA', `Invalid schema: ${reason}`), isUnsupported }
}
