import type { Scheduler } from '@kavka/kernel'
import type { Connection } from './connection.ts'
import type { Peer } from './peer.ts'

/** Lets users who delete themselves receive the response, without waiting for a parked fetch. */
const GRACE_MS = 1_000

/** Closes the connections of deleted users and of revoked delegation tokens, including idle ones. */
export function closeRevoked(
  connections: ReadonlyMap<Connection, Peer>,
  scheduler: Scheduler,
  closing: (address: string, reason: string) => void,
): void {
  for (const [connection, { session, host, connectionEnd }] of connections) {
    const reason = session.login?.revocation ?? null
    if (reason === null) continue
    closing(host, reason)
    const timer = scheduler.after(GRACE_MS, () => connection.destroy())
    connectionEnd.on('revoked', () => timer.cancel())
    connection.drain()
  }
}
