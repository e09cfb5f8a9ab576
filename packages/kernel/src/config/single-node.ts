/**
 * Derives missing settings if a configuration file names no other node. Files from before KRaft and files from
 * tutorials omit the roles, the controllers and the controller listener. A node with such a file runs as a single-node
 * cluster.
 */
import { commaList } from './comma-list.ts'
import type { Completed } from './earlier-names.ts'
import {
  addressText,
  ANY_HOSTS,
  DEFAULT_BIND_HOST,
  DEFAULT_LISTENER,
  LOOPBACK_HOST,
  parseListener,
  parseVoter,
} from './listeners.ts'
import type { ListenerAddress, QuorumVoter } from './listeners.ts'

const FIRST_NODE_ID = '1'
/** Environments often define variables with empty values. For these keys, empty means unset. */
const MAY_BE_LEFT_EMPTY = new Set(['process.roles', 'controller.quorum.voters', 'controller.quorum.bootstrap.servers'])

export function withLoneNodeFilledIn(given: ReadonlyMap<string, string>): Completed {
  const properties = new Map([...given].filter(([key, value]) => value.trim() !== '' || !MAY_BE_LEFT_EMPTY.has(key)))
  const notes: string[] = []
  const isQuorumUnset =
    !properties.has('controller.quorum.voters') && !properties.has('controller.quorum.bootstrap.servers')
  if (isQuorumUnset && canRunStandalone(properties)) configureStandalone(properties, notes)
  const [voter, ...others] = commaList(properties.get('controller.quorum.voters')).map(parseVoter)
  if (voter === undefined || !voter.ok) return { properties, notes }
  const isVoter = [voter, ...others].some(
    (one) => one.ok && String(one.value.nodeId) === properties.get('node.id')?.trim(),
  )
  fillInRoles(properties, isVoter)
  if (isVoter && others.length === 0 && properties.get('process.roles')!.includes('controller'))
    fillInListeners(properties, voter.value)
  return { properties, notes }
}

/**
 * True for a combined node and for a node without configured roles. A broker-only or controller-only node belongs to a
 * larger cluster.
 */
function canRunStandalone(properties: ReadonlyMap<string, string>): boolean {
  const roles = properties.get('process.roles')
  return roles === undefined || (roles.includes('broker') && roles.includes('controller'))
}

/** Configures a single-node cluster. */
function configureStandalone(properties: Map<string, string>, notes: string[]): void {
  if (!properties.has('node.id')) properties.set('node.id', FIRST_NODE_ID)
  const id = properties.get('node.id')!.trim()
  const controller = addressesOf(properties).find(({ name }) => controllerNamesOf(properties).includes(name))
  const host = controller === undefined || ANY_HOSTS.has(controller.host) ? 'localhost' : controller.host
  properties.set('controller.quorum.voters', `${id}@${addressText({ host, port: controller?.port ?? 0 })}`)
  notes.push(
    `node ${id} runs as a single-node cluster because no other controllers are configured. To add nodes, or if you have added voters already, see 'Grow from one node to three' in docs/start/three-machines.md`,
  )
}

function fillInRoles(properties: Map<string, string>, isVoter: boolean): void {
  if (properties.has('process.roles')) return
  const controllers = controllerNamesOf(properties)
  const servesClients = addressesOf(properties).some(({ name }) => !controllers.includes(name))
  properties.set(
    'process.roles',
    [...(servesClients || !isVoter ? ['broker'] : []), ...(isVoter ? ['controller'] : [])].join(','),
  )
}

/**
 * Adds the listeners of a single controller. With port 0, the controller has no listener of its own.
 */
function fillInListeners(properties: Map<string, string>, { host, port }: QuorumVoter): void {
  const controllers = controllerNamesOf(properties)
  const addresses = addressesOf(properties)
  const isToBeFound = port !== 0 && addresses.every((address) => address.port !== port)
  if (isToBeFound && !addresses.some(({ name }) => controllers.includes(name))) {
    const forRemoteName = properties.has('listeners') ? '' : DEFAULT_BIND_HOST
    const bound = LOOPBACK_HOST.test(host) ? host : forRemoteName
    properties.set('listeners', `${listenersOf(properties)},${controllers[0]}://${addressText({ host: bound, port })}`)
  }
  const forClients = addresses.filter(({ name }) => !controllers.includes(name))
  const isNamed = properties.has('inter.broker.listener.name') || properties.has('security.inter.broker.protocol')
  if (!isNamed && forClients.length > 0 && !forClients.some(({ name }) => name === 'PLAINTEXT')) {
    properties.set('inter.broker.listener.name', forClients[0]!.name)
  }
}

function listenersOf(properties: ReadonlyMap<string, string>): string {
  return properties.get('listeners') ?? DEFAULT_LISTENER
}

function addressesOf(properties: ReadonlyMap<string, string>): readonly ListenerAddress[] {
  return commaList(listenersOf(properties))
    .map(parseListener)
    .flatMap((parsed) => (parsed.ok ? [parsed.value] : []))
}

function controllerNamesOf(properties: ReadonlyMap<string, string>): readonly string[] {
  const names = commaList(properties.get('controller.listener.names')).map((name) => name.toUpperCase())
  return names.length > 0 ? names : ['CONTROLLER']
}
