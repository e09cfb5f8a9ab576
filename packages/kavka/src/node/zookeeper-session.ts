/** A short ZooKeeper session without authentication, with the three operations that a claim needs. */
import { on } from 'node:events'
import { connect } from 'node:net'
import type { Socket } from 'node:net'

const OpCode = { CREATE: 1, GET_DATA: 4, SET_DATA: 5 } as const
const NODE_EXISTS = -110
const BAD_VERSION = -103
const ALL_PERMISSIONS = 31
const SESSION_TIMEOUT_MS = 6_000
const RESPONSE_BYTES_MAX = 65_536
/** The request ID, the transaction ID and the error code. */
const HEADER_BYTES = 16
/** The offset of the data version in a `Stat`. */
const VERSION_OFFSET = 32

/** A number is an int32, a string has a length prefix, and a buffer is copied as it is. */
type Field = number | string | Buffer

export class ZooKeeperError extends Error {}

export class ZooKeeperSession implements Disposable {
  readonly #socket: Socket
  readonly #chunks: AsyncIterator<unknown[]>
  #requestId = 0

  /** The signal ends the session, and fails the operation in flight. */
  constructor(host: string, port: number, signal: AbortSignal) {
    this.#socket = connect({ host, port, signal }).on('error', () => {})
    this.#chunks = on(this.#socket, 'data', { close: ['close'] })
  }

  async open(): Promise<void> {
    const zeroInt64 = Buffer.alloc(8)
    await this.#exchange([0, zeroInt64, SESSION_TIMEOUT_MS, zeroInt64, '\0'.repeat(16)])
  }

  /** Creates a persistent znode. Returns false if it exists. */
  async create(path: string, data: string): Promise<boolean> {
    return (
      (await this.#request([OpCode.CREATE, path, data, 1, ALL_PERMISSIONS, 'world', 'anyone', 0], NODE_EXISTS)) !== null
    )
  }

  async read(path: string): Promise<{ readonly data: string; readonly version: number }> {
    const body = (await this.#request([OpCode.GET_DATA, path, Buffer.alloc(1)]))!
    const end = 4 + Math.max(0, body.readInt32BE(0))
    return { data: body.toString('utf8', 4, end), version: body.readInt32BE(end + VERSION_OFFSET) }
  }

  /** Returns false if the znode has changed since that version. */
  async replace(path: string, data: string, version: number): Promise<boolean> {
    return (await this.#request([OpCode.SET_DATA, path, data, version], BAD_VERSION)) !== null
  }

  [Symbol.dispose](): void {
    this.#socket.destroy()
  }

  async #request(fields: readonly Field[], expectedError?: number): Promise<Buffer | null> {
    const response = await this.#exchange([++this.#requestId, ...fields])
    const error = response.readInt32BE(HEADER_BYTES - 4)
    if (error === expectedError) return null
    if (error !== 0) throw new ZooKeeperError(`ZooKeeper returned error ${error}`)
    return response.subarray(HEADER_BYTES)
  }

  async #exchange(fields: readonly Field[]): Promise<Buffer> {
    const body = Buffer.concat(fields.map(encode))
    this.#socket.write(Buffer.concat([encode(body.length), body]))
    let received = Buffer.alloc(0)
    while (received.length < 4 || received.length < 4 + received.readUInt32BE(0)) {
      if (received.length > RESPONSE_BYTES_MAX) throw new ZooKeeperError('the response is too large')
      const next = await this.#chunks.next()
      if (next.done === true) throw new Error('the connection was closed')
      received = Buffer.concat([received, next.value[0] as Buffer])
    }
    return received.subarray(4)
  }
}

function encode(field: Field): Buffer {
  if (typeof field === 'string') return Buffer.concat([encode(Buffer.byteLength(field)), Buffer.from(field)])
  if (typeof field !== 'number') return field
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(field)
  return bytes
}
