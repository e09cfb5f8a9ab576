/** Sends the input of `kavka produce`, and stops at the first failure. */
import { ClientError } from '@kavka/client'
import type { RecordSlice, Producer, RecordStream, StreamBatch } from '@kavka/client'
import { LineCursor, recordTextOf, TextEncodingError } from '@kavka/kernel'
import type { TombstoneRouter } from '@kavka/records'
import { warnOnce } from '../../session/warn-once.ts'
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

/** Called at the first tombstone that has no partition. */
export type OpenRouter = () => Promise<TombstoneRouter | null>

export async function writeAll(
  producer: Producer,
  topic: string,
  input: Input,
  convert: LineConverter,
  openRouter: OpenRouter,
): Promise<Outcome> {
  const outcome: Outcome = { written: new Map(), records: 0, failure: null }
  const stream = await producer.openStream(topic, (batch) => note(outcome, batch))
  const writer = new LineWriter(stream, convert, outcome, openRouter)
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
  readonly #openRouter: OpenRouter
  #router: TombstoneRouter | null | undefined
  /** The first tombstone, which waits for the router. */
  #waiting: RecordSlice | null = null

  constructor(stream: RecordStream, convert: LineConverter, outcome: Outcome, openRouter: OpenRouter) {
    this.#openRouter = openRouter
    this.#stream = stream
    this.#convert = convert
    this.#outcome = outcome
  }

  async writeValues(values: readonly Buffer[]): Promise<void> {
    for (const value of values) {
      if (this.#stream.isFull) await this.#stream.room()
      if (this.#outcome.failure !== null) return
      this.#write(value, 0, value.length)
      if (this.#waiting !== null) await this.#resume()
    }
  }

  async writeLines(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const lines = new LineCursor()
    try {
      for await (const chunk of recordTextOf(chunks, 'the input')) {
        lines.push(chunk)
        while (this.#writeUntilFull(lines)) await this.#resume()
        if (this.#outcome.failure !== null) return
      }
      lines.finish()
      while (this.#writeUntilFull(lines)) await this.#resume()
    } catch (error) {
      if (!(error instanceof TextEncodingError || error instanceof InvalidInput)) throw error
      this.#outcome.failure ??= { record: ++this.#outcome.records, error: new InvalidInput(error.message) }
    }
  }

  async #resume(): Promise<void> {
    const tombstone = this.#waiting
    if (tombstone === null) return this.#stream.room()
    this.#waiting = null
    try {
      this.#router = await this.#openRouter()
      this.#writeTombstone(tombstone)
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      this.#outcome.failure ??= { record: ++this.#outcome.records, error }
    }
  }

  /** Returns true if it must be called again after `#resume`. */
  #writeUntilFull(lines: LineCursor): boolean {
    while (this.#outcome.failure === null) {
      if (this.#stream.isFull || this.#waiting !== null) return true
      if (!lines.next()) break
      this.#write(lines.bytes, lines.start, lines.end)
    }
    return false
  }

  #write(bytes: Buffer, start: number, end: number): void {
    const converted = this.#convert(bytes, start, end)
    if (converted === null) return
    if (converted instanceof InvalidInput) this.#outcome.failure = { record: ++this.#outcome.records, error: converted }
    else if (converted.value !== null || converted.key === null || converted.partition !== undefined)
      this.#send(converted)
    else if (this.#router === undefined) this.#waiting = converted
    else this.#writeTombstone(converted)
  }

  #writeTombstone(tombstone: RecordSlice): void {
    if (!this.#router) return this.#send(tombstone)
    const key = tombstone.key!.subarray(tombstone.keyStart, tombstone.keyEnd)
    if (!this.#router.mayHold(key))
      warnOnce(`no record has the key ${key.toString()}, so its tombstone deletes nothing`)
    for (const partition of this.#router.partitionsOf(key)) {
      tombstone.partition = partition
      this.#send(tombstone)
    }
    tombstone.partition = undefined
  }

  #send(slice: RecordSlice): void {
    const record = ++this.#outcome.records
    const error = this.#stream.write(slice, record)
    if (error !== null) this.#outcome.failure ??= { record, error }
  }
}
