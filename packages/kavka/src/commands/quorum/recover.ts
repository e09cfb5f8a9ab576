/** `kavka quorum recover`: works on the files of a stopped node and needs no running cluster. */
import { existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { systemRandom } from '@kavka/kernel'
import type { KeyValueStore } from '@kavka/kernel'
import {
  areDifferentLogs,
  createdMsOf,
  describeLog,
  identityOf,
  machineWorld,
  METADATA_FOLDER,
  openStoredLog,
  ownEndpointsOf,
  recoverQuorum,
  SECOND_LOG_FILE,
} from '@kavka/node'
import type { StoredLog } from '@kavka/node'
import { nodeId, uuidFromBytes } from '@kavka/protocol'
import { readNodeSettings } from '../../node/node-settings.ts'
import { jsonText } from '../../output/print.ts'
import { UsageError } from '../../usage-error.ts'

export interface RecoverOptions {
  readonly from?: string
  readonly execute?: true
  readonly json?: true
}

const RISKS = `Recovery may lose data:
  - Metadata changes that only the lost voters had are lost: topics, partition leaders and ISRs,
    settings, ACLs, users and producer ID allocations.
  - A topic whose creation is lost disappears. Each partition elects its most complete surviving
    replica, which lacks any records that only the lost hosts had.
  - If the lost voters start again with their data, they form a second cluster. Erase their disks first.
Stop every node first. Run this command on each of them, brokers included, and use the log with the
highest epoch and then the highest offset.
`

export async function recover(file: string, { from, execute, json }: RecoverOptions): Promise<void> {
  const settings = readNodeSettings({ file, environment: process.env, overrides: [] })
  const { layout, config } = settings
  const stores: KeyValueStore[] = []
  try {
    const own = await open(layout.metadataDirectory, stores)
    if (own.identity.nodeId !== config.nodeId)
      throw new UsageError(
        `kavka: the metadata log in ${layout.metadataDirectory} belongs to node ${own.identity.nodeId}, not to node ${config.nodeId}`,
      )
    const source = from === undefined ? own : await open(from, stores)
    const logs = [...new Set([own, source])]
    if (json !== true) process.stdout.write(logs.map(positionOf).join(''))
    checkSource(own, source)
    if (json === true) {
      const plan = { voter: layout.isController ? config.nodeId : null, logs: logs.map(positionJson), risks: RISKS }
      return void process.stdout.write(jsonText(plan))
    }
    if (execute !== true) {
      const next = layout.isController
        ? `To make node ${config.nodeId} the only voter, add --execute.`
        : 'This node is not a controller. If its log is the most recent, copy it to a controller and use --from there.'
      return void process.stdout.write(`\n${RISKS}\nNothing was changed. ${next}\n`)
    }
    if (!layout.isController)
      throw new UsageError(
        `kavka: node ${config.nodeId} cannot become the voter, because process.roles lacks controller`,
      )
    const directoryId = own.identity.directoryId ?? uuidFromBytes(Buffer.from(systemRandom.bytes(16)))
    const voter = { id: nodeId(config.nodeId), directoryId, endpoints: ownEndpointsOf(settings, layout.listeners) }
    const epoch = await recoverQuorum(own, source, voter)
    if (source !== own) rmSync(join(layout.metadataDirectory, SECOND_LOG_FILE), { force: true })
    process.stdout.write(
      `\n${RISKS}\nNode ${config.nodeId} is now the only voter, at epoch ${epoch}. Start it, then the other nodes, and add voters with \`kavka quorum add\`.\n`,
    )
  } finally {
    await Promise.all(stores.map((store) => store.close()))
  }
}

function positionOf(log: StoredLog): string {
  const { identity, lastEpoch, endOffset, voterIds } = log
  return `Metadata log of node ${identity.nodeId} in cluster ${identity.clusterId}: epoch ${lastEpoch}, offset ${endOffset}, voters ${voterIds.join(', ') || 'unknown'}\n  Log ID: ${describeLog(identityOf(log))}\n`
}

function positionJson(log: StoredLog) {
  const { identity, lastEpoch: epoch, endOffset: offset, voterIds: voters } = log
  const { nodeId: node, clusterId } = identity
  return { node, clusterId, logId: describeLog(identityOf(log)), epoch, offset, voters }
}

function checkSource(own: StoredLog, source: StoredLog): void {
  if (source.endOffset === 0) throw new UsageError('kavka: the metadata log is empty; use the log of another node')
  if (source.identity.clusterId !== own.identity.clusterId)
    throw new UsageError('kavka: the metadata log of --from belongs to another cluster')
  const [ownLog, sourceLog] = [identityOf(own), identityOf(source)]
  if (areDifferentLogs(ownLog, sourceLog)) {
    // The positions of different logs cannot be compared. The original log may replace one that was created by mistake.
    if (!ownLog.hasTopics || (sourceLog.hasTopics && createdMsOf(sourceLog) < createdMsOf(ownLog))) return
    throw new UsageError(
      "kavka: the metadata log of --from has another log ID and would replace this node's original log; omit --from",
    )
  }
  if ((source.lastEpoch - own.lastEpoch || source.endOffset - own.endOffset) < 0)
    throw new UsageError("kavka: the metadata log of --from is older than this node's own; omit --from")
}

/** Adds the store to `stores`, for the caller to close. */
async function open(directory: string, stores: KeyValueStore[]): Promise<StoredLog> {
  const path = [join(directory, METADATA_FOLDER), directory].find((one) => existsSync(join(one, 'CURRENT')))
  if (path === undefined) throw new UsageError(`kavka: there is no metadata log in ${directory}`)
  const store = await machineWorld.openStore(path).catch((error: Error) => {
    throw new UsageError(`kavka: cannot open ${path}: ${error.message}. The node must be stopped`)
  })
  stores.push(store)
  const log = await openStoredLog(store)
  if (log.ok && log.value !== null) return log.value
  throw new UsageError(
    `kavka: the metadata log in ${path} is ${log.ok ? 'empty' : 'corrupt'}; use the log of another node`,
  )
}
