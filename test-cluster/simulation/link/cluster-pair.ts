/** The network between two clusters. A connection runs through the network of the cluster that accepts it. */
import type { AlterLinkRequest } from '@kavka/protocol'
import type { Cluster } from '../cluster.ts'
import { remoteAddressOf } from '../world/sockets.ts'

export const SECOND_CLUSTER = { generation: 1, clientPort: 19_092 }

export function joinNetworks(first: Cluster, second: Cluster): void {
  first.sockets.routes.set(second.clientPort, second.sockets)
  second.sockets.routes.set(first.clientPort, first.sockets)
}

export function propertiesFor(source: Cluster): AlterLinkRequest['properties'] {
  return [{ name: 'bootstrap.servers', value: Buffer.from(source.bootstrapServers) }]
}

/** Both directions between each node of `target` and each node of `source`, in the network of `source`. */
export function routesBetween(source: Cluster, target: Cluster): (readonly [number, number])[] {
  return source.nodeIds.flatMap((id) =>
    target.nodeIds.map(remoteAddressOf).flatMap((remote) => [[id, remote] as const, [remote, id] as const]),
  )
}

/** Returns the function that unblocks them. */
export function blockRoutes(
  { network }: Cluster,
  routes: readonly (readonly [number, number])[],
  kind: 'cut' | 'clogged',
): () => void {
  for (const [from, to] of routes) network.block(from, to, kind)
  return () => routes.forEach(([from, to]) => network.unblock(from, to))
}
