/**
 * Separates the keys and values of a produce request from the JSON around them. They stay text, because `JSON.parse`
 * would round 64-bit numbers and reorder keys that look like numbers.
 */
import { isUtf8 } from 'node:buffer'
import { scanJson } from '@kavka/records'
import type { JsonRange, MemberSelector } from '@kavka/records'
import { encode } from '../formats/encode.ts'
import type { Encoding } from '../formats/encode.ts'
import { RestCode, RestError } from '../requests/rest-error.ts'

const NULL_START = 'n'.charCodeAt(0)

export class ProduceBody {
  /** The JSON text with a number in place of each selected value that is not null. */
  readonly envelope: string
  readonly #bytes: Buffer
  readonly #ranges: readonly JsonRange[]

  /** Throws a 400 error if the body is not JSON. A byte order mark is ignored. */
  constructor(body: Buffer, selector: MemberSelector) {
    const hasByteOrderMark = body[0] === 0xef && body[1] === 0xbb && body[2] === 0xbf
    const bytes = hasByteOrderMark ? body.subarray(3) : body
    if (!isUtf8(bytes)) throw new RestError(RestCode.BAD_REQUEST, 'The body is not valid UTF-8')
    const ranges = scanJson(bytes, selector)
    if (ranges === null) throw syntaxError(bytes.toString())
    let envelope = ''
    let at = 0
    for (let index = 0; index < ranges.length; index++) {
      if (bytes[ranges[index]!.start] === NULL_START) continue
      envelope += bytes.toString('utf8', at, ranges[index]!.start) + index
      at = ranges[index]!.end
    }
    this.envelope = envelope + bytes.toString('utf8', at)
    this.#bytes = bytes
    this.#ranges = ranges
  }

  /** `placeholder` is a selected member of the parsed envelope. The result can be a view of the body. */
  encode(placeholder: unknown, encoding: Encoding, field: string): Buffer | null {
    if (typeof placeholder !== 'number') return null
    const { start, end, hasSpace } = this.#ranges[placeholder]!
    if (encoding === 'json' && !hasSpace) return this.#bytes.subarray(start, end)
    return encode(this.#bytes.toString('utf8', start, end), encoding, field)
  }
}

/** `JSON.parse` names the position and the cause. */
function syntaxError(text: string): Error {
  try {
    JSON.parse(text)
    return new Error('The JSON scanner has rejected valid JSON')
  } catch (error) {
    return new RestError(RestCode.BAD_REQUEST, `The body is not valid JSON: ${(error as Error).message}`)
  }
}
