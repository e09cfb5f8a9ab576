/** Merges client properties from several sources, such as a profile, a file and the command line. */
import type { ClientProperties } from '../config/load-config.ts'
import { hasCredentials, TOKEN_URL, withoutCredentials } from './credential-keys.ts'
import { renamedProperties } from '../config/librdkafka-properties.ts'

/** Each of these names the whole trust store. */
const TRUST_STORE = /^ssl\.(truststore\.(location|certificates)|ca\.(location|pem))$/

/**
 * A later source wins. Credentials come whole from one source: those for the brokers replace all earlier ones, and
 * those for a schema registry replace the earlier ones for the registry.
 */
export function mergedProperties(...sources: readonly ClientProperties[]): ClientProperties {
  let merged: ClientProperties = {}
  for (const source of sources.map(renamedProperties)) {
    // Another token endpoint must not receive an earlier source's client secret.
    const changesEndpoint = TOKEN_URL in source && TOKEN_URL in merged && source[TOKEN_URL] !== merged[TOKEN_URL]
    if (hasCredentials(source, 'brokers') || changesEndpoint) merged = withoutCredentials(merged)
    else if (hasCredentials(source, 'registry')) merged = withoutCredentials(merged, 'registry')
    if (Object.keys(source).some((name) => TRUST_STORE.test(name)))
      merged = Object.fromEntries(Object.entries(merged).filter(([name]) => !TRUST_STORE.test(name)))
    merged = { ...merged, ...source }
  }
  return merged
}
