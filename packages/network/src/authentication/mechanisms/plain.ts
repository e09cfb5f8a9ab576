/** PLAIN (RFC 4616): user name and password in one message. Without TLS, they can be intercepted. */
import { hash } from 'node:crypto'
import { isSameSecret } from '@kavka/security'
import type { ExchangeStep, Mechanism } from './mechanism.ts'

/**
 * For an unknown user, the password is compared with this value, so that the check takes the same time as for a known
 * user.
 */
const DUMMY_PASSWORD = 'nobody has this password'

export function plainMechanism(passwords: ReadonlyMap<string, string>): Mechanism {
  return {
    refusal: 'Authentication failed: Invalid username or password',
    begin: () => ({
      nameTried: (message) => partsOf(message)?.user ?? null,
      step: (message) => check(message, passwords),
    }),
    passwords: {
      has: (user) => passwords.has(user),
      matches: (user, password) =>
        Promise.resolve(isSameSecret(password, passwords.get(user) ?? DUMMY_PASSWORD) && passwords.has(user)),
      fingerprintOf: (user) => (passwords.has(user) ? hash('sha256', passwords.get(user)!) : null),
    },
  }
}

function check(message: Buffer, passwords: ReadonlyMap<string, string>): ExchangeStep {
  const parts = partsOf(message)
  if (parts === null) return { kind: 'refused', reason: 'malformed SASL/PLAIN message' }
  const { actAs, user, password } = parts
  const known = passwords.get(user)
  const isSame = isSameSecret(password, known ?? DUMMY_PASSWORD)
  if (known === undefined || !isSame) return { kind: 'refused', reason: 'unknown user or wrong password' }
  if (actAs !== '' && actAs !== user)
    return { kind: 'refused', reason: 'the authorization ID differs from the authenticated user' }
  return { kind: 'accepted', reply: Buffer.alloc(0), user, expiresMs: null }
}

function partsOf(message: Buffer): { readonly actAs: string; readonly user: string; readonly password: string } | null {
  const parts = message.toString('utf8').split('\0')
  const [actAs = '', user, password] = parts
  return parts.length !== 3 || !user || !password ? null : { actAs, user, password }
}
