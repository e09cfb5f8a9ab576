/** Converts a static JAAS file into `sasl.jaas.config` settings. `-Djava.security.auth.login.config` names the file. */
import { fileURLToPath } from 'node:url'
import { listenerKeyName, readFailureOf, readTextFile, withoutJavaComments } from '@kavka/kernel'
import { formatLoginModule, parseJaasFile } from '@kavka/security'
import type { LoginModule } from '@kavka/security'
import { UsageError } from '../../usage-error.ts'
import type { DeclaredListener } from './declared-listeners.ts'

export interface TranslatedProperties {
  readonly properties: ReadonlyMap<string, string>
  readonly warnings: readonly string[]
}

interface JaasContext {
  /** The file to read if no system property names one. */
  readonly defaultPath: string | null
  /** Whether Bitnami's variables define users. */
  readonly hasUserVariables: boolean
}

/** The start script of Bitnami's image generates this file from its variables. */
const GENERATED_BY_BITNAMI = /^(file:\/*)?\/opt\/bitnami\/kafka\/conf(ig)?\/kafka_jaas\.conf$/
const JAAS_CONFIG = 'sasl.jaas.config'
const SECTION = 'KafkaServer'

/**
 * As in Kafka, a setting takes precedence over the section `LISTENER.KafkaServer`, and that section takes precedence
 * over `KafkaServer`.
 */
export function withJaasFile(
  given: ReadonlyMap<string, string>,
  listeners: readonly DeclaredListener[],
  system: ReadonlyMap<string, string>,
  { defaultPath, hasUserVariables }: JaasContext,
): TranslatedProperties {
  // Java reads a second `=` as "use only this file".
  const location = system.get('java.security.auth.login.config')?.replace(/^=/, '') ?? defaultPath
  const secured = listeners.filter(({ usesSasl }) => usesSasl)
  if (location === null || secured.length === 0) return { properties: given, warnings: [] }
  let text: string
  try {
    text = readTextFile(location.startsWith('file:') ? fileURLToPath(location) : location, withoutJavaComments)
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT'
    if (isMissing && hasUserVariables && GENERATED_BY_BITNAMI.test(location)) return { properties: given, warnings: [] }
    const problem = `cannot read the JAAS file ${location} (java.security.auth.login.config): ${readFailureOf(error)}`
    // Kafka does not open the file when the settings define the users.
    if (given.keys().some((key) => key.endsWith(JAAS_CONFIG))) return { properties: given, warnings: [problem] }
    throw new UsageError(`kavka: ${problem}`)
  }
  const sections = parseJaasFile(text)
  if (!sections.ok) throw new UsageError(`kavka: invalid JAAS file ${location}: ${sections.error}`)
  const properties = new Map(given)
  const warnings: string[] = []
  const targets = [
    [SECTION, JAAS_CONFIG],
    ...secured.map(({ name }) => [`${name.toLowerCase()}.${SECTION}`, listenerKeyName(name, JAAS_CONFIG)] as const),
  ] as const
  for (const [section, key] of targets) {
    const modules = sections.value.get(section) ?? []
    if (modules.length === 0) continue
    if (given.has(key)) warnings.push(`Ignoring section ${section} of the JAAS file ${location}, because ${key} is set`)
    else properties.set(key, modules.map((module) => formatLoginModule(expanded(module, system, location))).join(' '))
  }
  if (!targets.some(([section]) => sections.value.has(section)))
    warnings.push(`The JAAS file ${location} has no ${SECTION} section`)
  return { properties, warnings }
}

/**
 * Java replaces `${name}` with a system property. Without this replacement, the placeholder itself would become the
 * password.
 */
function expanded({ name, options }: LoginModule, system: ReadonlyMap<string, string>, location: string): LoginModule {
  const expand = (option: string, text: string): string =>
    text.replaceAll(/\$\{([^}]+)\}/g, (_, property: string) => {
      const value = system.get(property)
      if (value !== undefined) return value
      throw new UsageError(
        `kavka: invalid JAAS file ${location}: option ${option} refers to a system property that KAFKA_OPTS does not set`,
      )
    })
  return { name, options: new Map(Array.from(options, ([option, text]) => [option, expand(option, text)])) }
}
