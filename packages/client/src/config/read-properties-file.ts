import { existsSync } from 'node:fs'
import { basename, dirname, resolve } from 'node:path'
import {
  describeConfigError,
  parseProperties,
  readFailureOf,
  readPropertiesText,
  withProvidedValues,
} from '@kavka/kernel'
import { secretsWithBackslashes } from './librdkafka-properties.ts'
import { ClientConfigError } from '../errors.ts'
import type { ClientProperties } from './load-config.ts'

const TRUST_STORE = 'ssl.truststore.location'
const AUTHORITY_FILE = 'authority.pem'

/** Reads a client properties file, as passed to `--command-config`. */
export function readPropertiesFile(path: string): ClientProperties {
  const provided = withProvidedValues(propertiesIn(path), process.env)
  if (!provided.ok) throw new ClientConfigError(`${path}: ${provided.error.map(describeConfigError).join('; ')}`)
  return Object.fromEntries(withMovedAuthority(provided.value, path))
}

/**
 * `kavka secure` writes its CA certificate next to `admin.properties`, and names it by its path on the nodes. The two
 * files also work together in any other directory.
 */
function withMovedAuthority(properties: ReadonlyMap<string, string>, path: string): ReadonlyMap<string, string> {
  const location = properties.get(TRUST_STORE)
  if (location === undefined || basename(location) !== AUTHORITY_FILE || existsSync(location)) return properties
  const beside = resolve(dirname(path), AUTHORITY_FILE)
  return existsSync(beside) ? new Map([...properties, [TRUST_STORE, beside]]) : properties
}

function propertiesIn(path: string): ReadonlyMap<string, string> {
  try {
    const text = readPropertiesText(path)
    const parsed = parseProperties(text)
    return new Map([...parsed, ...secretsWithBackslashes(text, parsed)])
  } catch (error) {
    throw new ClientConfigError(`${path} cannot be read: ${readFailureOf(error)}`, { cause: error })
  }
}
