import { BrokerError, describeConfigs } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { requireRunning } from '@kavka/operations'
import type { ConfigResourceType } from '@kavka/protocol'
import { asUsageError } from '../../session/failures.ts'

export interface DescribedConfig {
  readonly name: string
  /** Null if the value is sensitive or not set. */
  readonly value: string | null
  readonly source: string
  readonly isDefault: boolean
}

const DEFAULT_SOURCE = 5
const SOURCES = new Map([
  [1, 'topic'],
  [2, 'broker'],
  [3, 'all brokers'],
  [4, 'file'],
  [DEFAULT_SOURCE, 'default'],
  [6, 'broker logger'],
  [7, 'client metrics'],
  [8, 'group'],
])

export async function describedConfigs(
  client: KafkaClient,
  type: ConfigResourceType,
  name: string,
): Promise<readonly DescribedConfig[]> {
  requireRunning(client, { type, name })
  const configs = await describeConfigs(client, { type, name }).catch((error: unknown) => {
    throw error instanceof BrokerError ? asUsageError(error, name) : error
  })
  return configs
    .map(({ name: key, value, configSource }) => ({
      name: key,
      value,
      source: SOURCES.get(configSource) ?? String(configSource),
      isDefault: configSource === DEFAULT_SOURCE,
    }))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
}
