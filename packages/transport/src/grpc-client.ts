/**
 * Opens gRPC client connections, each with a dedicated channel. The retry, proxy, service config and idle features of
 * grpc-js are disabled, so the caller alone decides when to reconnect.
 */
import type { Socket } from 'node:net'
import { Client, credentials } from '@grpc/grpc-js'
import type { ChannelCredentials, ChannelOptions } from '@grpc/grpc-js'
import type { Scheduler } from '@kavka/kernel'
import { ConnectionWatch } from './connection-watch.ts'
import { targetOf } from './grpc-resolver.ts'
import { checkReachability } from './reachability.ts'
import type { ReachabilityCheck } from './reachability.ts'
import type { NodeAddress } from './node-address.ts'
import { withoutAddressAsName } from './unnamed-server.ts'

/** Returns the credentials for a connection to another node: plaintext, unless its listener uses TLS. */
export type CredentialsOf = (address: NodeAddress) => ChannelCredentials

export const plaintext: CredentialsOf = () => credentials.createInsecure()

/**
 * How much data may be sent ahead of the reader. In measurements, a larger window gained nothing, and the default of 64
 * KiB lost three quarters of the throughput.
 */
const FLOW_CONTROL_WINDOW_BYTES = 4 * 1024 * 1024

/**
 * The client pings at this interval so that a healthy connection always receives data (connection-watch.ts). Any
 * received byte counts as activity, because on a slow link the ping acknowledgment is queued behind record data.
 */
export const PING_INTERVAL_MS = 1_000
/** Deliberately long, so that the connection watch detects a failure before grpc-js does. */
const PING_TIMEOUT_MS = 60_000

/** Server pings only clean up abandoned connections. Reconnecting is the client's job. */
export const SERVER_PING_INTERVAL_MS = 30_000
export const SERVER_PING_TIMEOUT_MS = 20_000

/** The client reconnects if the remote process has not accepted a call within this time. */
export const CONNECT_TIMEOUT_MS = 5_000

const RECONNECT_BACKOFF_MS_MIN = 20
const RECONNECT_BACKOFF_MS_MAX = 1_000

const channelOptions: ChannelOptions = {
  'grpc.enable_channelz': 0,
  'grpc.enable_http_proxy': 0,
  'grpc.enable_retries': 0,
  'grpc.service_config_disable_resolution': 1,
  'grpc.use_local_subchannel_pool': 1,
  'grpc.initial_reconnect_backoff_ms': RECONNECT_BACKOFF_MS_MIN,
  'grpc.max_reconnect_backoff_ms': RECONNECT_BACKOFF_MS_MAX,
  'grpc.keepalive_time_ms': PING_INTERVAL_MS,
  'grpc.keepalive_timeout_ms': PING_TIMEOUT_MS,
  // Idle connections are watched too.
  'grpc.keepalive_permit_without_calls': 1,
  'grpc.max_send_message_length': -1,
  'grpc.max_receive_message_length': -1,
  'grpc-node.flow_control_window': FLOW_CONTROL_WINDOW_BYTES,
}

/** A dedicated channel to one node. It connects on the first call on `client`. */
export interface NodeConnection {
  readonly client: Client
  /** Ends all calls and releases all resources, even while connecting. */
  close(): void
}

export interface DialDeps {
  readonly scheduler: Scheduler
  readonly credentialsOf: CredentialsOf
}

/**
 * `lost` is called asynchronously, at most once, when the peer becomes unresponsive. Other failures are reported by the
 * calls.
 */
export function dial(address: NodeAddress, deps: DialDeps, lost: (reason: string) => void): NodeConnection {
  const dialing = new Dialing(address, deps, lost)
  const tracked = dialing.credentials(deps.credentialsOf(address), () => client.close())
  const client: Client = new Client(targetOf(address), tracked, channelOptions)
  return {
    client,
    close: () => {
      client.close()
      dialing.close()
    },
  }
}

/**
 * Tracks the sockets of a channel. grpc-js exposes them only through its credentials hook. If a channel is closed
 * during the HTTP/2 handshake, its socket stays open until the peer sends data. Without tracking, every attempt to
 * reach a paused process would leak a socket.
 */
class Dialing {
  readonly #address: NodeAddress
  readonly #scheduler: Scheduler
  readonly #watch: ConnectionWatch
  readonly #sockets = new Set<Socket>()
  readonly #checks = new Set<ReachabilityCheck>()
  #closed = false

  constructor(address: NodeAddress, { scheduler }: DialDeps, lost: (reason: string) => void) {
    this.#address = address
    this.#scheduler = scheduler
    this.#watch = new ConnectionWatch({}, { scheduler, lost })
  }

  credentials(base: ChannelCredentials, closeChannel: () => void): ChannelCredentials {
    const noting = Object.create(base) as ChannelCredentials
    noting._createSecureConnector = (...parameters) => {
      const connector = withoutAddressAsName(base._createSecureConnector(...parameters))
      return {
        connect: (socket) => {
          this.#connected(socket)
          return connector.connect(socket)
        },
        waitForReady: async () => {
          // grpc-js delivers a resolved IP address one tick after the first call, even if the channel was closed in
          // between. That reopens the channel, which would then retry every second until the process exits.
          if (this.#closed) {
            closeChannel()
            throw new Error('the channel is closed')
          }
          await this.#checkReachability()
          await connector.waitForReady()
        },
        getCallCredentials: () => connector.getCallCredentials(),
        destroy: () => connector.destroy(),
      }
    }
    return noting
  }

  close(): void {
    this.#closed = true
    this.#watch.stop()
    for (const attempt of this.#checks) attempt.cancel()
    for (const socket of this.#sockets) socket.destroy()
  }

  async #checkReachability(): Promise<void> {
    const attempt = checkReachability(this.#address, { scheduler: this.#scheduler })
    this.#checks.add(attempt)
    try {
      await attempt.answered
      this.#watch.handshaking()
    } finally {
      this.#checks.delete(attempt)
    }
  }

  #connected(socket: Socket): void {
    this.#sockets.add(socket)
    socket.once('close', () => this.#sockets.delete(socket))
    if (this.#closed) socket.destroy()
    else this.#watch.connected(socket)
  }
}
