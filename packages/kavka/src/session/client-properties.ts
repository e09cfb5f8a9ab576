import { checkedCredentials, mergedProperties, misspellingWarnings } from '@kavka/client'
import type { ClientProperties } from '@kavka/client'
import { orUsageError } from './failures.ts'
import { propertySourcesOf } from './property-sources.ts'
import type { Environment } from './property-sources.ts'
import type { RegistryOptions } from './registry-options.ts'
import { warnOnce } from './warn-once.ts'

/** Builds the client properties. Precedence: `--property`, `--command-config`, profile, defaults. */
export function clientPropertiesOf(options: RegistryOptions, environment: Environment = process.env): ClientProperties {
  const { brokers, profile, given } = propertySourcesOf(options, environment)
  const merged = mergedProperties({ 'client.id': 'kavka-cli' }, profile?.properties ?? {}, ...given)
  const registry = options.registry || environment['KAVKA_SCHEMA_REGISTRY_URL'] || merged['schema.registry.url']
  const withBrokers = { ...merged, 'bootstrap.servers': brokers }
  const properties = orUsageError(() => checkedCredentials(withBrokers, registry !== undefined))
  for (const warning of misspellingWarnings(properties)) warnOnce(warning)
  return properties
}
