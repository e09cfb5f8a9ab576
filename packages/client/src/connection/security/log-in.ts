import { ErrorCode } from '@kavka/protocol'
import type { ApiName, Encodable } from '@kavka/protocol'
import { ScramError } from '@kavka/security'
import { AuthenticationError, BrokerError, NotConnectedError } from '../../errors.ts'
import type { RequestOf, ResponseOf } from '../api.ts'
import type { BrokerAddress } from '../broker-address.ts'
import type { LoginMethod } from './login-methods.ts'
import { TokenUnavailableError } from './token-source.ts'

/** Sends a request on the connection that is being authenticated. */
export type Ask = <Name extends ApiName>(
  name: Name,
  body: Encodable<RequestOf<Name>>,
  versionMax?: number,
) => Promise<ResponseOf<Name>>

/**
 * Performs SASL authentication. Resolves with the session lifetime in milliseconds, or 0 if it is unlimited. Rejects
 * with AuthenticationError on failure.
 */
export async function logIn(method: LoginMethod, address: BrokerAddress, ask: Ask): Promise<number> {
  const exchange = method.begin()
  // The token endpoint can fail. After the handshake, that would leave the broker waiting for SaslAuthenticate.
  let message = await Promise.try(() => exchange.first()).catch((error: unknown) => {
    throw error instanceof TokenUnavailableError ? new NotConnectedError(address, error.message, error) : error
  })
  const { errorCode, mechanisms } = await ask('SaslHandshake', { mechanism: method.mechanism })
  if (errorCode === ErrorCode.UNSUPPORTED_SASL_MECHANISM) {
    throw new AuthenticationError(
      address,
      `SASL mechanism ${method.mechanism} is not enabled: set sasl.mechanism to one of ${mechanisms.join(', ')}`,
      new BrokerError(errorCode),
    )
  }
  if (errorCode !== ErrorCode.NONE)
    throw new AuthenticationError(
      address,
      'this listener does not use SASL: set security.protocol to PLAINTEXT or SSL',
      new BrokerError(errorCode),
    )
  for (;;) {
    const response = await ask('SaslAuthenticate', { authBytes: message })
    if (response.errorCode !== ErrorCode.NONE) {
      throw new AuthenticationError(
        address,
        failureText(response.errorMessage),
        new BrokerError(response.errorCode, response.errorMessage),
      )
    }
    const next = await mapScramError(() => exchange.next(response.authBytes), address)
    if (next === null) return response.sessionLifetimeMs
    message = next
  }
}

/** A broker that rejects an OAuth token sends only the JSON status of RFC 7628. */
function failureText(message: string | null): string {
  return message?.includes('"invalid_token"') === true
    ? `rejected the OAuth token (${message}): it may have expired, or have the wrong issuer or audience; see the broker log`
    : (message ?? 'SASL authentication failed')
}

async function mapScramError<T>(check: () => T | Promise<T>, address: BrokerAddress): Promise<T> {
  try {
    return await check()
  } catch (error) {
    if (error instanceof ScramError) throw new AuthenticationError(address, error.message, error)
    throw error
  }
}
