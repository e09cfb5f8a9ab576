/** How a node finds the metadata quorum: from static voters, formatted storage or bootstrap servers. */
import { VoterDirectory } from '@kavka/controller'
import type { VoterEndpoint, VotersRecord } from '@kavka/controller'
import {
  ANY_HOSTS,
  formatQuorumFile,
  isLoopbackHost,
  makeDirectoryDurably,
  parseListener,
  parseQuorumFile,
  QUORUM_FILE,
  replaceFileDurably,
} from '@kavka/kernel'
import type { FileSystem, ListenerLayout, NodeLayout, QuorumFile } from '@kavka/kernel'
import { nodeId as brandedNodeId } from '@kavka/protocol'
import type { NodeId, Uuid } from '@kavka/protocol'
import { noteOwner } from '@kavka/storage'
import type { NodeAddress } from '@kavka/transport'
import type { NodeSettings } from './node-settings.ts'

type Settings = Pick<NodeSettings, 'layout' | 'config'>

/** Returns null if the node is not known to belong to a dynamic quorum. Throws if the file is invalid. */
export function readQuorumFile({ metadataDirectory }: NodeLayout, fs: FileSystem): QuorumFile | null {
  const path = `${metadataDirectory}/${QUORUM_FILE}`
  if (!fs.exists(path)) return null
  const parsed = parseQuorumFile(fs.readFile(path).toString('utf8'))
  if (!parsed.ok) throw new Error(`${path} cannot be used: ${parsed.error}`)
  return parsed.value
}

/** Returns a startup error if the other controllers could not connect to this one. */
export function unreachableControllerError(layout: NodeLayout, file: QuorumFile | null): string | null {
  const isReachable = layout.sharesInterBrokerListener || layout.listeners.some(({ role }) => role === 'controller')
  if (!layout.isController || isReachable || file?.kind !== 'joined' || file.otherControllers.length === 0) return null
  return (
    `the other controllers cannot connect to this node: with TLS, SASL or ACLs, listener ${layout.interBrokerListener} serves the quorum only if ` +
    `kavka.cluster.secret is set. Set it on all nodes, or add a listener such as ${layout.controllerListener}://:9093 to listeners`
  )
}

/** Formats the directory as `--no-initial-controllers` does, so that later starts ignore the voter list too. */
export function noteJoining(
  { layout, config, clusterId }: NodeSettings,
  directoryId: Uuid,
  fs: FileSystem,
): QuorumFile {
  const file = { kind: 'formatted', initialControllers: [] } as const
  makeDirectoryDurably(fs, layout.metadataDirectory)
  noteOwner(fs, layout.metadataDirectory, { clusterId, nodeId: brandedNodeId(config.nodeId), directoryId })
  replaceFileDurably(fs, `${layout.metadataDirectory}/${QUORUM_FILE}`, formatQuorumFile(file))
  return file
}

/** Records that the node belongs to a dynamic quorum, so that it never creates a cluster from this directory. */
export function noteJoined({ layout, config }: Settings, { voters }: VotersRecord, fs: FileSystem): void {
  const otherControllers = voters
    .filter(({ id }) => id !== config.nodeId)
    .flatMap(({ endpoints }) => endpointIn(layout, endpoints) ?? [])
  const path = `${layout.metadataDirectory}/${QUORUM_FILE}`
  const text = formatQuorumFile({ kind: 'joined', otherControllers })
  if (!fs.exists(path) || fs.readFile(path).toString('utf8') !== text) replaceFileDurably(fs, path, text)
}

export function votersOf({ layout, config }: Settings, file: QuorumFile | null): VoterDirectory<NodeAddress> {
  const { controllerListener: listener, controllerProtocol: securityProtocol } = layout
  const addressOf = ({ host, port }: NodeAddress): NodeAddress => ({ host, port, listener, securityProtocol })
  const voters = file === null ? layout.voters : file.kind === 'formatted' ? file.initialControllers : []
  const own = layout.voters.find(({ nodeId }) => nodeId === config.nodeId)
  const bootstrap = [
    ...layout.bootstrapServers,
    ...(file === null ? [] : layout.voters),
    ...(file?.kind === 'joined' ? file.otherControllers : []),
  ].filter(({ host, port }) => host !== own?.host || port !== own.port)
  return new VoterDirectory(new Map(voters.map((voter) => [brandedNodeId(voter.nodeId), addressOf(voter)])), {
    bootstrap: bootstrap.map(addressOf),
    addressIn: (endpoints) => {
      const endpoint = endpointIn(layout, endpoints)
      return endpoint && addressOf(endpoint)
    },
  })
}

