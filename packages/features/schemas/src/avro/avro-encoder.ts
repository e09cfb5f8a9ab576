/**
 * Compiles an Avro type into closures that write JSON values in Avro's binary encoding. Bytes are strings of the code
 * points 0 to 255, as in Avro's JSON.
 */
import { type ByteWriter, written } from '../byte-writer.ts'
import {
  type Datum,
  describeJson,
  exactNumber,
  isNumber,
  isObject,
  keysOf,
  memberOf,
  valuesOf,
} from '../json/json-value.ts'
import { SCHEMA_LIMITS } from '../limits.ts'
import { excerpt, reject } from '../rejection.ts'
import type { CodecOptions } from '../schema.ts'
import { branchName, describeType, isNamed } from './avro-type.ts'
import type { AvroType, CollectionType, RecordType, UnionType } from './avro-type.ts'
import { fitsInteger, isNonFinite } from './defaults.ts'
import { logicalTypeOf } from './logical-types.ts'

/** A plain union value is tried against each branch, so nested unions could otherwise take exponential time. */
const STEPS_BASE = 100_000
const STEPS_PER_CHARACTER = 32
const BYTES_MAX = 64 * 1024 * 1024
/** The zigzag form of a smaller magnitude is a safe integer. */
const NARROW_LONG_END = 2 ** 52

/** A plain value goes to the branch that keeps it best: an integer to `long` before `double`, text to `string`. */
const BRANCH_RANKS: Partial<Record<AvroType['kind'], number>> = { fixed: 1, bytes: 1, double: 2, float: 3 }

/** Why a value does not fit a type. Trying a branch of a union is routine, so the reason is put into words later. */
interface Mismatch {
  readonly path: string
  readonly reason: () => string
}

type Write = (output: Output, value: Datum, depth: number) => Mismatch | null

export function encodeAvro(type: AvroType, value: Datum, textLength: number, options: CodecOptions = {}): Buffer {
  const isReadable = options.logicalTypes === 'readable'
  const compiler = (isReadable ? READABLE : UNDERLYING)[options.unions ?? 'plain']
  const write = (bytes: ByteWriter): void => {
    if (type.kind === 'bytes') {
      // Confluent's serializers write top-level bytes without a length.
      const logical = isReadable ? logicalTypeOf(type) : null
      const underlying = logical === null ? value : logical.parse(value)
      if (isByteString(underlying)) return bytes.bytes(Buffer.from(underlying, 'latin1'))
    }
    const output = new Output(bytes, STEPS_BASE + STEPS_PER_CHARACTER * textLength)
    const mismatch = output.value(compiler.writerOf(type), value, 0)
    if (mismatch === null) return
    const path = excerpt(`${isNamed(type) ? type.name : type.kind}${mismatch.path}`, 200)
    reject(`The value does not match the Avro schema at ${path}: ${mismatch.reason()}`)
  }
  return written(write, options.prefix, BYTES_MAX)
}

class Output {
  readonly bytes: ByteWriter
  #stepsLeft: number

  constructor(bytes: ByteWriter, steps: number) {
    this.bytes = bytes
    this.#stepsLeft = steps
  }

  value(write: Write, value: Datum, depth: number): Mismatch | null {
    this.spend(1)
    if (depth > SCHEMA_LIMITS.payloadNesting) reject(`The value exceeds ${SCHEMA_LIMITS.payloadNesting} levels`)
    return write(this, value, depth)
  }

  /** `value` is a long with a magnitude below `NARROW_LONG_END`. */
  long(value: number): null {
    this.bytes.varint(value < 0 ? -2 * value - 1 : 2 * value)
    return null
  }

  latin1(text: string): null {
    this.spend(text.length >> 6)
    const at = this.bytes.append(text.length)
    this.bytes.buffer.write(text, at, 'latin1')
    return null
  }

