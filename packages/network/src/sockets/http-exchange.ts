/** Adapts one request and response of Node's HTTP server to the `Net` port. */
import { once } from 'node:events'
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { TLSSocket } from 'node:tls'
import { backgroundScheduler } from '@kavka/kernel'
import { answerFor } from './compressed-response.ts'
import type { HttpAnswer, HttpRequest, HttpTraffic } from './net.ts'
import { remoteAddressOf } from './socket-address.ts'

export interface ExchangeDeps {
  readonly answer: (request: HttpRequest) => Promise<HttpAnswer>
  readonly reserve: (traffic: HttpTraffic) => (() => void) | null
}

/** The time within which a request's headers, and then its body, must arrive, unless the body is streamed. */
export const REQUEST_TIMEOUT_MS = 30_000
const STALLED_MS = 30_000

/** The listener of each connection's latest request. */
const resetWatches = new WeakMap<Socket, { listener: (() => void) | null }>()

export async function serveExchange(
  request: IncomingMessage,
  response: ServerResponse,
  { answer, reserve }: ExchangeDeps,
): Promise<void> {
  const { method = 'GET', url = '/', headers, socket } = request
  const signal = endSignalOf(request, response)
  const secure = socket as Partial<TLSSocket>
  const cancelDeadline = watchBody(request)
  let isAnswered = false
  response.once('finish', () => (isAnswered = !socket.destroyed))
  const resetWatch = resetWatchOf(socket)
  resetWatch.listener = null
  let blockedMs = Infinity
  const setBlocked = (isBlocked: boolean): void => {
    blockedMs = isBlocked ? backgroundScheduler.monotonicMs() : Infinity
  }
  const answered = await answer({
    method,
    url,
    header: (name) => headers[name]?.toString() ?? null,
    authorization: headers.authorization ?? null,
    certificate: secure.authorized === true ? (secure.getPeerX509Certificate?.() ?? null) : null,
    isEncrypted: secure.encrypted === true,
    address: remoteAddressOf(socket),
    connection: socket,
    signal,
    readBody: (bytesMax) => readBody(request, bytesMax, signal),
    streamBody: () => {
      cancelDeadline()
      signal.addEventListener('abort', () => request.complete || socket.destroySoon())
      return request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>
    },
    isAnswered: () => isAnswered,
    onReset: (listener) => (resetWatch.listener = listener),
    closeIfStalled: () => {
      if (backgroundScheduler.monotonicMs() - blockedMs >= STALLED_MS) socket.destroy()
    },
    reserve: (traffic) => {
      const release = signal.aborted ? null : reserve(traffic)
      if (release !== null) signal.addEventListener('abort', release)
      return release !== null
    },
  })
  const { status, type, body } = answered
  const head = { 'content-type': type, 'cache-control': 'no-store' }
  if (typeof body !== 'string' && !Buffer.isBuffer(body)) {
    response.writeHead(status, { ...head, ...answered.headers })
    if (method === 'HEAD') return void response.end()
    response.flushHeaders()
    return stream(body, response, signal, setBlocked)
  }
  const encoded = await answerFor(headers['accept-encoding'], body, answered.isStatic)
  response.writeHead(status, {
    ...head,
    'content-length': encoded.body.length,
    ...encoded.headers,
    ...answered.headers,
  })
  response.end(method === 'HEAD' ? undefined : encoded.body)
  setBlocked(true)
}

function resetWatchOf(socket: Socket): { listener: (() => void) | null } {
  return resetWatches.getOrInsertComputed(socket, () => {
    socket.once('close', (hadError) => hadError && resetWatches.get(socket)!.listener?.())
    return { listener: null }
  })
}

/** Node's own `requestTimeout` cannot exempt a request. Returns a function that cancels the deadline. */
function watchBody(request: IncomingMessage): () => void {
  const { headers, socket } = request
  if (headers['content-length'] === undefined && headers['transfer-encoding'] === undefined) return () => {}
  const timer = backgroundScheduler.after(REQUEST_TIMEOUT_MS, () => request.complete || socket.destroy())
  const cancel = (): void => timer.cancel()
  request.once('close', cancel)
  return cancel
}

/** A pipelined response that never reached the socket emits no `close`, so the socket is watched too. */
function endSignalOf({ socket }: IncomingMessage, response: ServerResponse): AbortSignal {
  const ended = new AbortController()
  const end = (): void => {
    socket.off('close', end)
    ended.abort()
  }
  socket.setMaxListeners(0).once('close', end)
  response.once('close', end)
  return ended.signal
}

function readBody(request: IncomingMessage, bytesMax: number, signal: AbortSignal): Promise<Buffer | null> {
  if (signal.aborted || Number(request.headers['content-length'] ?? 0) > bytesMax) return Promise.resolve(null)
  return new Promise((resolve) => {
    const chunks: Buffer[] = []
    let sizeBytes = 0
    request.on('data', (chunk: Buffer) => {
      sizeBytes += chunk.length
      if (sizeBytes > bytesMax) resolve(null)
      else chunks.push(chunk)
    })
    request.once('end', () => resolve(Buffer.concat(chunks)))
    signal.addEventListener('abort', () => resolve(null))
  })
}

/** A failure closes the connection, so that the client does not mistake a partial body for a complete one. */
async function stream(
  chunks: AsyncIterable<string | Uint8Array>,
  response: ServerResponse,
  signal: AbortSignal,
  setBlocked: (isBlocked: boolean) => void,
): Promise<void> {
  try {
    for await (const chunk of chunks) {
      if (signal.aborted) return
      if (response.write(chunk)) continue
      setBlocked(true)
      await once(response, 'drain', { signal })
      setBlocked(false)
    }
    response.end()
    setBlocked(true)
  } catch {
    response.destroy()
  }
}
