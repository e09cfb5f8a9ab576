/**
 * Compiles a message type into closures that print a payload as JSON while they read it. They require the fields in the
 * order of their numbers, as serializers write them. `decodeToJson` handles all other payloads and explains all errors.
 */
import { JsonOutput } from '../../json-output.ts'
import { Rejection } from '../../rejection.ts'
import { PROTOBUF_LIMITS } from '../syntax/limits.ts'
import { type Field, isMap, type LinkedFile, type MessageType, type MessageValue } from '../types/linked-types.ts'
import { BinaryReader, readContext } from './binary-reader.ts'
import { wireTypeOf } from './binary-writer.ts'
import type { FieldPath } from './field-path.ts'
import { JsonWriter, keyOf, valueOf } from './json-writer.ts'
import { wellKnownForm } from './well-known-types.ts'

/** Well below `SCHEMA_LIMITS.decodedLength`, so that `JsonWriter`, which overestimates, accepts the text too. */
const JSON_LENGTH_MAX = 4 * 1024 * 1024

interface Input {
  readonly file: LinkedFile
  readonly reader: BinaryReader
  readonly writer: JsonWriter
  readonly path: FieldPath
  readonly out: JsonOutput
}

/** Returns false if `decodeToJson` must read the payload. */
type Print = (input: Input) => boolean

interface Member {
  readonly field: Field
  readonly key: string
  readonly firstKey: string
  /** The tag that `print` expects. */
  readonly tag: number
  readonly print: Print | null
  /** Zero outside a oneof. Two oneofs can share a bit, which only costs time. */
  readonly oneofBit: number
}

const printers = new WeakMap<MessageType, Print>()

/** Null if `decodeToJson` must read the payload. */
export function decodeInOrder(file: LinkedFile, type: MessageType, payload: Uint8Array): string | null {
  // Each value takes at least one byte, so values need not be counted.
  if (payload.length > PROTOBUF_LIMITS.payloadValues || !isCompilable(type)) return null
  const context = readContext(type, file.extensionsOf, 'decode')
  const reader = new BinaryReader(payload, context)
  try {
    const out = new JsonOutput()
    const isPrinted = printerOf(type)({ file, reader, writer: new JsonWriter(file, context), path: context.path, out })
    return isPrinted && !reader.hasMetRequired ? out.text() : null
  } catch (error) {
    if (error instanceof Rejection) return null
    throw error
  }
}

function isCompilable(type: MessageType): boolean {
  return type.required.length === 0 && wellKnownForm(type) === null
}

function printerOf(type: MessageType): Print {
  return printers.get(type) ?? printers.getOrInsertComputed(type, compileMessage)
}

/** A field is compiled when a payload first reaches it, so the payload's limits also bound the compilation. */
function compileMessage({ fields, withoutPresence }: MessageType): Print {
  const members = new Map<number, Member>()
  const oneofBits = new Map<string | null, number>([[null, 0]])
  const memberOf = (number: number): Member | undefined => {
    const field = fields.get(number)
    if (field === undefined) return undefined
    const key = keyOf(field)
    return members.getOrInsert(number, {
      field,
      key,
      firstKey: `{${key.slice(1)}`,
      tag: number * 8 + wireTypeOf(field.kind),
      print: compileField(field),
      oneofBit: oneofBits.getOrInsert(field.oneof, 1 << (oneofBits.size % 30)),
    })
  }
  const defaults: string[] = []
  return (input) => {
    const { reader, path, out } = input
    path.enterMessage()
    const start = out.length
    for (let last = 0, implied = 0, oneofs = 0; ;) {
      const tag = reader.isAtLimit ? 0 : reader.tag()
      const number = tag === 0 ? 2 ** 29 : tag >>> 3
      for (; implied < withoutPresence.length && withoutPresence[implied]!.number <= number; implied++) {
        const field = withoutPresence[implied]!
        if (field.number === number) continue
        out.add(out.length === start ? '{' : ',')
        out.add((defaults[implied] ??= keyOf(field).slice(1) + input.writer.field(field, valueOf(new Map(), field))))
      }
      if (out.length > JSON_LENGTH_MAX) return false
      if (tag === 0) break
      const member = members.get(number) ?? memberOf(number)
      if (number < last || (member !== undefined && number === last)) return false
      last = number
      if (member === undefined) {
        if (input.file.extensionsOf.size > 0) return false
        reader.skip(number, tag & 7)
        continue
      }
      if ((oneofs & member.oneofBit) !== 0) return false
      oneofs |= member.oneofBit
      out.add(out.length === start ? member.firstKey : member.key)
      if (!(tag === member.tag && member.print ? member.print(input) : printAnyField(input, member.field, tag)))
        return false
    }
    path.leaveMessage()
    out.add(out.length === start ? '{}' : '}')
    return true
  }
}

/** Builds the values of one field, and prints them. */
function printAnyField({ reader, writer, out }: Input, field: Field, tag: number): boolean {
  const message: MessageValue = new Map()
  do reader.field(field, tag & 7, message)
  while (field.isRepeated && reader.takeTag(tag))
  const value = message.get(field)
  return value !== undefined && printed(out, writer.field(field, value))
}

function printed(out: JsonOutput, json: string): boolean {
  if (out.length + json.length > JSON_LENGTH_MAX) return false
  out.add(json)
  return true
}

/** Null for a field that `printAnyField` reads. */
function compileField(field: Field): Print | null {
  const print = compileValue(field)
  if (print === null || !field.isRepeated) return print
  const tag = field.number * 8 + wireTypeOf(field.kind)
  return (input) => {
    let separator = '['
    do {
      input.out.add(separator)
      separator = ','
      if (!print(input)) return false
    } while (input.reader.takeTag(tag))
    return printed(input.out, ']')
  }
}

function compileValue(field: Field): Print | null {
  const { kind, message } = field
  if (kind === 'string') return ({ reader, out }) => reader.printString(out)
  if (kind === 'int32') return ({ reader, out }) => printed(out, String(reader.varint()))
  if (message === null) return ({ reader, writer, out }) => printed(out, writer.field(field, reader.scalar(field)))
  if (kind === 'group' || isMap(field) || !isCompilable(message)) return null
  let print: Print | undefined
  return (input) => {
    const outer = input.reader.narrow()
    const isPrinted = (print ??= printerOf(message))(input)
    input.reader.limit = outer
    return isPrinted
  }
}
