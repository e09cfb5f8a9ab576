/**
 * Builds the producer properties of `kafka-console-producer`. In increasing precedence: file, `--command-property`,
 * explicit options.
 */
import type { ClientProperties } from '@kavka/client'
import type { ParsedOptions } from '../../options/parse-options.ts'
import { keyValues, propertiesIn } from '../../options/properties.ts'
import type { consoleProducerOptions } from './options.ts'

export type ConsoleProducerOptions = ParsedOptions<typeof consoleProducerOptions>

/** Options that map to a property. An option's default applies only if the property is not set elsewhere. */
const PROPERTIES = {
  timeout: 'linger.ms',
  'request-required-acks': 'acks',
  'request-timeout-ms': 'request.timeout.ms',
  'message-send-max-retries': 'retries',
  'retry-backoff-ms': 'retry.backoff.ms',
  'max-memory-bytes': 'buffer.memory',
  'batch-size': 'batch.size',
  'max-partition-memory-bytes': 'batch.size',
  'metadata-expiry-ms': 'metadata.max.age.ms',
  'max-block-ms': 'max.block.ms',
} as const

export function producerProperties(options: ConsoleProducerOptions): ClientProperties {
  const file = options.value('command-config') ?? options.value('producer.config')
  const properties: Record<string, string | number | boolean> = {
    ...propertiesIn(file),
    ...keyValues([...options.values('command-property'), ...options.values('producer-property')]),
    'bootstrap.servers': options.value('bootstrap-server')!,
    'compression.type': options.has('compression-codec') ? options.value('compression-codec') || 'gzip' : 'none',
  }
  properties['client.id'] ??= 'console-producer'
  for (const [option, property] of Object.entries(PROPERTIES) as [keyof typeof PROPERTIES, string][]) {
    // The client has the same default, and applies it without limiting the size of a record.
    if (property === 'buffer.memory' && !options.has(option)) continue
    if (options.has(option) || properties[property] === undefined) properties[property] = options.value(option)
  }
  return properties
}
