/**
 * Reads Protobuf's binary encoding in one pass. Unknown fields are skipped. A known field with the wrong wire type is
 * an error, because it shows that the payload was written with another schema.
 */
import type { JsonOutput } from '../../json-output.ts'
import { bufferOf, PayloadText } from '../../payload-text.ts'
import { PROTOBUF_LIMITS } from '../syntax/limits.ts'
import type { Field, LinkedFile, MessageType, MessageValue, Value } from '../types/linked-types.ts'
import { WIRE, wireTypeOf } from './binary-writer.ts'
import { FieldPath } from './field-path.ts'

export interface ReadContext {
  readonly extensionsOf: LinkedFile['extensionsOf']
  readonly path: FieldPath
  /** Null if the payload is only validated. Repeated fields and strings are then not kept. */
  readonly budget: { values: number; readonly max: number } | null
  /** Keeps the fields of type message as bytes, so that the caller can read them one at a time. */
  readonly isShallow?: boolean
}

export function readContext(
  type: MessageType,
  extensionsOf: LinkedFile['extensionsOf'],
  purpose: 'decode' | 'validate',
): ReadContext {
  const budget = purpose === 'decode' ? { values: 0, max: PROTOBUF_LIMITS.payloadValues } : null
  return { extensionsOf, path: new FieldPath(type.fullName), budget }
}

export function readMessage(type: MessageType, bytes: Uint8Array, context: ReadContext): MessageValue {
  const message: MessageValue = new Map()
  const reader = new BinaryReader(bytes, context)
  reader.fields(type, message, null)
  if (reader.hasMetRequired) checkRequired(type, message, context.path)
  return message
}

/** A singular message can arrive in several parts, so this runs when the outermost singular message is complete. */
function checkRequired(type: MessageType, message: MessageValue, path: FieldPath): void {
  for (const field of type.required) if (!message.has(field)) path.fail(`the required field ${field.name} is missing`)
  for (const [{ message: inner, name }, value] of message) {
    if (inner !== null && value instanceof Map) path.at(name, () => checkRequired(inner, value, path))
  }
}

export class BinaryReader {
  /** Whether a message so far has required fields. */
  hasMetRequired = false
  readonly #bytes: Buffer
  readonly #text: PayloadText
  readonly #context: ReadContext
  readonly #path: FieldPath
  #at = 0
  /** The end of the innermost length-delimited value. */
  limit: number
  /** The upper 32 bits of the last varint. */
  #high = 0

  constructor(bytes: Uint8Array, context: ReadContext) {
    this.#bytes = bufferOf(bytes)
    this.#text = new PayloadText(this.#bytes)
    this.limit = bytes.length
    this.#context = context
    this.#path = context.path
  }

  get isAtLimit(): boolean {
    return this.#at === this.limit
  }

