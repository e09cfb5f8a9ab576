/** Splits a byte stream into lines. A line ends with LF, CR, CRLF or the end of the stream. */
const LF = 0x0a
const CR = 0x0d
const NO_BYTES: Buffer = Buffer.alloc(0)

/** Visits lines without allocating for them. If `next` returns true, the line is `start` to `end` of `bytes`. */
export class LineCursor {
  bytes = NO_BYTES
  start = 0
  end = 0
  #chunk = NO_BYTES
  #at = 0
  /** The positions of the next LF and CR in the chunk, or its length if it has none. Stale if below `#at`. */
  #feed = -1
  #return = -1
  /** The start of a line that earlier chunks did not end. */
  #rest: Buffer[] = []
  #isAfterReturn = false

  /** Call it only after `next` has returned false. */
  push(piece: Uint8Array): void {
    if (piece.length === 0) return
    this.#chunk = Buffer.from(piece.buffer, piece.byteOffset, piece.byteLength)
    this.#at = this.#isAfterReturn && piece[0] === LF ? 1 : 0
    this.#isAfterReturn = piece.at(-1) === CR
    this.#feed = this.#return = -1
  }

  /** Ends the last line if it has no line break. Call it only after `next` has returned false. */
  finish(): void {
    if (this.#rest.length > 0) this.push(Buffer.of(LF))
  }

  next(): boolean {
    const chunk = this.#chunk
    const start = this.#at
    if (start >= chunk.length) return false
    if (this.#feed < start) this.#feed = positionOf(chunk, LF, start)
    if (this.#return < start) this.#return = positionOf(chunk, CR, start)
    const end = Math.min(this.#feed, this.#return)
    this.#at = end + (this.#feed === end + 1 ? 2 : 1)
    if (end === chunk.length) {
      this.#rest.push(chunk.subarray(start))
      return false
    }
    const isWhole = this.#rest.length === 0
    this.bytes = isWhole ? chunk : Buffer.concat([...this.#rest.splice(0), chunk.subarray(start, end)])
    this.start = isWhole ? start : 0
    this.end = isWhole ? end : this.bytes.length
    return true
  }
}

export async function* linesOf(input: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer> {
  const lines = new LineCursor()
  for await (const piece of input) {
    lines.push(piece)
    while (lines.next()) yield lines.bytes.subarray(lines.start, lines.end)
  }
  lines.finish()
  if (lines.next()) yield lines.bytes.subarray(lines.start, lines.end)
}

function positionOf(chunk: Buffer, byte: number, from: number): number {
  const position = chunk.indexOf(byte, from)
  return position < 0 ? chunk.length : position
}
