/**
 * The health of a container, which is about this node alone. Orchestrators hold back a container until it is first
 * healthy, and Docker Swarm kills it if it becomes unhealthy later.
 *
 * A starting node becomes healthy when it is ready, so that dependent services and rolling updates wait for it. It
 * also becomes healthy if it cannot reach other nodes, because their start or their DNS names may depend on its health.
 * Its own name may depend on it too, so it becomes healthy if it is in sync but other nodes cannot reach it.
 * After that, only a problem of the node itself counts.
 */
import type { Clock } from '@kavka/kernel'

/** Nodes that are started together find each other within this time. */
export const PEER_WAIT_MS = 10_000

export interface ContainerHealthDependencies {
  readonly clock: Pick<Clock, 'monotonicMs'>
  /** Whether this node or its peers are unreachable. A rejection does not count, because waiting cannot help. */
  awaitsPeers(): boolean
  /** Such as a hung disk. */
  hasOwnProblem(): boolean
}

export class ContainerHealth {
  readonly #deps: ContainerHealthDependencies
  #hasStarted = false
  /** The time of the first check in the current series of checks that found the node waiting. */
  #waitingSinceMs: number | null = null

  constructor(deps: ContainerHealthDependencies) {
    this.#deps = deps
  }

  check(isReady: boolean): boolean {
    const nowMs = this.#deps.clock.monotonicMs()
    this.#waitingSinceMs = this.#deps.awaitsPeers() ? (this.#waitingSinceMs ?? nowMs) : null
    this.#hasStarted ||= isReady || nowMs - (this.#waitingSinceMs ?? nowMs) >= PEER_WAIT_MS
    return isReady || (this.#hasStarted && !this.#deps.hasOwnProblem())
  }
}
