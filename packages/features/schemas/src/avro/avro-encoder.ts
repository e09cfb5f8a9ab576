/** Writes JSON values in Avro's binary encoding. Bytes are strings of the code points 0 to 255, as in Avro's JSON. */
import { describeJson, JsonNumber, type Json, type JsonObject } from '../json/json-value.ts'
import { SCHEMA_LIMITS } from '../limits.ts'
import { excerpt, reject } from '../rejection.ts'
import { branchName, describeType, isNamed } from './avro-type.ts'
import type { AvroType, CollectionType, RecordType, UnionType } from './avro-type.ts'
import { fitsInteger, isNonFinite } from './defaults.ts'
import { logicalTypeOf } from './logical-types.ts'

/** A plain union value is tried against each branch, so nested unions could otherwise take exponential time. */
const STEPS_BASE = 100_000
const STEPS_PER_CHARACTER = 32
const BYTES_MAX = 64 * 1024 * 1024

/** A plain value goes to the branch that keeps it best: an integer to `long` before `double`, text to `string`. */
const BRANCH_RANKS: Partial<Record<AvroType['kind'], number>> = { fixed: 1, bytes: 1, double: 2, float: 3 }

/** Why a value does not fit a type. It is a value, because trying a branch of a union is routine. */
interface Mismatch {
  readonly path: string
  readonly reason: string
}

export function encodeAvro(
  type: AvroType,
  value: Json,
  textLength: number,
  wrapsUnions: boolean,
  isReadable = false,
): Uint8Array {
  const logical = isReadable ? logicalTypeOf(type) : null
  const underlying = logical === null ? value : logical.parse(value)
  if (type.kind === 'bytes' && isByteString(underlying)) return Buffer.from(underlying, 'latin1')
  const encoder = new AvroEncoder(STEPS_BASE + STEPS_PER_CHARACTER * textLength, isReadable)
  const mismatch = encoder.write(type, value, wrapsUnions, 0)
  if (mismatch === null) return encoder.bytes()
  const path = excerpt(`${isNamed(type) ? type.name : type.kind}${mismatch.path}`, 200)
  return reject(`The value does not match the Avro schema at ${path}: ${mismatch.reason}`)
}

function isByteString(value: Json): value is string {
  return typeof value === 'string' && !/[\u0100-\uffff]/.test(value)
}

/** UTF-8 cannot encode half of a surrogate pair, so it would be stored as a replacement character. */
const UNPAIRED_SURROGATE = /\p{Cs}/u
const NOT_UNICODE: Mismatch = { path: '', reason: 'the string has an unpaired UTF-16 surrogate' }

function expected(what: string, value: Json): Mismatch {
  return { path: '', reason: `expected ${what}, found ${describeJson(value)}` }
}

function below(step: string, { path, reason }: Mismatch): Mismatch {
  return { path: `${step}${path}`, reason }
}

class AvroEncoder {
  #buffer = Buffer.alloc(256)
  #length = 0
  #stepsLeft: number
  #isReadable: boolean

  constructor(steps: number, isReadable: boolean) {
    this.#isReadable = isReadable
    this.#stepsLeft = steps
  }

  bytes(): Uint8Array {
    return this.#buffer.subarray(0, this.#length)
  }

  write(type: AvroType, value: Json, wraps: boolean, depth: number): Mismatch | null {
    const logical = this.#isReadable ? logicalTypeOf(type) : null
    if (logical === null) return this.#underlying(type, value, wraps, depth)
    const underlying = logical.parse(value)
    return underlying === null ? expected(logical.expected, value) : this.#underlying(type, underlying, wraps, depth)
  }

