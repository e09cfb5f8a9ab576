import type { KafkaClient } from '@kavka/client'
import { apis, standardApis } from '@kavka/protocol'
import type { ApiVersionsResponse } from '@kavka/protocol'
import { fetchApiVersions } from '../../admin/fetch-api-versions.ts'
import { messageOf } from '../../errors/java-exception.ts'
import { withClient } from '../../connection/with-client.ts'
import { readOptions, requireOptions } from '../../options/option-checks.ts'
import type { Terminal } from '../../tool.ts'
import { brokerApiVersionsOptions } from './options.ts'

type Offered = ApiVersionsResponse['apiKeys'][number]

/** `kafka-broker-api-versions`: prints the API versions of each broker. Often used as a health check. */
export async function brokerApiVersions(args: readonly string[], terminal: Terminal): Promise<number> {
  const options = readOptions(
    brokerApiVersionsOptions,
    args,
    'This tool helps to retrieve broker version information.',
    'alone',
  )
  requireOptions(options, 'bootstrap-server')
  const connection = {
    bootstrapServers: options.value('bootstrap-server'),
    commandConfig: options.value('command-config'),
  }
  return withClient(connection, terminal, async (client) => {
    const { brokers } = await client.refresh([])
    for (const { nodeId, host, port, rack } of brokers.toSorted((a, b) => a.nodeId - b.nodeId)) {
      terminal.out(
        `${host}:${port} (id: ${nodeId} rack: ${rack} isFenced: false) -> ${await describeBroker(client, nodeId)}\n`,
      )
    }
    return 0
  })
}

async function describeBroker(client: KafkaClient, nodeId: number): Promise<string> {
  try {
    const { apiKeys } = await fetchApiVersions(client, nodeId)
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
