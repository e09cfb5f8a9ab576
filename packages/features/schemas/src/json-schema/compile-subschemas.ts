/** Builds the subschemas that the root reaches. It generates no code. */
import { describeJson, type Json, type JsonObject } from '../json/json-value.ts'
import { SCHEMA_LIMITS } from '../limits.ts'
import { excerpt, reject, unsupported } from '../rejection.ts'
import { type Steps, walkAll } from '../steps.ts'
import { Pattern } from './pattern.ts'
import { Keywords, type SubschemaGraph } from './read-keywords.ts'
import type { Resource, SchemaDocument } from './schema-document.ts'
import type { Subschema } from './subschema.ts'

/** The heap usage after the first use: of a subschema, and of one character of an expanded pattern. */
const SUBSCHEMA_BYTES = 1_500
const PATTERN_CHARACTER_BYTES = 500

export interface CompiledSchema {
  readonly root: Subschema
  /** Whether a dynamic reference has more than one possible target. */
  readonly isDynamic: boolean
  /** Whether `appliesLaterKeywords` would make a difference. */
  readonly hasLaterKeywords: boolean
  /** The estimated heap usage. Each schema compiles its own copy of the subschemas that it references. */
  readonly bytes: number
}

export interface CompileOptions {
  /** In a stored schema, a malformed keyword is ignored, because the registry that accepted it did the same. */
  readonly isStored: boolean
  readonly appliesLaterKeywords?: boolean
}

export function* compileSubschemas(document: SchemaDocument, options: CompileOptions): Steps<CompiledSchema> {
  const graph = new Graph(options)
  const root = graph.subschema(document.root.root, document.root, '#')
  // A work list, because a chain of `$ref` can be longer than the stack is deep.
  yield* walkAll(graph.pending, (keywords) => keywords.read())
  yield* graph.compilePatterns()
  return { root, isDynamic: graph.isDynamic(), hasLaterKeywords: graph.hasLaterKeywords, bytes: graph.bytes }
}

function isSchema(json: Json): boolean {
  return json instanceof Map || typeof json === 'boolean'
}

class Graph implements SubschemaGraph {
  readonly pending: Keywords[] = []
  readonly options: CompileOptions
  /** The anchors that dynamic references name. */
  readonly usedAnchors = new Set<string>()
  hasLaterKeywords = false
  readonly #subschemas = new Map<JsonObject, Subschema>()
  readonly #dynamicAnchors = new Map<Resource, Map<string, Subschema>>()
  readonly #patterns = new Map<string, Pattern>()
  #patternSize = 0

  constructor(options: CompileOptions) {
    this.options = options
  }

  isDynamic(): boolean {
    const names = [...this.#dynamicAnchors.values()].flatMap((anchors) => [...anchors.keys()])
    const used = names.filter((name) => this.usedAnchors.has(name))
    return new Set(used).size < used.length
  }

  get bytes(): number {
    return this.#subschemas.size * SUBSCHEMA_BYTES + this.#patternSize * PATTERN_CHARACTER_BYTES
  }

  /** Patterns are compiled on first use. If there are many, one payload would have to compile them without a pause. */
  *compilePatterns(): Steps<void> {
    if (this.#patternSize <= SCHEMA_LIMITS.singlePatternSize) return
    for (const pattern of this.#patterns.values()) {
      if (pattern.compiledSize <= SCHEMA_LIMITS.singlePatternSize) pattern.matches('')
      yield
    }
  }

  invalid(location: string, reason: string): undefined {
    if (!this.options.isStored) reject(`Invalid JSON Schema at ${excerpt(location, 200)}: ${reason}`)
  }

  subschema(json: Json, enclosing: Resource, path: string): Subschema {
    const location = excerpt(path, 400)
    if (!isSchema(json)) this.invalid(location, `expected an object or a boolean, found ${describeJson(json)}`)
    const resource = enclosing.document.resourceOf(json, enclosing)
    const dynamicAnchors = this.#anchorsOf(resource)
    if (!(json instanceof Map)) return { json, location, dynamicAnchors }
    let subschema = this.#subschemas.get(json)
    if (subschema === undefined) {
      if (this.#subschemas.size >= SCHEMA_LIMITS.subschemas) {
        unsupported(`Invalid JSON Schema: it has more than ${SCHEMA_LIMITS.subschemas} subschemas, with its references`)
      }
      subschema = { json, location, dynamicAnchors }
      this.#subschemas.set(json, subschema)
      this.pending.push(new Keywords(this, subschema, json, resource))
    }
    return subschema
  }

  pattern(source: string, location: string): Pattern {
    const known = this.#patterns.get(source)
    if (known !== undefined) return known
    const pattern = new Pattern(source)
    this.#patternSize += pattern.compiledSize
    if (!(this.#patternSize <= SCHEMA_LIMITS.patternSize)) {
      unsupported(`Invalid JSON Schema: its patterns expand to more than ${SCHEMA_LIMITS.patternSize} characters`)
    }
    if (pattern.compiledSize > SCHEMA_LIMITS.singlePatternSize) {
      this.invalid(location, `the pattern expands to more than ${SCHEMA_LIMITS.singlePatternSize} characters`)
    }
    if (!this.options.isStored && !pattern.isWellFormed)
      this.invalid(location, `${describeJson(source)} is not a valid regular expression`)
    this.#patterns.set(source, pattern)
    return pattern
  }

  #anchorsOf(resource: Resource): Map<string, Subschema> {
    let anchors = this.#dynamicAnchors.get(resource)
    if (anchors === undefined) {
      anchors = new Map()
      this.#dynamicAnchors.set(resource, anchors)
      for (const [name, json] of resource.dynamicAnchors) anchors.set(name, this.subschema(json, resource, `#${name}`))
    }
    return anchors
  }
}
