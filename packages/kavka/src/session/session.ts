import { KafkaClient } from '@kavka/client'
import type { ClientDeps, ClientProperties } from '@kavka/client'
import { visibleText } from '@kavka/kernel'
import { jsonText, note, print } from '../output/print.ts'
import { objectTable } from '../output/table.ts'
import type { Cell } from '../output/table.ts'
import { UsageError } from '../usage-error.ts'
import type { ClientOptions } from './client-options.ts'
import { clientPropertiesOf } from './client-properties.ts'
import { withRemedy } from './denials.ts'
import { asUsageError, orUsageError } from './failures.ts'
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
  await printResult(options, await withClient(options, work))
}

export async function printResult(options: { readonly json?: boolean }, { json, text }: CommandResult): Promise<void> {
  await print(options.json === true ? jsonText(json) : visibleText(text))
}

/** A result whose JSON is the rows. Their properties are in column order. */
export function tableResult(heads: readonly string[], rows: readonly Readonly<Record<string, Cell>>[]): CommandResult {
  return { json: rows, text: objectTable(heads, rows) }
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
      note(failure.message)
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
  return orUsageError(() => new KafkaClient(properties, deps))
}
