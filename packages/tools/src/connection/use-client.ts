import { KafkaClient, readPropertiesFile } from '@kavka/client'
import type { ClientProperties } from '@kavka/client'
import { warningsTo } from '../log-line.ts'
import type { Terminal } from '../tool.ts'
import { checkedProperties } from './checked-properties.ts'

/** Builds a tool's client properties. Command-line values override the `--command-config` file. */
export function clientProperties(file: string | undefined, own: ClientProperties): ClientProperties {
  return { ...(file === undefined ? {} : readPropertiesFile(file)), ...own }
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
