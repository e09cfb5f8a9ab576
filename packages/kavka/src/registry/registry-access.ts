/** Finds a schema registry's URLs, credentials and TLS settings in client properties, under Confluent's names. */
import { readFileSync } from 'node:fs'
import type { RequestOptions } from 'node:https'
import { unescape } from 'node:querystring'
import {
  checkedCredentials,
  hasCredentials,
  loadClientConfig,
  loginOptionsOf,
  mergedProperties,
  parseBrokerAddress,
  tokenSourceOf,
  withoutCredentials,
} from '@kavka/client'
import type { ClientConfig, ClientProperties } from '@kavka/client'
import { isLoopbackHost } from '@kavka/kernel'
import { contextOptionsOf, hostNameCheckOf, loadTlsMaterial } from '@kavka/security'
import { DEFAULT_BROKERS } from '../session/default-brokers.ts'
import { asUsageError } from '../session/failures.ts'
import { comparableHost, type Environment, propertySourcesOf } from '../session/property-sources.ts'
import { DEFAULT_REGISTRY, type RegistryOptions } from '../session/registry-options.ts'
import { warnOnce } from '../session/warn-once.ts'
import { UsageError } from '../usage-error.ts'

export interface RegistryEndpoint {
  /** Without credentials, so that it can be printed. */
  readonly url: URL
  readonly tls: RequestOptions
  /** Returns the `Authorization` header. A token is fetched again for each call, because it can expire. */
  readonly authorization: (() => Promise<string>) | null
}

/** No option, variable or property names the registry of a remote cluster. */
export class UnknownRegistry extends UsageError {}

const PREFIX = 'schema.registry.'
const URL_KEY = `${PREFIX}url`
/** Confluent's settings for an OAuth client of the registry alone. */
const UNSUPPORTED_KEY = /^bearer\.auth\.(client\.(id|secret)|custom\.provider\.class)$/

/** Precedence: `--registry`, the environment, `schema.registry.url`. The default applies only to the local cluster. */
export function registryEndpoints(
  options: RegistryOptions,
  environment: Environment = process.env,
): Promise<RegistryEndpoint[]> {
  // With both options, the command line alone selects the registry and its credentials.
  const isSelected = options.registry && options.commandConfig !== undefined
  const { brokers, profile, given } = propertySourcesOf(
    options,
    isSelected ? { ...environment, KAVKA_BROKERS: undefined } : environment,
  )
  const own = mergedProperties(...given)
  const variable = options.profile === undefined ? environment['KAVKA_SCHEMA_REGISTRY_URL'] : undefined
  let inherited = profile?.properties ?? {}
  const selected = options.registry || variable || mergedProperties(inherited, ...given)[URL_KEY]
  if (selected === undefined && brokers !== DEFAULT_BROKERS) {
    throw new UnknownRegistry(
      `kavka: the schema registry of ${brokers} is not known: pass --registry URL, or set ${URL_KEY} in the profile or the client properties`,
    )
  }
  const urls = String(selected ?? DEFAULT_REGISTRY)
  if (!options.registry && variable && isForAnotherRegistry(own, urls, brokers))
    throw new UsageError(
      'kavka: KAVKA_SCHEMA_REGISTRY_URL does not name the registry of the given client properties: select the registry with --registry',
    )
  if (profile !== null && options.profile === undefined && !isRegistryOf(urls, inherited, brokers)) {
    if (hasCredentials(inherited) && !hasCredentials(own) && !urls.includes('@'))
      warnOnce(
        `The credentials of profile ${profile.name} are not sent to ${urls}, which is not its schema registry. To send them, add --profile ${profile.name} and --registry.`,
      )
    inherited = withoutCredentials(inherited)
  }
  return endpointsOf(urls, mergedProperties(inherited, ...given))
}

/** Whether `urls` would receive credentials that name their own registry or cluster. */
function isForAnotherRegistry(own: ClientProperties, urls: string, brokers: string): boolean {
  const isInherited = 'bootstrap.servers' in own && !hasCredentials(own, 'registry') && urls.includes('https:')
  return hasCredentials(own) && (URL_KEY in own || isInherited) && !isRegistryOf(urls, own, brokers)
}

/** A cluster's registry is at its `schema.registry.url`, or else on the hosts of its brokers. */
function isRegistryOf(urls: string, properties: ClientProperties, brokers: string): boolean {
  const parsed = (text: string): URL[] => text.split(',').map((one) => parseUrl(one.trim()))
  const configured = properties[URL_KEY]
  if (configured === undefined) {
    const hosts = brokers.split(',').map((text) => comparableHost(parseBrokerAddress(text)?.host ?? text))
    return parsed(urls).every(({ hostname }) => hosts.includes(comparableHost(hostname)))
  }
  const originOf = ({ protocol, hostname, port }: URL): string => [protocol, comparableHost(hostname), port].join()
  return new Set(parsed(urls).map(originOf)).isSubsetOf(new Set(parsed(String(configured)).map(originOf)))
}

