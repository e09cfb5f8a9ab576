import { KafkaClient } from '@kavka/client'
import type { ClientDeps, ClientProperties } from '@kavka/client'
import { visibleText } from '@kavka/kernel'
import { print } from '../output/print.ts'
import { UsageError } from '../usage-error.ts'
import type { ClientOptions } from './client-options.ts'
import { clientPropertiesOf } from './client-properties.ts'
import { withRemedy } from './denials.ts'
import { asUsageError } from './failures.ts'
import type { Environment } from './property-sources.ts'
import { reach } from './reach.ts'
import { RETRY_NOTICES } from './retry-notices.ts'

const WATCH_INTERVAL_MS = 2_000
const CLEAR_SCREEN = '\u001B[H\u001B[2J'

/** The result of a command, as JSON and as text. */
export interface CommandResult {
  readonly json: unknown
  readonly text: string
}

/** Runs `work` against the cluster that the options select and prints its result. */
export async function runAndPrint(
  options: ClientOptions,
  work: (client: KafkaClient) => Promise<CommandResult>,
): Promise<void> {
  const { embedding } = options
  if (embedding !== undefined) return embedding.done((await work(embedding.client)).json)
  if (options.watch === true) return withClient(options, (client) => watch(client, options, work))
  const { json, text } = await withClient(options, work)
  await print(options.json === true ? `${JSON.stringify(json, null, 2)}\n` : visibleText(text))
}

/** Repeats `work` until the output is closed. After the first result, errors are only printed. */
async function watch(
  client: KafkaClient,
  { json: isJson, interval = WATCH_INTERVAL_MS }: ClientOptions,
  work: (client: KafkaClient) => Promise<CommandResult>,
): Promise<void> {
  const frameOf = ({ json, text }: CommandResult): string => {
    if (isJson === true) return `${JSON.stringify(json)}\n`
    const time = new Date(client.scheduler.wallMs()).toISOString()
    return `${process.stdout.isTTY ? CLEAR_SCREEN : ''}${time}\n${visibleText(text)}\n`
  }
  let result: CommandResult | null = await work(client)
  while (result === null || (await print(frameOf(result)))) {
    await client.pause(interval)
    result = await work(client).catch((error: unknown) => {
      const failure = withRemedy(asUsageError(error), client.config)
      if (!(failure instanceof UsageError)) throw error
      process.stderr.write(`${visibleText(failure.message)}\n`)
      return null
    })
  }
}

export async function withClient<Result>(
  options: ClientOptions,
  work: (client: KafkaClient) => Promise<Result>,
  environment?: Environment,
): Promise<Result> {
  const properties = clientPropertiesOf(options, environment)
  const client = clientOf(properties)
  try {
    await reach(client, properties)
    return await work(client)
  } catch (error) {
    throw withRemedy(asUsageError(error), client.config)
  } finally {
    client.close()
  }
}

export function clientOf(properties: ClientProperties, deps: ClientDeps = RETRY_NOTICES): KafkaClient {
  try {
    return new KafkaClient(properties, deps)
  } catch (error) {
    throw asUsageError(error)
  }
}
