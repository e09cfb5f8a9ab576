/** Builds a listener's SASL mechanisms from its `sasl.*` settings. */
import { failure, listenerKeyName, success } from '@kavka/kernel'
import type { BrokerConfig, Result } from '@kavka/kernel'
import { issuerTlsOf, parseLoginModules, SCRAM_MECHANISMS } from '@kavka/security'
import type { LoginModule, ScramMechanism } from '@kavka/security'
import type { Mechanism } from './mechanism.ts'
import { tokenCheckOf, unverifiedClaimProblem } from '../tokens/token-check.ts'
import { PublicKeys } from '../tokens/public-keys.ts'
import type { PublicKeysDeps } from '../tokens/public-keys.ts'
import { oauthBearerMechanism } from './oauth-bearer.ts'
import { plainMechanism } from './plain.ts'
import { scramMechanism } from './scram.ts'
import type { StoredCredentials, TokenLogins } from './scram.ts'

export interface MechanismDeps extends PublicKeysDeps {
  readonly stored: StoredCredentials
  readonly tokens: TokenLogins
  readonly saltKey: Buffer
  readonly previousKeys?: PublicKeys | undefined
}

/** A listener's settings. Mechanism-specific settings take precedence. */
export interface ListenerSettings {
  readonly listener: string
  configOf(mechanism: string | null): BrokerConfig
}

type Made = Result<Mechanism, string>

const NO_KERBEROS = 'Kavka does not support Kerberos (GSSAPI)'
const KNOWN = ['PLAIN', ...SCRAM_MECHANISMS, 'OAUTHBEARER']

/** An error message names the offending setting. */
export async function mechanismsOf(
  settings: ListenerSettings,
  deps: MechanismDeps,
): Promise<Result<ReadonlyMap<string, Mechanism>, string>> {
  const names = settings.configOf(null).saslEnabledMechanisms.map((name) => name.toUpperCase())
  const wanted = names.filter((name) => name !== 'GSSAPI')
  if (wanted.length === 0) {
    return failure(
      `sasl.enabled.mechanisms=${names.join(',')}, but ${NO_KERBEROS}: listener ${settings.listener} needs at least one of ${KNOWN.join(', ')}`,
    )
  }
  const mechanisms = new Map<string, Mechanism>()
  for (const name of wanted) {
    const made = await mechanismNamed(name, settings, deps)
    if (!made.ok) return made
    mechanisms.set(name, made.value)
  }
  return success(mechanisms)
}

function mechanismNamed(name: string, settings: ListenerSettings, deps: MechanismDeps): Made | Promise<Made> {
  if (name === 'PLAIN') return plainOf(settings)
  if (name === 'OAUTHBEARER') return oauthBearerOf(settings, deps)
  if (isScram(name)) return scramOf(name, settings, deps)
  return failure(`sasl.enabled.mechanisms contains the unsupported mechanism ${name}; use one of ${KNOWN.join(', ')}`)
}

function isScram(name: string): name is ScramMechanism {
  return (SCRAM_MECHANISMS as readonly string[]).includes(name)
}

function plainOf(settings: ListenerSettings): Made {
  const module = moduleFor('PLAIN', 'PlainLoginModule', settings)
  if (!module.ok) return module
  const passwords = passwordsIn(module.value)
  if (passwords.size > 0) return success(plainMechanism(passwords))
  return failure(
    `${jaasKey('PLAIN', settings)} defines no users: set it to PlainLoginModule required user_NAME="PASSWORD" …;`,
  )
}

function scramOf(name: ScramMechanism, settings: ListenerSettings, deps: MechanismDeps): Made {
  const module = moduleFor(name, 'ScramLoginModule', settings)
  if (!module.ok) return module
  return success(scramMechanism(name, deps, { passwords: scramPasswordsIn(module.value), saltKey: deps.saltKey }))
}

/** Returns the passwords that the JAAS config defines for a mechanism, by user. */
export function staticPasswordsOf(mechanism: string, settings: ListenerSettings): ReadonlyMap<string, string> {
  const module = moduleFor(mechanism, isScram(mechanism) ? 'ScramLoginModule' : 'PlainLoginModule', settings)
  if (module.ok && isScram(mechanism)) return scramPasswordsIn(module.value)
  return module.ok && mechanism === 'PLAIN' ? passwordsIn(module.value) : new Map()
}

/** The module's own `username` and `password` define a user too. */
function scramPasswordsIn(module: LoginModule | null): ReadonlyMap<string, string> {
  const user = module?.options.get('username')
  const password = module?.options.get('password')
  const own = user === undefined || password === undefined ? [] : [[user, password] as const]
  return new Map([...own, ...passwordsIn(module)])
}

/** Requires the issuer's keys, without which tokens cannot be verified. */
async function oauthBearerOf(settings: ListenerSettings, deps: MechanismDeps): Promise<Made> {
  const config = settings.configOf('OAUTHBEARER')
  const url = config.saslOauthbearerJwksEndpointUrl
  if (url === null)
    return failure(
      'sasl.enabled.mechanisms has OAUTHBEARER, which needs the keys of the issuer: set sasl.oauthbearer.jwks.endpoint.url',
    )
  if (!/^(https?|file):\/\//.test(url))
    return failure(`sasl.oauthbearer.jwks.endpoint.url=${url} must begin with https://, http:// or file://`)
  const unverified = unverifiedClaimProblem(config)
  if (unverified !== null) return failure(unverified)
  const module = moduleFor('OAUTHBEARER', 'OAuthBearerLoginModule', settings)
  if (!module.ok) return module
  const loginOptions = module.value?.options ?? new Map<string, string>()
  const key = jaasKey('OAUTHBEARER', settings)
  if (loginOptions.get('unsecuredValidatorRequiredScope'))
    return failure(`${key} sets unsecuredValidatorRequiredScope, which Kavka does not enforce: remove it`)
  const tls = url.startsWith('https:') ? await issuerTlsOf(loginOptions, deps.fs) : success(null)
  if (!tls.ok) return failure(`${key}: ${tls.error}`)
  const refreshMs = config.saslOauthbearerJwksEndpointRefreshMs
  const keys = new PublicKeys({ url, loginOptions, refreshMs, previous: deps.previousKeys }, deps)
  return success({ ...oauthBearerMechanism(tokenCheckOf(keys, config, deps.clock)), keys })
}

/** `user_NAME="PASSWORD"` */
function passwordsIn(module: LoginModule | null): ReadonlyMap<string, string> {
  const prefix = 'user_'
  return new Map(
    [...(module?.options ?? [])]
      .filter(([key]) => key.startsWith(prefix))
      .map(([key, password]) => [key.slice(prefix.length), password]),
  )
}

/**
 * Returns null if the JAAS config has no module for this mechanism. A config without a mechanism prefix may belong to
 * another mechanism.
 */
function moduleFor(
  mechanism: string,
  className: string,
  settings: ListenerSettings,
): Result<LoginModule | null, string> {
  const text = settings.configOf(mechanism).saslJaasConfig
  if (text === null) return success(null)
  const modules = parseLoginModules(text)
  if (!modules.ok) return failure(`${jaasKey(mechanism, settings)} cannot be used: ${modules.error}`)
  return success(modules.value.find(({ name }) => name.split('.').at(-1) === className) ?? null)
}

function jaasKey(mechanism: string, { listener }: ListenerSettings): string {
  return listenerKeyName(listener, `${mechanism.toLowerCase()}.sasl.jaas.config`)
}
