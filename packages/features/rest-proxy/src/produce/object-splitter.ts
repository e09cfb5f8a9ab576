const QUOTE = 0x22
const BACKSLASH = 0x5c
const OPEN_OBJECT = 0x7b
const CLOSE_OBJECT = 0x7d
const SPACE = 0x20
/** Each of several concatenated files can start with one. */
const BYTE_ORDER_MARK = Buffer.from('\uFEFF')

/** Splits a stream of concatenated JSON objects, which may arrive in chunks of any size. It does not validate them. */
export class ObjectSplitter {
  readonly #bytesMax: number
  /** The start of the current object. */
  #held: Buffer[] = []
  #heldBytes = 0
  #depth = 0
  #isInString = false
  #isEscaped = false
  /** After a fault, the start of the next object is unknown, so the rest of the stream is ignored. */
  fault: 'not-an-object' | 'too-large' | null = null

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  get isInsideObject(): boolean {
    return this.#depth > 0
  }

  /** Returns the objects that end in this chunk. */
  push(chunk: Buffer): readonly Buffer[] {
    const objects: Buffer[] = []
    let start = 0
    for (let index = 0; index < chunk.length && this.fault === null;) {
      if (this.#depth === 0) {
        const byte = chunk[index]!
        if (byte === OPEN_OBJECT) [start, this.#depth] = [index, 1]
        else if (byte > SPACE && !BYTE_ORDER_MARK.includes(byte)) this.fault = 'not-an-object'
        index++
        continue
      }
      index = this.#skipObject(chunk, index)
      if (this.#depth > 0) break
      this.#hold(chunk.subarray(start, index))
      if (this.fault === null) objects.push(this.#held.length === 1 ? this.#held[0]! : Buffer.concat(this.#held))
      this.#held = []
      this.#heldBytes = 0
    }
    if (this.#depth > 0 && this.fault === null) this.#hold(chunk.subarray(start))
    return objects
  }

  /** Returns the position after the current object, or the end of the chunk. */
  #skipObject(chunk: Buffer, from: number): number {
    let depth = this.#depth
    let isInString = this.#isInString
    let index = this.#isEscaped ? from + 1 : from
    while (index < chunk.length) {
      const byte = chunk[index++]
      if (byte === QUOTE) isInString = !isInString
      else if (isInString) index += byte === BACKSLASH ? 1 : 0
      else if (byte === OPEN_OBJECT) depth++
      else if (byte === CLOSE_OBJECT && --depth === 0) break
    }
    this.#depth = depth
    this.#isInString = isInString
    this.#isEscaped = index > chunk.length
    return Math.min(index, chunk.length)
  }

  #hold(bytes: Buffer): void {
    this.#held.push(bytes)
    this.#heldBytes += bytes.length
    if (this.#heldBytes > this.#bytesMax) this.fault = 'too-large'
  }
}
