import { promisify } from 'node:util'
import { constants, createGzip, gzip } from 'node:zlib'
import { backgroundScheduler } from '@kavka/kernel'

export interface EncodedBody {
  readonly body: Buffer
  readonly headers: Readonly<Record<string, string>>
}

/** Smaller bodies are not worth compressing. */
const BYTES_MIN = 1_024
const COMPRESSION_MS_MAX = 1_000
/** Each write to the compressor takes at least one event-loop tick, so a busy node needs large writes. */
const WRITE_BYTES = 1024 * 1024

/** The compressions that have missed their time limit and still wait for a thread. */
const overdue = new Set<Promise<unknown>>()

/**
 * Compresses the body if the client accepts gzip. Compression runs outside the event loop, because the response for
 * thousands of partitions has several megabytes.
 */
export async function answerFor(
  acceptEncoding: string | undefined,
  body: string | Buffer,
  isStatic = false,
): Promise<EncodedBody> {
  const plain = typeof body === 'string' ? Buffer.from(body) : body
  const headers = { vary: 'accept-encoding' }
  if (plain.length < BYTES_MIN || overdue.size > 0 || !acceptsGzip(acceptEncoding)) return { body: plain, headers }
  const compressed = await inTime(isStatic ? compressOnce(plain) : compress(plain, constants.Z_BEST_SPEED))
  if (compressed === null) return { body: plain, headers }
  return { body: compressed, headers: { ...headers, 'content-encoding': 'gzip' } }
}

export class CompressionStalledError extends Error {
  constructor() {
    super('Failed to compress a response: the thread pool is blocked')
  }
}

/** Compresses a body at the pace of its reader. Throws CompressionStalledError. */
export async function* gzipChunks(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  if (overdue.size > 0) throw new CompressionStalledError()
  const output: Buffer[] = []
  const stream = createGzip({ level: constants.Z_BEST_SPEED, chunkSize: WRITE_BYTES / 4 })
  stream.on('data', (chunk: Buffer) => output.push(chunk))
  const ended = new Promise<boolean>((resolve) => {
    stream.once('end', () => resolve(true)).once('error', () => resolve(false))
  })
  let written: Promise<boolean | null> = Promise.resolve(true)
  const pending: Buffer[] = []
  let pendingBytes = 0
  try {
    for await (const chunk of chunks) {
      pending.push(chunk)
      pendingBytes += chunk.length
      if (pendingBytes < WRITE_BYTES) continue
      if ((await written) !== true) throw new CompressionStalledError()
      pendingBytes = 0
      written = inTime(
        new Promise<boolean>((resolve) => {
          stream.write(Buffer.concat(pending.splice(0)), (error) => resolve(!error))
        }),
      )
      yield* output.splice(0)
    }
    stream.end(Buffer.concat(pending))
    if ((await inTime(ended)) !== true) throw new CompressionStalledError()
    yield* output
  } finally {
    stream.destroy()
  }
}

/** A hung disk can occupy the whole thread pool, and `/metrics` must still respond. Null means too late. */
function inTime<Value>(compressing: Promise<Value>): Promise<Value | null> {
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
export function acceptsGzip(acceptEncoding = ''): boolean {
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
 * A static file is compressed only once. Anyone can request the file, and compression shares
 * the thread pool with disk I/O.
 */
function compressOnce(file: Buffer): Promise<Buffer> {
  return compressedFiles.getOrInsertComputed(file, () => compress(file, constants.Z_BEST_COMPRESSION))
}

function compress(plain: Buffer, level: number): Promise<Buffer> {
  return promisify(gzip)(plain, { level })
}
