/** The text of one JSON Schema, indexed by `$id` and anchor. `$ref` is resolved in memory, and nothing is fetched. */
import type { Json, JsonObject } from '../json/json-value.ts'
import { unsupported } from '../rejection.ts'
import { isPauseDue, type Steps } from '../steps.ts'

export type Draft = 4 | 6 | 7 | 2019 | 2020

/** A schema with its own base URI: the root of a document, or a subschema with an `$id`. */
export interface Resource {
  readonly document: SchemaDocument
  readonly uri: string
  readonly root: Json
  /** Null if `$schema` is missing or unknown. */
  readonly statedDraft: Draft | null
  readonly draft: Draft
  readonly anchors: Map<string, JsonObject>
  /** `$recursiveAnchor` has the empty name. */
  readonly dynamicAnchors: Map<string, JsonObject>
}

export interface Target {
  readonly json: Json
  readonly resource: Resource
}

const DEFAULT_BASE = 'schema://registry/'
/** Each relative `$id` and `$ref` is resolved against a base, so a long one would multiply the work. */
const URI_LENGTH_MAX = 2048
const META_SCHEMA = /^https?:\/\/json-schema\.org\/(?:draft-0([467])|draft\/(2019)-09|draft\/(2020)-12)\/schema#?$/
/** Stands in for a meta-schema. */
const ANY_SCHEMA: JsonObject = new Map([['type', ['object', 'boolean']]])

const DATA_KEYWORDS = new Set(['const', 'default', 'enum', 'examples'])
const SCHEMA_MAPS = new Set([
  '$defs',
  'definitions',
  'dependencies',
  'dependentSchemas',
  'patternProperties',
  'properties',
])

function draftOf(json: Json, fallback: Draft | null): Draft | null {
  const uri = json instanceof Map ? json.get('$schema') : undefined
  const match = typeof uri === 'string' ? META_SCHEMA.exec(uri) : null
  return match === null ? fallback : (Number(match[1] ?? match[2] ?? match[3]) as Draft)
}

function splitFragment(reference: string): [address: string, fragment: string] {
  const at = reference.indexOf('#')
  return at < 0 ? [reference, ''] : [reference.slice(0, at), reference.slice(at + 1)]
}

function absolute(address: string, base: string): string {
  return address === '' ? base : (URL.parse(address, base)?.href ?? address)
}

function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}

export class SchemaDocument {
  root: Resource
  readonly #references: ReadonlyMap<string, SchemaDocument>
  readonly #resources = new Map<string, Resource>()
  readonly #resourceOf = new Map<Json, Resource>()
  #external: Map<string, Resource> | undefined;

  static *of(json: Json, references: ReadonlyMap<string, SchemaDocument>): Steps<SchemaDocument> {
    const document = new SchemaDocument(json, references)
    yield* document.#index(json, document.root)
    document.root = document.#resourceOf.get(json) ?? document.root
    return document
  }

  private constructor(json: Json, references: ReadonlyMap<string, SchemaDocument>) {
    this.#references = references
    this.root = this.#addResource(json, DEFAULT_BASE, draftOf(json, null))
  }

  /** The resource that a subschema belongs to, given the resource of its parent. */
  resourceOf(json: Json, enclosing: Resource): Resource {
    return this.#resourceOf.get(json) ?? enclosing
  }

  resolve(reference: string, from: Resource): Target | null {
    const [address, encoded] = splitFragment(reference)
    const uri = absolute(address, from.uri)
    const found = address === '' ? from : (this.#resources.get(uri) ?? this.#externalResource(address, uri))
    if (found === undefined) return META_SCHEMA.test(address) ? { json: ANY_SCHEMA, resource: from } : null
    const fragment = percentDecoded(encoded)
    if (fragment !== '' && !fragment.startsWith('/')) {
      const json = found.anchors.get(fragment)
      return json === undefined ? null : { json, resource: found }
    }
    let target: Target = { json: found.root, resource: found }
    for (const token of fragment.split('/').slice(1)) {
      const key = token.replaceAll('~1', '/').replaceAll('~0', '~')
      const parent = target.json
      const json = parent instanceof Map ? parent.get(key) : Array.isArray(parent) ? parent[Number(key)] : undefined
      if (json === undefined) return null
      target = { json, resource: found.document.resourceOf(json, target.resource) }
    }
    return target
  }

  /** A reference is found by its name, as written or as a URI, or by an `$id` in it. Direct references come first. */
  #externalResource(address: string, uri: string): Resource | undefined {
    if (this.#external === undefined) {
      const external = new Map<string, Resource>()
      const add = (key: string, resource: Resource): void => {
        external.getOrInsert(key, resource)
      }
      const documents = new Set<SchemaDocument>([this])
      for (const document of documents) {
        for (const [name, referenced] of document.#references) {
          const [named] = splitFragment(name)
          add(named, referenced.root)
          add(absolute(named, document.root.uri), referenced.root)
          documents.add(referenced)
        }
      }
      for (const document of documents) for (const [id, resource] of document.#resources) add(id, resource)
      this.#external = external
    }
    return this.#external.get(address) ?? this.#external.get(uri)
  }

  #addResource(root: Json, uri: string, statedDraft: Draft | null): Resource {
    if (uri.length > URI_LENGTH_MAX) unsupported(`Invalid JSON Schema: an $id exceeds ${URI_LENGTH_MAX} characters`)
    const draft = statedDraft ?? 7
    const resource = { document: this, uri, root, statedDraft, draft, anchors: new Map(), dynamicAnchors: new Map() }
    if (!this.#resources.has(uri) || this.#resources.get(uri)?.root === root) this.#resources.set(uri, resource)
    if (root instanceof Map) this.#resourceOf.set(root, resource)
    return resource
  }

  *#index(json: Json, enclosing: Resource): Steps<void> {
    if (isPauseDue()) yield
    if (Array.isArray(json)) for (const item of json) yield* this.#index(item, enclosing)
    if (!(json instanceof Map)) return
    let resource = enclosing
    const id = json.get(enclosing.draft === 4 ? 'id' : '$id')
    // Before draft 2019-09, `$ref` hides the keywords beside it.
    if (typeof id === 'string' && (enclosing.draft > 7 || !json.has('$ref') || json === enclosing.root)) {
      const [address, fragment] = splitFragment(id)
      if (address !== '') {
        resource = this.#addResource(json, absolute(address, enclosing.uri), draftOf(json, enclosing.statedDraft))
      }
      if (fragment !== '') resource.anchors.set(fragment, json)
    }
    const [anchor, dynamic] = [json.get('$anchor'), json.get('$dynamicAnchor')]
    if (typeof anchor === 'string') resource.anchors.set(anchor, json)
    if (typeof dynamic === 'string') {
      resource.anchors.getOrInsert(dynamic, json)
      resource.dynamicAnchors.set(dynamic, json)
    }
    if (json.get('$recursiveAnchor') === true && json === resource.root) resource.dynamicAnchors.set('', json)
    for (const [keyword, value] of json) {
      if (SCHEMA_MAPS.has(keyword) && value instanceof Map) yield* this.#index([...value.values()], resource)
      else if (!DATA_KEYWORDS.has(keyword)) yield* this.#index(value, resource)
    }
  }
}
