/** The state of reading one Avro payload: the position, the limits, and the JSON text so far. */
import { JsonOutput } from '../json-output.ts'
import { SCHEMA_LIMITS } from '../limits.ts'
import { PayloadText } from '../payload-text.ts'
import { reject } from '../rejection.ts'

/** Nulls and empty records take no bytes, so a few bytes could otherwise declare billions of values. */
const VALUES_BASE = 1024
const VALUES_PER_BYTE = 32

export type Read = (input: AvroInput) => void

export class AvroInput {
  readonly bytes: Buffer
  /** The field name or item index at each depth, for the error message. Only the first `depth` steps are current. */
  readonly path: (string | number)[] = [0, 0, 0, 0]
  depth = 0
  at = 0
  /** Null if nothing is printed. */
  readonly json: JsonOutput | null
  readonly #text: PayloadText
  #valuesLeft: number

  constructor(bytes: Buffer, prints: boolean) {
    this.bytes = bytes
    this.json = prints ? new JsonOutput() : null
    this.#text = new PayloadText(bytes)
    this.#valuesLeft = VALUES_BASE + VALUES_PER_BYTE * bytes.length
  }

  value(read: Read): void {
    if (--this.#valuesLeft < 0) {
      reject(`the payload holds more than ${VALUES_BASE} values plus ${VALUES_PER_BYTE} per byte`)
    }
    read(this)
  }

  /** Returns the index of the new step in `path`. */
  enter(bracket: string): number {
    if (this.depth >= SCHEMA_LIMITS.payloadNesting) reject(`the nesting exceeds ${SCHEMA_LIMITS.payloadNesting} levels`)
    this.print(bracket)
    this.path[this.depth] = 0
    return this.depth++
  }

  leave(bracket: string): void {
    this.depth--
    this.print(bracket)
  }

  string(): void {
    const start = this.skip(this.varint())
    if (this.json?.addIfPlain(this.bytes, start, this.at)) return this.print('')
    const json = this.json ? this.#text.json(start, this.at) : this.#text.isUtf8(start, this.at) ? '' : null
    this.print(json ?? reject('the string is not valid UTF-8'))
  }

  /** Reads a zigzag varint. The result is exact up to seven bytes, which covers every valid length and index. */
  varint(): number {
    const first = this.bytes[this.skip(1)]!
    let magnitude = (first & 0x7f) >> 1
    let byte = first
    for (let scale = 64, length = 2; byte >= 0x80; scale *= 128, length++) {
      byte = this.bytes[this.skip(1)]!
      if (length === 10 && byte > 1) reject('an integer exceeds 64 bits')
      magnitude += (byte & 0x7f) * scale
    }
    return first & 1 ? -magnitude - 1 : magnitude
  }

  /** The exact value of the varint that was just read from `start`. */
  wideVarint(start: number): bigint {
    let zigzag = 0n
    for (let at = this.at - 1; at >= start; at--) zigzag = (zigzag << 7n) | BigInt(this.bytes[at]! & 0x7f)
    return (zigzag >> 1n) ^ -(zigzag & 1n)
  }

  /** Returns the position of the skipped bytes. */
  skip(length: number): number {
    const start = this.at
    if (length < 0) reject(`a length is negative (${length})`)
    if (length > this.bytes.length - start) reject('the payload ends before the value is complete')
    this.at += length
    return start
  }

  print(text: string): void {
    if (this.json === null) return
    this.json.add(text)
    if (this.json.length > SCHEMA_LIMITS.decodedLength) {
      reject(`the decoded JSON exceeds ${SCHEMA_LIMITS.decodedLength} characters`)
    }
  }
}
