/** Builds the type graph of an Avro schema. It accepts what Apache Avro's Java parser accepts. */
import { describeJson, JsonNumber, type Json, type JsonObject } from '../json/json-value.ts'
import { excerpt, reject, unsupported } from '../rejection.ts'
import { isPauseDue, mapAll, type Steps, walkAll } from '../steps.ts'
import { branchName, isPrimitiveName } from './avro-type.ts'
import type { AvroType, Field, Name, NamedAttributes, NamedType, RecordType, UnionType } from './avro-type.ts'
import { checkDefaults } from './defaults.ts'
import { printAvro } from './print-avro.ts'

const RESERVED = ['doc', 'fields', 'items', 'name', 'namespace', 'size', 'symbols', 'values', 'type', 'aliases']
const ENUM_RESERVED = [...RESERVED, 'default']
const FIELD_RESERVED = ['default', 'doc', 'name', 'order', 'type', 'aliases']
const ORDERS = ['ascending', 'descending', 'ignore']
const NAME = /^[\p{L}_][\p{L}\p{Nd}_]*$/u
/** Every use of a name is qualified with its namespace, so long names would multiply the size of a schema. */
const NAME_LENGTH_MAX = 1024
/** Shared by the primitive types, whose properties never change. */
const NO_PROPERTIES: JsonObject = new Map()

export interface ParsedAvro {
  readonly root: AvroType
  /** The named types that the text itself defines. */
  readonly defined: ReadonlyMap<string, NamedType>
}

/** `isStored` skips the checks of names and defaults, which older registries did not make. */
export function parseAvroTypes(
  json: Json,
  imported: ReadonlyMap<string, NamedType>,
  isStored: boolean,
): Steps<ParsedAvro> {
  return new AvroParser(imported, isStored).parse(json)
}

function invalid(path: string, reason: string, raise: (message: string) => never = reject): never {
  raise(`Invalid Avro schema${path === '' ? '' : ` at ${excerpt(path, 200)}`}: ${reason}`)
}

function nameOf(text: string, enclosing: string): Name {
  const dot = text.lastIndexOf('.')
  const name = text.slice(dot + 1)
  const namespace = dot < 0 ? enclosing : text.slice(0, dot)
  const fullName = namespace === '' ? name : `${namespace}.${name}`
  if (fullName.length > NAME_LENGTH_MAX)
    invalid(fullName, `the name exceeds ${NAME_LENGTH_MAX} characters`, unsupported)
  return { name, namespace, fullName }
}

function optionalText(json: JsonObject, key: string): string | undefined {
  const value = json.get(key)
  return typeof value === 'string' ? value : undefined
}

function requiredText(json: JsonObject, key: string, path: string): string {
  return optionalText(json, key) ?? invalid(path, `"${key}" must be a string, found ${describeJson(json.get(key))}`)
}

function texts(value: Json | undefined, key: string, path: string): string[] {
  if (Array.isArray(value) && value.every((item) => typeof item === 'string')) return value
  return invalid(path, `"${key}" must be an array of strings`)
}

function* aliasesOf(json: JsonObject, path: string): Steps<string[]> {
  if (!json.has('aliases')) return []
  const aliases = new Set<string>()
  yield* mapAll(texts(json.get('aliases'), 'aliases', path), (alias) => aliases.add(alias))
  return [...aliases]
}

function* propertiesOf(json: JsonObject, reserved: readonly string[]): Steps<JsonObject> {
  const properties: JsonObject = new Map()
  for (const [key, value] of json) {
    if (!reserved.includes(key)) properties.set(key, value)
    if (isPauseDue()) yield
  }
  return properties
}

class AvroParser {
  readonly #imported: ReadonlyMap<string, NamedType>
  readonly #isStored: boolean
  readonly #defined = new Map<string, NamedType>()
  /** Names that are used before their definition. The definition fills the placeholder. */
  readonly #forward = new Map<string, { readonly placeholder: object; readonly path: string }>()
  readonly #unions: { readonly union: UnionType; readonly path: string }[] = []
  readonly #openRecords = new Set<string>()
  readonly #redefinitions: [NamedType, NamedType][] = []

  constructor(imported: ReadonlyMap<string, NamedType>, isStored: boolean) {
    this.#imported = imported
    this.#isStored = isStored
  }

