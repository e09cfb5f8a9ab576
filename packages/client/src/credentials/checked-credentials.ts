/** Ensures that a command uses each credential that it is given. Otherwise it would run as another principal. */
import { loadClientConfig } from '../config/load-config.ts'
import type { ClientProperties } from '../config/load-config.ts'
import { ClientConfigError } from '../errors.ts'
import { unknownSettings } from '../settings-check/unknown-settings.ts'
import {
  CERTIFICATE_KEY,
  OAUTH_CLIENT_KEYS,
  PASSWORD_KEYS,
  REGISTRY_URL,
  serviceOfCredential,
} from './credential-keys.ts'
import { renamedProperties, withJavaNames } from '../config/librdkafka-properties.ts'
import { loginOptionsOf } from '../config/login-options.ts'

type Texts = Readonly<Partial<Record<string, string>>>

/** Names that other clients have for credentials, such as `sasl_plain_username` and `sasl.kerberos.keytab`. */
const FOREIGN_CREDENTIAL = [
  /^(user|username|password)$/,
  /^sasl\..*(user|passw|secret|jaas|keytab|principal$|assertion|token$|client\.id|oauthbearer\.config)/,
  /^ssl\.(key|cert|certificate|keystore)(file|\.(?!type$).+)?$/,
]
/** Pairs of a setting and the login module's option for the same value. */
const JAAS_OPTIONS = [
  [PASSWORD_KEYS[0], 'username'],
  [PASSWORD_KEYS[1], 'password'],
  [OAUTH_CLIENT_KEYS[0], 'clientId'],
  [OAUTH_CLIENT_KEYS[1], 'clientSecret'],
] as const

/**
 * Returns the properties under Java's names. Throws ClientConfigError for a credential that is unknown, incomplete,
 * ambiguous or unused. With `hasRegistry`, a client certificate may be meant only for a schema registry.
 */
export function checkedCredentials(
  given: ClientProperties,
  hasRegistry = Object.hasOwn(given, REGISTRY_URL),
): ClientProperties {
  const renamed = renamedProperties(given)
  const texts: Texts = Object.fromEntries(
    Object.entries(renamed)
      .map(([name, value]) => [name, String(value).trim()] as const)
      .filter(([, text]) => text !== ''),
  )
  const problem = unusedProblem(texts, hasRegistry) ?? ambiguityProblem(texts)
  if (problem !== null) throw new ClientConfigError(problem)
  const properties = withJavaNames(renamed, hasRegistry)
  const unknown = unknownSettings(properties).find(({ name, suggestion }) => {
    const normalized = name.toLowerCase().replaceAll(/[_-]/g, '.')
    const isMisspelled = suggestion !== null && serviceOfCredential(suggestion, '') !== null
    return name in texts && (isMisspelled || FOREIGN_CREDENTIAL.some((pattern) => pattern.test(normalized)))
  })
  if (unknown === undefined) return properties
  const advice =
    unknown.suggestion === null
      ? 'Use sasl.jaas.config, sasl.username and sasl.password, or ssl.keystore.location'
      : `Did you mean ${unknown.suggestion}?`
  throw new ClientConfigError(`${unknown.name} is not a supported setting for credentials. ${advice}`)
}

function unusedProblem(texts: Texts, hasRegistry: boolean): string | null {
  const { securityProtocol: protocol, saslMechanism } = loadClientConfig({ ...texts, 'bootstrap.servers': 'unused' })
  const mechanism = saslMechanism.toUpperCase()
  for (const [name, text] of Object.entries(texts)) {
    if (serviceOfCredential(name, text!) !== 'brokers') continue
    if (CERTIFICATE_KEY.test(name)) {
      if (protocol.endsWith('SSL') || hasRegistry) continue
      return `${name} is not used with security.protocol=${protocol}: set security.protocol to SSL or SASL_SSL, or remove the certificate`
    }
    if (!protocol.startsWith('SASL'))
      return `${name} is not used with security.protocol=${protocol}: set security.protocol to SASL_SSL or SASL_PLAINTEXT, or remove the credentials`
    if (name === 'sasl.jaas.config') continue
    const isOauth = name.startsWith('sasl.oauthbearer.')
    if (!(isOauth ? /^OAUTHBEARER$/ : /^(PLAIN|SCRAM-)/).test(mechanism))
      return `${name} is not used with sasl.mechanism=${mechanism}: set sasl.mechanism to ${isOauth ? 'OAUTHBEARER' : 'SCRAM-SHA-512, SCRAM-SHA-256 or PLAIN'}`
  }
  return mechanism === 'OAUTHBEARER' && loginOptionsOf(texts['sasl.jaas.config']).has('password')
    ? 'The password in sasl.jaas.config is not used with sasl.mechanism=OAUTHBEARER: set sasl.mechanism to SCRAM-SHA-512, SCRAM-SHA-256 or PLAIN'
    : null
}

function ambiguityProblem(texts: Texts): string | null {
  const options = loginOptionsOf(texts['sasl.jaas.config'])
  for (const [name, option] of JAAS_OPTIONS)
    if (name in texts && options.has(option) && options.get(option) !== texts[name])
      return `${name} differs from the ${option} in sasl.jaas.config: remove one of them`
  const [first, second] = Object.keys(texts).filter((name) => CERTIFICATE_KEY.test(name) && !/certificate/.test(name))
  return second === undefined ? null : `${first} and ${second} both name a private key: remove one of them`
}
