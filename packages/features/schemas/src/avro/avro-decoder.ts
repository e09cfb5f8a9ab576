/** Compiles an Avro type into closures that validate a payload, and can also print it as JSON. */
import { bufferOf, jsonString } from '../payload-text.ts'
import { excerpt, reject, Rejection } from '../rejection.ts'
import { AvroInput, type Read } from './avro-input.ts'
import { branchName, isNamed } from './avro-type.ts'
import type { AvroType, CollectionType, RecordType, UnionType } from './avro-type.ts'
import { logicalTypeOf } from './logical-types.ts'

export type AvroOutput = 'none' | 'plain' | 'wrapped'

/** Returns JSON text, which is empty for the output `none`. Throws a `Rejection` that names the field. */
export function decodeAvro(type: AvroType, payload: Uint8Array, output: AvroOutput, isReadable = false): string {
  const bytes = bufferOf(payload)
  // Confluent's serializers write top-level bytes without a length.
  if (type.kind === 'bytes') return output === 'none' ? '' : binaryText(type, bytes, isReadable)
  const input = new AvroInput(bytes, output !== 'none')
  try {
    input.value((isReadable ? READABLE : UNDERLYING)[output].readerOf(type))
    if (input.at < bytes.length) reject(`${bytes.length - input.at} bytes follow the end of the value`)
    return input.json?.text() ?? ''
  } catch (error) {
    if (!(error instanceof Rejection)) throw error
    const steps = input.path.slice(0, input.depth).map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`))
    const path = excerpt(`${isNamed(type) ? type.name : type.kind}${steps.join('')}`, 200)
    return reject(`Invalid Avro data at ${path} (byte ${input.at}): ${error.message}`)
  }
}

function binaryText(type: AvroType, bytes: Buffer, isReadable: boolean): string {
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

function readNull(input: AvroInput): void {
  input.print('null')
}

function readString(input: AvroInput): void {
  input.string()
}

function readBoolean(input: AvroInput): void {
  const byte = input.bytes[input.skip(1)]
  if (byte !== 0 && byte !== 1) reject(`a boolean must be 0 or 1, found ${byte}`)
  input.print(byte === 1 ? 'true' : 'false')
}

/** A part of a type is compiled when a payload first reaches it, so the payload's limits also bound the compilation. */
class Compiler {
  readonly #prints: boolean
  readonly #wrapsUnions: boolean
  readonly #isReadable: boolean
  readonly #readers = new WeakMap<AvroType, Read>()

  constructor(output: AvroOutput, isReadable: boolean) {
    this.#prints = output !== 'none'
    this.#wrapsUnions = output === 'wrapped'
    this.#isReadable = isReadable
  }

  readerOf(type: AvroType): Read {
    return this.#readers.get(type) ?? this.#readers.getOrInsert(type, this.#compile(type))
  }

  #compile(type: AvroType): Read {
    const prints = this.#prints
    switch (type.kind) {
      case 'null':
        return readNull
      case 'boolean':
        return readBoolean
      case 'string':
        return readString
      case 'int':
      case 'long':
        return this.#integer(type)
      case 'float':
        return (input) => {
          const at = input.skip(4)
          if (prints) input.print(floatText(shortestFloat(input.bytes.readFloatLE(at))))
        }
      case 'double':
        return (input) => {
          const at = input.skip(8)
          if (prints) input.print(floatText(input.bytes.readDoubleLE(at)))
        }
      case 'bytes':
      case 'fixed':
        return (input) => {
          const start = input.skip(type.kind === 'fixed' ? type.size : input.varint())
          if (prints) input.print(binaryText(type, input.bytes.subarray(start, input.at), this.#isReadable))
        }
      case 'enum':
        return (input) => {
          const index = input.varint()
          const symbol = type.symbols[index] ?? reject(`the enum ${type.name} has no symbol with index ${index}`)
          if (prints) input.print(jsonString(symbol))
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

  #integer(type: AvroType): Read {
    const [prints, isInt] = [this.#prints, type.kind === 'int']
    const logical = this.#isReadable ? logicalTypeOf(type) : null
    return (input) => {
      const start = input.at
      const value = input.varint()
      if (isInt && (value !== (value | 0) || input.at - start > 5)) reject('the value does not fit in an int')
      if (!prints) return
      if (input.at - start <= 7 && logical === null) return input.print(String(value))
      const exact = input.wideVarint(start)
      input.print(logical?.print(exact) ?? String(exact))
    }
  }

  #union({ branches }: UnionType): Read {
    const readers: Read[] = []
    return (input) => {
      const index = input.varint()
      const branch = branches[index] ?? reject(`the union has no branch with index ${index}`)
      input.value((readers[index] ??= this.#branch(branch)))
    }
  }

  #branch(branch: AvroType): Read {
    const read = this.readerOf(branch)
    if (!this.#wrapsUnions || branch.kind === 'null') return read
    const opening = `{${JSON.stringify(branchName(branch))}:`
    return (input) => {
      input.print(opening)
      read(input)
      input.print('}')
    }
  }

  #record({ fields }: RecordType): Read {
    const members: { readonly name: string; readonly key: string; readonly read: Read }[] = []
    const compile = (index: number): (typeof members)[number] => {
      const { name, type } = fields[index]!
      const key = this.#prints ? [index === 0 ? '{' : ',', JSON.stringify(name), ':'].join('') : ''
      return { name, key, read: this.readerOf(type) }
    }
    return (input) => {
      const depth = input.enter('')
      for (let index = 0; index < fields.length; index++) {
        const member = (members[index] ??= compile(index))
        input.path[depth] = member.name
        input.print(member.key)
        input.value(member.read)
      }
      input.leave(fields.length === 0 ? '{}' : '}')
    }
  }

  #collection({ kind, element }: CollectionType): Read {
    const isMap = kind === 'map'
    let read: Read | undefined
    return (input) => {
      read ??= this.readerOf(element)
      const depth = input.enter(isMap ? '{' : '[')
      let index = 0
      for (let count = input.varint(); count !== 0; count = input.varint()) {
        // A negative count is followed by the size of the block in bytes.
        const size = count < 0 ? input.varint() : undefined
        const start = input.at
        for (let left = Math.abs(count); left > 0; left--) {
          input.path[depth] = index
          if (index++ > 0) input.print(',')
          if (isMap) {
            input.string()
            input.print(':')
          }
          input.value(read)
        }
        if (size !== undefined && size !== input.at - start) {
          reject(`a block declares ${size} bytes but holds ${input.at - start}`)
        }
      }
      input.leave(isMap ? '}' : ']')
    }
  }
}

function compilersFor(isReadable: boolean): Record<AvroOutput, Compiler> {
  const compiler = (output: AvroOutput): Compiler => new Compiler(output, isReadable)
  return { none: compiler('none'), plain: compiler('plain'), wrapped: compiler('wrapped') }
}

const [READABLE, UNDERLYING] = [compilersFor(true), compilersFor(false)]
