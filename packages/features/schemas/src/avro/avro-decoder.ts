/** Reads Avro's binary encoding by walking the type graph. It validates a payload, and can also print it as JSON. */
import { isUtf8 } from 'node:buffer'
import { SCHEMA_LIMITS } from '../limits.ts'
import { excerpt, reject, Rejection } from '../rejection.ts'
import { branchName, isNamed } from './avro-type.ts'
import type { AvroType, CollectionType, RecordType, UnionType } from './avro-type.ts'
import { logicalTypeOf } from './logical-types.ts'

/** Nulls and empty records take no bytes, so a few bytes could otherwise declare billions of values. */
const VALUES_BASE = 1024
const VALUES_PER_BYTE = 32
/** A loop checks short ASCII strings faster than a native call does. */
const SHORT_STRING_BYTES = 64

export type AvroOutput = 'none' | 'plain' | 'wrapped'

/** Returns JSON text, which is empty for the output `none`. Throws a `Rejection` that names the field. */
export function decodeAvro(type: AvroType, payload: Uint8Array, output: AvroOutput, isReadable = false): string {
  const bytes = Buffer.isBuffer(payload) ? payload : Buffer.from(payload.buffer, payload.byteOffset, payload.length)
  // Confluent's serializers write top-level bytes without a length.
  if (type.kind !== 'bytes') return new AvroDecoder(bytes, output, isReadable).decode(type)
  if (output === 'none') return ''
  return (isReadable ? logicalTypeOf(type)?.print(bytes) : null) ?? JSON.stringify(bytes.toString('latin1'))
}

/** The shortest decimal text that is read back as the same 32-bit float. */
function shortestFloat(value: number): number {
  if (value === 0 || !Number.isFinite(value)) return value
  for (let digits = 1; digits <= 9; digits++) {
    const candidate = Number(value.toPrecision(digits))
    if (Math.fround(candidate) === value) return candidate
  }
  return value
}

function floatText(value: number): string {
  if (Object.is(value, -0)) return '-0.0'
  return Number.isFinite(value) ? String(value) : `"${value}"`
}

class AvroDecoder {
  readonly #bytes: Buffer
  readonly #prints: boolean
  readonly #wrapsUnions: boolean
  readonly #isReadable: boolean
  /** The field name or item index at each depth, for the error message. */
  readonly #path: (string | number)[] = []
  #at = 0
  #valuesLeft: number
  #json = ''

  constructor(bytes: Buffer, output: AvroOutput, isReadable: boolean) {
    this.#isReadable = isReadable
    this.#bytes = bytes
    this.#prints = output !== 'none'
    this.#wrapsUnions = output === 'wrapped'
    this.#valuesLeft = VALUES_BASE + VALUES_PER_BYTE * bytes.length
  }

  decode(type: AvroType): string {
    try {
      this.#value(type)
      if (this.#at < this.#bytes.length) reject(`${this.#bytes.length - this.#at} bytes follow the end of the value`)
      return this.#json
    } catch (error) {
      if (!(error instanceof Rejection)) throw error
      const steps = this.#path.map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`))
      const path = excerpt(`${isNamed(type) ? type.name : type.kind}${steps.join('')}`, 200)
      return reject(`Invalid Avro data at ${path} (byte ${this.#at}): ${error.message}`)
    }
  }

  #value(type: AvroType): void {
    if (--this.#valuesLeft < 0) {
      reject(`the payload holds more than ${VALUES_BASE} values plus ${VALUES_PER_BYTE} per byte`)
    }
    switch (type.kind) {
      case 'null':
        return this.#print('null')
      case 'boolean': {
        const byte = this.#bytes[this.#skip(1)]
        if (byte !== 0 && byte !== 1) reject(`a boolean must be 0 or 1, found ${byte}`)
        return this.#print(byte === 1 ? 'true' : 'false')
      }
      case 'int':
      case 'long':
        return this.#integer(type)
      case 'float': {
        const at = this.#skip(4)
        return this.#prints ? this.#print(floatText(shortestFloat(this.#bytes.readFloatLE(at)))) : undefined
      }
      case 'double': {
        const at = this.#skip(8)
        return this.#prints ? this.#print(floatText(this.#bytes.readDoubleLE(at))) : undefined
      }
      case 'string':
        return this.#string()
      case 'bytes':
        return this.#binary(type, this.#skip(this.#varint()))
      case 'fixed':
        return this.#binary(type, this.#skip(type.size))
      case 'enum': {
        const index = this.#varint()
        const symbol = type.symbols[index] ?? reject(`the enum ${type.name} has no symbol with index ${index}`)
        return this.#prints ? this.#print(JSON.stringify(symbol)) : undefined
      }
      case 'union':
        return this.#union(type)
      case 'record':
        return this.#record(type)
      case 'array':
      case 'map':
        return this.#collection(type)
    }
  }

