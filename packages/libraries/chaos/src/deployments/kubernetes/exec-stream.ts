/**
 * Reads the WebSocket of a pod's `exec` subresource. The first byte of each message is its channel. The WebSocket
 * client of Node.js cannot be used, because it takes no certificate authority.
 */
const BINARY_OPCODE = 2
const STDERR_CHANNEL = 2
const STATUS_CHANNEL = 3

/** Rejects unless the command succeeds. */
export async function untilExecEnds(stream: AsyncIterable<Buffer>, pod: string): Promise<void> {
  let stderr = ''
  for await (const message of binaryMessagesOf(stream)) {
    const body = message.toString('utf8', 1)
    if (message[0] === STDERR_CHANNEL) stderr += body
    if (message[0] !== STATUS_CHANNEL || body === '') continue
    const result = JSON.parse(body) as { status: string; message?: string }
    if (result.status === 'Success') return
    throw new Error(`A command in pod ${pod} failed: ${stderr.trim() || result.message}`)
  }
  throw new Error(`The connection to pod ${pod} closed before its command ended`)
}

/** Kubernetes neither masks nor fragments its frames. */
async function* binaryMessagesOf(stream: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let bytes = Buffer.alloc(0)
  for await (const chunk of stream) {
    bytes = Buffer.concat([bytes, chunk])
    for (let range = payloadRangeOf(bytes); range !== null; range = payloadRangeOf(bytes)) {
      if ((bytes[0]! & 0x0f) === BINARY_OPCODE) yield bytes.subarray(range.start, range.end)
      bytes = bytes.subarray(range.end)
    }
  }
}

/** Returns null if the first frame is incomplete. The lengths 126 and 127 announce a longer field (RFC 6455). */
function payloadRangeOf(bytes: Buffer): { start: number; end: number } | null {
  const length = bytes[1] ?? 0
  const start = length === 127 ? 10 : length === 126 ? 4 : 2
  if (bytes.length < start) return null
  const end = start + (length === 127 ? bytes.readUInt32BE(6) : length === 126 ? bytes.readUInt16BE(2) : length)
  return bytes.length < end ? null : { start, end }
}
