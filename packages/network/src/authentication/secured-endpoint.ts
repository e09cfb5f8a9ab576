/** The TLS and SASL configuration of one listener, which can be reloaded. */
import type { X509Certificate } from 'node:crypto'
import { failure, listenerKeyName, success } from '@kavka/kernel'
import type { BrokerConfig, FileSystem, ListenerLayout, Logger, Result, Scheduler } from '@kavka/kernel'
import { contextOptionsOf, expiryMsOf, loadTlsMaterial, nodeIdOf, subjectOf } from '@kavka/security'
import { ANONYMOUS } from '../identity/principal.ts'
import type { Principal } from '../identity/principal.ts'
import { Session } from './session.ts'
import type { Net, TlsOptions, TlsTermination } from '../sockets/net.ts'
import type { EndpointSecurity } from './endpoint-security.ts'
import { AuthThrottle } from './brute-force/auth-throttle.ts'
import type { FailedAttempts } from './brute-force/failed-attempts-core.ts'
import { foreignClassProblem } from './foreign-classes.ts'
import { Login } from './login.ts'
import type { LoginEvents } from './login.ts'
import type { Mechanism } from './mechanisms/mechanism.ts'
import { mechanismsOf } from './mechanisms/mechanisms-of.ts'
import type { StoredCredentials, TokenLogins } from './mechanisms/scram.ts'
import { parsePrincipalRules } from './principal-rules.ts'
import type { PrincipalRules } from './principal-rules.ts'
import type { PublicKeys } from './tokens/public-keys.ts'
import type { StoredKeys } from './tokens/stored-keys.ts'

/** The listener name under which the metrics and health port is configured. */
export const HTTP_ENDPOINT = 'kavka.http'

export interface SecuredEndpointDeps {
  readonly scheduler: Scheduler
  readonly logger: Logger
  readonly fs: Pick<FileSystem, 'readFile'>
  readonly net: Pick<Net, 'terminateTls' | 'fetchText'>
  readonly stored: StoredCredentials
  readonly tokens: TokenLogins
  readonly storedKeys?: StoredKeys
  /** See `saltKeyOf`. */
  readonly saltKey: Buffer
  readonly guesses: FailedAttempts
  /** Returns the listener's effective configuration. Settings for `mechanism` take precedence. */
  configOf(listener: string, mechanism: string | null): BrokerConfig
}

export type EndpointLayout = Pick<ListenerLayout, 'name' | 'securityProtocol'>

/** Loaded from settings and files, and reloaded when they change. */
interface Credentials {
  /** Null without TLS. */
  readonly tls: (TlsOptions & { readonly expiresMs: number; readonly requiresCertificate: boolean }) | null
  readonly rules: PrincipalRules
  /** Null without SASL. */
  readonly mechanisms: ReadonlyMap<string, Mechanism> | null
}

export class SecuredEndpoint implements EndpointSecurity {
  readonly layout: EndpointLayout
  readonly tls: TlsTermination | null
  readonly #deps: SecuredEndpointDeps
  #credentials: Credentials

  private constructor(layout: EndpointLayout, credentials: Credentials, deps: SecuredEndpointDeps) {
    this.layout = layout
    this.#deps = deps
    this.#credentials = credentials
    this.tls = credentials.tls === null ? null : deps.net.terminateTls!(credentials.tls)
  }

  /** An error message names the setting to correct or add. */
  static async open(layout: EndpointLayout, deps: SecuredEndpointDeps): Promise<Result<SecuredEndpoint, string>> {
    const credentials = await readCredentials(layout, deps)
    return credentials.ok ? success(new SecuredEndpoint(layout, credentials.value, deps)) : credentials
  }

  get isTransitional(): boolean {
    return this.#config.kavkaSecurityTransition
  }

  get requiresCertificate(): boolean {
    return this.#credentials.tls?.requiresCertificate ?? false
  }

  get loginFrameBytesMax(): number | null {
    return this.#credentials.mechanisms === null || this.isTransitional ? null : this.#config.saslServerMaxReceiveSize
  }

  /** The expiry of the listener's certificate in epoch milliseconds, or null without TLS. */
  get certificateExpiresMs(): number | null {
    return this.#credentials.tls?.expiresMs ?? null
  }

  get mechanisms(): ReadonlyMap<string, Mechanism> | null {
    return this.#credentials.mechanisms
  }

  /** The keys of the token issuer, if the listener enables OAUTHBEARER. */
  get issuerKeys(): PublicKeys | undefined {
    return this.mechanisms?.get('OAUTHBEARER')?.keys
  }

  userOf(certificate: X509Certificate): Principal | null {
    return nodeIdOf(certificate) === null ? this.#mapped(certificate) : null
  }

