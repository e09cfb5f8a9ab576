/** The records and fields of an Avro schema as places for tags. A path is a full name, or a full name and a field. */
import type { JsonObject } from '../json/json-value.ts'
import { isPauseDue, type Steps } from '../steps.ts'
import { setTagsIn, tagsIn, type TagTarget, type TagTargets } from '../tags.ts'
import type { AvroType, RecordType } from './avro-type.ts'
import { printAvro } from './print-avro.ts'

export function* avroTagTargets(root: AvroType, imported: Pick<ReadonlySet<string>, 'has'>): Steps<TagTargets> {
  const targets: TagTarget[] = []
  const replaced = new Map<JsonObject, JsonObject>()
  const visited = new Set<RecordType>()

  function add(record: RecordType, entityType: TagTarget['entityType'], suffix: string, own: JsonObject): void {
    const setTags = (tags: readonly string[]): void => void replaced.set(own, setTagsIn(new Map(own), tags))
    targets.push({
      entityType,
      entityPath: record.fullName + suffix,
      otherPath: record.name + suffix,
      tags: tagsIn(own),
      setTags: imported.has(record.fullName) ? null : setTags,
    })
  }

  function* visit(type: AvroType): Steps<void> {
    if (isPauseDue()) yield
    if (type.kind === 'union') for (const branch of type.branches) yield* visit(branch)
    if ('element' in type) yield* visit(type.element)
    if (type.kind !== 'record' || visited.has(type)) return
    visited.add(type)
    add(type, 'sr_record', '', type.properties)
    for (const field of type.fields) {
      add(type, 'sr_field', `.${field.name}`, field.properties)
      yield* visit(field.type)
    }
  }

  yield* visit(root)
  return { targets, print: () => printAvro(root, { known: imported, isNormalized: false, replaced }) }
}
