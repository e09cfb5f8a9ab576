/**
 * A setting that restricts access must either be enforced or make startup fail. This file finds restricting settings
 * that would have no effect.
 */
import type { BrokerConfig } from './broker-keys.ts'
import type { ConfigError } from './config-error.ts'
import { LISTENER_PREFIX, listenerKeyName, listenerKeyOf, protocolsOf } from './listener-keys.ts'

const POLICY_KEYS = ['create.topic.policy.class.name', 'alter.config.policy.class.name']
const STANDARD_TRUST_MANAGER = /^(PKIX|SunPKIX|SunX509|IbmPKIX|IbmX509|X\.?509|)$/i
/** If one of these keys is ignored, a listener accepts more clients than intended. */
const RESTRICTING: ReadonlySet<string> = new Set([
  'ssl.client.auth',
  'ssl.cipher.suites',
  'ssl.enabled.protocols',
  'ssl.truststore.location',
  'ssl.truststore.certificates',
  'sasl.enabled.mechanisms',
  'sasl.oauthbearer.expected.audience',
  'sasl.oauthbearer.expected.issuer',
  'sasl.oauthbearer.allow.unverified.audience',
  'sasl.oauthbearer.allow.unverified.issuer',
  'connections.max.reauth.ms',
])

export function unenforcedRestrictions(
  properties: ReadonlyMap<string, string>,
  config: BrokerConfig,
): readonly ConfigError[] {
  return [...properties].flatMap(([key, value]) => {
    const problem = problemOf(key, value.trim(), config) ?? misspeltPrefixProblem(key, properties, config)
    return problem === null ? [] : [{ key, value: listenerKeyOf(key)?.type === 'PASSWORD' ? '…' : value, problem }]
  })
}

/** Kafka logs the same warning (KIP-684). */
export function clientAuthWarnings(properties: ReadonlyMap<string, string>, config: BrokerConfig): readonly string[] {
  if (config.sslClientAuth === 'none') return []
  return [...protocolsOf(config)]
    .filter(
      ([name, protocol]) =>
        protocol === 'SASL_SSL' &&
        hasListener(config, name) &&
        !properties.has(listenerKeyName(name, 'ssl.client.auth')),
    )
    .map(
      ([name]) =>
        `ssl.client.auth=${config.sslClientAuth} applies only to SSL listeners: to ask for client certificates on the SASL_SSL listener ${name}, set ${listenerKeyName(name, 'ssl.client.auth')}`,
    )
}

function problemOf(key: string, value: string, config: BrokerConfig): string | null {
  if (POLICY_KEYS.includes(key) && value !== '') {
    return 'Kavka does not load Java classes, so this policy would not be enforced. Remove the setting, and restrict these operations with ACLs'
  }
  const hasTls = [...protocolsOf(config)].some(
    ([name, protocol]) => protocol.endsWith('SSL') && hasListener(config, name),
  )
  if (hasTls && /(^|\.)ssl\.trustmanager\.algorithm$/.test(key) && !STANDARD_TRUST_MANAGER.test(value)) {
    return 'Kavka validates certificates with PKIX only, so the checks of this trust manager would not be enforced. Remove the setting'
  }
  return null
}

/**
 * Detects a key prefix that differs from a listener's prefix only in case or separators. A variable such as
 * `KAFKA_LISTENER_NAME_SASL_SSL_…` produces such a prefix.
 */
function misspeltPrefixProblem(
  key: string,
  properties: ReadonlyMap<string, string>,
  config: BrokerConfig,
): string | null {
  const name = listenerKeyOf(key)?.name
  if (name === undefined || !RESTRICTING.has(name)) return null
  const listeners = [...protocolsOf(config).keys()].filter((listener) => hasListener(config, listener))
  const mechanisms = /^ssl\.|mechanisms$/.test(name)
    ? []
    : ['plain.', 'scram-sha-256.', 'scram-sha-512.', 'oauthbearer.']
  const valid = listeners.flatMap((listener) =>
    ['', ...mechanisms].map((mechanism) => listenerKeyName(listener, mechanism + name)),
  )
  if (valid.includes(key)) return null
  const meant = valid.find((one) => lettersOf(one) === lettersOf(key))
  if (meant === undefined || properties.has(meant)) return null
  return `would be ignored because its prefix is misspelt: write ${meant} (in an environment variable, __ stands for _ and ___ for -)`
}

function lettersOf(key: string): string {
  return key.slice(LISTENER_PREFIX.length).toLowerCase().replaceAll(/[._-]/g, '')
}

function hasListener({ listeners }: BrokerConfig, name: string): boolean {
  return listeners.some((listener) => listener.toUpperCase().startsWith(`${name}://`))
}
