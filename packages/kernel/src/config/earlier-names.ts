/** Translates keys that older Kafka versions named differently, and keys that Kafka derives from other keys. */
import { STANDARD_AUTHORIZER } from './access-keys.ts'
import { DEFAULT_BIND_HOST } from './listeners.ts'

/** The properties with derived values added, and notes for the operator about them. */
export interface Completed {
  readonly properties: ReadonlyMap<string, string>
  readonly notes: readonly string[]
}

/** Keys that were removed in Kafka 3 or 4. */
const ADDRESS_KEYS = ['host.name', 'port', 'advertised.host.name', 'advertised.port'] as const
const TIMESTAMP_DIFFERENCE = 'log.message.timestamp.difference.max.ms'
const DEFAULT_PORT = '9092'

/** Returns the properties under their current names. If both names are set, the current name wins. */
export function withCurrentNames(given: ReadonlyMap<string, string>): Completed {
  const properties = new Map(given)
  const notes: string[] = []
  fillInNodeId(properties)
  fillInAddresses(properties, notes)
  replaceAuthorizer(properties, notes)
  const difference = properties.get(TIMESTAMP_DIFFERENCE)
  if (difference !== undefined) {
    for (const end of ['before', 'after']) properties.getOrInsert(`log.message.timestamp.${end}.max.ms`, difference)
    properties.delete(TIMESTAMP_DIFFERENCE)
    notes.push(
      `${TIMESTAMP_DIFFERENCE} is deprecated since Kafka 3.6; applying it as log.message.timestamp.before.max.ms and log.message.timestamp.after.max.ms`,
    )
  }
  return { properties, notes }
}

/** The authorizers of ZooKeeper clusters apply ACLs by the same rules. */
function replaceAuthorizer(properties: Map<string, string>, notes: string[]): void {
  const name = properties.get('authorizer.class.name')?.trim() ?? ''
  if (!/^kafka\.security\.(authorizer\.|auth\.Simple)AclAuthorizer$/.test(name)) return
  properties.set('authorizer.class.name', STANDARD_AUTHORIZER)
  notes.push(
    `${name} was removed from Kafka; using ${STANDARD_AUTHORIZER}. ACLs in ZooKeeper are not read: create them again`,
  )
}

/** `broker.id` is an alias of `node.id`. With ZooKeeper, -1 requested a generated ID. */
function fillInNodeId(properties: Map<string, string>): void {
  const brokerId = properties.get('broker.id')?.trim()
  if (brokerId === '-1') properties.delete('broker.id')
  else if (brokerId !== undefined) properties.getOrInsert('node.id', brokerId)
}

function fillInAddresses(properties: Map<string, string>, notes: string[]): void {
  const used = ADDRESS_KEYS.filter((key) => properties.has(key))
  if (used.length === 0) return
  const [host, port, advertisedHost, advertisedPort] = ADDRESS_KEYS.map((key) => properties.get(key)?.trim())
  for (const key of used) properties.delete(key)
  const isBound = properties.has('listeners')
  properties.getOrInsert('listeners', `PLAINTEXT://${host ?? DEFAULT_BIND_HOST}:${port ?? DEFAULT_PORT}`)
  const advertised = advertisedHost ?? (advertisedPort === undefined ? undefined : host)
  if (advertised !== undefined && !isBound) {
    properties.getOrInsert(
      'advertised.listeners',
      `PLAINTEXT://${advertised}:${advertisedPort ?? port ?? DEFAULT_PORT}`,
    )
  }
  const taken = isBound ? 'ignored because listeners is set' : `applied as listeners=${properties.get('listeners')}`
  notes.push(`${used.join(', ')}: removed in Kafka 3; ${taken}`)
}
