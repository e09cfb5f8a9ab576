/** RenewDelegationToken 1–2 and ExpireDelegationToken 1–2, forwarded (KIP-48): change the expiry time of a token. */
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type {
  ExpireDelegationTokenRequest,
  ExpireDelegationTokenResponse,
  RenewDelegationTokenRequest,
} from '@kavka/protocol'
import { FORWARD_TIMEOUT_MS, forwardedHandler } from '../forwarded/forwarded.ts'
import type { ApiHandler } from '../handler.ts'
import type { NodeServices } from '../services.ts'
import { allowsTokenRequests, NO_TIME_MS } from './token-requests.ts'

/** Both APIs have the same response. */
type Response = ExpireDelegationTokenResponse

export const renewDelegationTokenHandler = expiryHandler<RenewDelegationTokenRequest>(ApiKey.RenewDelegationToken)
export const expireDelegationTokenHandler = expiryHandler<ExpireDelegationTokenRequest>(ApiKey.ExpireDelegationToken)

function expiryHandler<Request>(apiKey: number): ApiHandler<Request, Response, NodeServices> {
  const forwarded = forwardedHandler<Request, Response>({
    apiKey,
    versions: [1, 2],
    timeoutMs: () => FORWARD_TIMEOUT_MS,
  })
  return {
    ...forwarded,
    handle(request, context, services, may) {
      if (allowsTokenRequests(context)) return forwarded.handle(request, context, services, may)
      const body = { errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, expiryTimestampMs: NO_TIME_MS }
      return { kind: 'response', body }
    },
  }
}
