/** Translates the connection settings of librdkafka (kcat, and the Python, Go and C# clients) to Java's names. */
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { readTextFile } from '@kavka/kernel'
import { formatLoginModule } from '@kavka/security'
import { UsageError } from '../../usage-error.ts'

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
  'enable.ssl.certificate.verification',
])
const SECRET_LINE = /^[ \t]*([a-z.]+\.(?:password|secret))[ \t]*=(.*\\.*)$/gm
const MODULE_PACKAGE = 'org.apache.kafka.common.security'

/** `parsed` is the file in Java's syntax. A Java setting wins if the file has both forms. */
export function withJavaNames(path: string, parsed: Properties): Properties {
  if (parsed['ssl.endpoint.identification.algorithm'] === 'none')
    return withJavaNames(path, { ...parsed, 'ssl.endpoint.identification.algorithm': '' })
  if (!Object.keys(parsed).some((name) => OWN_KEYS.has(name))) return parsed
  const file = { ...parsed, ...secretsWithBackslashes(path) }
  const translated: Record<string, string> = {}
  for (const [name, javaName] of Object.entries(RENAMED)) if (file[name]) translated[javaName] = file[name]
  const protocol = file['security.protocol']?.toUpperCase() ?? ''
  const mechanism = file['sasl.mechanism'] ?? file['sasl.mechanisms'] ?? ''
  return {
    ...translated,
    ...(protocol.endsWith('SSL') && tlsSettings(file)),
    ...(protocol.startsWith('SASL') && loginSettings(file, mechanism)),
    ...Object.fromEntries(Object.entries(file).filter(([name]) => !OWN_KEYS.has(name))),
  }
}

/** A backslash is an escape in Java's syntax, and an ordinary character in librdkafka's. */
function secretsWithBackslashes(path: string): Properties {
  const lines = [...readTextFile(path).matchAll(SECRET_LINE)]
  return Object.fromEntries(lines.map(([, name, value]) => [name!, value!.trim()]))
}

function loginSettings(file: Properties, mechanism: string): Properties {
  if (file['sasl.jaas.config'] !== undefined || !/^(PLAIN|SCRAM-)/.test(mechanism)) return {}
  const options = new Map(
    ['username', 'password'].map((option) => {
      const value = file[`sasl.${option}`]
      if (!value) throw new UsageError(`kavka: --source-config: ${mechanism} needs sasl.${option}`)
      return [option, value]
    }),
  )
  const module = mechanism === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule'
  return { 'sasl.jaas.config': formatLoginModule({ name: `${MODULE_PACKAGE}.${module}`, options }) }
}

function tlsSettings(file: Properties): Properties {
  if (file['enable.ssl.certificate.verification']?.toLowerCase() === 'false')
    throw new UsageError(
      "kavka: --source-config: a link always verifies the source's certificate. Replace enable.ssl.certificate.verification=false with ssl.ca.location",
    )
  const settings: Record<string, string> = {}
  for (const [name, javaName] of Object.entries(PEM_SETTINGS)) {
    const pem = file[`${name}.pem`] || pemAt(file, `${name}.location`)
    if (pem !== '') settings[javaName] = pem
  }
  const revocations = pemAt(file, 'ssl.crl.location')
  if (revocations === '') return settings
  const trusted = settings['ssl.truststore.certificates']
  if (trusted === undefined) throw new UsageError('kavka: --source-config: ssl.crl.location needs ssl.ca.location')
  return { ...settings, 'ssl.truststore.certificates': `${trusted}\n${revocations}` }
}

/** `probe` selects the system's CAs, as an absent trust store does. The CAs can also be in a directory. */
function pemAt(file: Properties, name: string): string {
  const path = file[name]
  if (!path || path === 'probe') return ''
  try {
    const paths = statSync(path).isDirectory() ? readdirSync(path).map((entry) => join(path, entry)) : [path]
    const texts = paths.filter((one) => statSync(one, { throwIfNoEntry: false })?.isFile()).map(readTextFile)
    const pem = [...new Set(texts)].filter((text) => text.includes('-----BEGIN ')).join('\n')
    if (pem === '') throw new Error('it has no content in PEM format')
    return pem
  } catch (error) {
    throw new UsageError(`kavka: --source-config: ${name}=${path} cannot be read: ${(error as Error).message}`)
  }
}
