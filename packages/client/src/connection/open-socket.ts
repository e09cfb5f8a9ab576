/** Opens a socket to a broker, with or without TLS. */
import { connect } from 'node:net'
import type { Socket } from 'node:net'
import { ADDRESS_ATTEMPTS } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import { AuthenticationError, NotConnectedError } from '../errors.ts'
import type { BrokerAddress } from './broker-address.ts'
import { connectPlain } from './plain-socket.ts'
import { isTlsFailure, tlsErrorText } from './security/client-tls.ts'
import type { ConnectionSecurity } from './security/connection-security.ts'
import type { ConnectionSocket } from './connection-socket.ts'

/** Readable messages for system error codes. */
const REASONS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused (nothing is listening)',
  ENOTFOUND: 'unknown host name',
  EAI_AGAIN: 'DNS lookup failed',
  EHOSTUNREACH: 'host unreachable',
  ENETUNREACH: 'network unreachable',
  ETIMEDOUT: 'connection timed out',
}

export interface SocketOptions {
  /** `socket.connection.setup.timeout.ms`. */
  readonly setupTimeoutMs: number
  readonly security: ConnectionSecurity
  /** Aborts the connection attempt. The abort reason must be an Error. */
  readonly abandoned?: AbortSignal
}

/** Starts a connection attempt. */
export type Dial = (address: BrokerAddress) => ConnectionSocket

function dialTcp({ host, port }: BrokerAddress, { tls, greet }: ConnectionSecurity): ConnectionSocket {
  const options = { host, port, noDelay: true, keepAlive: true, ...ADDRESS_ATTEMPTS }
  return tls === null && greet === null ? connectPlain(options) : connect(options)
}

export function openSocket(
  address: BrokerAddress,
  options: SocketOptions,
  scheduler: Scheduler,
  dial?: Dial,
): Promise<ConnectionSocket> {
  const {
    setupTimeoutMs,
    security: { tls, greet },
    abandoned,
  } = options
  return new Promise((resolve, reject) => {
    const socket = dial === undefined ? dialTcp(address, options.security) : dial(address)
    const timer = scheduler.after(setupTimeoutMs, () =>
      fail(new NotConnectedError(address, `connection timed out after ${setupTimeoutMs} ms`)),
    )
    abandoned?.addEventListener('abort', () => fail(abandoned.reason as Error))
    function fail(reason: Error): void {
      timer.cancel()
      socket.destroy()
      reject(reason)
    }
    function ready(open: ConnectionSocket): void {
      const greeted = greet === null ? null : greet(open as Socket)
      if (greeted === null) done(open)
      else
        greeted.then(
          () => done(open),
          (error: Error) => fail(new NotConnectedError(address, error.message, error)),
        )
    }
    function done(open: ConnectionSocket): void {
      timer.cancel()
      resolve(open)
    }
    const failedWith = (error: NodeJS.ErrnoException): void =>
      fail(reasonOf(address, error, socketErrorText(error, tls, scheduler)))
    // After setup, the connection handles errors with its own listener.
    socket.on('error', failedWith)
    socket.once('connect', () => {
      if (tls === null) return ready(socket)
      socket.on('close', () =>
        fail(
          new NotConnectedError(
            address,
            'closed the connection during the TLS handshake: the listener may not use TLS',
          ),
        ),
      )
      tls.begin(socket, address.host).then((secure) => {
        secure.on('error', failedWith)
        secure.once('secureConnect', () => ready(secure))
      }, fail)
    })
  })
}

function reasonOf(address: BrokerAddress, error: NodeJS.ErrnoException, reason: string): Error {
  return isTlsFailure(error)
    ? new AuthenticationError(address, reason, error)
    : new NotConnectedError(address, reason, error)
}

/** Returns a readable message for a socket error, falling back to the original message. */
export function socketErrorText(
  error: NodeJS.ErrnoException,
  tls: ConnectionSecurity['tls'],
  clock: Scheduler,
): string {
  // If a host name resolved to several addresses, the first error is the most informative.
  const first = error instanceof AggregateError ? (error.errors[0] as NodeJS.ErrnoException) : error
  const text = REASONS[first.code ?? ''] ?? tlsErrorText(first) ?? first.message
  return tls?.explained(text, first, clock.wallMs()) ?? text
}