  *parse(json: Json): Steps<ParsedAvro> {
    const root = yield* this.#type(json, '', '')
    for (const [name, { path }] of this.#forward) {
      invalid(path, `the type ${describeJson(name)} is not defined. Define it, or add a reference to its schema`)
    }
    for (const { union, path } of this.#unions) {
      const names = new Set<string>()
      for (const name of yield* mapAll(union.branches, branchName)) {
        if (names.has(name)) invalid(path, `the union contains ${name} twice`)
        names.add(name)
      }
    }
    for (const definitions of this.#redefinitions) {
      const { fullName } = definitions[0]
      const options = { known: { has: (name: string) => name !== fullName }, isNormalized: true, isBare: true }
      const [first, second] = yield* walkAll(definitions, (type) => printAvro(type, options))
      if (first !== second) invalid(fullName, 'the type has two different definitions')
    }
    if (!this.#isStored) yield* checkDefaults(this.#defined.values(), invalid)
    return { root, defined: this.#defined }
  }

  *#type(json: Json | undefined, namespace: string, path: string): Steps<AvroType> {
    if (typeof json === 'string') return this.#lookUp(json, namespace, path)
    if (Array.isArray(json)) {
      if (json.some((branch) => Array.isArray(branch))) invalid(path, 'a union cannot contain a union')
      const branches = yield* walkAll(json, (branch) => this.#type(branch, namespace, path))
      const union: UnionType = { kind: 'union', branches }
      this.#unions.push({ union, path })
      return union
    }
    if (!(json instanceof Map)) invalid(path, `expected a type name, an object or a union, found ${describeJson(json)}`)
    const kind = requiredText(json, 'type', path)
    if (isPrimitiveName(kind)) return { kind, properties: yield* propertiesOf(json, RESERVED) }
    switch (kind) {
      case 'record':
      case 'error':
        return yield* this.#record(json, yield* this.#named(json, namespace, path, RESERVED), kind === 'error')
      case 'enum':
        return yield* this.#enum(json, yield* this.#named(json, namespace, path, ENUM_RESERVED))
      case 'fixed':
        return this.#fixed(json, yield* this.#named(json, namespace, path, RESERVED))
      case 'array':
      case 'map': {
        const key = kind === 'array' ? 'items' : 'values'
        if (!json.has(key)) invalid(path, `the ${kind} has no "${key}"`)
        return {
          kind,
          element: yield* this.#type(json.get(key), namespace, path),
          properties: yield* propertiesOf(json, RESERVED),
        }
      }
      default:
        return this.#lookUp(kind, namespace, path)
    }
  }

  #lookUp(text: string, namespace: string, path: string): AvroType {
    if (isPrimitiveName(text)) return { kind: text, properties: NO_PROPERTIES }
    const { fullName } = nameOf(text, namespace)
    const known = this.#known(fullName) ?? this.#known(text)
    if (known !== undefined) return known
    const forward = this.#forward.getOrInsert(fullName, { placeholder: {}, path })
    return forward.placeholder as AvroType
  }

  #known(fullName: string): NamedType | undefined {
    return this.#defined.get(fullName) ?? this.#imported.get(fullName)
  }

  /** Returns the type that the name stands for. Of two definitions in the text, that is the first. */
  #define(type: NamedType): NamedType {
    const earlier = this.#known(type.fullName)
    if (earlier !== undefined) this.#redefinitions.push([earlier, type])
    if (earlier !== undefined && this.#defined.has(type.fullName)) return earlier
    const defined = Object.assign(this.#forward.get(type.fullName)?.placeholder ?? {}, type)
    this.#forward.delete(type.fullName)
    this.#defined.set(type.fullName, defined)
    return defined
  }

  #checkName(name: string, path: string): void {
    if (name.length > NAME_LENGTH_MAX) invalid(path, `a name exceeds ${NAME_LENGTH_MAX} characters`, unsupported)
    if (this.#isStored || NAME.test(name)) return
    invalid(path, `the name ${describeJson(name)} must start with a letter or _ and contain only letters, digits and _`)
  }

  *#named(json: JsonObject, enclosing: string, path: string, reserved: readonly string[]): Steps<NamedAttributes> {
    const name = nameOf(requiredText(json, 'name', path), optionalText(json, 'namespace') ?? enclosing)
    this.#checkName(name.name, path)
    if (isPrimitiveName(name.fullName)) invalid(path, `a type cannot be named after the primitive type ${name.name}`)
    const aliases = new Map<string, Name>()
    yield* mapAll(yield* aliasesOf(json, name.fullName), (text) => {
      const alias = nameOf(text, name.namespace)
      aliases.set(alias.fullName, alias)
    })
    return {
      ...name,
      doc: optionalText(json, 'doc'),
      aliases: [...aliases.values()],
      properties: yield* propertiesOf(json, reserved),
    }
  }

