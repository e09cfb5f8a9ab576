/**
 * Converts a line to a record, with the properties of Kafka's LineMessageReader. Works on bytes, so binary data is
 * preserved.
 */
import { isUtf8 } from 'node:buffer'
import type { ProducerRecord } from '@kavka/client'

type Header = NonNullable<ProducerRecord['headers']>[number]

/** A line cannot be parsed. The tool exits with this error. */
export class LineError extends Error {}

export class LineReader {
  readonly #topic: string
  readonly #properties: Readonly<Record<string, string>>
  readonly #keySeparator: Buffer
  readonly #headersDelimiter: Buffer
  readonly #nullMarker: Buffer | null
  #lineNumber = 0

  /** Throws LineError if separators are ambiguous. */
  constructor(topic: string, properties: Readonly<Record<string, string>>) {
    this.#topic = topic
    this.#properties = properties
    const keySeparator = properties['key.separator'] ?? '\t'
    const delimiter = properties['headers.delimiter'] ?? '\t'
    const { 'null.marker': nullMarker } = properties
    const others = {
      'headers.delimiter': delimiter,
      'headers.separator': this.#headersSeparator,
      'headers.key.separator': this.#headersKeySeparator,
    }
    checkDifferent(others)
    if (nullMarker !== undefined) {
      const same = Object.entries({ 'key.separator': keySeparator, ...others }).find(
        ([, value]) => value === nullMarker,
      )
      if (same !== undefined) throw new LineError(`null.marker and ${same[0]} may not be equal`)
    }
    this.#keySeparator = Buffer.from(keySeparator)
    this.#headersDelimiter = Buffer.from(delimiter)
    this.#nullMarker = nullMarker === undefined ? null : Buffer.from(nullMarker)
  }

  read(line: Buffer): ProducerRecord {
    this.#lineNumber++
    const headers = this.#isOn('parse.headers') ? this.#before(line, this.#headersDelimiter, 'headers delimiter') : null
    const behindHeaders = headers === null ? line : line.subarray(headers.length + this.#headersDelimiter.length)
    const key = this.#isOn('parse.key') ? this.#before(behindHeaders, this.#keySeparator, 'key separator', line) : null
    const value = key === null ? behindHeaders : behindHeaders.subarray(key.length + this.#keySeparator.length)
    return {
      topic: this.#topic,
      key: this.#orNull(key),
      value: this.#orNull(value),
      headers: this.#orNull(headers) === null ? [] : this.#headersIn(headers!),
    }
  }

  get #headersSeparator(): string {
    return this.#properties['headers.separator'] ?? ','
  }

  get #headersKeySeparator(): string {
    return this.#properties['headers.key.separator'] ?? ':'
  }

  #isOn(name: string): boolean {
    return this.#properties[name]?.trim().toLowerCase() === 'true'
  }

  #before(text: Buffer, separator: Buffer, called: string, line = text): Buffer | null {
    const at = text.indexOf(separator)
    if (at >= 0) return text.subarray(0, at)
    if (this.#isOn('ignore.error')) return null
    throw new LineError(`No ${called} found on line number ${this.#lineNumber}: '${line.toString()}'`)
  }

  #orNull(text: Buffer | null): Buffer | null {
    return text === null || (this.#nullMarker !== null && text.equals(this.#nullMarker)) ? null : text
  }

  #headersIn(bytes: Buffer): readonly Header[] {
    // Latin-1 maps each byte to one character, so splitting keeps binary header values intact.
    const pairs = bytes.toString('latin1').split(Buffer.from(this.#headersSeparator).toString('latin1'))
    return pairs.map((text) => {
      const pair = Buffer.from(text, 'latin1')
      const at = pair.indexOf(this.#headersKeySeparator)
      if (!isUtf8(at < 0 ? pair : pair.subarray(0, at)))
        throw new LineError(
          `A header key on line number ${this.#lineNumber} is not valid UTF-8; save the input as UTF-8`,
        )
      if (at < 0) {
        if (this.#isOn('ignore.error')) return { key: pair.toString(), value: null }
        throw new LineError(
          `No header key separator found in pair '${pair.toString()}' on line number ${this.#lineNumber}`,
        )
      }
      const key = pair.toString('utf8', 0, at)
      if (this.#nullMarker !== null && key === this.#nullMarker.toString()) {
        throw new LineError(`Header keys should not be equal to the null marker '${key}' as they can't be null`)
      }
      return { key, value: this.#orNull(pair.subarray(at + Buffer.byteLength(this.#headersKeySeparator))) }
    })
  }
}

function checkDifferent(separators: Readonly<Record<string, string>>): void {
  const entries = Object.entries(separators)
  for (const [index, [name, value]] of entries.entries()) {
    const other = entries.slice(index + 1).find(([, otherValue]) => otherValue === value)
    if (other !== undefined) throw new LineError(`${name} and ${other[0]} may not be equal`)
  }
}
