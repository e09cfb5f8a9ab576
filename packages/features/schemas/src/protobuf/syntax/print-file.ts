/** Prints a file in the layout of Confluent's canonical text, from which schema GUIDs are derived. */
import { charge, isPauseDue, mapAll, type Steps, walkAll } from '../../steps.ts'
import {
  type Container,
  ENUM_NUMBER_MAX,
  type EnumNode,
  FIELD_NUMBER_MAX,
  type FieldNode,
  type FileNode,
  IMPORT_KINDS,
  isEdition,
  type MessageNode,
  type MethodNode,
  type NumberRange,
  type OptionNode,
  type OptionValue,
  type Reserved,
  type ServiceNode,
} from './syntax-tree.ts'
import { escaped } from './tokens.ts'

interface Style {
  readonly isEdition: boolean
  readonly isFormer: boolean
}

/** These are printed after a field's other options. */
const PSEUDO_OPTIONS = ['default', 'json_name']

/**
 * `isFormer` selects the layout that release 0.3.0 stored: blank lines are not indented, the `extend` blocks of a
 * message come last, the largest number is not replaced by `max`, and a descriptor's default JSON names are left out.
 */
export function* printFile(file: FileNode, isFormer = false): Steps<string> {
  const style = { isEdition: isEdition(file), isFormer }
  const syntax = file.syntax === null ? '' : `${style.isEdition ? 'edition' : 'syntax'} = "${file.syntax}";\n`
  const imports = IMPORT_KINDS.flatMap((kind) => file.imports.filter((each) => each.kind === kind)).map(
    ({ kind, path }) => `import ${prefix(kind)}${quoted(path)};`,
  )
  const sections = [
    imports,
    yield* statements(file.options),
    ...(yield* nested(file, style)),
    yield* walkAll(file.services, printService),
  ]
  const body = sections.map((section) => (section.length === 0 ? '' : `\n${section.join('\n')}\n`)).join('')
  const head = `${syntax}${file.package === '' ? '' : `package ${file.package};\n`}`
  return head + (isFormer ? body.replace(/\n +(?=\n)/g, '\n') : body)
}

function quoted(text: string): string {
  return `"${escaped(Buffer.from(text), true)}"`
}

function prefix(keyword: string | null): string {
  return keyword === null || keyword === '' ? '' : `${keyword} `
}

function indented(text: string): string {
  charge(text.length / 64)
  return `  ${text.split('\n').join('\n  ')}`
}

/** Blank lines separate the sections. */
function block(head: string, sections: readonly (readonly string[])[]): string {
  const body = sections.filter((section) => section.length > 0).map((section) => indented(section.join('\n')))
  return body.length === 0 ? `${head} {}` : `${head} {\n${body.join('\n\n')}\n}`
}

function* nested(container: Container, style: Style): Steps<[types: string[], extended: string[]]> {
  const messages = yield* walkAll(container.messages, (message) =>
    printMessage(`${prefix(message.visibility)}message ${message.name}`, message, style),
  )
  const enums = yield* walkAll(container.enums, (node) => printEnum(node, style))
  const extended = yield* walkAll(container.extends, function* ({ extendee, fields }) {
    return block(`extend ${extendee}`, [yield* walkAll(fields, (field) => printField(field, style))])
  })
  return [[...messages, ...enums], extended]
}

function* printMessage(head: string, message: MessageNode, style: Style): Steps<string> {
  const byOneof = new Map<string | null, [fields: string[], groups: string[]]>()
  for (const field of message.fields) {
    const lists = byOneof.get(field.oneof) ?? [[], []]
    lists[field.group === null ? 0 : 1].push(yield* printField(field, style))
    byOneof.set(field.oneof, lists)
    if (isPauseDue()) yield
  }
  const [fields, groups] = byOneof.get(null) ?? [[], []]
  const [types, extended] = yield* nested(message, style)
  return block(head, [
    yield* walkAll(message.reserved, (each) => printReserved(each, FIELD_NUMBER_MAX, style)),
    yield* statements(message.options),
    fields,
    yield* walkAll(message.oneofs, function* ({ name, options }) {
      return block(`oneof ${name}`, [yield* statements(options), ...(byOneof.get(name) ?? [])])
    }),
    groups,
    yield* walkAll(message.extensionRanges, function* ({ ranges, options }) {
      const printed = ranges.map((range) => printRange(range, FIELD_NUMBER_MAX, style))
      return `extensions ${printed.join(', ')}${yield* optionList(options)};`
    }),
    ...(style.isFormer ? [types, extended] : [extended, types]),
  ])
}