  tag(): number {
    const tag = this.varint() >>> 0
    if (tag < 8 || this.#high !== 0) this.#path.fail(`invalid field tag before byte ${this.#at}`)
    return tag
  }

  /** Reads the next tag only if it is the given one. */
  takeTag(tag: number): boolean {
    const start = this.#at
    if (start < this.limit && this.tag() === tag) return true
    this.#at = start
    return false
  }

  /** False if the string is not valid UTF-8. */
  printString(out: JsonOutput): boolean {
    const start = this.#take(this.#length())
    if (out.addIfPlain(this.#bytes, start, this.#at)) return true
    const json = this.#text.json(start, this.#at)
    if (json !== null) out.add(json)
    return json !== null
  }

  /** Reads up to the limit, or to the end of the group with the given number. An unknown group has no type. */
  fields(type: MessageType | null, message: MessageValue, group: number | null): void {
    this.#path.enterMessage()
    if (type !== null && type.required.length > 0) this.hasMetRequired = true
    for (;;) {
      if (group === null && this.isAtLimit) break
      const tag = this.tag()
      const number = tag >>> 3
      const wireType = tag & 7
      if (wireType === WIRE.endGroup && number === group) break
      const field = type?.fields.get(number) ?? this.#context.extensionsOf.get(type?.fullName ?? '')?.get(number)
      if (field === undefined) this.skip(number, wireType)
      else {
        this.#path.steps.push(field.name)
        this.field(field, wireType, message)
        this.#path.steps.pop()
      }
    }
    this.#path.leaveMessage()
  }

  field(field: Field, wireType: number, message: MessageValue): void {
    const expected = wireTypeOf(field.kind)
    if (wireType === WIRE.delimited && wireType !== expected && field.isRepeated && field.message === null) {
      const outer = this.narrow()
      while (this.#at < this.limit) this.#store(field, this.scalar(field), message)
      this.limit = outer
      return
    }
    if (wireType !== expected) this.#path.fail(`a field of type ${field.kind} cannot have wire type ${wireType}`)
    if (field.message === null) return this.#store(field, this.scalar(field), message)
    if (this.#context.isShallow) {
      return this.#store(field, this.#bytes.subarray(this.#take(this.#length()), this.#at), message)
    }
    const earlier = field.isRepeated ? undefined : message.get(field)
    const inner: MessageValue = earlier instanceof Map ? earlier : new Map()
    const outer = field.kind === 'group' ? this.limit : this.narrow()
    this.fields(field.message, inner, field.kind === 'group' ? field.number : null)
    this.limit = outer
    if (field.isRepeated && this.hasMetRequired) checkRequired(field.message, inner, this.#path)
    this.#store(field, inner, message)
  }

  #store(field: Field, value: Value, message: MessageValue): void {
    const { budget } = this.#context
    if (budget !== null && ++budget.values > budget.max) {
      this.#path.fail(`the payload has more than ${budget.max} values`)
    }
    // Validation keeps only what the check of required fields needs.
    if (budget === null && (field.isRepeated || (!field.isRequired && field.message === null && field.oneof === null)))
      return
    if (field.isRepeated) {
      const items = message.get(field)
      if (Array.isArray(items)) items.push(value)
      else message.set(field, [value])
      return
    }
    if (field.oneof !== null) {
      // The last member of a oneof wins. Finding the earlier one must not take a scan of the message.
      const chosen = this.#chosenOf(message)
      const earlier = chosen.get(field.oneof)
      if (earlier !== undefined) message.delete(earlier)
      chosen.set(field.oneof, field)
    }
    message.set(field, value)
  }

  #choices: WeakMap<MessageValue, Map<string, Field>> | null = null

  #chosenOf(message: MessageValue): Map<string, Field> {
    this.#choices ??= new WeakMap()
    const chosen = this.#choices.get(message) ?? new Map<string, Field>()
    this.#choices.set(message, chosen)
    return chosen
  }

  scalar({ kind, checksUtf8 }: Field): Value {
    const bytes = this.#bytes
    if (kind === 'bytes') return bytes.subarray(this.#take(this.#length()), this.#at)
    if (kind === 'string') {
      const start = this.#take(this.#length())
      if (this.#context.budget === null && (!checksUtf8 || this.#text.isUtf8(start, this.#at))) return ''
      return this.#text.string(start, this.#at, checksUtf8) ?? this.#path.fail('the string is not valid UTF-8')
    }
    if (kind === 'double') return bytes.readDoubleLE(this.#take(8))
    if (kind === 'float') return bytes.readFloatLE(this.#take(4))
    if (kind === 'fixed32') return bytes.readUInt32LE(this.#take(4))
    if (kind === 'sfixed32') return bytes.readInt32LE(this.#take(4))
    if (kind === 'fixed64') return bytes.readBigUInt64LE(this.#take(8))
    if (kind === 'sfixed64') return bytes.readBigInt64LE(this.#take(8))
    const low = this.varint()
    if (kind === 'int32' || kind === 'enum' || this.#context.budget === null) return low
    if (kind === 'uint32') return low >>> 0
    if (kind === 'sint32') return (low >>> 1) ^ -(low & 1)
    if (kind === 'bool') return low !== 0 || this.#high !== 0
    if (kind !== 'sint64' && this.#high === 0) return BigInt(low >>> 0)
    const bits = (BigInt(this.#high >>> 0) << 32n) | BigInt(low >>> 0)
    return kind === 'uint64' ? bits : kind === 'int64' ? BigInt.asIntN(64, bits) : (bits >> 1n) ^ -(bits & 1n)
  }

  skip(number: number, wireType: number): void {
    if (wireType === WIRE.varint) this.varint()
    else if (wireType === WIRE.fixed32) this.#take(4)
    else if (wireType === WIRE.fixed64) this.#take(8)
    else if (wireType === WIRE.delimited) this.#take(this.#length())
    else if (wireType === WIRE.startGroup) this.fields(null, new Map(), number)
    else this.#path.fail(`field number ${number} has the invalid wire type ${wireType}`)
  }

  /** Returns the lower 32 bits. */
  varint(): number {
    let low = 0
    this.#high = 0
    if (this.#at < this.limit && this.#bytes[this.#at]! < 0x80) return this.#bytes[this.#at++]!
    for (let shift = 0; shift < 70; shift += 7) {
      const byte = this.#bytes[this.#take(1)] ?? 0
      const bits = byte & 0x7f
      if (shift < 32) low |= bits << shift
      if (shift >= 28) this.#high |= shift === 28 ? bits >>> 4 : bits << (shift - 32)
      if (byte < 0x80) return low
    }
    this.#path.fail('a varint is longer than 10 bytes')
  }

  #length(): number {
    const length = this.varint() >>> 0
    if (this.#high !== 0 || length > this.limit - this.#at) this.#truncated()
    return length
  }

  /** Limits reading to the next length-delimited value, and returns the former limit. */
  narrow(): number {
    const length = this.#length()
    const outer = this.limit
    this.limit = this.#at + length
    return outer
  }

  /** Returns the position of the bytes. */
  #take(count: number): number {
    if (count > this.limit - this.#at) this.#truncated()
    this.#at += count
    return this.#at - count
  }

  #truncated(): never {
    this.#path.fail(`the message is truncated at byte ${this.limit}`)
  }
}
