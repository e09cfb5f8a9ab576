import { randomBytes } from 'node:crypto'
import { alterConfigs, describeConfigs } from '@kavka/client'
import type { ConfigResource, KafkaClient } from '@kavka/client'
import { ConfigResourceType } from '@kavka/protocol'
import { configsInJavaOrder } from '../../admin/describe-configs.ts'
import { listConfigResources } from '../../admin/list-config-resources.ts'
import { connectionOf, withClient } from '../../connection/with-client.ts'
import { messageOf } from '../../errors/java-exception.ts'
import { forbidWith, readOptions } from '../../options/option-checks.ts'
import type { ParsedOptions } from '../../options/parse-options.ts'
import { Exit, fail } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { clientMetricsOptions } from './options.ts'

type Options = ParsedOptions<typeof clientMetricsOptions>

/** `kafka-client-metrics`: manages client telemetry subscriptions. */
export async function clientMetrics(args: readonly string[], terminal: Terminal): Promise<number> {
  const options = readOptions(
    clientMetricsOptions,
    args,
    'This tool helps to manipulate and describe client metrics configurations.',
  )
  checkOptions(options)
  return withClient(connectionOf(options), terminal, async (client) => {
    try {
      if (options.has('alter')) await alter(client, options, terminal)
      else if (options.has('describe')) await describe(client, options.value('name'), terminal)
      else if (options.has('delete')) await remove(client, options.value('name')!, terminal)
      else terminal.out(`${(await listConfigResources(client, ConfigResourceType.CLIENT_METRICS)).join('\n')}\n`)
      return 0
    } catch (error) {
      throw new Exit(1, `Error while executing client metrics command : ${messageOf(error)}\n`, 'out')
    }
  })
}

function checkOptions(options: Options): void {
  if (options.countOf('alter', 'delete', 'describe', 'list') !== 1) {
    options.refuse('Command must include exactly one action: --alter, --delete, --describe or --list.')
  }
  if (!options.has('bootstrap-server')) fail('--bootstrap-server must be specified.')
  forbidWith(options, 'delete', 'generate-name', 'interval', 'match', 'metrics')
  forbidWith(options, 'describe', 'generate-name', 'interval', 'match', 'metrics')
  forbidWith(options, 'list', 'name', 'generate-name', 'interval', 'match', 'metrics')
  if (options.has('alter')) {
    if (options.has('name') === options.has('generate-name'))
      fail('One of --name or --generate-name must be specified with --alter.')
    if (!/^([-+]?\d+)?$/.test(options.value('interval') ?? ''))
      fail('Invalid interval value. Enter an integer, or leave empty to reset.')
  }
  if (options.has('delete') && !options.has('name'))
    fail('A client metrics resource name must be specified with --delete.')
}

async function alter(client: KafkaClient, options: Options, terminal: Terminal): Promise<void> {
  const name = options.value('name') ?? randomBytes(16).toString('base64url')
  const given = new Map<string, string>([
    ...(options.has('interval') ? [['interval.ms', options.value('interval')!] as const] : []),
    ...(options.has('metrics') ? [['metrics', options.values('metrics').join(',')] as const] : []),
    ...(options.has('match') ? [['match', options.values('match').join(',')] as const] : []),
  ])
  await alterConfigs(
    client,
    resourceOf(name),
    Array.from(given, ([key, value]) => [key, value || null]),
  )
  terminal.out(`Altered client metrics config for ${name}.\n`)
}

async function remove(client: KafkaClient, name: string, terminal: Terminal): Promise<void> {
  const deletions = (await describeConfigs(client, resourceOf(name))).map((entry) => [entry.name, null] as const)
  await alterConfigs(client, resourceOf(name), deletions)
  terminal.out(`Deleted client metrics config for ${name}.\n`)
}

async function describe(client: KafkaClient, name: string | undefined, terminal: Terminal): Promise<void> {
  const known = await listConfigResources(client, ConfigResourceType.CLIENT_METRICS)
  if (name !== undefined && !known.includes(name)) {
    terminal.out(`The client metric resource ${name} doesn't exist and doesn't have dynamic config.\n`)
    return
  }
  for (const one of name === undefined ? known : [name]) {
    const entries = await configsInJavaOrder(client, resourceOf(one))
    terminal.out(
      `Client metrics configs for ${one} are:\n${entries.map((entry) => `  ${entry.name}=${entry.value}\n`).join('')}`,
    )
  }
}

function resourceOf(name: string): ConfigResource {
  return { type: ConfigResourceType.CLIENT_METRICS, name }
}
