/** Reads the keywords of one object into its subschema, and checks their form. */
import { describeJson, JsonNumber, type Json, type JsonObject } from '../json/json-value.ts'
import { excerpt } from '../rejection.ts'
import { isPauseDue, mapAll, type Steps, walkAll } from '../steps.ts'
import { compareNumbers, equalityKeyInSteps, isWhole } from './decimal.ts'
import type { Draft, Resource } from './schema-document.ts'
import { BOUND_KEYWORDS, COMBINERS, COUNT_KEYWORDS, JSON_TYPES, pointerToken } from './subschema.ts'
import type { JsonType, SchemaKeyword, Subschema } from './subschema.ts'
import type { Pattern } from './pattern.ts'

/** The state that all subschemas of one compilation share. */
export interface SubschemaGraph {
  readonly options: { readonly appliesLaterKeywords?: boolean }
  readonly usedAnchors: Set<string>
  hasLaterKeywords: boolean
  invalid(location: string, reason: string): undefined
  subschema(json: Json, enclosing: Resource, path: string): Subschema
  pattern(source: string, location: string): Pattern
}

const ZERO = new JsonNumber('0')
/** Each keyword that holds one subschema, with the first draft that has it. */
const SCHEMA_KEYWORDS: readonly (readonly [SchemaKeyword, number])[] = [
  ['additionalProperties', 4],
  ['not', 4],
  ['contains', 6],
  ['propertyNames', 6],
  ['if', 7],
  ['then', 7],
  ['else', 7],
  ['unevaluatedItems', 2019],
  ['unevaluatedProperties', 2019],
]

/** Draft 7 ignores these keywords. Without `$schema`, the validators of some clients apply them. */
const LATER_KEYWORDS = [
  'unevaluatedItems',
  'unevaluatedProperties',
  'minContains',
  'maxContains',
  'dependentRequired',
  'dependentSchemas',
  'prefixItems',
]

function isTexts(json: Json): json is string[] {
  return Array.isArray(json) && json.every((item) => typeof item === 'string')
}

function both(first: Subschema | undefined, second: Subschema): Subschema {
  if (first === undefined) return second
  return { json: true, location: second.location, dynamicAnchors: new Map(), allOf: [first, second] }
}

export class Keywords {
  readonly #graph: SubschemaGraph
  readonly #into: Subschema
  readonly #json: JsonObject
  readonly #resource: Resource
  readonly #draft: Draft

  constructor(graph: SubschemaGraph, into: Subschema, json: JsonObject, resource: Resource) {
    this.#graph = graph
    this.#into = into
    this.#json = json
    this.#resource = resource
    const isAssumed = resource.statedDraft === null
    const later = json.has('prefixItems') ? 2020 : 2019
    this.#draft = isAssumed && graph.options.appliesLaterKeywords ? later : resource.draft
    graph.hasLaterKeywords ||= isAssumed && LATER_KEYWORDS.some((keyword) => json.has(keyword))
  }

