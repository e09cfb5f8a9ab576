/** Encodes the proto3 JSON mapping. Fields are accepted under their declared names and their JSON names. */
import {
  type Datum,
  type DatumObject,
  describeJson,
  entriesOf,
  exactNumber,
  isNumber,
  isObject,
  keysOf,
  valuesOf,
} from '../../json/json-value.ts'
import { parsePayload } from '../../json/payload-json.ts'
import { SCHEMA_LIMITS } from '../../limits.ts'
import { excerpt } from '../../rejection.ts'
import {
  type Field,
  integerValue,
  isMap,
  type LinkedFile,
  type MessageType,
  type MessageValue,
  type Value,
} from '../types/linked-types.ts'
import { writeMessage } from './binary-writer.ts'
import { FieldPath } from './field-path.ts'
import { parseTime, typeOfUrl, type WellKnown, wellKnownForm } from './well-known-types.ts'

const DECIMAL = /^(-?\d{1,400})(?:\.(\d{1,400}))?(?:[eE]([+-]?\d{1,3}))?$/
const TIME_EXAMPLES = { Timestamp: '"2026-01-31T12:00:00Z"', Duration: '"1.5s"' }

export function encodeFromJson(file: LinkedFile, type: MessageType, text: string, prefix?: Uint8Array): Buffer {
  const json = parsePayload(text, SCHEMA_LIMITS.payloadNesting)
  return writeMessage(new JsonReader(file, new FieldPath(type.fullName)).message(type, json), prefix)
}

/** Accepts 1.0 and 1e3, without passing through a double. */
function exactInteger(text: string): bigint | null {
  if (/^\d{1,20}$/.test(text)) return BigInt(text)
  const [, whole, fraction = '', exponent = '0'] = DECIMAL.exec(text) ?? []
  if (whole === undefined) return null
  const [digits, shift] = [BigInt(whole + fraction), BigInt(Number(exponent) - fraction.length)]
  if (shift >= 0n) return digits * 10n ** shift
  return digits % 10n ** -shift === 0n ? digits / 10n ** -shift : null
}

function scalar(field: Field, json: Datum): Value | null {
  const { kind } = field
  if (kind === 'bool') return typeof json === 'boolean' ? json : null
  // UTF-8 cannot represent an unpaired surrogate.
  if (kind === 'string') return typeof json === 'string' && json.isWellFormed() ? json : null
  if (kind === 'bytes') return typeof json === 'string' ? base64(json) : null
  if (json === null && field.enum?.fullName === 'google.protobuf.NullValue') return 0
  if (typeof json === 'number' && (kind === 'double' || (kind !== 'float' && fitsUnchecked(field, json)))) return json
  const text = isNumber(json) ? exactNumber(json).text : json
  if (typeof text !== 'string') return null
  if (kind === 'float' || kind === 'double') {
    if (text === 'NaN' || text === 'Infinity' || text === '-Infinity') return Number(text)
    const number = kind === 'float' ? Math.fround(Number(text)) : Number(text)
    return DECIMAL.test(text) && Number.isFinite(number) ? number : null
  }
  const integer = exactInteger(text)
  if (integer === null) return field.enum?.numbers.get(text) ?? null
  return field.enum?.isClosed && !field.enum.names.has(Number(integer)) ? null : integerValue(kind, integer)
}

/** Whether a number is in the range of an integer or enum field without an exact check. */
function fitsUnchecked({ kind, enum: type }: Field, number: number): boolean {
  if (!Number.isSafeInteger(number) || number < 0 || type?.isClosed) return false
  return number <= 0x7fff_ffff || kind.endsWith('64')
}

function base64(text: string): Buffer | null {
  return /^[\w+/-]*={0,2}$/.test(text) && text.length % 4 !== 1 ? Buffer.from(text, 'base64') : null
}

function expectation(field: Field): string {
  if (field.enum !== null) return `one of ${excerpt([...field.enum.numbers.keys()].join(', '), 200)}`
  return field.kind === 'bytes' ? 'a base64 string' : `a value of type ${field.kind}`
}

/** For other fields, null means that the field is absent. */
function holdsNull(field: Field): boolean {
  if (field.isRepeated) return false
  return field.message === null
    ? field.enum?.fullName === 'google.protobuf.NullValue'
    : wellKnownForm(field.message) === 'Value'
}

class JsonReader {
  readonly #file: LinkedFile
  readonly #path: FieldPath

  constructor(file: LinkedFile, path: FieldPath) {
    this.#file = file
    this.#path = path
  }

  message(type: MessageType, json: Datum): MessageValue {
    this.#path.enterMessage()
    const form = wellKnownForm(type)
    const message = form === null ? this.#members(type, this.#object(json)) : this.#wellKnown(form, type, json)
    this.#path.leaveMessage()
    return message
  }

