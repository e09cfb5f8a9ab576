import { describeCluster, UnsupportedVersionError } from '@kavka/client'
import type { KafkaClient } from '@kavka/client'
import { apiVersionsSection, describeApiVersions, printBrokerApiVersions } from '../../admin/describe-api-versions.ts'
import { withClient } from '../../connection/with-client.ts'
import type { Connection } from '../../connection/with-client.ts'
import { messageOf } from '../../errors/java-exception.ts'
import { warnOfDeprecatedName } from '../../options/option-checks.ts'
import type { ParsedCommand } from '../../subcommands/parse-command.ts'
import { readCommand } from '../../subcommands/read-command.ts'
import { Exit } from '../../tool.ts'
import type { Terminal } from '../../tool.ts'
import { clusterCommands } from './options.ts'

/** `kafka-cluster`: prints the cluster ID, lists endpoints and API versions, and unregisters nodes. */
export async function cluster(args: readonly string[], terminal: Terminal): Promise<number> {
  const command = readCommand(clusterCommands, args, terminal, 1)
  const [oldConfig, commandConfig] = [command.text('config'), command.text('command_config')]
  if (oldConfig !== undefined && commandConfig !== undefined)
    throw new Exit(1, '--config and --command-config cannot be specified together.\n')
  if (oldConfig !== undefined) warnOfDeprecatedName(terminal, 'config', 'command-config')
  const connection = {
    bootstrapServers: command.text('bootstrap_server') ?? command.text('bootstrap_controller'),
    commandConfig: commandConfig ?? oldConfig,
  }
  await withClient(connection, terminal, async (client) => {
    if (command.subcommand === 'cluster-id') await printClusterId(client, terminal)
    else if (command.subcommand === 'unregister') await unregister(client, command.number('id')!, terminal)
    else if (command.subcommand === 'unregister-controller')
      await unregisterController(client, command.number('id')!, terminal)
    else if (command.subcommand === 'list-endpoints') await listEndpoints(client, command, terminal)
    else if (command.text('bootstrap_controller') === undefined) await printBrokerApiVersions(client, terminal)
    else await printControllerApiVersions(client, connection, terminal)
  })
  return 0
}

async function printClusterId(client: KafkaClient, terminal: Terminal): Promise<void> {
  const { clusterId } = await client.refresh([])
  terminal.out(
    clusterId === null ? 'No cluster ID found. The Kafka version is probably too old.\n' : `Cluster ID: ${clusterId}\n`,
  )
}

async function unregister(client: KafkaClient, brokerId: number, terminal: Terminal): Promise<void> {
  try {
    const warning = await replicaWarning(client, brokerId)
    await client.toController('UnregisterBroker', { brokerId })
    terminal.out(`Broker ${brokerId} is no longer registered.\n`)
    if (warning !== null) terminal.err(warning)
  } catch (error) {
    if (!(error instanceof UnsupportedVersionError)) throw error
    terminal.out('The target cluster does not support the broker unregistration API.\n')
  }
}

async function unregisterController(client: KafkaClient, controllerId: number, terminal: Terminal): Promise<void> {
  try {
    await client.toController('UnregisterController', { controllerId })
    terminal.out(`Controller ${controllerId} is no longer registered.\n`)
  } catch (error) {
    if (!(error instanceof UnsupportedVersionError)) throw error
    terminal.out('The target cluster does not support the controller unregistration API.\n')
  }
}

/** Controllers are not in the client's metadata, so each needs its own client. */
async function printControllerApiVersions(
  client: KafkaClient,
  connection: Connection,
  terminal: Terminal,
): Promise<void> {
  const controllers = await describeCluster(client, { endpoints: 'controller', includeFencedBrokers: false })
  for (const { brokerId: nodeId, host, port, rack } of controllers.toSorted((a, b) => a.brokerId - b.brokerId)) {
    const bootstrapServers = `${host.includes(':') ? `[${host}]` : host}:${port}`
    const versions = await withClient({ ...connection, bootstrapServers }, terminal, describeApiVersions)
    terminal.out(apiVersionsSection({ nodeId, host, port, rack }, versions))
  }
}

/** Returns null if the broker has no replicas, or if that is unknown: a controller listener does not list topics. */
async function replicaWarning(client: KafkaClient, brokerId: number): Promise<string | null> {
  const metadata = await client.refresh('all', { timeoutMs: 5_000, shouldGiveUp: () => true }).catch(() => null)
  const hosted = (metadata?.topics ?? [])
    .flatMap(({ partitions }) => partitions)
    .filter(({ replicaNodes }) => replicaNodes.includes(brokerId))
  if (hosted.length === 0) return null
  const only = hosted.filter(({ replicaNodes }) => replicaNodes.length === 1).length
  return (
    `Warning: broker ${brokerId} still has ${hosted.length} replica(s)${only > 0 ? `, of which ${only} are the only replica of their partition` : ''}. ` +
    `These partitions stay under-replicated or offline until the broker returns. To move the replicas, run: kavka broker decommission ${brokerId}\n`
  )
}

async function listEndpoints(client: KafkaClient, command: ParsedCommand, terminal: Terminal): Promise<void> {
  const isOfControllers = command.text('bootstrap_controller') !== undefined
  const includeFencedBrokers = command.flag('include_fenced_brokers')
  if (includeFencedBrokers && isOfControllers)
    throw new Exit(1, 'The option --include-fenced-brokers is only supported with --bootstrap-server option\n')
  try {
    const endpoints = isOfControllers ? 'controller' : 'broker'
    const brokers = await describeCluster(client, { endpoints, includeFencedBrokers })
    const hostWidth = Math.max(...brokers.map(({ host }) => host.length), brokers.length === 0 ? 100 : 0)
    const racks = brokers.flatMap(({ rack }) => rack ?? [])
    const rackWidth = racks.length === 0 ? 10 : Math.max(...racks.map((rack) => rack.length))
    const line = (id: string, host: string, port: string, rack: string, state: string, type: string) =>
      terminal.out(
        `${id.padEnd(10)} ${host.padEnd(hostWidth)} ${port.padEnd(10)} ${rack.padEnd(rackWidth)} ${isOfControllers ? '' : `${state.padEnd(10)} `}${type.padEnd(15)}\n`,
      )
    line('ID', 'HOST', 'PORT', 'RACK', 'STATE', 'ENDPOINT_TYPE')
    for (const { brokerId, host, port, rack, isFenced } of brokers) {
      line(String(brokerId), host, String(port), String(rack), isFenced ? 'fenced' : 'unfenced', endpoints)
    }
  } catch (error) {
    if (!(error instanceof UnsupportedVersionError)) throw error
    terminal.out(`${messageOf(error)}\n`)
  }
}
