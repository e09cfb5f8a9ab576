import { promisify } from 'node:util'
import { constants, gzip } from 'node:zlib'
import { backgroundScheduler } from '@kavka/kernel'

export interface EncodedBody {
  readonly body: Buffer
  readonly headers: Readonly<Record<string, string>>
}

/** Smaller bodies are not worth compressing. */
const BYTES_MIN = 1_024
const COMPRESSION_MS_MAX = 1_000

/** The compressions that have missed their time limit and still wait for a thread. */
const overdue = new Set<Promise<Buffer>>()

/**
 * Compresses the body if the client accepts gzip. Compression runs outside the event loop, because the response for
 * thousands of partitions has several megabytes.
 */
export async function answerFor(acceptEncoding: string | undefined, body: string | Buffer): Promise<EncodedBody> {
  const plain = typeof body === 'string' ? Buffer.from(body) : body
  const headers = { vary: 'accept-encoding' }
  if (plain.length < BYTES_MIN || overdue.size > 0 || !acceptsGzip(acceptEncoding)) return { body: plain, headers }
  const compressed = await inTime(
    typeof body === 'string' ? compress(plain, constants.Z_BEST_SPEED) : compressOnce(body),
  )
  if (compressed === null) return { body: plain, headers }
  return { body: compressed, headers: { ...headers, 'content-encoding': 'gzip' } }
}

/** A hung disk can occupy the whole thread pool, and `/metrics` must still respond. Null means too late. */
function inTime(compressing: Promise<Buffer>): Promise<Buffer | null> {
  return new Promise((resolve, reject) => {
    const timer = backgroundScheduler.after(COMPRESSION_MS_MAX, () => {
      overdue.add(compressing)
      resolve(null)
    })
    void compressing.then(resolve, reject).finally(() => {
      timer.cancel()
      overdue.delete(compressing)
    })
  })
}

/** `gzip;q=0` rejects gzip, and `*` matches any coding that is not listed. */
function acceptsGzip(acceptEncoding = ''): boolean {
  const weights = new Map(
    acceptEncoding
      .toLowerCase()
      .split(',')
      .map((part) => {
        const [coding = '', ...parameters] = part.split(';').map((piece) => piece.trim())
        const weight = parameters.find((parameter) => parameter.startsWith('q='))?.slice(2) ?? '1'
        return [coding, Number(weight)]
      }),
  )
  return (weights.get('gzip') ?? weights.get('x-gzip') ?? weights.get('*') ?? 0) > 0
}

const compressedFiles = new WeakMap<Buffer, Promise<Buffer>>()

/**
 * A buffer body is a static file, and it is compressed only once. Anyone can request the file, and compression shares
 * the thread pool with disk I/O.
 */
function compressOnce(file: Buffer): Promise<Buffer> {
  const compressed = compressedFiles.get(file) ?? compress(file, constants.Z_BEST_COMPRESSION)
  compressedFiles.set(file, compressed)
  return compressed
}

function compress(plain: Buffer, level: number): Promise<Buffer> {
  return promisify(gzip)(plain, { level })
}