  spend(steps: number): void {
    this.#stepsLeft -= steps
    if (this.#stepsLeft < 0)
      reject('The value takes too many steps to encode. Name union branches: {"<branch>": value}')
  }
}

function isByteString(value: Datum): value is string {
  return typeof value === 'string' && !/[\u0100-\uffff]/.test(value)
}

/** UTF-8 cannot encode half of a surrogate pair, so it would be stored as a replacement character. */
const NOT_UNICODE: Mismatch = { path: '', reason: () => 'the string has an unpaired UTF-16 surrogate' }
const MISSING: Mismatch = { path: '', reason: () => 'the field is missing and has no default' }

function expected(what: string, value: Datum): Mismatch {
  return { path: '', reason: () => `expected ${what}, found ${describeJson(value)}` }
}

function unknownField({ name }: RecordType, key: string): Mismatch {
  return { path: '', reason: () => `${name} has no field ${describeJson(key)}` }
}

function below(step: string, { path, reason }: Mismatch): Mismatch {
  return { path: `${step}${path}`, reason }
}

function integerWriter(kind: 'int' | 'long', what: string): Write {
  const end = kind === 'int' ? 2 ** 31 : NARROW_LONG_END
  return (output, value) => {
    if (typeof value === 'number' && Number.isInteger(value) && Math.abs(value) < end) return output.long(value)
    const number = isNumber(value) ? exactNumber(value) : undefined
    if (!fitsInteger(number, kind)) return expected(what, value)
    const integer = BigInt(number.text)
    output.bytes.wideVarint((integer << 1n) ^ (integer >> 63n))
    return null
  }
}

function floatWriter(kind: 'float' | 'double'): Write {
  return (output, value) => {
    if (!isNumber(value) && !isNonFinite(value)) return expected(`a ${kind}`, value)
    const number = typeof value === 'object' ? value.value : Number(value)
    if (isNumber(value) && !Number.isFinite(kind === 'float' ? Math.fround(number) : number)) {
      return expected(`a number in the range of a ${kind}`, value)
    }
    output.bytes.float(number, kind === 'float' ? 4 : 8)
    return null
  }
}

const PRIMITIVE_WRITERS = {
  null: (_output, value) => (value === null ? null : expected('null', value)),
  boolean(output, value) {
    if (typeof value !== 'boolean') return expected('a boolean', value)
    output.bytes.byte(value ? 1 : 0)
    return null
  },
  int: integerWriter('int', 'an int (32 bits)'),
  long: integerWriter('long', 'a long (64 bits)'),
  float: floatWriter('float'),
  double: floatWriter('double'),
  string(output, value) {
    if (typeof value !== 'string') return expected('a string', value)
    if (!value.isWellFormed()) return NOT_UNICODE
    output.spend(value.length >> 6)
    output.bytes.string(value, 2)
    return null
  },
  bytes: (output, value) =>
    isByteString(value)
      ? (output.long(value.length) ?? output.latin1(value))
      : expected('bytes (a string of \\u0000 to \\u00ff)', value),
} satisfies Record<string, Write>

/** A part of a type is compiled when a value first reaches it, so the budget of steps also bounds the compilation. */
class Compiler {
  readonly #wrapsUnions: boolean
  readonly #isReadable: boolean
  readonly #writers = new WeakMap<AvroType, Write>()

  constructor(wrapsUnions: boolean, isReadable: boolean) {
    this.#wrapsUnions = wrapsUnions
    this.#isReadable = isReadable
  }

  writerOf(type: AvroType): Write {
    return this.#writers.get(type) ?? this.#writers.getOrInsert(type, this.#compile(type))
  }

  #compile(type: AvroType): Write {
    const [write, logical] = [this.#underlying(type), this.#isReadable ? logicalTypeOf(type) : null]
    if (logical === null) return write
    return (output, value, depth) => {
      const underlying = logical.parse(value)
      return underlying === null ? expected(logical.expected, value) : write(output, underlying, depth)
    }
  }

  #underlying(type: AvroType): Write {
    if (type.kind === 'record') return this.#record(type)
    if (type.kind === 'union') return this.#union(type)
    if ('element' in type) return this.#collection(type)
    if (type.kind === 'fixed') {
      return (output, value) =>
        isByteString(value) && value.length === type.size
          ? output.latin1(value)
          : expected(`${type.size} bytes (a string of \\u0000 to \\u00ff)`, value)
    }
    if (type.kind !== 'enum') return PRIMITIVE_WRITERS[type.kind]
    return (output, value) => {
      const index = typeof value === 'string' ? type.indexes.get(value) : undefined
      return index === undefined ? expected(`a symbol of ${type.fullName}`, value) : output.long(index)
    }
  }

