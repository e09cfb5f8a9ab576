import type { Peer } from '../peer.ts'

/**
 * Requests of other nodes never wait for memory. Client requests that hold memory may depend on them, as a
 * transactional produce request depends on its coordinator.
 */
export function isExempt({ role, session, isBroker }: Peer): boolean {
  return role === 'controller' || session.nodeId !== null || isBroker === true
}
