/**
 * Terminates TLS on real sockets. The TLS server has no port of its own, and receives connections that a listener has
 * accepted.
 */
import { constants } from 'node:crypto'
import { createServer } from 'node:tls'
import type { SecureContext, Server, TLSSocket } from 'node:tls'
import type { Socket } from 'node:net'
import { assert } from '@kavka/kernel'
import { certificateProblem } from '@kavka/security'
import { gathering } from './gathering.ts'
import type { ClientSocket, TlsOptions, TlsOutcome, TlsTermination } from './net.ts'

export function terminateTls(options: TlsOptions): TlsTermination {
  return new MachineTermination(options)
}

class MachineTermination implements TlsTermination {
  #server: Server
  /** Handshakes in progress, keyed by socket, because a remote address can be reused before its close is noticed. */
  readonly #waiting = new Map<Socket, TlsOutcome>()

  constructor(options: TlsOptions) {
    this.#server = this.#serverWith(options)
  }

  renew(options: TlsOptions): void {
    this.#server = this.#serverWith(options)
  }

  secure(socket: ClientSocket, outcome: TlsOutcome): void {
    const accepted = socket as unknown as Socket
    this.#waiting.set(accepted, outcome)
    socket.on('error', () => {})
    this.#server.emit('connection', accepted)
  }

  #serverWith({ context, clientAuth, protocol }: TlsOptions): Server {
    const server = createServer({
      ...context,
      // As in Kafka. Renegotiation would let a client waste CPU or change its identity after authentication.
      secureOptions: constants.SSL_OP_NO_RENEGOTIATION,
      requestCert: clientAuth !== 'none',
      rejectUnauthorized: clientAuth === 'required',
      // Kafka clients do not use ALPN.
      ALPNCallback: ({ protocols }) => (protocols.includes(protocol) ? protocol : undefined),
    })
    if (context.allowPartialTrustChain === true) allowPartialTrustChain(server)
    server.on('secureConnection', (socket) => this.#secured(socket, clientAuth))
    // Also emitted for a disconnect, and when Node rejects an untrusted certificate.
    server.on('tlsClientError', (error, socket) => {
      this.#settle(socket)?.failed(socket.authorizationError ? untrustedReason(socket) : reasonOf(error))
      socket.destroy()
    })
    return server
  }

  #secured(socket: TLSSocket, clientAuth: TlsOptions['clientAuth']): void {
    const outcome = this.#settle(socket)
    const certificate = clientAuth === 'none' ? undefined : socket.getPeerX509Certificate()
    if (outcome === undefined || (certificate !== undefined && !socket.authorized)) {
      outcome?.failed(untrustedReason(socket))
      socket.destroy()
      return
    }
    outcome.secured(asClientSocket(socket), certificate ?? null)
  }

  #settle(socket: TLSSocket): TlsOutcome | undefined {
    const accepted = acceptedSocketOf(socket)
    const outcome = this.#waiting.get(accepted)
    this.#waiting.delete(accepted)
    return outcome
  }
}

/** Node's TLS server does not pass this option on to the context that it creates. */
function allowPartialTrustChain(server: Server): void {
  const { _sharedCreds: shared } = server as Server & { readonly _sharedCreds?: SecureContext }
  const context = shared?.context as { readonly setAllowPartialTrustChain?: () => void } | undefined
  assert(context?.setAllowPartialTrustChain !== undefined, 'a TLS server has a context that can allow partial chains')
  context.setAllowPartialTrustChain()
}

function asClientSocket(socket: TLSSocket): ClientSocket {
  // Node leaves the socket open, but unusable, after it receives invalid TLS data.
  socket.once('error', () => socket.destroy())
  return gathering(socket, acceptedSocketOf(socket))
}

/** Node reports the handshake result on a TLSSocket that wraps the accepted socket. */
function acceptedSocketOf(socket: TLSSocket): Socket {
  const { _parent: accepted } = socket as TLSSocket & { readonly _parent?: Socket }
  assert(accepted !== undefined, 'a TLS socket must have an underlying socket')
  return accepted
}

function untrustedReason({ authorizationError }: TLSSocket): string {
  const code = String(authorizationError)
  return certificateProblem(code) ?? `the client certificate is not trusted: ${code}`
}

/** Returns null for a peer that just disconnected, such as a port check. */
function reasonOf(error: NodeJS.ErrnoException & { readonly reason?: string }): string | null {
  if (error.code === 'ECONNRESET') return null
  return `SSL handshake failed: ${error.reason ?? error.message}`
}
