/** A SCRAM password cannot be read back, but authenticating with it shows whether it is the current one. */
import { AuthenticationError, BrokerConnection, BrokerError, ClientError, scram, securityOf } from '@kavka/client'
import type { KafkaClient, ScramMechanism, ScramUser } from '@kavka/client'
import { ErrorCode } from '@kavka/protocol'

/** `unknown`: the client's listener offers none of the user's mechanisms. */
export type PasswordVerdict = 'same' | 'different' | 'unknown'

/** Longer than the delay of a broker's brute-force protection. */
const TIMEOUT_MS = 15_000

/** Checks each mechanism, because an interrupted run may have changed only one. SCRAM does not send the password. */
export async function checkPassword(client: KafkaClient, user: ScramUser, password: string): Promise<PasswordVerdict> {
  if (!client.config.securityProtocol.startsWith('SASL')) return 'unknown'
  let verdict: PasswordVerdict = 'unknown'
  for (const { mechanism } of user.credentials) {
    const one = await authenticate(client, mechanism, { name: user.user, password })
    if (one === 'different') return one
    if (one === 'same') verdict = one
  }
  return verdict
}

async function authenticate(
  { config, cluster, scheduler }: KafkaClient,
  mechanism: ScramMechanism,
  credentials: Parameters<typeof scram>[1],
): Promise<PasswordVerdict> {
  const options = {
    clientId: 'kavka-apply',
    requestTimeoutMs: TIMEOUT_MS,
    setupTimeoutMs: TIMEOUT_MS,
    security: { ...securityOf(config), login: scram(mechanism, credentials) },
  }
  let failure: unknown = new ClientError('No broker is available')
  for (const broker of cluster.brokers) {
    try {
      ;(await BrokerConnection.open(broker, options, scheduler)).close()
      return 'same'
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      failure = error
      const code = error instanceof AuthenticationError && error.cause instanceof BrokerError ? error.cause.code : null
      if (code === ErrorCode.SASL_AUTHENTICATION_FAILED) return 'different'
      if (code === ErrorCode.UNSUPPORTED_SASL_MECHANISM) return 'unknown'
    }
  }
  throw failure
}