/** `urls` are separated by commas. `schema.registry.X` takes precedence over `X`. */
export async function endpointsOf(urls: string, given: ClientProperties): Promise<RegistryEndpoint[]> {
  try {
    const properties = checkedCredentials(registryPropertiesOf(given), true)
    const config = loadClientConfig(properties)
    return await Promise.all(
      urls.split(',').map(async (text) => {
        const url = parseUrl(text.trim())
        const authorization = authorizationOf(url, properties, config)
        url.username = url.password = ''
        return { url, authorization, tls: url.protocol === 'https:' ? await tlsOf(config) : {} }
      }),
    )
  } catch (error) {
    throw asUsageError(error)
  }
}

/** The registry's certificate replaces only the brokers' certificate. A password or a token stays. */
function registryPropertiesOf(given: ClientProperties): ClientProperties {
  type Entry = [string, ClientProperties[string]]
  const isCertificate = ([key, value]: Entry): boolean => key.startsWith('ssl.') && hasCredentials({ [key]: value })
  const withoutCertificate = (entries: Entry[]) => Object.fromEntries(entries.filter((entry) => !isCertificate(entry)))
  const entries = Object.entries(given)
  const own = entries.flatMap(([key, value]): Entry[] =>
    key.startsWith(PREFIX) ? [[key.slice(PREFIX.length), value]] : [],
  )
  const certificate = own.filter(isCertificate)
  const shared = certificate.length === 0 ? given : withoutCertificate(entries)
  return {
    ...mergedProperties({ 'bootstrap.servers': DEFAULT_BROKERS }, shared, withoutCertificate(own)),
    ...Object.fromEntries(certificate),
  }
}

function parseUrl(text: string): URL {
  const url = URL.parse(text)
  if (url?.protocol === 'http:' || url?.protocol === 'https:') return url
  const shown = text.slice(text.lastIndexOf('@') + 1)
  throw new UsageError(`kavka: invalid schema registry URL '${shown}': expected http://host:port or https://host:port`)
}

function authorizationOf(
  url: URL,
  properties: ClientProperties,
  config: ClientConfig,
): RegistryEndpoint['authorization'] {
  const basic = (userInfo: string) => () => Promise.resolve(`Basic ${Buffer.from(userInfo).toString('base64')}`)
  const [userInfo, token] = [properties['basic.auth.user.info'], properties['bearer.auth.token']]
  const unsupported = Object.keys(properties).find((name) => UNSUPPORTED_KEY.test(name))
  if (unsupported !== undefined)
    throw new UsageError(`kavka: ${unsupported} is not supported: use bearer.auth.token, or SASL with OAUTHBEARER`)
  if (userInfo !== undefined && token !== undefined)
    throw new UsageError('kavka: basic.auth.user.info and bearer.auth.token are both set: remove one of them')
  if (url.username !== '') return basic(`${unescape(url.username)}:${unescape(url.password)}`)
  if (userInfo !== undefined) return basic(String(userInfo))
  if (token !== undefined) return () => Promise.resolve(`Bearer ${token}`)
  // SCRAM never sends the password, so it must not cross a network in plaintext unless the user asks for that.
  const isPrivate = url.protocol === 'https:' || isLoopbackHost(url.hostname.replace(/^\[|\]$/g, ''))
  const inherits = isPrivate || properties['basic.auth.credentials.source'] === 'SASL_INHERIT'
  if (!inherits || !config.securityProtocol.startsWith('SASL') || !hasCredentials(properties, 'brokers')) return null
  if (config.saslMechanism.toUpperCase() === 'OAUTHBEARER') {
    const nextToken = tokenSourceOf(config)
    return async () => `Bearer ${await nextToken()}`
  }
  const options = loginOptionsOf(config.saslJaasConfig)
  return options.has('username') ? basic(`${options.get('username')}:${options.get('password') ?? ''}`) : null
}

async function tlsOf(config: ClientConfig): Promise<RequestOptions> {
  const material = await loadTlsMaterial(config, { readFile: readFileSync, nameOf: (key) => key })
  const options = material.ok ? contextOptionsOf(material.value, config) : material
  if (!options.ok) throw new UsageError(`kavka: ${options.error}`)
  return { ...options.value, checkServerIdentity: hostNameCheckOf(config) }
}
