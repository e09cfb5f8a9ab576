/** Formats the API versions of a node as Kafka's tools do. */
import type { BrokerView, KafkaClient } from '@kavka/client'
import { apis, standardApis } from '@kavka/protocol'
import type { ApiVersionsResponse } from '@kavka/protocol'
import { fetchApiVersions } from './fetch-api-versions.ts'
import { messageOf } from '../errors/java-exception.ts'
import type { Terminal } from '../tool.ts'

type Offered = ApiVersionsResponse['apiKeys'][number]

/** Returns one node's section. `versions` comes from `describeApiVersions`. */
export function apiVersionsSection({ nodeId, host, port, rack }: BrokerView, versions: string): string {
  return `${host}:${port} (id: ${nodeId} rack: ${rack} isFenced: false) -> ${versions}\n`
}

/** Describes the given broker with one attempt, or the bootstrap server if `nodeId` is omitted. */
export async function describeApiVersions(client: KafkaClient, nodeId?: number): Promise<string> {
  try {
    const { apiKeys } = await fetchApiVersions(client, nodeId, nodeId === undefined ? {} : { retriesMax: 0 })
    return `(\n\t${linesOf(apiKeys).join(',\n\t')}\n)`
  } catch (error) {
    return `ERROR: ${messageOf(error)}`
  }
}

/** Returns one line per API, including client APIs that the broker does not support. */
function linesOf(offered: readonly Offered[]): string[] {
  const missing = standardApis.filter(
    ({ key, listeners }) => listeners.includes('broker') && !offered.some(({ apiKey }) => apiKey === key),
  )
  return [
    ...offered.map((one) => ({ key: one.apiKey, line: describeApi(one) })),
    ...missing.map(({ key, name }) => ({ key, line: `${name}(${key}): UNSUPPORTED` })),
  ]
    .toSorted((a, b) => a.key - b.key)
    .map(({ line }) => line)
}

function describeApi({ apiKey, minVersion, maxVersion }: Offered): string {
  const range = minVersion === maxVersion ? String(minVersion) : `${minVersion} to ${maxVersion}`
  const known = apis.get(apiKey)
  if (known === undefined) return `UNKNOWN(${apiKey}): ${range}`
  const [oldest, newest] = known.versions
  if (newest < minVersion) return `${known.name}(${apiKey}): ${range} [unusable: node too new]`
  if (maxVersion < oldest) return `${known.name}(${apiKey}): ${range} [unusable: node too old]`
  return `${known.name}(${apiKey}): ${range} [usable: ${Math.min(newest, maxVersion)}]`
}

export async function printBrokerApiVersions(client: KafkaClient, terminal: Terminal): Promise<void> {
  const { brokers } = await client.refresh([])
  const sections = brokers
    .toSorted((a, b) => a.nodeId - b.nodeId)
    .map(async (broker) => apiVersionsSection(broker, await describeApiVersions(client, broker.nodeId)))
  for (const section of sections) terminal.out(await section)
}
