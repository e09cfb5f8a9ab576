import { existsSync } from 'node:fs'
import { ClientConfigError, ClientError, KafkaClient } from '@kavka/client'
import type { ClientProperties } from '@kavka/client'
import { exceptionText, messageOf } from '../errors/java-exception.ts'
import { warningsTo } from '../log-line.ts'
import type { OptionSpec } from '../options/option-table.ts'
import type { ParsedOptions } from '../options/parse-options.ts'
import { propertiesIn } from '../options/properties.ts'
import { fail } from '../tool.ts'
import type { Terminal } from '../tool.ts'
import { checkedProperties } from './checked-properties.ts'

export interface Connection {
  readonly bootstrapServers: string | undefined
  /** The path of the `--command-config` file. */
  readonly commandConfig?: string | undefined
}

export type ConnectionOptions = Record<'bootstrap-server' | 'command-config', OptionSpec<string>>

/** `controllers` is the value of `--bootstrap-controller`, for a tool that has it. */
export function connectionOf(options: ParsedOptions<ConnectionOptions>, controllers?: string): Connection {
  const bootstrapServers = options.value('bootstrap-server') ?? controllers
  return { bootstrapServers, commandConfig: options.value('command-config') }
}

/** Builds a tool's client properties. The command line overrides the `--command-config` file. */
export function clientProperties({ bootstrapServers, commandConfig }: Connection): ClientProperties {
  const own = bootstrapServers === undefined ? {} : { 'bootstrap.servers': bootstrapServers }
  return { ...propertiesIn(commandConfig), ...own }
}

/**
 * Runs `use` with a client and closes the client afterwards. Errors that cause a retry are logged immediately, instead
 * of only when the request times out.
 */
export async function useClient<Result>(
  properties: ClientProperties,
  terminal: Terminal,
  use: (client: KafkaClient) => Promise<Result>,
): Promise<Result> {
  const client = new KafkaClient(checkedProperties(properties, terminal), warningsTo(terminal))
  try {
    return await use(client)
  } finally {
    client.close()
  }
}

/** Like `useClient`, but if `work` does not handle a client error, the tool prints the error message and exits. */
export async function withClient<Result>(
  connection: Connection,
  terminal: Terminal,
  work: (client: KafkaClient) => Promise<Result>,
): Promise<Result> {
  const { commandConfig } = connection
  if (commandConfig !== undefined && !existsSync(commandConfig)) fail(commandConfig)
  try {
    return await useClient(clientProperties(connection), terminal, work)
  } catch (error) {
    if (error instanceof ClientConfigError) fail(`Failed to create new KafkaAdminClient: ${messageOf(error)}`)
    if (error instanceof ClientError) fail(exceptionText(error))
    throw error
  }
}
