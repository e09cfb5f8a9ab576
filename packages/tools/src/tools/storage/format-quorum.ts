/** The part of `format` that prepares a node of a dynamic quorum (KIP-853). */
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { hostname } from 'node:os'
import { join } from 'node:path'
import {
  describeConfigError,
  formatQuorumFile,
  layoutOf,
  loadBrokerConfig,
  makeDirectoryDurably,
  nodeFileSystem,
  parseInitialControllers,
  QUORUM_FILE,
  replaceFileDurably,
} from '@kavka/kernel'
import type { InitialController, NodeLayout } from '@kavka/kernel'
import { uuidFromBytes } from '@kavka/protocol'
import type { ParsedCommand } from '../../subcommands/parse-command.ts'
import { fail } from '../../tool.ts'
import type { StorageSettings } from './storage-settings.ts'

/** Writes `meta.properties` and the initial voters to the metadata directory. Returns the text for the user. */
export function formatQuorum(command: ParsedCommand, { properties, metadataDirectory }: StorageSettings): string {
  const meta = join(metadataDirectory, 'meta.properties')
  if (existsSync(meta) || existsSync(join(metadataDirectory, '__cluster_metadata-0')))
    return `Log directory ${metadataDirectory} is already formatted.\n`
  const { nodeId, layout } = nodeOf(properties)
  // The node uses a configured ID in any case.
  const clusterId = properties.get('kavka.cluster.id') ?? command.text('cluster_id')!
  if (!/^[\w-]+$/.test(clusterId)) fail(`Invalid cluster ID '${clusterId}'. Create one with kafka-storage random-uuid.`)
  const newId = uuidFromBytes(randomBytes(16))
  const initialControllers = initialControllersOf(command, layout, { nodeId, directoryId: newId })
  const own = initialControllers.find((controller) => controller.nodeId === nodeId)
  if (own === undefined && layout.isController && initialControllers.length > 0)
    fail(
      `--initial-controllers does not list node ${nodeId}. To add this controller later, use --no-initial-controllers.`,
    )
  makeDirectoryDurably(nodeFileSystem, metadataDirectory)
  // meta.properties comes last, so that an interrupted run can be repeated.
  const quorum = formatQuorumFile({ kind: 'formatted', initialControllers })
  replaceFileDurably(nodeFileSystem, join(metadataDirectory, QUORUM_FILE), quorum)
  const directoryId = own?.directoryId ?? newId
  replaceFileDurably(
    nodeFileSystem,
    meta,
    `version=1\ncluster.id=${clusterId}\nnode.id=${nodeId}\ndirectory.id=${directoryId}\n`,
  )
  const kind = own === undefined ? 'metadata directory' : 'dynamic metadata voter directory'
  return `Formatting ${kind} ${metadataDirectory} for cluster ${clusterId} with directory ID ${directoryId}.\n`
}

function initialControllersOf(
  command: ParsedCommand,
  layout: NodeLayout,
  self: Pick<InitialController, 'nodeId' | 'directoryId'>,
): readonly InitialController[] {
  if (command.flag('standalone')) {
    const listener = layout.listeners.find(({ name }) => name === layout.controllerListener)
    if (listener === undefined) fail('--standalone needs a node with the controller role and a controller listener.')
    return [{ ...self, host: listener.advertisedHost, port: listener.advertisedPort }]
  }
  const text = command.text('initial_controllers')
  if (text === undefined) return []
  const parsed = parseInitialControllers(text)
  if (!parsed.ok) fail(`Invalid --initial-controllers: ${parsed.error}.`)
  // Nodes exchange directory IDs as bytes, so the text must be the canonical one.
  return parsed.value.map((one) => ({ ...one, directoryId: uuidFromBytes(Buffer.from(one.directoryId, 'base64url')) }))
}

function nodeOf(properties: ReadonlyMap<string, string>): { readonly nodeId: number; readonly layout: NodeLayout } {
  const loaded = loadBrokerConfig(properties)
  if (!loaded.ok) fail(loaded.error.map(describeConfigError).join('\n'))
  const layout = layoutOf(loaded.value.config, hostname())
  if (!layout.ok) fail(layout.error.map(describeConfigError).join('\n'))
  return { nodeId: loaded.value.config.nodeId, layout: layout.value }
}
