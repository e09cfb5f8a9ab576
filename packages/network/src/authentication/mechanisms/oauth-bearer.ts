/** OAUTHBEARER (RFC 7628): the client presents a token signed by an issuer. */
import type { CheckToken } from '../tokens/token-check.ts'
import type { Exchange, ExchangeStep, Mechanism } from './mechanism.ts'

const HEADER = /^n,(?:a=([^,]*))?,$/
const BEARER = /^Bearer ([\w.~+/-]+=*)$/i
/** The challenge for an invalid token. The client acknowledges it and only then receives the failure. */
const INVALID = Buffer.from('{"status":"invalid_token"}')

export function oauthBearerMechanism(check: CheckToken): Mechanism {
  return { begin: () => new TokenExchange(check), checkToken: check }
}

class TokenExchange implements Exchange {
  readonly #check: CheckToken
  #refusal: ExchangeStep | null = null

  constructor(check: CheckToken) {
    this.#check = check
  }

  async step(message: Buffer): Promise<ExchangeStep> {
    if (this.#refusal !== null) return this.#refusal
    const shown = tokenIn(message.toString('utf8'))
    if (shown === null) return { kind: 'refused', reason: 'the SASL message contains no bearer token' }
    const verdict = await this.#check(shown.token)
    if (verdict.kind === 'unavailable') return verdict
    const reason =
      verdict.kind === 'invalid'
        ? verdict.reason
        : shown.actAs === null || shown.actAs === verdict.user
          ? null
          : 'the authorization ID differs from the authenticated user'
    if (verdict.kind === 'valid' && reason === null)
      return { kind: 'accepted', reply: Buffer.alloc(0), user: verdict.user, expiresMs: verdict.expiresMs }
    this.#refusal = { kind: 'refused', reason: `invalid token: ${reason}`, clientMessage: INVALID.toString() }
    return { kind: 'challenge', reply: INVALID }
  }
}

function tokenIn(text: string): { readonly token: string; readonly actAs: string | null } | null {
  // A GS2 header and key-value pairs, each terminated by 0x01, and a final 0x01.
  const [header = '', ...pairs] = text.split('\x01')
  const match = HEADER.exec(header)
  const authorization = pairs.find((pair) => pair.toLowerCase().startsWith('auth='))
  const [, token] = BEARER.exec(authorization?.slice('auth='.length) ?? '') ?? []
  return match === null || token === undefined ? null : { token, actAs: match[1] ?? null }
}
