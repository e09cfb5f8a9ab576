/** Sends the input of `kavka produce`, and stops at the first failure. */
import type { Producer, RecordStream, StreamBatch } from '@kavka/client'
import { LineCursor, recordTextOf, TextEncodingError } from '@kavka/kernel'
import { InvalidInput } from '../record-input.ts'
import type { LineConverter } from './line-records.ts'

/** The offsets written, by partition. They are -1 with acks=0. */
export type Written = Map<number, { first: number; last: number; records: number }>

export interface Outcome {
  readonly written: Written
  /** The number of records sent before stopping. */
  records: number
  /** The first record that failed, counted from 1. */
  failure: { readonly record: number; readonly error: Error } | null
}

/** Each value is one record, whatever it contains. Chunks are split into lines, and are read on demand. */
export type Input = { readonly values: readonly Buffer[] } | { readonly chunks: () => AsyncIterable<Uint8Array> }

export async function writeAll(
  producer: Producer,
  topic: string,
  input: Input,
  convert: LineConverter,
): Promise<Outcome> {
  const outcome: Outcome = { written: new Map(), records: 0, failure: null }
  const stream = await producer.openStream(topic, (batch) => note(outcome, batch))
  const writer = new LineWriter(stream, convert, outcome)
  await ('values' in input ? writer.writeValues(input.values) : writer.writeLines(input.chunks()))
  await producer.flush()
  return outcome
}

function note(total: Outcome, { partition, ids, outcome }: StreamBatch): void {
  if (!('baseOffset' in outcome)) {
    total.failure ??= { record: ids[0]!, error: outcome }
    return
  }
  const first = outcome.baseOffset
  const last = first < 0 ? -1 : first + ids.length - 1
  const offsets = total.written.getOrInsert(partition, { first, last, records: 0 })
  offsets.first = Math.min(offsets.first, first)
  offsets.last = Math.max(offsets.last, last)
  offsets.records += ids.length
}

class LineWriter {
  readonly #stream: RecordStream
  readonly #convert: LineConverter
  readonly #outcome: Outcome

  constructor(stream: RecordStream, convert: LineConverter, outcome: Outcome) {
    this.#stream = stream
    this.#convert = convert
    this.#outcome = outcome
  }

  async writeValues(values: readonly Buffer[]): Promise<void> {
    for (const value of values) {
      if (this.#stream.isFull) await this.#stream.room()
      if (this.#outcome.failure !== null) return
      this.#write(value, 0, value.length)
    }
  }

  async writeLines(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const lines = new LineCursor()
    try {
      for await (const chunk of recordTextOf(chunks, 'the input')) {
        lines.push(chunk)
        while (this.#writeUntilFull(lines)) await this.#stream.room()
        if (this.#outcome.failure !== null) return
      }
      lines.finish()
      while (this.#writeUntilFull(lines)) await this.#stream.room()
    } catch (error) {
      if (!(error instanceof TextEncodingError || error instanceof InvalidInput)) throw error
      this.#outcome.failure ??= { record: ++this.#outcome.records, error: new InvalidInput(error.message) }
    }
  }

  /** Returns true if it must be called again when the stream has room. */
  #writeUntilFull(lines: LineCursor): boolean {
    while (this.#outcome.failure === null) {
      if (this.#stream.isFull) return true
      if (!lines.next()) break
      this.#write(lines.bytes, lines.start, lines.end)
    }
    return false
  }

  #write(bytes: Buffer, start: number, end: number): void {
    const converted = this.#convert(bytes, start, end)
    if (converted === null) return
    const record = ++this.#outcome.records
    const error = converted instanceof InvalidInput ? converted : this.#stream.write(converted, record)
    if (error !== null) this.#outcome.failure = { record, error }
  }
}
