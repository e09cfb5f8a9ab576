/**
 * Opens the connection of a call. Plain TCP reads directly into the call's buffers; TLS is used if the credentials
 * require it.
 */
import { connect, isIP } from 'node:net'
import type { Socket } from 'node:net'
import type { ChannelCredentials } from '@grpc/grpc-js'
import { every } from '@kavka/kernel'
import type { Scheduler, TimerHandle } from '@kavka/kernel'
import { STREAM_PING_INTERVAL_MS } from '@kavka/replication'
import { ConnectionWatch } from '../connection-watch.ts'
import type { DialDeps } from '../grpc-client.ts'
import { targetOf } from '../grpc-resolver.ts'
import { HANDSHAKE_MS_MAX, NODE_ADDRESS_ATTEMPTS } from '../reachability.ts'
import type { NodeAddress } from '../node-address.ts'
import { pauseTolerantTimeout } from '../pause-tolerant-timeout.ts'
import { withoutAddressAsName } from '../unnamed-server.ts'
import type { CallSocket } from './call-socket.ts'

/**
 * Returns a function that disconnects. The call fails if connecting fails, or if the connection closes or becomes
 * silent.
 */
export function connectCall(
  call: CallSocket,
  address: NodeAddress,
  { scheduler, credentialsOf }: DialDeps,
): () => void {
  const credentials = credentialsOf(address)
  const watch = new ConnectionWatch({}, { scheduler, lost: (reason) => call.fail(reason) })
  const pings = every(scheduler, STREAM_PING_INTERVAL_MS, () => call.ping())
  const attached = (socket: Socket): void => {
    call.attach(socket)
    watch.connected(socket)
  }
  const disconnect = credentials._isSecure()
    ? connectSecurely(call, address, { credentials, scheduler, attached, dialed: (socket) => watch.connected(socket) })
    : connectPlainly(call, address, { scheduler, attached })
  return () => {
    watch.stop()
    pings.cancel()
    disconnect()
  }
}

interface ConnectDeps {
  readonly scheduler: Scheduler
  readonly attached: (socket: Socket) => void
}

interface SecureConnectDeps extends ConnectDeps {
  readonly credentials: ChannelCredentials
  readonly dialed: (plain: Socket) => void
}

function connectPlainly(
  call: CallSocket,
  { host, port }: NodeAddress,
  { scheduler, attached }: ConnectDeps,
): () => void {
  const socket: Socket = connect({
    host,
    port,
    noDelay: true,
    ...NODE_ADDRESS_ATTEMPTS,
    onread: {
      buffer: () => call.room(),
      callback: (bytes) => {
        call.filled(bytes)
        return true
      },
    },
  })
  socket.once('connect', () => attached(socket))
  endWith(call, socket)
  limitHandshake(socket, host, scheduler)
  return () => socket.destroy()
}

function connectSecurely(
  call: CallSocket,
  { host, port }: NodeAddress,
  { scheduler, attached, credentials, dialed }: SecureConnectDeps,
): () => void {
  const plain = connect({ host, port, noDelay: true, ...NODE_ADDRESS_ATTEMPTS })
  const target = { scheme: 'dns', path: targetOf({ host, port }).replace(/^\w+:/, '') }
  const connector = withoutAddressAsName(credentials._createSecureConnector(target, {}))
  async function secure(): Promise<void> {
    await connector.waitForReady()
    const { socket } = await connector.connect(plain)
    socket.on('data', (bytes: Buffer) => call.chunk(bytes))
    endWith(call, socket)
    attached(socket)
  }
  plain.once('connect', () => {
    // Start watching here, so that an unresponsive host cannot stall the TLS handshake forever.
    dialed(plain)
    secure().catch((error: Error) => {
      plain.destroy()
      call.fail(error.message)
    })
  })
  plain.on('error', (error) => call.fail(reasonOf(error)))
  plain.once('close', () => call.fail('the connection was closed'))
  limitHandshake(plain, host, scheduler)
  return () => {
    connector.destroy()
    plain.destroy()
  }
}

/** Limits the TCP handshake, which the kernel would retry for two minutes. DNS resolution is not limited. */
function limitHandshake(socket: Socket, host: string, scheduler: Scheduler): void {
  let timer: TimerHandle | null = null
  function startTimer(): void {
    timer ??= pauseTolerantTimeout(scheduler, HANDSHAKE_MS_MAX, () =>
      socket.destroy(new Error(`no connection within ${HANDSHAKE_MS_MAX} ms`)),
    )
  }
  if (isIP(host) !== 0) startTimer()
  else socket.once('lookup', startTimer)
  socket.once('connect', () => timer?.cancel())
  socket.once('close', () => timer?.cancel())
}

/** Fails the call when the socket closes for any reason. */
function endWith(call: CallSocket, socket: Socket): void {
  let reason = 'the connection was closed'
  socket.on('error', (error) => {
    reason = reasonOf(error)
  })
  socket.once('close', () => call.fail(reason))
  socket.resume()
}

/** If connecting fails for several addresses, the error is an AggregateError with an empty message. */
function reasonOf(error: NodeJS.ErrnoException): string {
  return error.message === '' ? (error.code ?? error.name) : error.message
}
