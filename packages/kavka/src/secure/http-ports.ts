/**
 * Chooses the HTTP port to write into each node's file, because a secured node opens only explicitly configured ports.
 * Each node keeps its previous port where possible, so that monitoring continues to work. An explicit port has no
 * automatic fallback, so ports that other nodes on the host need are avoided.
 */
import { isLoopbackHost } from '@kavka/kernel'
import type { NodeSettings } from '@kavka/node'
import type { ClusterMember } from '../cluster/cluster-directory.ts'
import { ANYWHERE } from './certificates.ts'

type Settings = ClusterMember['settings']

export function httpPortsOf(nodes: readonly Settings[]): readonly number[] {
  const ports: number[] = []
  for (const node of nodes) {
    const { port, isChosen } = node.layout.http
    const taken = new Set(
      nodes.flatMap((other, index) => (isNeighbor(other, node) ? takenBy(other, ports[index]) : [])),
    )
    ports.push(isChosen ? port : freeBelow(port, taken))
  }
  return ports
}

/** The name at which other programs reach a node's HTTP port. The node's certificate has it. */
export function httpHostOf({ config, layout: { http, listeners, voters } }: NodeSettings): string {
  const isOwnAddress = config.kavkaHttpHost !== null && !ANYWHERE.has(http.host)
  if (isOwnAddress || isLoopbackHost(http.host)) return http.host
  const asBroker = listeners.find(({ role }) => role === 'broker')?.advertisedHost
  return asBroker ?? voters.find(({ nodeId }) => nodeId === config.nodeId)?.host ?? listeners[0]!.advertisedHost
}

/** `given` is the node's newly assigned HTTP port, if it has one. */
function takenBy({ layout: { http, listeners } }: Settings, given = http.port): readonly number[] {
  return [...listeners.map(({ bindPort }) => bindPort), http.port, given]
}

/**
 * Two nodes are on the same host if they advertise the same address and have no port in common. Nodes that use the same
 * port must be on different hosts. This happens, for example, when no file names an address.
 */
function isNeighbor(one: Settings, other: Settings): boolean {
  const hosts = new Set(one.layout.listeners.map(({ advertisedHost }) => advertisedHost))
  const ports = new Set(one.layout.listeners.map(({ bindPort }) => bindPort))
  return (
    other.layout.listeners.some(({ advertisedHost }) => hosts.has(advertisedHost)) &&
    !other.layout.listeners.some(({ bindPort }) => ports.has(bindPort))
  )
}

function freeBelow(port: number, taken: ReadonlySet<number>): number {
  let free = port
  while (free > 1 && taken.has(free)) free--
  return free
}
