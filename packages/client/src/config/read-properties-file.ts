import { describeConfigError, parseProperties, readTextFile, withProvidedValues } from '@kavka/kernel'
import { secretsWithBackslashes } from './librdkafka-properties.ts'
import { ClientConfigError } from '../errors.ts'
import type { ClientProperties } from './load-config.ts'

/** Reads a client properties file, as passed to `--command-config`. */
export function readPropertiesFile(path: string): ClientProperties {
  const provided = withProvidedValues(propertiesIn(path), process.env)
  if (!provided.ok) throw new ClientConfigError(`${path}: ${provided.error.map(describeConfigError).join('; ')}`)
  return Object.fromEntries(provided.value)
}

function propertiesIn(path: string): ReadonlyMap<string, string> {
  try {
    const text = readTextFile(path)
    const parsed = parseProperties(text)
    return new Map([...parsed, ...secretsWithBackslashes(text, parsed)])
  } catch (error) {
    throw new ClientConfigError(`${path} cannot be read: ${(error as Error).message}`, { cause: error })
  }
}
