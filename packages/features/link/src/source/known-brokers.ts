/** The link stores the addresses of the source's brokers, so that it does not depend on its bootstrap servers. */
import { addressText, parseBrokerAddress } from '@kavka/client'
import type { BrokerView } from '@kavka/client'
import { ledgerOf } from '@kavka/controller'
import type { LedgerValues } from '@kavka/controller'
import type { LinkRecord } from '@kavka/protocol'
import type { LinkPorts } from '../link-ports.ts'
import { propertiesOf } from './stored-credentials.ts'

/** The source does not list a broker that is down, and that broker may be the first to return after an outage. */
const BROKERS_MIN = 3
const BROKERS_MAX = 10

/** The configured addresses come first. */
export function bootstrapServersOf(ports: LinkPorts, link: LinkRecord): string {
  const known = knownBrokers(ports, link).map(({ address }) => address)
  const configured = configuredServersOf(link)
  const given = new Set(configured.split(',').map((address) => address.trim()))
  // The client rejects a list with a repeated or invalid address.
  const added = known.filter(
    (address) => !given.has(address) && !address.includes(',') && parseBrokerAddress(address) !== null,
  )
  return [configured, ...new Set(added)].join()
}

/** The ledger's entries after the source has listed these brokers. */
export function brokersToStore(
  ports: LinkPorts,
  link: LinkRecord,
  fresh: readonly BrokerView[],
): LedgerValues['broker'][] {
  const bootstrapServers = configuredServersOf(link)
  const listed = fresh.map((one) => ({ bootstrapServers, nodeId: one.nodeId, address: addressText(one) }))
  const absent = knownBrokers(ports, link).filter((known) => !fresh.some(({ nodeId }) => nodeId === known.nodeId))
  const count = Math.min(BROKERS_MAX, Math.max(BROKERS_MIN, listed.length))
  return [...listed, ...absent].slice(0, count)
}

export function configuredServersOf(link: LinkRecord): string {
  return propertiesOf(link)['bootstrap.servers'] ?? ''
}

function knownBrokers(ports: LinkPorts, link: LinkRecord): LedgerValues['broker'][] {
  const configured = configuredServersOf(link)
  return ledgerOf(ports.image().links, link.linkId)
    .values('broker')
    .filter(({ bootstrapServers }) => bootstrapServers === configured)
    .toSorted((one, other) => one.nodeId - other.nodeId)
}
