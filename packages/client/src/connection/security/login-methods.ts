/** A SASL mechanism with its credentials, from `sasl.mechanism` and `sasl.jaas.config`. */
import { randomBytes } from 'node:crypto'
import { SCRAM_MECHANISMS, ScramClient } from '@kavka/security'
import type { ScramMechanism, ScramUser } from '@kavka/security'
import type { ClientConfig } from '../../config/client-keys.ts'
import { loginOptionsOf } from '../../config/login-options.ts'
import { ClientConfigError } from '../../errors.ts'
import { tokenSourceOf } from './token-source.ts'

export interface LoginMethod {
  readonly mechanism: string
  begin(): ClientExchange
}

/** The client side of one SASL exchange. */
export interface ClientExchange {
  first(): Buffer | Promise<Buffer>
  /** Returns the next message, or null when the exchange is complete. Throws if the server fails verification. */
  next(response: Buffer): Buffer | null | Promise<Buffer | null>
}

const NONCE_BYTES = 24
const EXTENSION_PREFIX = 'extension_'
const KNOWN = ['PLAIN', ...SCRAM_MECHANISMS, 'OAUTHBEARER']

/** Throws ClientConfigError. */
export function loginMethodOf(config: ClientConfig): LoginMethod {
  const { saslMechanism, saslJaasConfig } = config
  const mechanism = saslMechanism.toUpperCase()
  if (!KNOWN.includes(mechanism))
    throw new ClientConfigError(`sasl.mechanism=${saslMechanism} is not supported: use one of ${KNOWN.join(', ')}`)
  if (mechanism === 'OAUTHBEARER') {
    const token = tokenSourceOf(config)
    const extensions = extensionsOf(saslJaasConfig)
    return bearer(async () => ({ value: await token(), extensions }))
  }
  const user = userOf(saslJaasConfig)
  return mechanism === 'PLAIN' ? plain(user) : scram(mechanism as ScramMechanism, user)
}

export function plain({ name, password }: ScramUser): LoginMethod {
  return { mechanism: 'PLAIN', begin: () => ({ first: () => Buffer.from(`\0${name}\0${password}`), next: () => null }) }
}

/** Fetches a token for each authentication, because the previous one may have expired. */
export function bearer(
  token: () => Promise<{ readonly value: string; readonly extensions?: Readonly<Record<string, string>> }>,
): LoginMethod {
  return {
    mechanism: 'OAUTHBEARER',
    begin: () => ({
      first: async () => {
        const { value, extensions = {} } = await token()
        const pairs = Object.entries(extensions).map(([name, text]) => `${name}=${text}\x01`)
        return Buffer.from(`n,,\x01auth=Bearer ${value}\x01${pairs.join('')}\x01`)
      },
      // RFC 7628: the client must acknowledge an error challenge.
      next: (response) => (response.length === 0 ? null : Buffer.from('\x01')),
    }),
  }
}

/** `name` is the mechanism name sent to the server. */
export function scram(mechanism: ScramMechanism, user: ScramUser, name: string = mechanism): LoginMethod {
  return {
    mechanism: name,
    begin: () => {
      const client = new ScramClient(mechanism, user, { nonce: randomBytes(NONCE_BYTES).toString('base64url') })
      let isProved = false
      return {
        first: () => client.first(),
        next: async (response) => {
          if (isProved) {
            client.verify(response)
            return null
          }
          isProved = true
          return client.final(response)
        },
      }
    },
  }
}

/** The `extension_NAME` options (KIP-342), in the syntax of RFC 7628, section 3.1. */
function extensionsOf(jaas: string | null): Record<string, string> {
  const extensions: Record<string, string> = {}
  for (const [option, value] of loginOptionsOf(jaas)) {
    if (!option.startsWith(EXTENSION_PREFIX)) continue
    const name = option.slice(EXTENSION_PREFIX.length)
    if (!/^[A-Za-z]+$/.test(name) || name === 'auth' || !/^[ -~\t\r\n]+$/.test(value))
      throw new ClientConfigError(
        `invalid ${option} in sasl.jaas.config: an extension needs a name of letters other than "auth", and a value of printable ASCII`,
      )
    extensions[name] = value
  }
  return extensions
}

function userOf(jaas: string | null): ScramUser {
  if (jaas === null)
    throw new ClientConfigError(
      'sasl.jaas.config is not set: use org.apache.kafka.common.security.scram.ScramLoginModule required username="…" password="…";',
    )
  const options = loginOptionsOf(jaas)
  const [name, password] = [options.get('username'), options.get('password')]
  if (name === undefined || password === undefined)
    throw new ClientConfigError('sasl.jaas.config needs username="…" and password="…"')
  return { name, password, isToken: options.get('tokenauth') === 'true' }
}
