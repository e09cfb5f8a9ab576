/** JSON objects that carry their own checksum: `{"crc32c":N,"content":…}`, where N covers the text of the content. */
import { crc32c } from '@kavka/protocol'

const HEAD = /^\{"crc32c":(\d+),"content":/
const HEAD_BYTES_MAX = 40
const TAIL = '}\n'

export function encodeChecked(content: object): Buffer {
  const text = JSON.stringify(content)
  return Buffer.from(`{"crc32c":${crc32c(Buffer.from(text))},"content":${text}${TAIL}`)
}

/** Returns null if the checksum does not match. */
export function decodeChecked(bytes: Buffer): object | null {
  const head = HEAD.exec(bytes.toString('latin1', 0, HEAD_BYTES_MAX))
  if (head === null) return null
  const content = bytes.subarray(head[0].length, bytes.length - TAIL.length)
  return content.length > 0 && crc32c(content) === Number(head[1]) ? (JSON.parse(content.toString()) as object) : null
}
