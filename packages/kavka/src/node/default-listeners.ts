/** A node without `listeners` binds the loopback. Only the container image has another default. */
import { isLoopbackHost, listenersBehind } from '@kavka/kernel'
import type { NodeLayout } from '@kavka/kernel'
import { UsageError } from '../usage-error.ts'
import { isInImage } from './image-paths.ts'

/** From these keys, `listeners` is derived with the host in `host.name`. */
const LEGACY_KEYS = ['host.name', 'port', 'advertised.host.name', 'advertised.port']

/** A container binds all its interfaces, because a published port never reaches its loopback. */
export function withDefaultListeners(
  properties: ReadonlyMap<string, string>,
  environment: Readonly<Record<string, string | undefined>>,
): ReadonlyMap<string, string> {
  if (properties.has('listeners')) return properties
  const withDefault = (key: string, value: string): Map<string, string> => new Map([[key, value], ...properties])
  const advertised = environment['KAFKA_ADVERTISED_LISTENERS'] ?? environment['KAFKA_CFG_ADVERTISED_LISTENERS']
  if (!isInImage(environment))
    return advertised !== undefined && isLocal(advertised) ? withDefault('listeners', advertised) : properties
  if (advertised !== undefined) return withDefault('listeners', listenersBehind(advertised))
  return LEGACY_KEYS.some((key) => properties.has(key))
    ? withDefault('host.name', '')
    : withDefault('listeners', 'PLAINTEXT://:9092')
}

/** On the loopback, such a node would join its cluster and lead partitions that no other host can reach. */
export function refuseUnreachableNode(layout: NodeLayout, givenKeys: readonly string[]): void {
  if (givenKeys.includes('listeners') || givenKeys.includes('host.name')) return
  const remote = [
    ...layout.listeners.map(({ advertisedHost }) => ['advertised.listeners', advertisedHost] as const),
    ...layout.voters.map(({ host }) => ['controller.quorum.voters', host] as const),
    ...layout.bootstrapServers.map(({ host }) => ['controller.quorum.bootstrap.servers', host] as const),
  ].find(([, host]) => !isLoopbackHost(host))
  if (remote === undefined) return
  const listeners = layout.listeners.map(({ name, bindPort }) => `${name}://:${bindPort}`).join(',')
  throw new UsageError(
    `kavka: listeners is not set, so this node would accept only local connections, but ${remote[0]} names ${remote[1]}. ` +
      `To accept connections from other hosts, set listeners=${listeners}`,
  )
}

function isLocal(listeners: string): boolean {
  return listeners.split(',').every((one) => isLoopbackHost(/:\/\/\[?(.*?)\]?:\d+/.exec(one)?.[1] ?? ''))
}
