import { printBrokerApiVersions } from '../../admin/describe-api-versions.ts'
import { withClient } from '../../connection/with-client.ts'
import { readOptions, requireOptions } from '../../options/option-checks.ts'
import type { Terminal } from '../../tool.ts'
import { brokerApiVersionsOptions } from './options.ts'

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
  await withClient(connection, terminal, (client) => printBrokerApiVersions(client, terminal))
  return 0
}
