import type { ReplyMemory } from '@kavka/kernel'
import type { Login } from '../authentication/login.ts'
import type { ConnectionEnd } from '../identity/connection-end.ts'
import type { Principal } from '../identity/principal.ts'

export interface ClientSoftware {
  readonly name: string
  readonly version: string
}

/** The origin of a request. */
export interface RequestContext {
  readonly apiKey: number
  readonly apiVersion: number
  readonly correlationId: number
  /** A null client ID becomes '', as in Kafka. */
  readonly clientId: string
  /** A `ClientRole`. Absent for requests without a connection. */
  readonly clientRole?: number
  readonly listener: string
  /** Selects the API table that the listener serves. */
  readonly listenerRole: 'broker' | 'controller'
  readonly securityProtocol: string
  readonly principal: Principal
  /**
   * True if the request proves that another broker sent it. `principal` is then the user of that broker on the
   * listener.
   */
  readonly isFromBroker?: boolean
  /** True if a node sends the request for a user of the web console or its API. */
  readonly isFromConsole?: boolean
  /** The connection's SASL state, for the SASL handlers. Null or absent without SASL. */
  readonly login?: Login | null
  readonly connectionId: string
  /** Absent for requests without a connection. */
  readonly connectionEnd?: ConnectionEnd
  /** Absent for requests without a connection. */
  readonly replyMemory?: ReplyMemory
  readonly clientHost: string
  /** As reported in ApiVersions. Absent for requests without a connection. */
  readonly clientSoftware?: ClientSoftware
}
