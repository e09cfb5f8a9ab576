/** Node's HTTP server with the same limits and deadlines for plain and TLS connections. */
import { createServer } from 'node:net'
import type { Server, Socket } from 'node:net'
import { backgroundScheduler } from '@kavka/kernel'
import { HttpConnections } from './http-connections.ts'
import { REQUEST_TIMEOUT_MS, serveExchange } from './http-exchange.ts'
import type { HttpAnswer, HttpRequest, TlsTermination } from './net.ts'

export interface HttpServerOptions {
  readonly connectionsMax: number
  /** The deadline of a TLS handshake, and that of a request's headers. */
  readonly headersTimeoutMs?: number
}

export interface HttpServerDeps {
  readonly answer: (request: HttpRequest) => Promise<HttpAnswer>
  readonly tls: { secure(socket: Socket, outcome: Parameters<TlsTermination['secure']>[1]): void } | null
}

const HEADERS_BYTES_MAX = 16 * 1024
/**
 * A connection is closed after it has transferred no bytes for this long, during a request or between two. Load
 * balancers reuse a connection for about 60 s, and respond with 502 if the server closes it first.
 */
const IDLE_TIMEOUT_MS = 120_000
const CHECKS_PER_DEADLINE = 15

/** `bound` is the server to listen on. */
export function createHttpServer(
  { connectionsMax, headersTimeoutMs = REQUEST_TIMEOUT_MS }: HttpServerOptions,
  { answer, tls }: HttpServerDeps,
): { readonly bound: Server; readonly connections: HttpConnections } {
  /** Importing `node:http` reads all of its exports, some of which load undici and waste about 2 MB of memory. */
  const http = process.getBuiltinModule('node:http')
  const limits = {
    maxHeaderSize: HEADERS_BYTES_MAX,
    headersTimeout: headersTimeoutMs,
    connectionsCheckingInterval: Math.ceil(headersTimeoutMs / CHECKS_PER_DEADLINE),
    keepAliveTimeout: IDLE_TIMEOUT_MS,
    requestTimeout: 0,
  }
  const server = http.createServer(limits, (request, response) => {
    const socket = acceptedSockets.get(request.socket) ?? request.socket
    void serveExchange(request, response, { answer, reserve: (traffic) => connections.reserve(socket, traffic) })
  })
  server.timeout = IDLE_TIMEOUT_MS
  /** The TCP socket under each TLS socket. */
  const acceptedSockets = new WeakMap<object, Socket>()
  const secure = (accepted: Socket): void => {
    const deadline = backgroundScheduler.after(headersTimeoutMs, () => accepted.destroy())
    tls?.secure(accepted, {
      secured: (socket) => {
        deadline.cancel()
        acceptedSockets.set(socket, accepted)
        server.emit('connection', socket as unknown as Socket)
      },
      failed: () => deadline.cancel(),
    })
  }
  const bound = tls === null ? server : createServer({ noDelay: true }, secure)
  // Node enforces `headersTimeout` only between these two events, and the server behind TLS never listens itself.
  if (bound !== server) bound.on('listening', () => server.emit('listening')).on('close', () => server.close())
  const connections = new HttpConnections(bound, { countMax: connectionsMax })
  return { bound, connections }
}