  *#record(json: JsonObject, named: NamedAttributes, isError: boolean): Steps<NamedType> {
    if (this.#openRecords.has(named.fullName)) {
      invalid(named.fullName, 'the record is defined twice, inside itself. Refer to it by name the second time')
    }
    this.#openRecords.add(named.fullName)
    const record: RecordType = { kind: 'record', ...named, isError, fields: [], fieldsByName: new Map() }
    const defined = this.#define(record)
    const fields = json.get('fields')
    if (!Array.isArray(fields)) invalid(named.name, `"fields" must be an array, found ${describeJson(fields)}`)
    for (const item of fields) {
      const field = yield* this.#field(item, record)
      if (record.fieldsByName.has(field.name)) invalid(named.name, `the field ${field.name} is defined twice`)
      record.fields.push(field)
      record.fieldsByName.set(field.name, field)
    }
    this.#openRecords.delete(named.fullName)
    return defined
  }

  *#field(json: Json, record: RecordType): Steps<Field> {
    if (!(json instanceof Map)) invalid(record.name, `a field must be an object, found ${describeJson(json)}`)
    const name = requiredText(json, 'name', record.name)
    this.#checkName(name, record.name)
    const path = `${record.name}.${name}`
    if (!json.has('type')) invalid(path, 'the field has no "type"')
    const order = json.has('order') ? requiredText(json, 'order', path).toLowerCase() : 'ascending'
    if (!ORDERS.includes(order)) invalid(path, `"order" must be one of ${ORDERS.join(', ')}`)
    const type = yield* this.#type(json.get('type'), record.namespace, path)
    let value = json.get('default')
    // Java reads a quoted default of a floating-point field as a number.
    if ((type.kind === 'float' || type.kind === 'double') && typeof value === 'string') {
      if (/^-?\d{1,300}(?:\.\d+)?(?:[eE][+-]?\d{1,2})?$/.test(value)) {
        value = new JsonNumber(Number(value).toExponential())
      }
    }
    const properties = yield* propertiesOf(json, FIELD_RESERVED)
    return {
      name,
      type,
      doc: optionalText(json, 'doc'),
      default: value,
      order,
      aliases: yield* aliasesOf(json, path),
      properties,
    }
  }

  *#enum(json: JsonObject, named: NamedAttributes): Steps<NamedType> {
    const symbols = texts(json.get('symbols'), 'symbols', named.name)
    const indexes = new Map<string, number>()
    for (const symbol of symbols) {
      this.#checkName(symbol, named.name)
      if (indexes.has(symbol)) invalid(named.name, `the symbol ${symbol} is listed twice`)
      indexes.set(symbol, indexes.size)
      if (isPauseDue()) yield
    }
    const fallback = optionalText(json, 'default')
    if (fallback !== undefined && !indexes.has(fallback)) {
      // Before Avro 1.9, the default of an enum was a property without meaning.
      named.properties.set('default', fallback)
      if (this.#isStored) return this.#define({ kind: 'enum', ...named, symbols, indexes, default: undefined })
      invalid(named.name, `the default ${describeJson(fallback)} is not one of the symbols`)
    }
    return this.#define({ kind: 'enum', ...named, symbols, indexes, default: fallback })
  }

  #fixed(json: JsonObject, named: NamedAttributes): NamedType {
    const size = json.get('size')
    if (!(size instanceof JsonNumber) || !size.isIntegerLiteral || size.value < 0 || size.value >= 2 ** 31) {
      invalid(named.name, `"size" must be a non-negative integer, found ${describeJson(size)}`)
    }
    return this.#define({ kind: 'fixed', ...named, size: size.value })
  }
}
