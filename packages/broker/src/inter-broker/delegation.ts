/**
 * Lets a broker act as one of its HTTP users on a connection to another broker. The sender adds a tagged field to an
 * ApiVersions request, and the receiver confirms with the same tag. Brokers of earlier versions ignore the field
 * (KIP-482), so the sender must close a connection that is not confirmed.
 */
import type { SecurityProtocol } from '@kavka/kernel'
import type { Principal } from '@kavka/network'

export interface Delegation {
  readonly principal: Principal
  /** The HTTP client's IP address, for ACLs and the audit trail. */
  readonly host: string
  /** The listener whose addresses appear in responses. */
  readonly listener: string
  readonly securityProtocol: SecurityProtocol
}

interface Tagged {
  readonly unknownTags?: readonly { readonly tag: number; readonly data: Buffer }[]
}

/** Follows the tag of the broker proof. */
const TAG = 10_001
const PROTOCOLS: readonly SecurityProtocol[] = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL']

export const DELEGATION_CONFIRMED = [{ tag: TAG, data: Buffer.alloc(0) }] as const

export function delegationTag({ principal, host, listener, securityProtocol }: Delegation): {
  readonly tag: number
  readonly data: Buffer
} {
  const fields = [principal.name, principal.legacyName ?? '', host, listener, securityProtocol]
  return { tag: TAG, data: Buffer.from(JSON.stringify(fields)) }
}

export function hasDelegationTag({ unknownTags }: Tagged): boolean {
  return unknownTags?.some(({ tag }) => tag === TAG) ?? false
}

/** Null if the field is missing or malformed. The principal is always a user, never a node. */
export function delegationIn({ unknownTags }: Tagged): Delegation | null {
  const fields = parseFields(unknownTags?.find(({ tag }) => tag === TAG)?.data.toString() ?? '')
  const [name = '', legacyName = '', host = '', listener = '', protocol] = fields
  const securityProtocol = PROTOCOLS.find((known) => known === protocol)
  if (securityProtocol === undefined) return null
  const principal: Principal = { type: 'User', name, ...(legacyName === '' ? {} : { legacyName }) }
  return { principal, host, listener, securityProtocol }
}

function parseFields(text: string): readonly string[] {
  try {
    const fields: unknown = JSON.parse(text)
    return Array.isArray(fields) && fields.every((field) => typeof field === 'string') ? fields : []
  } catch {
    return []
  }
}
