import { sleep } from '@kavka/kernel'
import type { Scheduler } from '@kavka/kernel'
import type { Connection } from './connection.ts'
import type { Peer } from './peer.ts'

/** Long enough for a client on a busy host to notice one disconnect before the next. */
const SHARE_SESSION_LEAD_MS = 100

/**
 * Drains the connections of a stopping listener. Those of share sessions close first. A Java client that loses several
 * connections together backs off from its metadata refresh, and keeps this broker as the leader meanwhile. Its share
 * consumer then sends acknowledgments here, and reports the failed connection as UNKNOWN_SERVER_ERROR. All other
 * requests of that client treat a disconnect as a retriable error.
 */
export function drainConnections(connections: ReadonlyMap<Connection, Peer>, scheduler: Scheduler): void {
  const hasSessions = connections.values().some(({ isShareConsumer }) => isShareConsumer === true)
  const later = hasSessions ? sleep(scheduler, SHARE_SESSION_LEAD_MS) : null
  // All stop reading now. A Metadata response would tell the client of this broker again.
  for (const [connection, peer] of connections) connection.drain(peer.isShareConsumer === true ? null : later)
}
