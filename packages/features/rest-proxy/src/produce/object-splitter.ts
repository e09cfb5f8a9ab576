const [QUOTE, BACKSLASH, OPEN_OBJECT, CLOSE_OBJECT, SPACE] = Buffer.from('"\\{} ')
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
    for (let index = 0; index < chunk.length && this.fault === null; index++) {
      const byte = chunk[index]!
      if (this.#depth === 0) {
        if (byte === OPEN_OBJECT) [start, this.#depth] = [index, 1]
        else if (byte > SPACE! && !BYTE_ORDER_MARK.includes(byte)) this.fault = 'not-an-object'
      } else if (this.#isEscaped) this.#isEscaped = false
      else if (byte === QUOTE) this.#isInString = !this.#isInString
      else if (this.#isInString) this.#isEscaped = byte === BACKSLASH
      else if (byte === OPEN_OBJECT) this.#depth++
      else if (byte === CLOSE_OBJECT && --this.#depth === 0) {
        this.#hold(chunk.subarray(start, index + 1))
        if (this.fault === null) objects.push(Buffer.concat(this.#held))
        ;[this.#held, this.#heldBytes] = [[], 0]
      }
    }
    if (this.#depth > 0 && this.fault === null) this.#hold(chunk.subarray(start))
    return objects
  }

  #hold(bytes: Buffer): void {
    this.#held.push(bytes)
    this.#heldBytes += bytes.length
    if (this.#heldBytes > this.#bytesMax) this.fault = 'too-large'
  }
}