  #members(type: MessageType, object: DatumObject): MessageValue {
    const message: MessageValue = new Map()
    const keys = keysOf(object)
    const values = valuesOf(object)
    let oneofs: Map<string, string> | undefined
    for (let index = 0; index < keys.length; index++) {
      const key = keys[index]!
      const json = values[index]!
      const field = type.fieldsByName.get(key) ?? this.#extension(type, key)
      if (json === null && !holdsNull(field)) continue
      if (message.has(field)) this.#path.fail(`the field ${field.name} is given twice`)
      if (field.oneof !== null) {
        oneofs ??= new Map()
        const other = oneofs.get(field.oneof)
        if (other !== undefined) this.#path.fail(`only one of ${other} and ${key} can be set (oneof ${field.oneof})`)
        oneofs.set(field.oneof, key)
      }
      this.#path.steps.push(key)
      message.set(field, this.#field(field, json))
      this.#path.steps.pop()
    }
    for (const field of type.required)
      if (!message.has(field)) this.#path.fail(`the required field ${field.name} is missing`)
    return message
  }

  #extension(type: MessageType, key: string): Field {
    const field = /^\[.*\]$/.test(key) ? this.#file.visible.extensions.get(key.slice(1, -1)) : undefined
    if (field?.extendee === type.fullName) return field
    const names = excerpt([...type.fields.values()].map(({ name }) => name).join(', '), 200)
    this.#path.fail(`unknown field ${describeJson(key)}; the fields are ${names || 'none'}`)
  }

  #field(field: Field, json: Datum): Value | Value[] {
    if (!field.isRepeated) return this.#value(field, json)
    if (isMap(field))
      return entriesOf(this.#object(json)).map((entry) => this.#path.at(entry[0], () => this.#entry(field, entry)))
    if (!Array.isArray(json)) this.#expected('an array', json)
    const items: Value[] = []
    for (const item of json) {
      this.#path.steps.push(items.length)
      items.push(this.#value(field, item))
      this.#path.steps.pop()
    }
    return items
  }

  #entry(field: Field, [key, json]: [string, Datum]): MessageValue {
    const [keyField, valueField] = [...(field.message?.fields.values() ?? [])] as [Field, Field]
    const isBoolean = keyField.kind === 'bool' && (key === 'true' || key === 'false')
    // An entry is a message in the binary encoding, so it counts toward the reader's nesting limit.
    this.#path.enterMessage()
    const entry: MessageValue = new Map([[keyField, this.#value(keyField, isBoolean ? key === 'true' : key)]])
    entry.set(valueField, this.#value(valueField, json))
    this.#path.leaveMessage()
    return entry
  }

  #value(field: Field, json: Datum): Value {
    if (field.message !== null) return this.message(field.message, json)
    return scalar(field, json) ?? this.#expected(expectation(field), json)
  }

  #wellKnown(form: WellKnown, type: MessageType, json: Datum): MessageValue {
    const fields = [...type.fields.values()] as [Field, ...Field[]]
    const positional = (values: readonly (Value | Value[])[]): MessageValue =>
      new Map(values.map((value, index) => [fields[index] as Field, value]))
    if (form === 'Unwrapped') return positional([this.#field(fields[0], json)])
    if (form === 'Any') return positional(this.#any(this.#object(json)))
    if (form === 'Value') {
      const kinds = [json === null, isNumber(json), typeof json === 'string', typeof json === 'boolean']
      const field = fields[[...kinds, isObject(json), true].indexOf(true)] as Field
      return new Map([[field, this.#value(field, json)]])
    }
    if (form === 'FieldMask') {
      if (typeof json !== 'string') this.#expected('field paths separated by commas', json)
      return positional([json === '' ? [] : json.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`).split(',')])
    }
    const time = typeof json === 'string' ? parseTime(form, json) : null
    return positional(time ?? this.#expected(`a ${form} such as ${TIME_EXAMPLES[form]}`, json))
  }

  #any(object: DatumObject): Value[] {
    const content = new Map(entriesOf(object))
    if (content.size === 0) return []
    const url = content.get('@type')
    if (typeof url !== 'string') this.#expected('a type URL in "@type"', url)
    content.delete('@type')
    const value = content.get('value') ?? null
    const type = typeOfUrl(this.#file, url)
    if (type !== undefined) {
      return [
        url,
        writeMessage(wellKnownForm(type) === null ? this.#members(type, content) : this.message(type, value)),
      ]
    }
    const bytes = typeof value === 'string' && content.size === 1 ? base64(value) : null
    return [url, bytes ?? this.#path.fail(`the schema does not import ${describeJson(url)}; give "value" in base64`)]
  }

  #object(json: Datum): DatumObject {
    return isObject(json) ? json : this.#expected('an object', json)
  }

  #expected(what: string, found: Datum | undefined): never {
    this.#path.fail(`expected ${what}, found ${describeJson(found)}`)
  }
}
