import type { Command } from 'commander'
import { activeController, fencedBrokers, addressText } from '@kavka/client'
import type { ActiveController, KafkaClient } from '@kavka/client'
import { brokerReport, placementStatusIfKnown } from '@kavka/operations'
import { ErrorCode } from '@kavka/protocol'
import { section, table } from '../../output/table.ts'
import { watchableCommand, wholeNumber } from '../../session/client-options.ts'
import type { ClientOptions } from '../../session/client-options.ts'
import { runAndPrint } from '../../session/session.ts'
import { formatSize } from '../../units.ts'
import { UsageError } from '../../usage-error.ts'
import { logDirsOf } from '../log-dirs.ts'
import { addDecommissionCommands } from './decommission.ts'
import { addDrainDiskCommand } from './drain-disk.ts'
import { addMaintenanceCommand } from './maintenance.ts'
import { addScrubCommand } from './scrub.ts'

type Broker = Awaited<ReturnType<typeof listBrokers>>[number]

export function addBrokerCommands(program: Command): void {
  const broker = program.command('broker').description('show, scrub, drain and remove brokers')
  watchableCommand(broker, 'list', 'list brokers, including fenced ones').action((options: ClientOptions) =>
    runAndPrint(options, async (client) => {
      const brokers = await listBrokers(client)
      const rows = brokers.map((one) => [
        one.id,
        one.address,
        one.rack,
        one.mode === null ? one.state : `${one.state},${one.mode}`,
        one.controller,
        one.leaders,
        one.replicas,
      ])
      return {
        json: brokers,
        text: table(['ID', 'ADDRESS', 'RACK', 'STATE', 'CONTROLLER', 'LEADERS', 'REPLICAS'], rows),
      }
    }),
  )
  watchableCommand(
    broker,
    'describe <broker-ids...>',
    'show the state, replica counts and log directories of brokers',
  ).action((texts: readonly string[], options: ClientOptions) =>
    runAndPrint(options, async (client) => {
      const brokers = await listBrokers(client)
      const wanted = texts.map(wholeNumber('a broker ID')).map((id) => {
        const found = brokers.find((one) => one.id === id)
        if (found === undefined)
          throw new UsageError(
            `kavka: broker ${id} does not exist; brokers: ${brokers.map((one) => one.id).join(', ')}`,
          )
        return found
      })
      const described = await Promise.all(wanted.map((one) => describe(client, one)))
      return { json: described, text: described.map(textOf).join('\n') }
    }),
  )
  addMaintenanceCommand(broker)
  addDecommissionCommands(broker)
  addDrainDiskCommand(broker)
  addScrubCommand(broker)
}

async function listBrokers(client: KafkaClient) {
  const [{ topics, brokers }, fenced, controller, placement] = await Promise.all([
    client.refresh('all'),
    fencedBrokers(client),
    activeController(client),
    placementStatusIfKnown(client),
  ])
  const partitions = topics.flatMap(({ name }) => client.cluster.topic(name ?? '')?.partitions ?? [])
  // Older clusters do not report fenced brokers, but their replicas are still assigned.
  const ids = new Set([
    ...brokers.map(({ nodeId }) => nodeId),
    ...fenced,
    ...partitions.flatMap(({ replicas }) => replicas),
  ])
  return [...ids]
    .toSorted((a, b) => a - b)
    .map((id) => {
      const running = brokers.find(({ nodeId }) => nodeId === id)
      const hosted = partitions.filter(({ replicas }) => replicas.includes(id))
      return {
        id,
        address: running === undefined ? null : addressText(running),
        rack: running?.rack ?? null,
        state: running !== undefined ? 'running' : fenced.includes(id) ? 'fenced' : 'offline',
        mode: placement?.modes.find(({ broker }) => broker === id)?.mode ?? null,
        controller: roleOf(id, controller),
        leaders: hosted.filter(({ leaderId }) => leaderId === id).length,
        replicas: hosted.length,
        outOfSync: hosted.filter(({ isr }) => !isr.includes(id)).length,
      }
    })
}

function roleOf(id: number, controller: ActiveController): string | null {
  if (controller.kind !== 'active') return null
  return controller.id === id ? 'active' : controller.voters.includes(id) ? 'voter' : null
}

async function describe(client: KafkaClient, broker: Broker) {
  const results = broker.state === 'running' ? await logDirsOf(client, broker.id) : null
  // Only Kavka has this report.
  const health = results && (await brokerReport(client, broker.id, 'health', 'quick').catch(() => null))
  const full = health?.brokers.find(({ id }) => id === broker.id)?.self?.fullDirectories ?? []
  const logDirs = results?.map(({ logDir, errorCode, replicas, usableBytes, totalBytes }) => ({
    path: logDir,
    state: errorCode === ErrorCode.NONE ? 'online' : 'offline',
    full: full.includes(logDir),
    replicas: replicas.length,
    sizeBytes: replicas.reduce((sum, { partitionSize }) => sum + partitionSize, 0),
    usableBytes: usableBytes < 0 ? null : usableBytes,
    totalBytes: totalBytes < 0 ? null : totalBytes,
  }))
  return { ...broker, logDirs: logDirs ?? null }
}

function textOf({ id, logDirs, outOfSync, ...facts }: Awaited<ReturnType<typeof describe>>): string {
  const summary = table([`broker ${id}`, ''], [...Object.entries(facts), ['replicas not in ISR', outOfSync]])
  if (logDirs === null)
    return `${summary}\nThe log directories are unknown: the broker did not respond, or denied Describe on the cluster.\n`
  const rows = logDirs.map((one) => [
    one.path,
    one.full ? `${one.state},full` : one.state,
    one.replicas,
    ...[one.sizeBytes, one.usableBytes, one.totalBytes].map(formatSize),
  ])
  return `${summary}\n${section('LOG DIRECTORIES', table(['PATH', 'STATE', 'REPLICAS', 'SIZE', 'FREE', 'CAPACITY'], rows))}`
}