  *read(): Steps<void> {
    const draft = this.#draft
    if (isPauseDue(4)) yield
    this.#references()
    if (draft <= 7 && this.#json.has('$ref')) return
    for (const [keyword, since] of SCHEMA_KEYWORDS) if (draft >= since) this.#set(keyword, this.#child(keyword))
    for (const keyword of COMBINERS) this.#set(keyword, yield* this.#children(keyword))
    yield* this.#scalars()
    this.#numbers()
    yield* this.#arrays()
    yield* this.#objects()
  }

  #references(): void {
    const [draft, { document }] = [this.#draft, this.#resource]
    for (const keyword of ['$ref', ...(draft === 2019 ? ['$recursiveRef'] : draft === 2020 ? ['$dynamicRef'] : [])]) {
      const reference = this.#text(keyword)
      if (reference === undefined) continue
      const found = document.resolve(reference, this.#resource)
      if (found === null) {
        const remedy = reference.startsWith('#')
          ? ''
          : '. Remote schemas are not fetched: register the schema, and add a reference with this name'
        this.#graph.invalid(this.#into.location, `cannot resolve ${keyword} "${excerpt(reference, 200)}"${remedy}`)
        this.#into.unresolvedRef = reference
        continue
      }
      const target = this.#graph.subschema(found.json, found.resource, reference)
      const anchor = reference.split('#')[1] ?? ''
      if (keyword === '$ref') {
        this.#into.ref = target
        continue
      }
      const isAnchored = target.dynamicAnchors.get(anchor) === target
      this.#into.dynamicRef = { target, anchor: isAnchored ? anchor : null }
      if (isAnchored) this.#graph.usedAnchors.add(anchor)
    }
  }

  *#scalars(): Steps<void> {
    const isType = (json: Json): json is JsonType => (JSON_TYPES as readonly Json[]).includes(json)
    const isTypes = (json: Json): json is JsonType | JsonType[] => [json].flat().every(isType)
    const types = this.#value('type', `one or more of ${JSON_TYPES.join(', ')}`, isTypes)
    if (types !== undefined) this.#into.types = [...new Set([types].flat())]
    if (this.#draft === 4) this.#into.needsIntegerLiteral = true
    const listed = this.#value('enum', 'an array', (json) => Array.isArray(json))
    if (listed !== undefined) {
      const allowed = (this.#into.allowed = new Map<string, Json>())
      yield* walkAll(listed, function* (value) {
        allowed.set(yield* equalityKeyInSteps(value), value)
      })
    }
    const constant = this.#draft >= 6 ? this.#json.get('const') : undefined
    if (constant !== undefined) {
      const key = yield* equalityKeyInSteps(constant)
      this.#into.allowed = new Map(this.#into.allowed?.has(key) === false ? [] : [[key, constant]])
    }
    const [format, ...content] = ['format', 'contentEncoding', 'contentMediaType'].map((keyword) => {
      const text = this.#json.get(keyword)
      return typeof text === 'string' ? text : undefined
    })
    this.#set('format', format)
    if (content.some((text) => text !== undefined)) this.#into.content = content
    const pattern = this.#text('pattern')
    if (pattern !== undefined) this.#into.pattern = this.#graph.pattern(pattern, this.#into.location)
  }

  #numbers(): void {
    const isNumber = (json: Json): json is JsonNumber => json instanceof JsonNumber
    const isCount = (json: Json): json is JsonNumber => isNumber(json) && isWhole(json) && json.value >= 0
    const isPositive = (json: Json): json is JsonNumber => isNumber(json) && compareNumbers(json, ZERO) > 0
    for (const keyword of COUNT_KEYWORDS) {
      if (keyword.endsWith('Contains') && this.#draft < 2019) continue
      this.#set(keyword, this.#value(keyword, 'a non-negative integer', isCount)?.value)
    }
    this.#set('multipleOf', this.#value('multipleOf', 'a number greater than 0', isPositive))
    for (const keyword of BOUND_KEYWORDS) {
      const flag = this.#json.get(keyword)
      // Draft 4 makes a bound exclusive with a boolean. Schemas without `$schema` often do the same.
      if (typeof flag === 'boolean' && keyword.startsWith('exclusive') && this.#resource.draft <= 7) {
        const inclusive = keyword === 'exclusiveMinimum' ? 'minimum' : 'maximum'
        if (!flag) continue
        this.#set(keyword, this.#into[inclusive])
        delete this.#into[inclusive]
      } else {
        this.#set(keyword, this.#value(keyword, 'a number', isNumber))
      }
    }
  }

  *#arrays(): Steps<void> {
    const isLatest = this.#draft === 2020
    const isTuple = !isLatest && Array.isArray(this.#json.get('items'))
    if (isLatest || isTuple) this.#set('tuple', yield* this.#children(isTuple ? 'items' : 'prefixItems'))
    this.#set('items', this.#child(isTuple ? 'additionalItems' : 'items'))
    this.#set(
      'uniqueItems',
      this.#value('uniqueItems', 'a boolean', (json) => typeof json === 'boolean'),
    )
    if (isLatest) this.#into.containsEvaluates = true
  }

  *#objects(): Steps<void> {
    const entries = (keyword: string): Iterable<[string, Json]> =>
      this.#value(keyword, 'an object', (json) => json instanceof Map) ?? []
    const member = (keyword: string, key: string, json: Json): Subschema =>
      this.#subschema(json, `${keyword}/${pointerToken(key)}`)
    if (this.#json.has('properties')) {
      const properties = (this.#into.properties = new Map<string, Subschema>())
      yield* mapAll(entries('properties'), ([key, json]) => properties.set(key, member('properties', key, json)))
    }
    if (this.#json.has('patternProperties')) {
      this.#into.patternProperties = yield* mapAll(
        entries('patternProperties'),
        ([key, json]) =>
          [this.#graph.pattern(key, this.#into.location), member('patternProperties', key, json)] as const,
      )
    }
    const required = this.#value('required', 'an array of strings', isTexts)
    if (required !== undefined) this.#into.required = new Set(required)
    const names = new Map<string, Set<string>>()
    const schemas = new Map<string, Subschema>()
    for (const keyword of this.#draft >= 2019
      ? ['dependencies', 'dependentRequired', 'dependentSchemas']
      : ['dependencies']) {
      for (const [key, json] of entries(keyword)) {
        if (isPauseDue()) yield
        if (isTexts(json)) names.set(key, new Set([...(names.get(key) ?? []), ...json]))
        else schemas.set(key, both(schemas.get(key), member(keyword, key, json)))
      }
    }
    if (names.size > 0) this.#into.dependentRequired = names
    if (schemas.size > 0) this.#into.dependentSchemas = schemas
  }

  #child(keyword: string): Subschema | undefined {
    const json = this.#json.get(keyword)
    return json === undefined ? undefined : this.#subschema(json, keyword)
  }

  *#children(keyword: string): Steps<Subschema[] | undefined> {
    const items = this.#value(keyword, 'an array of schemas', (json) => Array.isArray(json))
    return items && (yield* mapAll(items, (json, index) => this.#subschema(json, `${keyword}/${index}`)))
  }

  #subschema(json: Json, path: string): Subschema {
    return this.#graph.subschema(json, this.#resource, `${this.#into.location}/${path}`)
  }

  #text(keyword: string): string | undefined {
    return this.#value(keyword, 'a string', (json) => typeof json === 'string')
  }

  #value<T extends Json>(keyword: string, expected: string, isValid: (json: Json) => json is T): T | undefined {
    const json = this.#json.get(keyword)
    if (json === undefined || isValid(json)) return json
    return this.#graph.invalid(this.#into.location, `"${keyword}" must be ${expected}, found ${describeJson(json)}`)
  }

  #set<Key extends keyof Subschema>(key: Key, value: Subschema[Key] | undefined): void {
    if (value !== undefined) this.#into[key] = value
  }
}
