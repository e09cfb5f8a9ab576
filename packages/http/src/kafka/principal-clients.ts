/** The Kafka clients of each principal, and the throttle times that brokers have given them. */
import { Consumer, KafkaClient, Producer } from '@kavka/client'
import type { BrokerAddress, BrokerConnection, ClientDeps, ClientProperties, ConnectionOptions } from '@kavka/client'
import { every, sleep } from '@kavka/kernel'
import type { Scheduler, TimerHandle } from '@kavka/kernel'
import type { Principal } from '@kavka/network'
import { ClientRole } from '@kavka/protocol'
import { tooManyRequests } from '../http-error.ts'
import type { KafkaAccess } from '../routes/route.ts'

export interface HttpClient {
  readonly principal: Principal
  /** Its IP address. */
  readonly host: string
}

/** Connections to brokers on which requests run as an HTTP client's principal. */
export interface BrokerConnector {
  /** The `HOST:PORT` address that represents this node. */
  readonly bootstrap: string
  connect(client: HttpClient, address: BrokerAddress, options: ConnectionOptions): Promise<BrokerConnection>
}

export interface PrincipalClientsDeps {
  readonly scheduler: Scheduler
  readonly connector: BrokerConnector
}

interface SharedClient {
  readonly client: KafkaClient
  requests: number
  usedMs: number
}

/** As in Kafka, throttled fetching or producing does not hold up the user's administrative requests. */
type Lane = 'shared' | 'own' | 'produce' | 'fetch'

const IDLE_MS = 30_000
const IDLE_CLIENTS_MAX = 128
/** A throttle time below this limit delays the request. A longer throttle time causes the request to be rejected. */
const THROTTLE_DELAY_MAX_MS = 1_000
/** A throttle time can last for hours, and the quota may be raised long before the throttle time ends. */
const THROTTLE_MAX_MS = 60_000
/** These timeouts are shorter than Kafka's defaults, because a user is waiting. */
const DEFAULTS = {
  'request.timeout.ms': '10000',
  'default.api.timeout.ms': '15000',
  'socket.connection.setup.timeout.ms': '2000',
}

export class PrincipalClients {
  readonly #deps: PrincipalClientsDeps
  readonly #shared = new Map<string, SharedClient>()
  /**
   * Keyed by lane and user. A broker mutes only the throttled connection, so a new request could otherwise bypass the
   * throttling.
   */
  readonly #throttledUntilMs = new Map<string, number>()
  readonly #timer: TimerHandle
  readonly #clientId: string
  readonly #clientRole: number

  constructor(deps: PrincipalClientsDeps, clientId: string, clientRole: number = ClientRole.APPLICATION) {
    this.#clientId = clientId
    this.#clientRole = clientRole
    this.#deps = deps
    this.#timer = every(deps.scheduler, IDLE_MS, () => this.#expire(IDLE_MS))
  }

  /**
   * Everything that the request opens is released when `signal` aborts. Throws a 429 error while the principal is
   * throttled.
   */
  accessFor(client: HttpClient, signal: AbortSignal): KafkaAccess {
    this.checkThrottle(client, 'shared')
    const open = <Opened>(
      Kind: new (properties: ClientProperties, deps: ClientDeps) => Opened,
      properties: ClientProperties,
      close: (opened: Opened) => void,
    ): Opened => {
      signal.throwIfAborted()
      this.checkThrottle(client, 'own')
      const opened = new Kind(this.#properties(properties), this.#clientDeps(client, 'own'))
      signal.addEventListener('abort', () => close(opened))
      return opened
    }
    return {
      kafka: this.#share(client, signal),
      openClient: (properties = {}) => open(KafkaClient, properties, (opened) => opened.close()),
      openProducer: (properties = {}) => open(Producer, properties, (opened) => opened.abort()),
      openConsumer: (properties = {}) => open(Consumer, properties, (opened) => opened.abort()),
    }
  }

  /** The constructor arguments of a client that outlives a request. The caller closes that client. */
  argumentsFor(client: HttpClient, lane: Lane, properties: ClientProperties): readonly [ClientProperties, ClientDeps] {
    return [this.#properties(properties), this.#clientDeps(client, lane)]
  }

  close(): void {
    this.#timer.cancel()
    for (const { client } of this.#shared.values()) client.close()
    this.#shared.clear()
  }

  #share(client: HttpClient, signal: AbortSignal): KafkaClient {
    signal.throwIfAborted()
    const key = JSON.stringify([client.principal.name, client.host])
    if (!this.#shared.has(key) && this.#shared.size >= IDLE_CLIENTS_MAX) this.#expire(0)
    const shared = this.#shared.get(key) ?? {
      client: new KafkaClient(this.#properties({}), this.#clientDeps(client, 'shared')),
      requests: 0,
      usedMs: 0,
    }
    this.#shared.set(key, shared)
    shared.requests++
    signal.addEventListener('abort', () => {
      shared.requests--
      shared.usedMs = this.#deps.scheduler.monotonicMs()
    })
    return shared.client
  }

  #properties(properties: ClientProperties): ClientProperties {
    return {
      ...DEFAULTS,
      'client.id': this.#clientId,
      ...properties,
      'bootstrap.servers': this.#deps.connector.bootstrap,
    }
  }

  #clientDeps(client: HttpClient, lane: Lane): ClientDeps {
    const { scheduler, connector } = this.#deps
    const onThrottle = (throttleTimeMs: number): void => {
      const remainingMs = Math.max(this.throttleMs(client, lane), Math.min(throttleTimeMs, THROTTLE_MAX_MS))
      this.#throttledUntilMs.set(throttleKey(client, lane), scheduler.monotonicMs() + remainingMs)
    }
    return {
      scheduler,
      prefersBootstrap: true,
      connect: async (address, options) => {
        const delayMs = Math.min(this.throttleMs(client, lane), THROTTLE_DELAY_MAX_MS)
        if (delayMs > 0) await sleep(scheduler, delayMs)
        options.abandoned?.throwIfAborted()
        return connector.connect(client, address, { ...options, onThrottle, clientRole: this.#clientRole })
      },
    }
  }

  /** The time for which the principal is still over its quota. */
  throttleMs(client: HttpClient, lane: Lane): number {
    const untilMs = this.#throttledUntilMs.get(throttleKey(client, lane)) ?? -Infinity
    return Math.max(0, untilMs - this.#deps.scheduler.monotonicMs())
  }

  /** Throws a 429 error while the principal is throttled. */
  checkThrottle(client: HttpClient, lane: Lane): void {
    const throttleMs = this.throttleMs(client, lane)
    if (throttleMs <= THROTTLE_DELAY_MAX_MS) return
    throw tooManyRequests('THROTTLING_QUOTA_EXCEEDED', `User:${client.principal.name} exceeded a quota`, throttleMs)
  }

  #expire(idleMs: number): void {
    const nowMs = this.#deps.scheduler.monotonicMs()
    for (const [key, { client, requests, usedMs }] of this.#shared) {
      if (requests > 0 || nowMs - usedMs < idleMs) continue
      client.close()
      this.#shared.delete(key)
    }
    for (const [key, untilMs] of this.#throttledUntilMs) if (untilMs <= nowMs) this.#throttledUntilMs.delete(key)
  }
}

function throttleKey({ principal }: HttpClient, lane: Lane): string {
  return `${lane} ${principal.name}`
}
