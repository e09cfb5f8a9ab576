/** Encodes the proto3 JSON mapping. Fields are accepted under their declared names and their JSON names. */
import { type ByteWriter, written } from '../../byte-writer.ts'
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
import { encodePayload } from '../../json/payload-json.ts'
import { SCHEMA_LIMITS } from '../../limits.ts'
import { excerpt } from '../../rejection.ts'
import {
  type Field,
  integerValue,
  isMap,
  type LinkedFile,
  type MessageType,
  type Value,
} from '../types/linked-types.ts'
import { closeField, openField, writeValues } from './binary-writer.ts'
import { FieldPath } from './field-path.ts'
import { parseTime, typeOfUrl, type WellKnown, wellKnownForm } from './well-known-types.ts'

const DECIMAL = /^(-?\d{1,400})(?:\.(\d{1,400}))?(?:[eE]([+-]?\d{1,3}))?$/
const TIME_EXAMPLES = { Timestamp: '"2026-01-31T12:00:00Z"', Duration: '"1.5s"' }

export function encodeFromJson(file: LinkedFile, type: MessageType, text: string, prefix?: Uint8Array): Buffer {
  return encodePayload(text, SCHEMA_LIMITS.payloadNesting, (json) =>
    written((out) => new JsonReader(file, new FieldPath(type.fullName), out).message(type, json), prefix),
  )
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

/** Rearranges the last bytes so that the fields are in the order of their numbers. */
function sortWritten(out: ByteWriter, fields: readonly Field[], starts: readonly number[]): void {
  const first = starts[0]!
  const copy = Buffer.from(out.buffer.subarray(first, out.length))
  let at = first
  for (const index of [...fields.keys()].sort((a, b) => fields[a]!.number - fields[b]!.number))
    at += copy.copy(out.buffer, at, starts[index]! - first, (starts[index + 1] ?? out.length) - first)
}

/** Writes each value as it reads it. */
class JsonReader {
  readonly #file: LinkedFile
  readonly #path: FieldPath
  readonly #out: ByteWriter

  constructor(file: LinkedFile, path: FieldPath, out: ByteWriter) {
    this.#file = file
    this.#path = path
    this.#out = out
  }

  message(type: MessageType, json: Datum): void {
    this.#path.enterMessage()
    const form = wellKnownForm(type)
    if (form === null) this.#members(type, this.#object(json))
    else this.#wellKnown(form, type, json)
    this.#path.leaveMessage()
  }

  #members(type: MessageType, object: DatumObject): void {
    const keys = keysOf(object)
    const values = valuesOf(object)
    const fields: Field[] = []
    const starts: number[] = []
    /** Null while the numbers ascend, because no field can then be given twice. */
    let given: Set<Field> | null = null
    let oneofs: Map<string, string> | undefined
    for (let index = 0, lastNumber = 0; index < keys.length; index++) {
      const key = keys[index]!
      const json = values[index]!
      const field = type.fieldsByName.get(key) ?? this.#extension(type, key)
      if (json === null && !holdsNull(field)) continue
      if (field.number <= lastNumber) given ??= new Set(fields)
      if (given?.has(field)) this.#path.fail(`the field ${field.name} is given twice`)
      given?.add(field)
      lastNumber = field.number
      if (field.oneof !== null) {
        oneofs ??= new Map()
        const other = oneofs.get(field.oneof)
        if (other !== undefined) this.#path.fail(`only one of ${other} and ${key} can be set (oneof ${field.oneof})`)
        oneofs.set(field.oneof, key)
      }
      fields.push(field)
      starts.push(this.#out.length)
      this.#path.steps.push(key)
      this.#field(field, json, type.isMapEntry)
      this.#path.steps.pop()
    }
    if (given !== null) sortWritten(this.#out, fields, starts)
    for (const field of type.required) {
      given ??= new Set(fields)
      if (!given.has(field)) this.#path.fail(`the required field ${field.name} is missing`)
    }
  }

  #extension(type: MessageType, key: string): Field {
    const field = /^\[.*\]$/.test(key) ? this.#file.visible.extensions.get(key.slice(1, -1)) : undefined
    if (field?.extendee === type.fullName) return field
    const names = excerpt([...type.fields.values()].map(({ name }) => name).join(', '), 200)
    this.#path.fail(`unknown field ${describeJson(key)}; the fields are ${names || 'none'}`)
  }

  #field(field: Field, json: Datum, keepsZeros = false): void {
    if (!field.isRepeated) return this.#value(field, json, keepsZeros)
    if (isMap(field)) {
      for (const entry of entriesOf(this.#object(json))) this.#path.at(entry[0], () => this.#entry(field, entry))
      return
    }
    if (!Array.isArray(json)) this.#expected('an array', json)
    const scalars: Value[] = []
    for (let index = 0; index < json.length; index++) {
      this.#path.steps.push(index)
      if (field.message === null) scalars.push(this.#scalar(field, json[index]!))
      else this.#value(field, json[index]!, false)
      this.#path.steps.pop()
    }
    writeValues(this.#out, field, scalars)
  }

  #entry(field: Field, [key, json]: [string, Datum]): void {
    const [keyField, valueField] = [...(field.message?.fields.values() ?? [])] as [Field, Field]
    const isBoolean = keyField.kind === 'bool' && (key === 'true' || key === 'false')
    // An entry is a message in the binary encoding, so it counts toward the reader's nesting limit.
    this.#path.enterMessage()
    const start = openField(this.#out, field)
    this.#value(keyField, isBoolean ? key === 'true' : key, true)
    this.#value(valueField, json, true)
    closeField(this.#out, field, start)
    this.#path.leaveMessage()
  }

  #value(field: Field, json: Datum, keepsZeros: boolean): void {
    if (field.message === null) return writeValues(this.#out, field, this.#scalar(field, json), keepsZeros)
    const start = openField(this.#out, field)
    this.message(field.message, json)
    closeField(this.#out, field, start)
  }

  #scalar(field: Field, json: Datum): Value {
    return scalar(field, json) ?? this.#expected(expectation(field), json)
  }

  #wellKnown(form: WellKnown, type: MessageType, json: Datum): void {
    const fields = [...type.fields.values()] as [Field, Field, ...Field[]]
    if (form === 'Unwrapped') return this.#field(fields[0], json)
    if (form === 'Any') return this.#any(fields[0], fields[1], this.#object(json))
    if (form === 'Value') {
      const kinds = [json === null, isNumber(json), typeof json === 'string', typeof json === 'boolean']
      return this.#value(fields[[...kinds, isObject(json), true].indexOf(true)]!, json, false)
    }
    if (form === 'FieldMask') {
      if (typeof json !== 'string') this.#expected('field paths separated by commas', json)
      const paths = json === '' ? [] : json.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`).split(',')
      return writeValues(this.#out, fields[0], paths)
    }
    const time = typeof json === 'string' ? parseTime(form, json) : null
    const [seconds, nanos] = time ?? this.#expected(`a ${form} such as ${TIME_EXAMPLES[form]}`, json)
    writeValues(this.#out, fields[0], seconds)
    writeValues(this.#out, fields[1], nanos)
  }

  #any(urlField: Field, valueField: Field, object: DatumObject): void {
    const out = this.#out
    const content = new Map(entriesOf(object))
    if (content.size === 0) return
    const url = content.get('@type')
    if (typeof url !== 'string') this.#expected('a type URL in "@type"', url)
    content.delete('@type')
    writeValues(out, urlField, url)
    const value = content.get('value') ?? null
    const type = typeOfUrl(this.#file, url)
    if (type === undefined) {
      const bytes = typeof value === 'string' && content.size === 1 ? base64(value) : null
      if (bytes === null) this.#path.fail(`the schema does not import ${describeJson(url)}; give "value" in base64`)
      return writeValues(out, valueField, bytes)
    }
    const [before, start] = [out.length, openField(out, valueField)]
    if (wellKnownForm(type) === null) this.#members(type, content)
    else this.message(type, value)
    if (out.length > start + 1 || valueField.hasPresence) closeField(out, valueField, start)
    else out.length = before
  }

  #object(json: Datum): DatumObject {
    return isObject(json) ? json : this.#expected('an object', json)
  }

  #expected(what: string, found: Datum | undefined): never {
    this.#path.fail(`expected ${what}, found ${describeJson(found)}`)
  }
}
