/** The messages and fields of a .proto file as places for tags. A path has no package. */
import { isPauseDue, type Steps } from '../steps.ts'
import type { TagTarget, TagTargets } from '../tags.ts'
import { parseFile } from './syntax/parse-file.ts'
import { printFile } from './syntax/print-file.ts'
import { addEntry, type MessageNode, type OptionNode, type OptionValue, qualified } from './syntax/syntax-tree.ts'

const META_OPTIONS = { sr_record: '(confluent.message_meta)', sr_field: '(confluent.field_meta)' } as const
const META_IMPORT = 'confluent/meta.proto'

export function* protobufTagTargets(text: string): Steps<TagTargets> {
  const file = yield* parseFile(text, true)
  const targets: TagTarget[] = []

  function add(
    entityType: TagTarget['entityType'],
    entityPath: string,
    options: OptionNode[],
    otherPath?: string,
  ): void {
    const name = META_OPTIONS[entityType]
    const isMeta = ({ path }: OptionNode): boolean => path[0]?.replace('(.', '(') === name
    const meta = mergedEntries(options.filter(isMeta))
    const setTags = (tags: readonly string[]): void => {
      const items = tags.map((tag): OptionValue => ({ kind: 'string', bytes: Buffer.from(tag) }))
      if (tags.length > 0) meta.set('tags', { kind: 'list', items })
      else meta.delete('tags')
      const others = options.splice(0).filter((option) => !isMeta(option))
      for (const option of others) options.push(option)
      if (meta.size > 0) options.push({ path: [name], value: { kind: 'message', entries: meta } })
      // Without the import, a descriptor of the file would lack the tags.
      if (meta.size > 0 && !file.imports.some(({ path }) => path === META_IMPORT)) {
        file.imports.push({ kind: '', path: META_IMPORT })
      }
    }
    targets.push({ entityType, entityPath, otherPath, tags: stringsOf(meta.get('tags')), setTags })
  }

  function* visit(message: MessageNode, scope: string): Steps<void> {
    const path = qualified(scope, message.name)
    add('sr_record', path, message.options)
    if (isPauseDue()) yield
    for (const [index, field] of message.fields.entries()) {
      const options = [...field.options]
      message.fields[index] = { ...field, options }
      const inOneof = field.oneof === null ? undefined : `${path}.${field.oneof}.${field.name}`
      add('sr_field', `${path}.${field.name}`, options, inOneof)
      if (isPauseDue()) yield
    }
    for (const nested of message.messages) yield* visit(nested, path)
  }

  for (const message of file.messages) yield* visit(message, '')
  return { targets, print: () => printFile(file) }
}

/** One option can be spread over several statements, such as `(meta).doc = "a"` and `(meta) = { tags: "b" }`. */
function mergedEntries(options: readonly OptionNode[]): Map<string, OptionValue> {
  const entries = new Map<string, OptionValue>()
  for (const { path, value } of options) {
    const whole = path
      .slice(1)
      .reduceRight<OptionValue>((inner, key) => ({ kind: 'message', entries: new Map([[key, inner]]) }), value)
    if (whole.kind === 'message') for (const [key, entry] of whole.entries) addEntry(entries, key, entry)
  }
  return entries
}

function stringsOf(value: OptionValue | undefined): string[] {
  const items = value?.kind === 'list' ? value.items : [value]
  return items.flatMap((item) => (item?.kind === 'string' ? item.bytes.toString() : []))
}