  /** A schema has its defaults in Avro's JSON encoding. */
  #default(type: AvroType, value: Json, depth: number): Mismatch | null {
    const wasReadable = this.#isReadable
    this.#isReadable = false
    const mismatch = this.write(type, value, false, depth)
    this.#isReadable = wasReadable
    return mismatch
  }

  #underlying(type: AvroType, value: Json, wraps: boolean, depth: number): Mismatch | null {
    this.#spend(1)
    if (depth > SCHEMA_LIMITS.payloadNesting) reject(`The value exceeds ${SCHEMA_LIMITS.payloadNesting} levels`)
    switch (type.kind) {
      case 'null':
        return value === null ? null : expected('null', value)
      case 'boolean':
        return typeof value === 'boolean' ? this.#byte(Number(value)) : expected('a boolean', value)
      case 'int':
      case 'long':
        if (fitsInteger(value, type.kind)) return this.#varint(BigInt(value.text))
        return expected(type.kind === 'int' ? 'an int (32 bits)' : 'a long (64 bits)', value)
      case 'float':
      case 'double':
        return this.#float(type.kind, value)
      case 'string':
        if (typeof value !== 'string') return expected('a string', value)
        return UNPAIRED_SURROGATE.test(value) ? NOT_UNICODE : this.#text(value, 'utf8', true)
      case 'bytes':
        if (isByteString(value)) return this.#text(value, 'latin1', true)
        return expected('bytes (a string of \\u0000 to \\u00ff)', value)
      case 'fixed':
        if (isByteString(value) && value.length === type.size) return this.#text(value, 'latin1', false)
        return expected(`${type.size} bytes (a string of \\u0000 to \\u00ff)`, value)
      case 'enum': {
        const index = typeof value === 'string' ? type.indexes.get(value) : undefined
        return index === undefined ? expected(`a symbol of ${type.fullName}`, value) : this.#varint(BigInt(index))
      }
      case 'array':
      case 'map':
        return this.#collection(type, value, wraps, depth + 1)
      case 'record':
        if (value instanceof Map) return this.#record(type, value, wraps, depth + 1)
        return expected(`an object for ${type.fullName}`, value)
      case 'union':
        return this.#union(type, value, wraps, depth)
    }
  }

  #float(kind: 'float' | 'double', value: Json): Mismatch | null {
    if (!(value instanceof JsonNumber) && !isNonFinite(value)) return expected(`a ${kind}`, value)
    const number = value instanceof JsonNumber ? value.value : Number(value)
    if (value instanceof JsonNumber && !Number.isFinite(kind === 'float' ? Math.fround(number) : number)) {
      return expected(`a number in the range of a ${kind}`, value)
    }
    const at = this.#reserve(kind === 'float' ? 4 : 8)
    if (kind === 'float') this.#buffer.writeFloatLE(number, at)
    else this.#buffer.writeDoubleLE(number, at)
    return null
  }

  #collection({ kind, element }: CollectionType, value: Json, wraps: boolean, depth: number): Mismatch | null {
    const isMap = kind === 'map'
    if (!(value instanceof Map && isMap) && !(Array.isArray(value) && !isMap)) {
      return expected(isMap ? 'an object' : 'an array', value)
    }
    const items = value as JsonObject | Json[]
    const count = Array.isArray(items) ? items.length : items.size
    if (count > 0) this.#varint(BigInt(count))
    for (const [key, item] of items.entries()) {
      if (typeof key === 'string' && UNPAIRED_SURROGATE.test(key)) return NOT_UNICODE
      if (typeof key === 'string') this.#text(key, 'utf8', true)
      const mismatch = this.write(element, item, wraps, depth)
      if (mismatch !== null) return below(`[${typeof key === 'string' ? describeJson(key) : key}]`, mismatch)
    }
    return this.#byte(0)
  }

  #record(type: RecordType, value: JsonObject, wraps: boolean, depth: number): Mismatch | null {
    this.#spend(value.size)
    for (const key of value.keys()) {
      if (!type.fieldsByName.has(key)) return { path: '', reason: `${type.name} has no field ${describeJson(key)}` }
    }
    for (const field of type.fields) {
      const given = value.get(field.name)
      let mismatch: Mismatch | null
      if (given !== undefined) mismatch = this.write(field.type, given, wraps, depth)
      else if (field.default !== undefined) mismatch = this.#default(field.type, field.default, depth)
      else mismatch = { path: '', reason: 'the field is missing and has no default' }
      if (mismatch !== null) return below(`.${field.name}`, mismatch)
    }
    return null
  }

  #union(type: UnionType, value: Json, wraps: boolean, depth: number): Mismatch | null {
    this.#spend(type.branches.length)
    const attempts: [branch: AvroType, index: number, value: Json][] = []
    if (!wraps || value === null) {
      for (const [index, branch] of type.branches.entries()) attempts.push([branch, index, value])
      attempts.sort(([a], [b]) => (BRANCH_RANKS[a.kind] ?? 0) - (BRANCH_RANKS[b.kind] ?? 0))
    }
    if (value instanceof Map && value.size === 1) {
      const [[name, inner]] = [...value] as [[string, Json]]
      let index = type.branches.findIndex((branch) => branchName(branch) === name)
      if (index < 0) index = type.branches.findIndex((branch) => isNamed(branch) && branch.name === name)
      if (index >= 0) attempts.push([type.branches[index] as AvroType, index, inner])
    }
    const start = this.#length
    let closest: Mismatch | undefined
    for (const [branch, index, item] of attempts) {
      this.#varint(BigInt(index))
      const mismatch = this.write(branch, item, wraps, depth)
      if (mismatch === null) return null
      this.#length = start
      // The branch that matched furthest explains the failure best.
      const isSpecific =
        mismatch.path !== '' ||
        (this.#isReadable && logicalTypeOf(branch) !== null) ||
        item !== value ||
        (branch.kind === 'record' && item instanceof Map)
      if (isSpecific && mismatch.path.length >= (closest?.path.length ?? 0)) closest = mismatch
    }
    return closest ?? expected(`${wraps ? '{"<branch>": value} for ' : ''}${describeType(type)}`, value)
  }

  #text(text: string, encoding: 'utf8' | 'latin1', hasLength: boolean): null {
    const length = Buffer.byteLength(text, encoding)
    this.#spend(length >> 6)
    if (hasLength) this.#varint(BigInt(length))
    const at = this.#reserve(length)
    this.#buffer.write(text, at, encoding)
    return null
  }

  #varint(value: bigint): null {
    let zigzag = (value << 1n) ^ (value >> 63n)
    for (; zigzag > 0x7fn; zigzag >>= 7n) this.#byte(Number(zigzag & 0x7fn) | 0x80)
    return this.#byte(Number(zigzag))
  }

  #byte(byte: number): null {
    const at = this.#reserve(1)
    this.#buffer[at] = byte
    return null
  }

  /** May replace the buffer, so callers must read `#buffer` afterwards. */
  #reserve(length: number): number {
    const at = this.#length
    this.#length += length
    if (this.#length > BYTES_MAX) reject(`The encoded value exceeds ${BYTES_MAX} bytes`)
    if (this.#length > this.#buffer.length) this.#buffer = Buffer.concat([this.#buffer], this.#length * 2)
    return at
  }

  #spend(steps: number): void {
    this.#stepsLeft -= steps
    if (this.#stepsLeft < 0)
      reject('The value takes too many steps to encode. Name union branches: {"<branch>": value}')
  }
}
