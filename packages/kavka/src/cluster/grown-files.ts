/** Derives the settings with which a single node and two new nodes form one cluster. */
import { addressText } from '@kavka/client'
import type { BrokerAddress } from '@kavka/client'
import { failure, isLoopbackHost, success } from '@kavka/kernel'
import type { ListenerLayout, Result } from '@kavka/kernel'
import type { NodeSettings } from '@kavka/node'

/** Null removes a setting. */
export type SettingChanges = ReadonlyMap<string, string | null>

export interface NewNode {
  readonly nodeId: number
  /** The changes that turn the first node's file into the file of this node. */
  readonly changes: SettingChanges
}

const ANY_HOSTS = new Set(['', '0.0.0.0', '::'])
const PORT_SETTING = /^kavka\..*\.port$/

/** An address is that of the new node's inter-broker listener. Its other ports move by the same distance. */
export function newNodesOf(first: NodeSettings, addresses: readonly BrokerAddress[]): Result<NewNode[], string> {
  const own = brokerAddressOf(first)
  const listenersAt = ({ host, port }: BrokerAddress): readonly ListenerLayout[] =>
    listenersOf(first).map((listener) => ({
      ...listener,
      bindHost: ANY_HOSTS.has(listener.bindHost) ? listener.bindHost : host,
      bindPort: listener.bindPort + port - own.port,
      advertisedHost: host,
      advertisedPort: listener.advertisedPort + port - own.port,
    }))
  const problem = problemOf(first, addresses) ?? clashAmong([listenersOf(first), ...addresses.map(listenersAt)])
  if (problem !== null) return failure(problem)
  const running = first.layout.sharesInterBrokerListener ? own : controllerAddressIn(listenersOf(first))
  const servers = [running, ...addresses.map((address) => controllerAddressIn(listenersAt(address)))]
  const nodes = addresses.map((address, index) => {
    const nodeId = first.config.nodeId + index + 1
    const isOnUsedHost = [own, ...addresses.slice(0, index)].some(({ host }) => isSameHost(host, address.host))
    const shiftedPorts = Array.from(first.explicit)
      .filter(([key, value]) => PORT_SETTING.test(key) && Number(value) > 0)
      .map(([key, value]) => [key, String(Number(value) + address.port - own.port)] as const)
    const changes = new Map([
      ...memberSettings(nodeId, listenersAt(address), servers),
      ['broker.rack', null],
      ...shiftedPorts,
      ...(isOnUsedHost ? ownDirectories(first, nodeId) : []),
    ])
    return { nodeId, changes }
  })
  return success(nodes)
}

/**
 * The settings with which the first node finds the quorum like the others, also after it has lost its disk. They are
 * valid only once the quorum is dynamic.
 */
export function firstNodeChanges(first: NodeSettings, others: readonly NodeSettings[]): SettingChanges {
  const servers = [first, ...others].map((node) => controllerAddressIn(listenersOf(node)))
  return new Map(memberSettings(first.config.nodeId, listenersOf(first), servers))
}

export function brokerAddressOf({ layout }: NodeSettings): BrokerAddress {
  const listener = layout.listeners.find(({ name }) => name === layout.interBrokerListener)!
  return { host: listener.advertisedHost, port: listener.advertisedPort }
}

function memberSettings(
  nodeId: number,
  listeners: readonly ListenerLayout[],
  servers: readonly BrokerAddress[],
): readonly (readonly [string, string | null])[] {
  const textOf = (name: string, host: string, port: number): string => `${name}://${addressText({ host, port })}`
  return [
    ['process.roles', 'broker,controller'],
    ['node.id', String(nodeId)],
    ['broker.id', null],
    ['listeners', listeners.map((one) => textOf(one.name, one.bindHost, one.bindPort)).join(',')],
    [
      'advertised.listeners',
      listeners.map((one) => textOf(one.name, one.advertisedHost, one.advertisedPort)).join(','),
    ],
    ['controller.quorum.voters', null],
    ['controller.quorum.bootstrap.servers', servers.map(addressText).join(',')],
  ]
}

