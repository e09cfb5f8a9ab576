/** Input whose lines become records. It need not be text, so only a byte order mark (BOM) changes its bytes. */
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js'
import { TextEncodingError } from './text-encoding.ts'

const UTF8_BOM_BYTES = 3

/** Drops the BOM of UTF-8, and converts UTF-16 with a BOM to UTF-8. Throws a `TextEncodingError` for invalid UTF-16. */
export async function* recordTextOf(input: AsyncIterable<Uint8Array>, source: string): AsyncGenerator<Uint8Array> {
  let head: Buffer | null = Buffer.alloc(0)
  let decoder: InstanceType<typeof TextDecoder> | null = null
  const converted = (chunk: Uint8Array, stream: boolean): Uint8Array => {
    try {
      return decoder === null ? chunk : Buffer.from(decoder.decode(chunk, { stream }))
    } catch {
      throw new TextEncodingError(source, 'starts as UTF-16, but is truncated or continues in another encoding')
    }
  }
  for await (let chunk of input) {
    if (head !== null) {
      head = Buffer.concat([head, chunk])
      // A line that is typed must not wait for more input.
      if (head.length < UTF8_BOM_BYTES && !head.includes('\n')) continue
      const encoding = getBOMEncoding(head)
      if (encoding !== null && encoding !== 'utf-8') decoder = new TextDecoder(encoding, { fatal: true })
      chunk = head.subarray(encoding === 'utf-8' ? UTF8_BOM_BYTES : 0)
      head = null
    }
    yield converted(chunk, true)
  }
  // An empty UTF-16 file is only its BOM.
  if (head === null || getBOMEncoding(head) === null) yield converted(head ?? Buffer.alloc(0), false)
}