  #collection({ kind, element }: CollectionType): Write {
    let write: Write | undefined
    return (output, value, depth) => {
      const keys = kind === 'map' && isObject(value) ? keysOf(value) : null
      if (kind === 'map' ? keys === null : !Array.isArray(value))
        return expected(kind === 'map' ? 'an object' : 'an array', value)
      const items = isObject(value) ? valuesOf(value) : (value as Datum[])
      if (keys !== null) output.spend(keys.length)
      write ??= this.writerOf(element)
      if (items.length > 0) output.long(items.length)
      for (let index = 0; index < items.length; index++) {
        if (keys !== null && PRIMITIVE_WRITERS.string(output, keys[index]!) !== null) return NOT_UNICODE
        const mismatch = output.value(write, items[index]!, depth + 1)
        if (mismatch !== null) return below(`[${keys === null ? index : describeJson(keys[index])}]`, mismatch)
      }
      return output.long(0)
    }
  }

  #record(type: RecordType): Write {
    const { fields, fieldsByName } = type
    const writers: Write[] = []
    return (output, value, depth) => {
      if (!isObject(value)) return expected(`an object for ${type.fullName}`, value)
      const keys = keysOf(value)
      output.spend(keys.length)
      // Values usually list the fields in the schema's order, and then no field is looked up by its name.
      let inOrder = 0
      while (inOrder < keys.length && keys[inOrder] === fields[inOrder]?.name) inOrder++
      for (let index = inOrder; index < keys.length; index++)
        if (!fieldsByName.has(keys[index]!)) return unknownField(type, keys[index]!)
      const items = valuesOf(value)
      for (let index = 0; index < fields.length; index++) {
        const field = fields[index]!
        const given = index < inOrder ? items[index] : memberOf(value, field.name)
        let mismatch: Mismatch | null = MISSING
        if (given !== undefined)
          mismatch = output.value((writers[index] ??= this.writerOf(field.type)), given, depth + 1)
        // A schema has its defaults in Avro's JSON encoding.
        else if (field.default !== undefined)
          mismatch = output.value(UNDERLYING.plain.writerOf(field.type), field.default, depth + 1)
        if (mismatch !== null) return below(`.${field.name}`, mismatch)
      }
      return null
    }
  }

  #union(type: UnionType): Write {
    const { branches } = type
    const rankOf = (index: number): number => BRANCH_RANKS[branches[index]!.kind] ?? 0
    const writers: Write[] = []
    let ranked: readonly number[] | undefined
    return (output, value, depth) => {
      output.spend(branches.length)
      ranked ??= [...branches.keys()].sort((a, b) => rankOf(a) - rankOf(b))
      const plainCount = !this.#wrapsUnions || value === null ? ranked.length : 0
      const start = output.bytes.length
      let closest: Mismatch | undefined
      // The last attempt reads the value as {"<branch>": item}.
      for (let attempt = 0; attempt <= plainCount; attempt++) {
        const isWrapped = attempt === plainCount
        const index = isWrapped ? namedBranch(output, branches, value) : ranked[attempt]!
        if (index < 0) break
        const branch = branches[index]!
        const item = isWrapped && isObject(value) ? valuesOf(value)[0]! : value
        output.long(index)
        const mismatch = output.value((writers[index] ??= this.writerOf(branch)), item, depth)
        if (mismatch === null) return null
        output.bytes.length = start
        // The branch that matched furthest explains the failure best.
        const isSpecific =
          mismatch.path !== '' ||
          (this.#isReadable && logicalTypeOf(branch) !== null) ||
          isWrapped ||
          (branch.kind === 'record' && isObject(item))
        if (isSpecific && mismatch.path.length >= (closest?.path.length ?? 0)) closest = mismatch
      }
      return closest ?? expected(`${this.#wrapsUnions ? '{"<branch>": value} for ' : ''}${describeType(type)}`, value)
    }
  }
}

/** The index of the branch that the only key of an object names, or -1. */
function namedBranch(output: Output, branches: readonly AvroType[], value: Datum): number {
  const keys = isObject(value) ? keysOf(value) : []
  output.spend(keys.length)
  if (keys.length !== 1) return -1
  const index = branches.findIndex((branch) => branchName(branch) === keys[0])
  return index >= 0 ? index : branches.findIndex((branch) => isNamed(branch) && branch.name === keys[0])
}

const READABLE = { plain: new Compiler(false, true), wrapped: new Compiler(true, true) }
const UNDERLYING = { plain: new Compiler(false, false), wrapped: new Compiler(true, false) }
