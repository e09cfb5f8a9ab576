/** Input whose lines become records. It need not be text, so only a byte order mark (BOM) changes its bytes. */
import { TextEncodingError, UTF8_BOM, utf16MarkOf } from './text-encoding.ts'

/** A BOM and one UTF-16 character. */
const HEAD_BYTES = 4

/** Drops the BOM of UTF-8, and converts UTF-16 with a BOM to UTF-8. Throws a `TextEncodingError` for invalid UTF-16. */
export async function* recordTextOf(input: AsyncIterable<Uint8Array>, source: string): AsyncGenerator<Uint8Array> {
  let head = Buffer.alloc(0)
  let convert: Converter | null = null
  for await (const chunk of input) {
    if (convert !== null) {
      yield convert(chunk, false)
      continue
    }
    head = Buffer.concat([head, chunk])
    // A line that is typed must not wait for more input.
    if (head.length < HEAD_BYTES && !head.includes('\n')) continue
    convert = converterFor(head, source)
    yield convert(head, false)
  }
  yield convert === null ? recordTextIn(head, source) : convert(Buffer.alloc(0), true)
}

/** Like `recordTextOf`, for a whole file. */
export function recordTextIn(bytes: Buffer, source: string): Buffer {
  return Buffer.from(converterFor(bytes, source)(bytes, true))
}

type Converter = (chunk: Uint8Array, isLast: boolean) => Uint8Array

function converterFor(head: Buffer, source: string): Converter {
  const encoding = utf16MarkOf(head)
  // Binary data can start with the same two bytes, but text has ASCII characters and no control characters.
  const sample = encoding === null ? '' : new TextDecoder(encoding).decode(head, { stream: true })
  if (encoding === null || !/[\n -~]/.test(sample) || /(?![\t\n\r])\p{Cc}/u.test(sample)) {
    const bomBytes = UTF8_BOM.equals(head.subarray(0, UTF8_BOM.length)) ? UTF8_BOM.length : 0
    return (chunk) => (chunk === head ? chunk.subarray(bomBytes) : chunk)
  }
  const decoder = new TextDecoder(encoding, { fatal: true })
  return (chunk, isLast) => {
    try {
      return Buffer.from(decoder.decode(chunk, { stream: !isLast }))
    } catch {
      throw new TextEncodingError(source, 'starts as UTF-16, but is truncated or continues in another encoding')
    }
  }
}
