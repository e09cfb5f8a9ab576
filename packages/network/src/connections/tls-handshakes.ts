/** Runs the TLS handshake of accepted connections, if the listener uses TLS. */
import type { X509Certificate } from 'node:crypto'
import type { EndpointSecurity } from '../authentication/endpoint-security.ts'
import type { ClientSocket, TlsTermination } from '../sockets/net.ts'
import { remoteAddressOf } from '../sockets/socket-address.ts'
import type { PendingLogins } from './pending-logins.ts'
import { isTlsHandshake } from './foreign-protocols.ts'

export interface HandshakeOutcome {
  /** The socket is ready for application data. */
  opened(socket: ClientSocket, certificate: X509Certificate | null): void
  /** `reason` is for the log. It is null if the peer simply disconnected. */
  failed(reason: string | null): void
}

export class TlsHandshakes {
  readonly #security: EndpointSecurity
  readonly #pendingLogins: PendingLogins
  readonly #sockets = new Set<ClientSocket>()

  constructor(security: EndpointSecurity, { pendingLogins }: { readonly pendingLogins: PendingLogins }) {
    this.#security = security
    this.#pendingLogins = pendingLogins
  }

  receive(socket: ClientSocket, outcome: HandshakeOutcome): void {
    const { tls, isTransitional } = this.#security
    if (tls === null) return outcome.opened(socket, null)
    let evicted: string | null = null
    const pendingLogin = this.#pendingLogins.enter(remoteAddressOf(socket), (reason) => {
      evicted = reason
      socket.destroy()
    })
    this.#sockets.add(socket)
    const over = (): void => {
      pendingLogin.leave()
      this.#sockets.delete(socket)
    }
    const failed = (reason: string | null): void => {
      over()
      outcome.failed(reason ?? evicted)
    }
    const termination = isTransitional ? acceptingPlaintext(tls) : tls
    termination.secure(socket, {
      secured: (secured, certificate) => {
        over()
        outcome.opened(secured, certificate)
      },
      failed,
    })
  }

  /** Aborts all handshakes in progress. */
  close(): void {
    for (const socket of this.#sockets) socket.destroy()
  }
}

/** Passes a connection on unencrypted if it does not begin with a TLS handshake. */
export function acceptingPlaintext(tls: TlsTermination): TlsTermination {
  return {
    renew: (options) => tls.renew(options),
    secure: (socket, outcome) =>
      firstBytes(socket, {
        read: (bytes) => {
          if (isTlsHandshake(bytes)) return tls.secure(socket, outcome)
          outcome.secured(socket, null)
          socket.resume()
        },
        left: () => outcome.failed(null),
      }),
  }
}

/** Peeks at the first bytes and leaves the socket paused. */
function firstBytes(
  socket: ClientSocket,
  { read, left }: { readonly read: (bytes: Buffer) => void; readonly left: () => void },
): void {
  let isRead = false
  const look = (bytes: Buffer): void => {
    isRead = true
    socket.off('data', look)
    socket.pause()
    socket.unshift(bytes)
    read(bytes)
  }
  socket.on('error', () => {})
  socket.on('data', look)
  socket.once('close', () => {
    if (!isRead) left()
  })
}