function* printField(field: FieldNode, style: Style): Steps<string> {
  const rank = (option: OptionNode): number => PSEUDO_OPTIONS.indexOf(option.path[0] ?? '')
  const options = field.options.filter(({ isRedundant }) => !(isRedundant && style.isFormer))
  const tail = `= ${field.number}${yield* optionList(options.sort((a, b) => rank(a) - rank(b)))}`
  if (field.group !== null) {
    return yield* printMessage(`${prefix(field.label)}group ${field.type} ${tail}`, field.group, style)
  }
  const type = field.mapKey === null ? field.type : `map<${field.mapKey}, ${field.type}>`
  return `${prefix(field.label)}${type} ${field.name} ${tail};`
}

function printRange({ from, to }: NumberRange, max: number, { isFormer }: Style): string {
  return to === null ? String(from) : `${from} to ${to === max && !isFormer ? 'max' : to}`
}

function* printReserved(items: Reserved, max: number, style: Style): Steps<string> {
  const name = (text: string): string => (style.isEdition && /^[A-Za-z_]\w*$/.test(text) ? text : quoted(text))
  const printed = yield* mapAll(items, (item) => (typeof item === 'string' ? name(item) : printRange(item, max, style)))
  return `reserved ${printed.join(', ')};`
}

function* printEnum(node: EnumNode, style: Style): Steps<string> {
  const reserved = yield* walkAll(node.reserved, (each) => printReserved(each, ENUM_NUMBER_MAX, style))
  const values = yield* walkAll(node.values, function* ({ name, number, options }) {
    return `${name} = ${number}${yield* optionList(options)};`
  })
  const lines = [...reserved, ...(yield* statements(node.options)), ...values]
  return block(`${prefix(node.visibility)}enum ${node.name}`, [lines])
}

function* printService(service: ServiceNode): Steps<string> {
  const parameter = ({ isStream, type }: MethodNode['input']): string => `(${isStream ? 'stream ' : ''}${type})`
  const methods = yield* walkAll(service.methods, function* ({ name, input, output, options }) {
    const head = `rpc ${name} ${parameter(input)} returns ${parameter(output)}`
    return `${options.length === 0 ? head : block(head, [yield* statements(options)])};`
  })
  return block(`service ${service.name}`, [yield* statements(service.options), methods])
}

function* statements(options: readonly OptionNode[]): Steps<string[]> {
  return (yield* walkAll(options, printOption)).map((option) => `option ${option};`)
}

function* optionList(options: readonly OptionNode[]): Steps<string> {
  return options.length === 0 ? '' : ` ${compactList(yield* walkAll(options, printOption))}`
}

function compactList(items: readonly string[]): string {
  return items.length === 1 ? `[${items[0]}]` : multiline('[', items, ']')
}

function multiline(open: string, items: readonly string[], close: string): string {
  return items.length === 0 ? `${open}\n${close}` : `${open}\n${indented(items.join(',\n'))}\n${close}`
}

function* printOption({ path, value }: OptionNode): Steps<string> {
  const text = value.kind === 'list' ? compactList(yield* walkAll(value.items, printValue)) : yield* printValue(value)
  return `${path.join('.')} = ${text}`
}

function* printValue(value: OptionValue): Steps<string> {
  if (value.kind === 'literal') return value.text
  if (value.kind === 'string' && isPauseDue(value.bytes.length / 64)) yield
  if (value.kind === 'string') return `"${escaped(value.bytes, true)}"`
  if (value.kind === 'list') return multiline('[', yield* walkAll(value.items, printValue), ']')
  const entries = yield* walkAll(value.entries, function* ([key, entry]) {
    return `${key}: ${yield* printValue(entry)}`
  })
  return multiline('{', entries, '}')
}