function endpointIn(
  { controllerListener }: NodeLayout,
  endpoints: readonly VoterEndpoint[],
): VoterEndpoint | undefined {
  return endpoints.find(({ name }) => name === controllerListener) ?? endpoints[0]
}

/** The first voter set of a cluster that was formatted with `--standalone` or `--initial-controllers`. */
export function initialRecordOf(
  { controllerListener: name }: NodeLayout,
  file: QuorumFile | null,
): VotersRecord | null {
  if (file?.kind !== 'formatted' || file.initialControllers.length === 0) return null
  const voters = file.initialControllers.map(({ nodeId, directoryId, host, port }) => ({
    id: brandedNodeId(nodeId),
    directoryId: directoryId as Uuid,
    endpoints: [{ name, host, port }],
  }))
  return { voters, removed: [] }
}

/**
 * Returns the listeners with the addresses at which other controllers reach this node. An entry in
 * `controller.quorum.voters` is known to work, except for the `localhost` that a single node usually has. A listener on
 * all interfaces uses the host that brokers connect to, which is more often resolvable than the host name.
 */
export function withQuorumAddresses(
  { layout, config }: Settings,
  listeners: readonly ListenerLayout[],
): ListenerLayout[] {
  const own = layout.voters.find(({ nodeId }) => nodeId === config.nodeId)
  const isListed = own !== undefined && own.port !== 0 && (layout.voters.length > 1 || !isLoopbackHost(own.host))
  const advertised = config.advertisedListeners
    .map(parseListener)
    .flatMap((one) => (one.ok && !ANY_HOSTS.has(one.value.host) ? [one.value.name] : []))
  const brokerHost = listeners.find(({ name }) => name === layout.interBrokerListener)?.advertisedHost
  return listeners.map((listener) => {
    if (listener.role !== 'controller') return listener
    if (isListed && listener.name === layout.controllerListener)
      return { ...listener, advertisedHost: own.host, advertisedPort: own.port }
    const isGuessed = ANY_HOSTS.has(listener.bindHost) && !advertised.includes(listener.name)
    return isGuessed && brokerHost !== undefined ? { ...listener, advertisedHost: brokerHost } : listener
  })
}

/** This node's entry in the voter set. The listener that the node itself uses comes first. */
export function ownEndpointsOf(settings: Settings, listeners: readonly ListenerLayout[]): VoterEndpoint[] {
  const { sharesInterBrokerListener, interBrokerListener, controllerListener } = settings.layout
  if (sharesInterBrokerListener) {
    const { advertisedHost: host, advertisedPort: port } = listeners.find(({ name }) => name === interBrokerListener)!
    return [{ name: controllerListener, host, port }]
  }
  const isFirst = ({ name }: ListenerLayout): number => Number(name === controllerListener)
  return withQuorumAddresses(settings, listeners)
    .filter(({ role }) => role === 'controller')
    .toSorted((a, b) => isFirst(b) - isFirst(a))
    .map(({ name, advertisedHost: host, advertisedPort: port }) => ({ name, host, port }))
}

/** A single controller may be configured with port 0. This records its actual port once the listener is bound. */
export function noteOwnPort(
  voters: VoterDirectory<NodeAddress>,
  nodeId: NodeId,
  bound: readonly ListenerLayout[],
): void {
  const own = voters.addresses.get(nodeId)
  const port = bound.find(({ name }) => name === own?.listener)?.advertisedPort
  if (own?.port === 0 && port !== undefined) voters.replace(new Map([[nodeId, { ...own, port }]]))
}
