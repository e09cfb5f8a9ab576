/** Parses schemas with their references, and caches the stored ones and the last submitted ones. */
import { HEAP_SHARES } from '@kavka/kernel'
import { parseSchemaInSteps, SCHEMA_LIMITS } from '@kavka/schemas'
import type { ParseOptions, ResolvedReference, Schema, Steps } from '@kavka/schemas'
import type { RegistryResult } from '../schema-registry.ts'
import { rejected } from './errors.ts'
import type { RegistryState, StoredVersion } from './registry-state.ts'
import { digestOf } from './schema-content.ts'
import type { SchemaContent } from './schema-content.ts'
import { contextOf, qualified } from './subject-name.ts'

const CACHED_BYTES_MAX = 512 * 2 ** 20
/** Measured after the first use, which compiles the closures that encode, decode and validate. */
const SCHEMA_BYTES = 5_000
const CHARACTER_BYTES = 60
/** Parsing this much takes a few milliseconds. */
const QUICK_CHARACTERS_MAX = 8 * 1024
/** A write is decided twice, and the clients of one application send the same text. */
const SUBMISSIONS_MAX = 8

/** `isUnsupported` means that another registry may have accepted the schema. */
export type Parsed = RegistryResult<Schema> & { readonly isUnsupported?: boolean }
export type TextForm = 'canonical' | 'equivalence'

/** Requests that need a schema while it is being parsed advance the same steps. */
interface Entry {
  readonly id: number
  readonly steps: Steps<Parsed>
  result: Parsed | null
  /** The estimated heap usage, without the references. */
  bytes: number
  readonly references: readonly Entry[]
  /** The cache, and the held entries that reference this one. An evicted entry stays in memory while it is held. */
  holders: number
}

interface Resolved extends ResolvedReference {
  readonly entry: Entry
}

/** A submission is identified by a digest. */
type Key = StoredVersion | string

export class ParsedSchemas {
  readonly #state: RegistryState
  /** In the order of insertion. A version cannot be removed while it is referenced, so entries never become stale. */
  readonly #cache = new Map<Key, Entry>()
  /** The keys of the last submissions, oldest first. */
  readonly #submissions: string[] = []
  readonly #digests = {
    canonical: new WeakMap<StoredVersion, string | null>(),
    equivalence: new WeakMap<StoredVersion, string | null>(),
  }
  readonly #bytesMax: number
  /** The sum over all held entries. */
  #bytes = 0
  #nextId = 0

  constructor(state: RegistryState, heapBytesMax = Infinity) {
    this.#bytesMax = Math.min(CACHED_BYTES_MAX, heapBytesMax * HEAP_SHARES.parsedSchemas)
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

  /** `isKept` is false for a text that is used once, because the garbage collector has to move what the cache keeps. */
  *submitted(content: SchemaContent, context: string, options: ParseOptions, isKept = true): Steps<Parsed> {
    const references = yield* this.#resolved(content, context, new Map(), 0)
    if (!Array.isArray(references)) return references
    if (!isKept) return yield* parse(content, references, options)
    // After a permanent deletion, the same subject and version can stand for another schema.
    const targets = references.map(({ name, entry }) => [name, entry.id])
    const key = digestOf(JSON.stringify([content.schemaType, content.schema, targets, options]))
    if (!this.#submissions.includes(key) && this.#submissions.push(key) > SUBMISSIONS_MAX)
      this.#evict(this.#submissions.shift()!)
    return yield* this.#resultOf(this.#entryOf(key, content, references, options))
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
      entry = this.#entryOf(version, version, references, { isStored: true })
    }
    used.set(version, entry)
    return yield* this.#resultOf(entry)
  }

  *#resultOf(entry: Entry): Steps<Parsed> {
    while (entry.result === null) {
      const step = entry.steps.next()
      // Steps that have thrown in another request end without a value.
      if (step.done) this.#complete(entry, step.value ?? invalid('the parser failed'))
      else yield
    }
    return entry.result
  }

  *#resolved(
    { references }: SchemaContent,
    context: string,
    used: Map<StoredVersion, Entry>,
    level: number,
  ): Steps<Resolved[] | Parsed> {
    const { references: referencesMax, referenceDepth } = SCHEMA_LIMITS
    if (references.length > referencesMax) return invalid(`it has more than ${referencesMax} references`, true)
    // An imported topic can contain a cycle.
    if (level > referenceDepth) return invalid(`a chain of references is longer than ${referenceDepth} schemas`, true)
    const resolved: Resolved[] = []
    for (const { name, subject, version } of references) {
      const target = this.#state.version(qualified(subject, context), version)
      if (target === undefined)
        return invalid(`No schema reference found for subject "${subject}" and version ${version} (${name})`)
      const parsed = yield* this.#stored(target, used, level + 1)
      if (!parsed.ok) return { ...parsed, isUnsupported: true }
      resolved.push({ name, schema: parsed.value, entry: used.get(target)! })
    }
    return resolved
  }

  #entryOf(key: Key, content: SchemaContent, resolved: readonly Resolved[], options: ParseOptions): Entry {
    const cached = this.#cache.get(key)
    if (cached !== undefined) return cached
    // Submissions go first, so that requests cannot displace the schemas that validate records.
    for (const keys of [this.#submissions, this.#cache.keys()]) {
      for (const oldest of keys) {
        if (this.#bytes <= this.#bytesMax) break
        this.#evict(oldest)
      }
    }
    const steps = parse(content, resolved, options)
    const bytes = SCHEMA_BYTES + CHARACTER_BYTES * content.schema.length
    const references = resolved.map(({ entry }) => entry)
    const entry = { id: this.#nextId++, steps, result: null, bytes, references, holders: 0 }
    this.#cache.set(key, entry)
    this.#hold(entry)
    return entry
  }

  #evict(key: Key): void {
    const entry = this.#cache.get(key)
    this.#cache.delete(key)
    if (entry !== undefined) this.#release(entry)
  }

  #complete(entry: Entry, result: Parsed): void {
    const growth = result.ok ? Math.max(0, (result.value.compiledBytes ?? 0) - entry.bytes) : 0
    entry.result = result
    entry.bytes += growth
    if (entry.holders > 0) this.#bytes += growth
  }

  #hold(entry: Entry): void {
    if (entry.holders++ > 0) return
    this.#bytes += entry.bytes
    for (const reference of entry.references) this.#hold(reference)
  }

  #release(entry: Entry): void {
    if (--entry.holders > 0) return
    this.#bytes -= entry.bytes
    for (const reference of entry.references) this.#release(reference)
  }
}

const equivalenceDigests = new WeakMap<Schema, string>()

export function* digestIn(form: TextForm, schema: Schema): Steps<string> {
  if (form === 'canonical') return digestOf(schema.canonicalText)
  return (
    equivalenceDigests.get(schema) ?? equivalenceDigests.getOrInsert(schema, digestOf(yield* schema.equivalenceText()))
  )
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
