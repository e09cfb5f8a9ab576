/** Builds the client properties with which the brokers connect to a link's source. */
import { readFileSync } from 'node:fs'
import { checkedCredentials, clientKeys, loadClientConfig, loginOptionsOf, readPropertiesFile } from '@kavka/client'
import { rowsOf } from '@kavka/kernel'
import { formatLoginModule, issuerSettingsOf, loadTlsMaterial } from '@kavka/security'
import type { TlsSettings } from '@kavka/security'
import { withDefaultPort } from '../../session/default-brokers.ts'
import { orUsageError } from '../../session/failures.ts'
import { UsageError } from '../../usage-error.ts'

export interface SourceOptions {
  readonly from?: string
  readonly sourceConfig?: string
}

export interface SourceProperties {
  readonly properties: Readonly<Record<string, string>>
  /** The names of the file's TLS and SASL settings that have no effect, and `client.id`, which the link sets. */
  readonly ignored: readonly string[]
}

const STORE_KEY = /^ssl\.(keystore|truststore|key)\./
const OAUTH_MODULE = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule'
const REPORTED_KEY = /^((ssl|sasl)\.[a-z.]+|client\.id)$/

/** Keeps only the connection settings, because an application's file can hold other secrets. */
export async function sourcePropertiesOf(
  { from, sourceConfig }: SourceOptions,
  currentServers = '',
): Promise<SourceProperties> {
  const file = sourceConfig === undefined ? {} : readSourceConfig(sourceConfig)
  const servers = (from ?? file['bootstrap.servers'] ?? currentServers).trim()
  if (servers === '')
    throw new UsageError(
      'kavka: the source cluster has no address: use --from HOST:PORT, or set bootstrap.servers in the file of --source-config',
    )
  const given = { ...file, 'bootstrap.servers': withDefaultPort(servers) }
  const config = loadClientConfig(given)
  const usesTls = config.securityProtocol.endsWith('SSL')
  const usesSasl = config.securityProtocol.startsWith('SASL')
  if (usesSasl && file['sasl.mechanism'] === undefined)
    throw new UsageError(
      'kavka: --source-config: sasl.mechanism is not set, and its default, GSSAPI (Kerberos), is not supported. Set it to SCRAM-SHA-512, SCRAM-SHA-256, PLAIN or OAUTHBEARER',
    )
  const known = new Set(rowsOf(clientKeys).map(([, { name }]) => name))
  known.delete('client.id')
  const isUsed = (name: string): boolean =>
    known.has(name) && (usesTls || !name.startsWith('ssl.')) && (usesSasl || !name.startsWith('sasl.'))
  const kept = Object.entries(given).filter(([name]) => isUsed(name) && !STORE_KEY.test(name))
  return {
    properties: {
      ...Object.fromEntries(kept),
      ...(file['security.protocol'] && { 'security.protocol': config.securityProtocol }),
      ...(usesTls ? await inlineStores(config) : {}),
      ...(usesSasl ? await inlineIssuerStores(config.saslJaasConfig) : {}),
    },
    ignored: Object.keys(file).filter((name) => REPORTED_KEY.test(name) && !isUsed(name)),
  }
}

/** Java's clients ignore the blanks around every value, including a password. */
function readSourceConfig(path: string): Readonly<Record<string, string>> {
  const file = readPropertiesFile(path)
  const entries = Object.entries(orUsageError(() => checkedCredentials(file), '--source-config'))
  return Object.fromEntries(entries.map(([name, value]) => [name, String(value).trim()]))
}

/** The login module's options can name stores for the token endpoint. */
async function inlineIssuerStores(jaas: string | null): Promise<Record<string, string>> {
  const options = loginOptionsOf(jaas)
  if (!options.keys().some((name) => STORE_KEY.test(name))) return {}
  const settings = issuerSettingsOf(options)
  if (!settings.ok) throw new UsageError(`kavka: --source-config: sasl.jaas.config: ${settings.error}`)
  const kept = [...options].filter(([name]) => !STORE_KEY.test(name))
  const inlined = new Map([...kept, ...Object.entries(await inlineStores(settings.value))])
  return { 'sasl.jaas.config': formatLoginModule({ name: OAUTH_MODULE, options: inlined }) }
}

/** Brokers read no files for a link, so the stores are sent as PEM. */
async function inlineStores(config: TlsSettings): Promise<Record<string, string>> {
  const material = await loadTlsMaterial(config, { readFile: (path) => readFileSync(path), nameOf: (key) => key })
  if (!material.ok) throw new UsageError(`kavka: --source-config: ${material.error}`)
  const { identity, trusted, revocations } = material.value
  return {
    ...(trusted && { 'ssl.truststore.certificates': [...trusted, ...revocations].join('\n') }),
    ...(identity && { 'ssl.keystore.key': identity.key, 'ssl.keystore.certificate.chain': identity.chain.join('\n') }),
  }
}
