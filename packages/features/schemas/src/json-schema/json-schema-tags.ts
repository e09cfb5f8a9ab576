/**
 * The objects and properties of a JSON Schema as places for tags. A path follows Confluent's model of the schema:
 * `object.address.object.city`, `object.lines.array.object`, `oneof.1.object.id` or `object.definitions.Id.object`.
 */
import type { Json, JsonObject } from '../json/json-value.ts'
import { isPauseDue, mapAll, sortedBy, type Steps } from '../steps.ts'
import { setTagsIn, tagsIn, type TagTarget } from '../tags.ts'
import { COMBINERS } from './subschema.ts'

/** Every entity repeats the path of its parent, so long names would multiply the size of a schema. */
const PATH_LENGTH_MAX = 1024

/** A path in Confluent's model, and the same path without the combinations that only the model has. */
type Scope = readonly [full: string, short: string]

function extended([full, short]: Scope, suffix: string): Scope {
  return [full + suffix, short + suffix]
}

/** The parts of a subschema in the model. Their names sort as Confluent sorts them. */
function partsOf(json: JsonObject): string[] {
  const type = json.get('type')
  const implied = [json.has('items') ? 'array' : [], json.has('properties') ? 'object' : []].flat()
  const types = Array.isArray(type) ? ['combined types'] : typeof type === 'string' ? [numbered(type)] : implied
  const others = { if: 'conditional', const: 'const', enum: 'enum', not: 'not', $ref: 'reference' }
  return [
    ...types,
    ...COMBINERS.filter((keyword) => json.has(keyword)).map((keyword) => `combined ${keyword}`),
    ...Object.entries(others).flatMap(([keyword, part]) => (json.has(keyword) ? part : [])),
  ].sort()
}

function numbered(type: Json): string {
  return type === 'integer' ? 'number' : typeof type === 'string' ? type : ''
}

function sortKeyOf(json: Json): string {
  if (!(json instanceof Map)) return json === false ? 'false' : 'true'
  const parts = partsOf(json)
  const text = (keyword: string): string => numbered(json.get(keyword) ?? null)
  const names = [...membersOf(json, 'properties').keys()].sort()
  const kind = parts.length > 1 ? 'combined' : (parts[0]?.split(' ')[0] ?? 'empty')
  return [kind, text('title'), text('description'), ...names].join('\0')
}

function membersOf(json: JsonObject, keyword: string): JsonObject {
  const members = json.get(keyword)
  return members instanceof Map ? members : new Map()
}

/** The targets change `root` in place. */
export function* jsonTagTargets(root: Json): Steps<TagTarget[]> {
  const targets: TagTarget[] = []

  function add(entityType: TagTarget['entityType'], [entityPath, otherPath]: Scope, json: Json): void {
    if (!(json instanceof Map) || entityPath.length > PATH_LENGTH_MAX) return
    targets.push({ entityType, entityPath, otherPath, tags: tagsIn(json), setTags: (tags) => setTagsIn(json, tags) })
  }

  function* visit(json: Json | undefined, scope: Scope, isField = false): Steps<void> {
    if (isPauseDue()) yield
    if (!(json instanceof Map) || scope[0].length > PATH_LENGTH_MAX) return
    const parts = partsOf(json)
    for (const [index, part] of parts.entries()) {
      yield* visitPart(json, part, parts.length > 1 ? [`${scope[0]}allof.${index}.`, scope[1]] : scope, isField)
    }
    for (const keyword of ['definitions', '$defs']) {
      for (const [name, each] of membersOf(json, keyword))
        yield* visit(each, extended(scope, `object.${keyword}.${name}.`))
    }
  }

  function* visitPart(json: JsonObject, part: string, scope: Scope, isField: boolean): Steps<void> {
    if (part === 'array') yield* visit(json.get('items'), extended(scope, 'array.'))
    else if (part === 'not') yield* visit(json.get('not'), extended(scope, 'not.'))
    else if (part === 'conditional') {
      for (const keyword of ['if', 'then', 'else'])
        yield* visit(json.get(keyword), extended(scope, `conditional.${keyword}.`))
    } else if (part === 'object') {
      // The tags of a property that is an object belong to the field.
      if (!isField) add('sr_record', extended(scope, 'object'), json)
      for (const [name, property] of membersOf(json, 'properties')) {
        add('sr_field', extended(scope, `object.${name}`), property)
        yield* visit(property, extended(scope, `object.${name}.`), true)
      }
    } else if (part === 'combined types') {
      for (const [index, type] of [...new Set((json.get('type') as Json[]).map(numbered))].sort().entries()) {
        if (type === 'object' || type === 'array')
          yield* visitPart(json, type, [`${scope[0]}anyof.${index}.`, scope[1]], isField)
      }
    } else if (part.startsWith('combined ')) {
      const keyword = part.slice('combined '.length)
      const branches = json.get(keyword)
      const keyed = yield* mapAll(Array.isArray(branches) ? branches : [], (branch) => ({
        branch,
        key: sortKeyOf(branch),
      }))
      for (const [index, { branch }] of (yield* sortedBy(keyed, ({ key }) => key)).entries()) {
        yield* visit(branch, extended(scope, `${keyword.toLowerCase()}.${index}.`))
      }
    }
  }

  yield* visit(root, ['', ''])
  return targets
}
