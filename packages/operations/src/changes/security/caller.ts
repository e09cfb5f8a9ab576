/** Identifies the client that makes a change, so that a plan can warn when it would lose access itself. */
import { parseLoginModules } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'

export interface Caller {
  readonly principal: string
  /** If the IP address is unknown, every ACL of the principal is assumed to apply. */
  readonly host?: string
}

export interface CallerInput {
  /** Default: the principal of the client's credentials. */
  readonly caller?: Caller
}

export type Credentials = Pick<KafkaClient['config'], 'securityProtocol' | 'saslMechanism' | 'saslJaasConfig'>

export function callerOf(client: KafkaClient, { caller }: CallerInput): Caller | null {
  if (caller !== undefined) return caller
  const principal = principalOfCredentials(client.config)
  return principal === null ? null : { principal }
}

/** Returns null if only the broker knows the principal, because it comes from a certificate or a token. */
export function principalOfCredentials({
  securityProtocol,
  saslMechanism,
  saslJaasConfig,
}: Credentials): string | null {
  if (securityProtocol === 'PLAINTEXT') return 'User:ANONYMOUS'
  if (securityProtocol === 'SSL' || saslMechanism.toUpperCase() === 'OAUTHBEARER') return null
  const modules = parseLoginModules(saslJaasConfig ?? '')
  const options = modules.ok ? modules.value[0]?.options : undefined
  const name = options?.get('username')
  return name === undefined || options?.get('tokenauth')?.toLowerCase() === 'true' ? null : `User:${name}`
}