function ownDirectories({ layout, config }: NodeSettings, nodeId: number): readonly (readonly [string, string])[] {
  const pathOf = (path: string): string => `${path}-${nodeId}`
  return [
    ['log.dirs', layout.dataDirectories.map(pathOf).join(',')],
    ...(config.metadataLogDir === null ? [] : [['metadata.log.dir', pathOf(layout.metadataDirectory)] as const]),
  ]
}

/** A node without a controller listener gets one on the first port after its other listeners. */
function listenersOf(node: NodeSettings): readonly ListenerLayout[] {
  const { listeners, controllerListener, controllerProtocol, interBrokerListener } = node.layout
  const { host } = brokerAddressOf(node)
  const isAdvertised = (name: string): boolean =>
    (node.explicit.get('advertised.listeners') ?? '').toUpperCase().includes(`${name}://`)
  if (listeners.some(({ role }) => role === 'controller'))
    return listeners.map((one) =>
      isAdvertised(one.name) || !ANY_HOSTS.has(one.bindHost) ? one : { ...one, advertisedHost: host },
    )
  const port = Math.max(...listeners.map(({ bindPort }) => bindPort)) + 1
  const controller: ListenerLayout = {
    name: controllerListener,
    bindHost: listeners.find(({ name }) => name === interBrokerListener)!.bindHost,
    bindPort: port,
    advertisedHost: host,
    advertisedPort: port,
    securityProtocol: controllerProtocol,
    role: 'controller',
  }
  return [...listeners, controller]
}

function controllerAddressIn(listeners: readonly ListenerLayout[]): BrokerAddress {
  const { advertisedHost: host, advertisedPort: port } = listeners.find(({ role }) => role === 'controller')!
  return { host, port }
}

function problemOf(first: NodeSettings, addresses: readonly BrokerAddress[]): string | null {
  const { layout, config } = first
  const node = `node ${config.nodeId}`
  if (layout.voters.length > 1) return `${node} is not a single node: controller.quorum.voters lists other controllers`
  if (!layout.sharesInterBrokerListener && !layout.listeners.some(({ role }) => role === 'controller'))
    return `other controllers cannot reach ${node}. Add ${layout.controllerListener}://:9093 to its listeners, and restart it`
  const hosts = listenersOf(first).map(({ advertisedHost }) => advertisedHost)
  if (hosts.some(isLoopbackHost) && !addresses.every(({ host }) => isLoopbackHost(host)))
    return `${node} advertises a loopback address, which other hosts cannot reach. Change advertised.listeners, and restart it`
  if (hosts.some((host) => !isSameHost(host, hosts[0]!)))
    return `${node} advertises several host names, so the addresses of the new nodes cannot be derived. Write their files by hand (docs/operate/controller-quorum.md)`
  return null
}

function clashAmong(nodes: readonly (readonly ListenerLayout[])[]): string | null {
  const all = nodes.flat()
  const clash = all.find((one, index) => all.slice(0, index).some((other) => isSameSocket(one, other)))
  return clash === undefined
    ? null
    : `two nodes would use port ${clash.bindPort} on ${clash.advertisedHost}. Name another host, or a port with room for all listeners`
}

function isSameSocket(one: ListenerLayout, other: ListenerLayout): boolean {
  if (one.bindPort !== other.bindPort || !isSameHost(one.advertisedHost, other.advertisedHost)) return false
  const hosts = [one, other].map(({ bindHost }) => (bindHost === 'localhost' ? '127.0.0.1' : bindHost))
  return hosts[0] === hosts[1] || hosts.some((host) => ANY_HOSTS.has(host))
}

function isSameHost(one: string, other: string): boolean {
  return one === other || (isLoopbackHost(one) && isLoopbackHost(other))
}
