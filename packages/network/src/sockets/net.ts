/** A node's network interface, backed by real or simulated sockets. */
import type { X509Certificate } from 'node:crypto'
import type { ConnectionOptions, SecureContextOptions } from 'node:tls'
import type { HostLookup } from './host-limits.ts'

export interface Net {
  /** Creates an unbound server that passes each connection to `accept`. */
  createServer(accept: (socket: ClientSocket) => void): PortServer
  /** Creates an unbound HTTP server. `answer` must not reject. */
  createHttpServer(
    answer: (request: HttpRequest) => Promise<HttpAnswer>,
    tls?: TlsTermination | null,
    purpose?: HttpPurpose,
    onAccept?: () => void,
  ): PortServer
  connect(address: { readonly host: string; readonly port: number }): ClientSocket
  /** Absent on an in-process network. */
  readonly terminateTls?: (options: TlsOptions) => TlsTermination
  /** Downloads an HTTP or HTTPS URL and rejects on failure. Absent on an in-process network. */
  readonly fetchText?: (url: string, tls?: ConnectionOptions) => Promise<string>
  readonly lookUp: HostLookup
  /** Calls `leave` when another node on this host needs the port. Returns null if this is not supported. */
  offerPort(port: number, leave: () => Promise<void>): { close(): void } | null
  /** Asks another node on this host to release the port, and resolves with whether it did. */
  askForPort(port: number): Promise<boolean>
}

export interface TlsOptions {
  readonly context: SecureContextOptions
  /** `ssl.client.auth` */
  readonly clientAuth: 'required' | 'requested' | 'none'
  /** The protocol for ALPN. */
  readonly protocol: 'h2' | 'http/1.1'
}

/** Terminates TLS on accepted connections. */
export interface TlsTermination {
  secure(socket: ClientSocket, outcome: TlsOutcome): void
  /** Applies to new handshakes. Open connections are not affected. */
  renew(options: TlsOptions): void
}

/** Exactly one of these is called, once. */
export interface TlsOutcome {
  /** `certificate` is the client's certificate, if it presented a trusted one. */
  secured(socket: ClientSocket, certificate: X509Certificate | null): void
  /** `reason` is for the log. It is null if the peer simply disconnected. */
  failed(reason: string | null): void
}

export interface BindAddress {
  /** '' binds all interfaces. */
  readonly host: string
  /** 0 selects a free port. */
  readonly port: number
  readonly backlog?: number
}

/** A server that listens on a port. */
export interface PortServer {
  /** Rejects with Node's error, such as EADDRINUSE, if binding fails. Later errors go to `onError`. */
  listen(address: BindAddress, onError: (error: Error) => void): Promise<void>
  /** The bound port. Valid after `listen`. */
  readonly port: number
  /** Stops accepting, and resolves when the last connection has closed. The server can then listen again. */
  close(): Promise<void>
}

export interface HttpRequest {
  readonly method: string
  /** Includes the query string. */
  readonly url: string
  /** The Authorization header, or null. */
  readonly authorization: string | null
  /** The client's certificate, if it presented a trusted one. */
  readonly certificate: X509Certificate | null
  /** Whether the connection uses TLS. */
  readonly isEncrypted: boolean
  /** The client's IP address. */
  readonly address: string
  /** The same object for all requests of one connection. */
  readonly connection: object
  /** Aborts when the response is complete or the client has disconnected. */
  readonly signal: AbortSignal
  /** `name` is in lower case. */
  header(name: string): string | null
  /** Null if the body is larger than `bytesMax`, or the client disconnects. */
  readBody(bytesMax: number): Promise<Buffer | null>
  /** Reads a body of any size and duration, as fast as the caller iterates. Use it instead of `readBody`. */
  streamBody(): AsyncIterable<Buffer>
  /** Whether the whole response was passed to the operating system. Valid after `signal` has aborted. */
  isAnswered(): boolean
  /**
   * Calls `listener` if the connection is reset before its next request, which happens when the client closes it with
   * unread data. Absent on an in-process network, like the next method.
   */
  readonly onReset?: (listener: () => void) => void
  /** Closes the connection if the response has been waiting a long time for the client to read it. */
  readonly closeIfStalled?: () => void
  /**
   * Protects the connection from eviction until `signal` aborts. Returns false if this type of traffic has used up its
   * share of the connections.
   */
  reserve(traffic: HttpTraffic): boolean
}

/** A port that is dedicated to one service accepts more connections than the node's HTTP port. */
export type HttpPurpose = 'node' | 'service'

export type HttpTraffic = 'monitoring' | 'api'

export interface HttpAnswer {
  readonly status: number
  readonly type: string
  /** An iterable is streamed at the client's pace. */
  readonly body: string | Buffer | AsyncIterable<string | Uint8Array>
  /** A static buffer must not change, because its compressed form is cached. */
  readonly isStatic?: boolean
  readonly headers?: Readonly<Record<string, string>>
}

/** The part of Node's `Socket` that a node uses. */
export interface ClientSocket {
  readonly remoteAddress?: string | undefined
  readonly remotePort?: number | undefined
  readonly localAddress?: string | undefined
  readonly localPort?: number | undefined
  readonly bytesRead: number
  readonly bytesWritten: number
  /** The number of bytes that were written but not sent yet. */
  readonly writableLength: number
  /** The bytes that the kernel has accepted, including those of an unfinished write. */
  flushedBytes?(): number
  /** Closes a TCP connection with a reset. */
  resetAndDestroy?(): unknown
  readonly destroyed?: boolean
  allowHalfOpen: boolean
  on(event: 'data', listener: (chunk: Buffer) => void): unknown
  on(event: 'error', listener: (error: Error) => void): unknown
  on(event: 'drain' | 'end' | 'close', listener: () => void): unknown
  once(event: 'error', listener: (error: Error) => void): unknown
  once(event: 'close' | 'connect', listener: () => void): unknown
  off(event: 'data', listener: (chunk: Buffer) => void): unknown
  off(event: 'error' | 'drain' | 'end' | 'close', listener: () => void): unknown
  pause(): unknown
  resume(): unknown
  isPaused(): boolean
  /** Combines all writes until the end of this event-loop tick. */
  gather(): void
  /** `sent` is called when the kernel has accepted the bytes, or with an error. */
  write(bytes: Buffer, sent?: (error?: Error | null) => void): boolean
  /** Puts bytes back into the read buffer. */
  unshift(bytes: Buffer): void
  destroy(): unknown
  /** Closes the socket after flushing pending writes. */
  destroySoon(): void
}