  #integer(type: AvroType): void {
    const start = this.#at
    const value = this.#varint()
    if (type.kind === 'int' && (value !== (value | 0) || this.#at - start > 5))
      reject('the value does not fit in an int')
    if (!this.#prints) return
    const logical = this.#isReadable ? logicalTypeOf(type) : null
    if (this.#at - start <= 7 && logical === null) return this.#print(String(value))
    let zigzag = 0n
    for (let at = this.#at - 1; at >= start; at--) zigzag = (zigzag << 7n) | BigInt((this.#bytes[at] as number) & 0x7f)
    const exact = (zigzag >> 1n) ^ -(zigzag & 1n)
    this.#print(logical?.print(exact) ?? String(exact))
  }

  #binary(type: AvroType, start: number): void {
    const text = this.#isReadable ? logicalTypeOf(type)?.print(this.#bytes.subarray(start, this.#at)) : null
    return typeof text === 'string' ? this.#print(text) : this.#printBytes(start, 'latin1')
  }

  #string(): void {
    const start = this.#skip(this.#varint())
    let at = start
    if (this.#at - start <= SHORT_STRING_BYTES) while (at < this.#at && (this.#bytes[at] as number) < 0x80) at++
    if (at < this.#at && !isUtf8(this.#bytes.subarray(at, this.#at))) reject('the string is not valid UTF-8')
    this.#printBytes(start, 'utf8')
  }

  #union(type: UnionType): void {
    const index = this.#varint()
    const branch = type.branches[index] ?? reject(`the union has no branch with index ${index}`)
    if (!this.#wrapsUnions || branch.kind === 'null') return this.#value(branch)
    this.#print(`{${JSON.stringify(branchName(branch))}:`)
    this.#value(branch)
    this.#print('}')
  }

  #record(type: RecordType): void {
    const depth = this.#enter('{')
    let separator = ''
    for (const field of type.fields) {
      this.#path[depth] = field.name
      if (this.#prints) this.#print(`${separator}${JSON.stringify(field.name)}:`)
      separator = ','
      this.#value(field.type)
    }
    this.#leave('}')
  }

  #collection({ kind, element }: CollectionType): void {
    const depth = this.#enter(kind === 'map' ? '{' : '[')
    let index = 0
    for (let count = this.#varint(); count !== 0; count = this.#varint()) {
      // A negative count is followed by the size of the block in bytes.
      const size = count < 0 ? this.#varint() : undefined
      const start = this.#at
      for (let left = Math.abs(count); left > 0; left--) {
        this.#path[depth] = index
        if (index++ > 0) this.#print(',')
        if (kind === 'map') {
          this.#string()
          this.#print(':')
        }
        this.#value(element)
      }
      if (size !== undefined && size !== this.#at - start) {
        reject(`a block declares ${size} bytes but holds ${this.#at - start}`)
      }
    }
    this.#leave(kind === 'map' ? '}' : ']')
  }

  #enter(bracket: string): number {
    if (this.#path.length >= SCHEMA_LIMITS.payloadNesting) {
      reject(`the nesting exceeds ${SCHEMA_LIMITS.payloadNesting} levels`)
    }
    this.#print(bracket)
    return this.#path.push(0) - 1
  }

  #leave(bracket: string): void {
    this.#path.pop()
    this.#print(bracket)
  }

  /** Reads a zigzag varint. The result is exact up to seven bytes, which covers every valid length and index. */
  #varint(): number {
    const first = this.#bytes[this.#skip(1)] as number
    let magnitude = (first & 0x7f) >> 1
    let byte = first
    for (let scale = 64, length = 2; byte >= 0x80; scale *= 128, length++) {
      byte = this.#bytes[this.#skip(1)] as number
      if (length === 10 && byte > 1) reject('an integer exceeds 64 bits')
      magnitude += (byte & 0x7f) * scale
    }
    return first & 1 ? -magnitude - 1 : magnitude
  }

  /** Returns the position of the skipped bytes. */
  #skip(length: number): number {
    const start = this.#at
    if (length < 0) reject(`a length is negative (${length})`)
    if (length > this.#bytes.length - start) reject('the payload ends before the value is complete')
    this.#at += length
    return start
  }

  #printBytes(start: number, encoding: 'utf8' | 'latin1'): void {
    if (this.#prints) this.#print(JSON.stringify(this.#bytes.toString(encoding, start, this.#at)))
  }

  #print(text: string): void {
    if (!this.#prints) return
    this.#json += text
    if (this.#json.length > SCHEMA_LIMITS.decodedLength) {
      reject(`the decoded JSON exceeds ${SCHEMA_LIMITS.decodedLength} characters`)
    }
  }
}
