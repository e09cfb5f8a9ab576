/** Translates the connection settings of librdkafka (kcat, and the Python, Go and C# clients) to Java's names. */
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { readPemText } from '@kavka/kernel'
import { formatLoginModule } from '@kavka/security'
import type { ClientProperties } from './load-config.ts'
import { ClientConfigError } from '../errors.ts'
import { loginOptionsOf } from './login-options.ts'

type Properties = Readonly<Record<string, string>>

const RENAMED: Properties = {
  'metadata.broker.list': 'bootstrap.servers',
  'sasl.mechanisms': 'sasl.mechanism',
  'sasl.oauthbearer.client.id': 'sasl.oauthbearer.client.credentials.client.id',
  'sasl.oauthbearer.client.secret': 'sasl.oauthbearer.client.credentials.client.secret',
}
/** librdkafka takes each of these either inline as `NAME.pem`, or from `NAME.location`. */
const PEM_SETTINGS: Properties = {
  'ssl.ca': 'ssl.truststore.certificates',
  'ssl.certificate': 'ssl.keystore.certificate.chain',
  'ssl.key': 'ssl.keystore.key',
}
const OWN_KEYS = new Set([
  ...Object.keys(RENAMED),
  ...Object.keys(PEM_SETTINGS).flatMap((name) => [`${name}.pem`, `${name}.location`]),
  'ssl.crl.location',
  'sasl.username',
  'sasl.password',
  'sasl.oauthbearer.method',
  'sasl.oauthbearer.extensions',
  'https.ca.location',
  'https.ca.pem',
  'enable.ssl.certificate.verification',
])
const SECRET_LINE = /^[ \t]*([a-z.]+\.(?:password|secret))[ \t]*=(.*\\.*)$/gm
const NAME_CHECK = 'ssl.endpoint.identification.algorithm'
const MODULE_PACKAGE = 'org.apache.kafka.common.security'
const MODULES: Properties = { PLAIN: 'plain.PlainLoginModule', OAUTHBEARER: 'oauthbearer.OAuthBearerLoginModule' }

/** Translates the settings that differ only in name. A Java setting wins if both forms are present. */
export function renamedProperties(properties: ClientProperties): ClientProperties {
  const entries = Object.entries(properties)
  const isRenamed = (name: string): boolean => Object.hasOwn(RENAMED, name)
  return Object.fromEntries([
    ...entries.flatMap(([name, value]) => (isRenamed(name) && value !== '' ? [[RENAMED[name]!, value] as const] : [])),
    ...entries.filter(([name]) => !isRenamed(name)),
    ...(properties[NAME_CHECK] === 'none' ? [[NAME_CHECK, ''] as const] : []),
  ])
}

/** Translates the other settings of `renamedProperties`' result, and reads the PEM files. Throws ClientConfigError. */
export function withJavaNames(properties: ClientProperties, hasRegistry: boolean): ClientProperties {
  const entries = Object.entries(properties)
  const texts = Object.fromEntries(entries.map(([name, value]) => [name, String(value).trim()]))
  const protocol = texts['security.protocol']?.toUpperCase() ?? ''
  const jaas = protocol.startsWith('SASL') ? jaasOf(texts) : null
  return {
    ...(protocol.endsWith('SSL') || hasRegistry ? tlsSettings(texts) : {}),
    ...Object.fromEntries(entries.filter(([name]) => !OWN_KEYS.has(name))),
    ...(jaas !== null && { 'sasl.jaas.config': jaas }),
  }
}

/** A backslash is an escape in Java's syntax, and an ordinary character in librdkafka's. */
export function secretsWithBackslashes(text: string, parsed: ReadonlyMap<string, string>): [string, string][] {
  if (parsed.has('sasl.jaas.config') || !parsed.keys().some((name) => OWN_KEYS.has(name))) return []
  return Array.from(text.matchAll(SECRET_LINE), ([, name, value]) => [name!, value!.trim()])
}

/** Returns null if no setting of librdkafka belongs in the login module. */
function jaasOf(texts: Properties): string | null {
  const mechanism = texts['sasl.mechanism']?.toUpperCase() ?? ''
  const options = mechanism === 'OAUTHBEARER' ? oauthOptions(texts) : passwordOptions(texts, mechanism)
  if (options.length === 0) return null
  return formatLoginModule({
    name: `${MODULE_PACKAGE}.${MODULES[mechanism] ?? 'scram.ScramLoginModule'}`,
    options: new Map([...options, ...loginOptionsOf(texts['sasl.jaas.config'])]),
  })
}

function passwordOptions(texts: Properties, mechanism: string): [string, string][] {
  if (!('sasl.username' in texts || 'sasl.password' in texts)) return []
  return ['username', 'password'].map((option) => {
    const value = texts[`sasl.${option}`]
    if (value) return [option, value]
    throw new ClientConfigError(
      `${mechanism} needs sasl.${option}: set the user name and the password together, in one file or on the command line`,
    )
  })
}

function oauthOptions(texts: Properties): [string, string][] {
  const pairs = texts['sasl.oauthbearer.extensions']?.split(',').filter((pair) => pair.trim() !== '') ?? []
  const options = pairs.map((pair): [string, string] => {
    const [name, ...value] = pair.trim().split('=')
    return [`extension_${name}`, value.join('=')]
  })
  const trusted = texts['https.ca.pem'] || pemAt(texts, 'https.ca.location')
  return trusted === '' ? options : [...options, ['ssl.truststore.certificates', trusted]]
}

function tlsSettings(file: Properties): Properties {
  if (file['enable.ssl.certificate.verification']?.toLowerCase() === 'false')
    throw new ClientConfigError(
      "Kavka always verifies the broker's certificate. Replace enable.ssl.certificate.verification=false with ssl.ca.location",
    )
  const settings: Record<string, string> = {}
  for (const [name, javaName] of Object.entries(PEM_SETTINGS)) {
    const pem = file[`${name}.pem`] || pemAt(file, `${name}.location`)
    if (pem !== '') settings[javaName] = pem
  }
  const revocations = pemAt(file, 'ssl.crl.location')
  if (revocations === '') return settings
  const trusted = settings['ssl.truststore.certificates']
  if (trusted === undefined) throw new ClientConfigError('ssl.crl.location needs ssl.ca.location')
  return { ...settings, 'ssl.truststore.certificates': `${trusted}\n${revocations}` }
}

/** `probe` selects the system's CAs, as an absent trust store does. The CAs can also be in a directory. */
function pemAt(file: Properties, name: string): string {
  const path = file[name]
  if (!path || path === 'probe') return ''
  try {
    const paths = statSync(path).isDirectory() ? readdirSync(path).map((entry) => join(path, entry)) : [path]
    const texts = paths.filter((one) => statSync(one, { throwIfNoEntry: false })?.isFile()).map(readPemText)
    const pem = [...new Set(texts)].filter((text) => text.includes('-----BEGIN ')).join('\n')
    if (pem === '') throw new Error('it has no content in PEM format')
    return pem
  } catch (error) {
    throw new ClientConfigError(`${name}=${path} cannot be read: ${(error as Error).message}`)
  }
}
