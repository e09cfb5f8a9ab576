/** SaslAuthenticate 0–2: handles one message of the SASL exchange. A failure closes the connection. */
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { SaslAuthenticateRequest, SaslAuthenticateResponse } from '@kavka/protocol'
import type { ApiHandler } from '../handler.ts'

const SASL_NOT_ENABLED = {
  errorCode: ErrorCode.ILLEGAL_SASL_STATE,
  errorMessage: 'SaslAuthenticate request received on a listener without SASL.',
}

export const saslAuthenticateHandler: ApiHandler<SaslAuthenticateRequest, SaslAuthenticateResponse, unknown> = {
  apiKey: ApiKey.SaslAuthenticate,
  versions: [0, 2],
  handle: async ({ authBytes }, { login = null, apiVersion }) => {
    if (login === null) return { kind: 'response', body: SASL_NOT_ENABLED }
    const result = await login.authenticate(authBytes)
    if (result === null) return { kind: 'close', reason: login.retryReason }
    const { sessionLifetimeMs, ...answer } = result
    return {
      kind: 'response',
      body: { ...answer, ...(apiVersion === 0 ? {} : { sessionLifetimeMs }) },
      sent: () => login.end(),
    }
  },
}