  /** Null if no mapping rule matches. */
  #mapped(certificate: X509Certificate): Principal | null {
    const name = this.#credentials.rules(subjectOf(certificate))
    return name === null ? null : { type: 'User', name }
  }

  admit(certificate: X509Certificate | null, address: string, events: LoginEvents): Session | null {
    const { mechanisms } = this.#credentials
    const nodeId = certificate === null ? null : nodeIdOf(certificate)
    if (nodeId !== null) return new Session({ type: 'Node', name: String(nodeId) }, null, nodeId)
    const named = certificate === null ? ANONYMOUS : this.#mapped(certificate)
    // With SASL, the certificate need not map to a principal.
    if (mechanisms !== null) return new Session(named ?? ANONYMOUS, this.#loginFrom(address, events))
    return named === null ? null : new Session(named, null)
  }

  /** Reloads settings and files without closing connections. On failure, changes nothing and returns the reason. */
  async renew(): Promise<string | null> {
    const credentials = await readCredentials(this.layout, this.#deps, this.issuerKeys)
    if (!credentials.ok) return credentials.error
    if (credentials.value.tls !== null) this.tls?.renew(credentials.value.tls)
    this.#credentials = credentials.value
    return null
  }

  #loginFrom(address: string, events: LoginEvents): Login {
    const { scheduler } = this.#deps
    const config = this.#config
    const refusalDelayMs = config.connectionFailedAuthenticationDelayMs
    const mechanisms = (): ReadonlyMap<string, Mechanism> => this.#credentials.mechanisms ?? new Map()
    const options = {
      get mechanisms() {
        return mechanisms()
      },
      messageBytesMax: config.saslServerMaxReceiveSize,
      isOptional: this.isTransitional,
      refusalDelayMs,
      sessionMsMaxOf: (mechanism: string) => this.#deps.configOf(this.layout.name, mechanism).connectionsMaxReauthMs,
    }
    return new Login(options, {
      scheduler,
      events,
      throttle: new AuthThrottle({ address, unitMs: refusalDelayMs }, this.#deps),
    })
  }

  get #config(): BrokerConfig {
    return this.#deps.configOf(this.layout.name, null)
  }
}

async function readCredentials(
  layout: EndpointLayout,
  deps: SecuredEndpointDeps,
  previousKeys?: PublicKeys,
): Promise<Result<Credentials, string>> {
  const { name, securityProtocol } = layout
  const settings = { listener: name, configOf: (mechanism: string | null) => deps.configOf(name, mechanism) }
  const foreign = foreignClassProblem(settings)
  if (foreign !== null) return failure(foreign)
  const config = deps.configOf(name, null)
  const rules = parsePrincipalRules(config.sslPrincipalMappingRules)
  if (!rules.ok) return failure(`ssl.principal.mapping.rules ${rules.error}`)
  const tls = securityProtocol.endsWith('SSL') ? await readTls(layout, config, deps) : success(null)
  if (!tls.ok) return tls
  const mechanisms = securityProtocol.startsWith('SASL')
    ? await mechanismsOf(settings, { ...deps, clock: deps.scheduler, previousKeys })
    : success(null)
  if (!mechanisms.ok) return mechanisms
  return success({ tls: tls.value, rules: rules.value, mechanisms: mechanisms.value })
}

async function readTls(
  { name, securityProtocol }: EndpointLayout,
  config: BrokerConfig,
  deps: SecuredEndpointDeps,
): Promise<Result<NonNullable<Credentials['tls']>, string>> {
  const isHttp = name === HTTP_ENDPOINT
  const asked = isHttp ? 'kavka.http.tls=true' : `${name}:${securityProtocol} of listener.security.protocol.map`
  if (deps.net.terminateTls === undefined)
    return failure(`${asked} requires TLS, which the in-process network does not support`)
  const material = await loadTlsMaterial(config, { readFile: (path) => deps.fs.readFile(path), nameOf: (key) => key })
  if (!material.ok) return failure(`listener ${name}: ${material.error}`)
  const { identity, trusted } = material.value
  if (identity === null) {
    return failure(
      `${asked} requires TLS, which needs a certificate: set ssl.keystore.location, or ${listenerKeyName(name, 'ssl.keystore.location')} for this listener alone`,
    )
  }
  if (config.sslClientAuth !== 'none' && trusted === null) {
    return failure(
      `ssl.client.auth=${config.sslClientAuth} needs ssl.truststore.location: otherwise any certificate from a public CA would be accepted on listener ${name}`,
    )
  }
  const context = contextOptionsOf(material.value, config)
  if (!context.ok) return failure(`listener ${name}: ${context.error}`)
  const requiresCertificate = config.sslClientAuth === 'required'
  // Health checks have no client certificate, so the HTTP port checks for the certificate on each request instead of in
  // the TLS handshake.
  const clientAuth = isHttp && requiresCertificate ? 'requested' : config.sslClientAuth
  return success({
    context: context.value,
    clientAuth,
    requiresCertificate,
    protocol: isHttp ? 'http/1.1' : 'h2',
    expiresMs: expiryMsOf(identity.chain),
  })
}
