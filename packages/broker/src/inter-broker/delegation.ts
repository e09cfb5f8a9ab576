/** Lets a broker act as one of its HTTP users on a connection to another broker (DelegateConnection). */
import type { SecurityProtocol } from '@kavka/kernel'
import type { Principal } from '@kavka/network'
import type { DelegateConnectionRequest } from '@kavka/protocol'

export interface Delegation {
  readonly principal: Principal
  /** The HTTP client's IP address, for ACLs and the audit trail. */
  readonly host: string
  /** The listener whose addresses appear in responses. */
  readonly listener: string
  readonly securityProtocol: SecurityProtocol
}

const PROTOCOLS: readonly SecurityProtocol[] = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL']

export function delegationRequest({ principal, ...origin }: Delegation): DelegateConnectionRequest {
  return { ...origin, userName: principal.name, legacyUserName: '' }
}

/** Returns null if the request is malformed. The principal is always a user, never a node. */
export function delegationIn(request: DelegateConnectionRequest): Delegation | null {
  const { userName: name, host, listener } = request
  const securityProtocol = PROTOCOLS.find((known) => known === request.securityProtocol)
  if (securityProtocol === undefined) return null
  const principal: Principal = { type: 'User', name }
  return { principal, host, listener, securityProtocol }
}
