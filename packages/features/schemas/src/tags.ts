/** Reads and changes the tags that a schema has inline. Each format supplies the places where a tag can be. */
import type { Json, JsonObject } from './json/json-value.ts'
import { excerpt, reject } from './rejection.ts'
import { isPauseDue, mapAll, type Steps } from './steps.ts'

/** A record or a field, in the form of Confluent's API. */
export interface SchemaEntity {
  readonly entityPath: string
  readonly entityType: 'sr_record' | 'sr_field'
}

export interface TaggedEntity {
  readonly schemaEntity: SchemaEntity
  readonly tags: readonly string[]
}

export interface TagChanges {
  readonly add: readonly TaggedEntity[]
  readonly remove: readonly TaggedEntity[]
  /** Without this, an entity that the schema does not define is an error. */
  readonly skipsMissing?: boolean
}

export interface TagTarget extends SchemaEntity {
  /** Another path under which a request may name the entity. */
  readonly otherPath?: string | undefined
  readonly tags: readonly string[]
  /** Null if a referenced schema defines the entity. */
  readonly setTags: ((tags: readonly string[]) => void) | null
}

/** A copy of a schema whose tags can be changed. */
export interface TagTargets {
  readonly targets: readonly TagTarget[]
  print(): Steps<string>
}

const TAGS_PROPERTY = 'confluent:tags'

/** Avro and JSON Schema keep the tags in a property. */
export function tagsIn(properties: JsonObject): string[] {
  const tags: Json | undefined = properties.get(TAGS_PROPERTY)
  return Array.isArray(tags) ? tags.filter((tag) => typeof tag === 'string') : []
}

export function setTagsIn(properties: JsonObject, tags: readonly string[]): JsonObject {
  if (tags.length === 0) properties.delete(TAGS_PROPERTY)
  else properties.set(TAGS_PROPERTY, [...tags])
  return properties
}

export function listTags({ targets }: TagTargets): Steps<TaggedEntity[]> {
  return mapAll(
    targets.filter(({ tags }) => tags.length > 0),
    ({ entityPath, entityType, tags }) => ({ schemaEntity: { entityPath, entityType }, tags: [...new Set(tags)] }),
  )
}

/** A tag that is both added and removed is removed. */
export function* changeTags(copy: TagTargets, { add, remove, skipsMissing = false }: TagChanges): Steps<string> {
  const byPath = new Map<string, TagTarget>()
  for (const form of ['entityPath', 'otherPath'] as const) {
    for (const target of copy.targets) {
      const key = `${target.entityType} ${target[form] ?? target.entityPath}`
      byPath.getOrInsert(key, target)
      if (isPauseDue()) yield
    }
  }
  const changed = new Map<TagTarget, Set<string>>()
  for (const [index, { schemaEntity, tags }] of [...add, ...remove].entries()) {
    const { entityPath, entityType } = schemaEntity
    const target = byPath.get(`${entityType} ${entityPath.replace(/^\./, '')}`)
    if (!target?.setTags) {
      if (skipsMissing) continue
      const reason = target ? 'a referenced schema defines it' : `it has no such ${entityType.slice('sr_'.length)}`
      reject(`No matching path '${excerpt(entityPath, 200)}' found in the schema: ${reason}`)
    }
    const current = changed.getOrInsertComputed(target, () => new Set(target.tags))
    yield* mapAll(tags, (tag) => (index < add.length ? current.add(tag) : current.delete(tag)))
  }
  yield* mapAll(changed, ([target, tags]) => target.setTags?.([...tags]))
  return yield* copy.print()
}
