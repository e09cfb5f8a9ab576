/**
 * Decodes a payload to the proto3 JSON mapping. Fields without presence are written even if they have the default
 * value, as Confluent's tools write them.
 */
import { SCHEMA_LIMITS } from '../../limits.ts'
import { jsonString } from '../../payload-text.ts'
import {
  defaultJsonName,
  type Field,
  floatText,
  isMap,
  type LinkedFile,
  type MessageType,
  type MessageValue,
  sortedFields,
  type Value,
  zeroValue,
} from '../types/linked-types.ts'
import { type ReadContext, readContext, readMessage } from './binary-reader.ts'
import { printTime, typeOfUrl, wellKnownForm } from './well-known-types.ts'

export function decodeToJson(file: LinkedFile, type: MessageType, payload: Uint8Array): string {
  const context = readContext(type, file.extensionsOf, 'decode')
  return new JsonWriter(file, context).message(type, readMessage(type, payload, context))
}

export function valueOf(message: MessageValue, field: Field): Value | Value[] {
  return message.get(field) ?? (field.isRepeated ? [] : zeroValue(field))
}

const keys = new WeakMap<Field, string>()

/** The key of a field as JSON text, between its comma and its colon. */
export function keyOf(field: Field): string {
  return [',', JSON.stringify(field.extendee === null ? field.jsonName : `[${field.fullName}]`), ':'].join('')
}

export class JsonWriter {
  readonly #file: LinkedFile
  readonly #context: ReadContext
  #length = 0

  constructor(file: LinkedFile, context: ReadContext) {
    this.#file = file
    this.#context = context
  }

  message(type: MessageType, message: MessageValue): string {
    this.#context.path.enterMessage()
    const json = this.#wellKnown(type, message) ?? this.#object(type, message, '')
    this.#context.path.leaveMessage()
    return json
  }

  /** `head` is the text of a member that precedes the fields. */
  #object({ withoutPresence }: MessageType, message: MessageValue, head: string): string {
    const given = sortedFields(message)
    const { steps } = this.#context.path
    let members = head
    // Merges two lists that are sorted by number.
    for (let left = 0, right = 0; left < given.length || right < withoutPresence.length;) {
      const implied = right < withoutPresence.length ? withoutPresence[right]! : null
      const field =
        left < given.length && (implied === null || given[left]!.number <= implied.number) ? given[left++]! : implied!
      if (field === implied) right++
      const key = keys.get(field) ?? keys.getOrInsertComputed(field, keyOf)
      this.#spend(key.length + 6)
      steps.push(field.name)
      members += (members === '' ? key.slice(1) : key) + this.field(field, valueOf(message, field))
      steps.pop()
    }
    return `{${members}}`
  }

  field(field: Field, value: Value | Value[]): string {
    if (!Array.isArray(value)) return this.#value(field, value)
    if (!isMap(field)) {
      let items = ''
      for (const item of value) items += items === '' ? this.#value(field, item) : `,${this.#value(field, item)}`
      return `[${items}]`
    }
    const [keyField, valueField] = [...(field.message?.fields.values() ?? [])] as [Field, Field]
    const entries = new Map((value as MessageValue[]).map((entry) => [String(valueOf(entry, keyField)), entry]))
    const members = [...entries].map(
      ([key, entry]) => `${this.#string(key)}:${this.field(valueField, valueOf(entry, valueField))}`,
    )
    return `{${members.join(',')}}`
  }

  #value(field: Field, value: Value): string {
    if (typeof value === 'string') return this.#string(value)
    if (value instanceof Map) return this.message(field.message as MessageType, value)
    if (value instanceof Uint8Array) return this.#string(Buffer.from(value).toString('base64'))
    if (typeof value === 'boolean') return String(value)
    if (typeof value !== 'number' || !Number.isFinite(value)) return this.#string(String(value))
    if (field.enum?.fullName === 'google.protobuf.NullValue') return 'null'
    const name = field.enum?.names.get(value)
    return name === undefined ? floatText(field.kind, value) : this.#string(name)
  }

  #wellKnown(type: MessageType, message: MessageValue): string | null {
    const form = wellKnownForm(type)
    if (form === null) return null
    const [first, second] = [...type.fields.values()] as [Field, Field]
    const value = valueOf(message, first)
    if (form === 'Unwrapped') return this.field(first, value)
    if (form === 'FieldMask') return this.#string((value as string[]).map(defaultJsonName).join(','))
    if (form === 'Any') return this.#any(value as string, valueOf(message, second) as Uint8Array)
    if (form === 'Value') {
      const [chosen] = message
      return chosen === undefined ? 'null' : this.field(...chosen)
    }
    const time = printTime(form, value as bigint, valueOf(message, second) as number)
    return this.#string(time ?? this.#context.path.fail(`the ${form} is out of range`))
  }

  /** The content of a type that the schema does not import is shown in base64. */
  #any(url: string, bytes: Uint8Array): string {
    if (url === '' && bytes.length === 0) return '{}'
    const head = `"@type":${this.#string(url)}`
    const type = typeOfUrl(this.#file, url)
    if (type === undefined) return `{${head},"value":${this.#string(Buffer.from(bytes).toString('base64'))}}`
    const content = readMessage(type, bytes, this.#context)
    if (wellKnownForm(type) !== null) return `{${head},"value":${this.message(type, content)}}`
    return this.#object(type, content, head)
  }

  #string(text: string): string {
    const json = jsonString(text)
    // The constant stands for the punctuation and the number that can follow a key.
    this.#spend(json.length + 8)
    return json
  }

  #spend(characters: number): void {
    this.#length += characters
    const max = SCHEMA_LIMITS.decodedLength
    if (this.#length > max) this.#context.path.fail(`the payload decodes to more than ${max} characters of JSON`)
  }
}
