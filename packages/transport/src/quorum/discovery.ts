/**
 * Finds the controllers while this node has no connection to a leader. The node may be new, its log may be too old to
 * contain the current voters, or controllers may have moved. Discovery only yields addresses, never votes.
 */
import type { VoterDirectory } from '@kavka/controller'
import { PROCESS_ID_STEP } from '@kavka/kernel'
import type { Logger, Result, Scheduler, TimerHandle } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import type { NodeAddress } from '../node-address.ts'
import type { ControllerDescription } from './describe-controller.ts'

export interface DiscoveryOptions {
  readonly clusterId: string
  readonly nodeId: NodeId
  readonly voters: VoterDirectory<NodeAddress>
}

export interface DiscoveryDeps {
  readonly scheduler: Scheduler
  readonly logger: Logger
  describe(address: NodeAddress): Promise<Result<ControllerDescription, string>>
  /** Whether this node has received a Describe call. If not, a response with its ID is from another node. */
  wasCalled(): boolean
  isNeeded(): boolean
  isConnected(id: NodeId): boolean
}

/** An election usually ends within this time, and then no call is made. */
const FIRST_PAUSE_MS = 100
const PAUSE_MS = 500

export function takenIdAdvice(nodeId: number): string {
  return (
    `a running controller already has the ID ${nodeId}. Give one of the two nodes another node.id. ` +
    `With kavka.processes, the further processes of a node have the IDs node.id + ${PROCESS_ID_STEP}, + ${2 * PROCESS_ID_STEP} and so on`
  )
}

export class Discovery {
  readonly #options: DiscoveryOptions
  readonly #deps: DiscoveryDeps
  /** The addresses with a call in flight. */
  readonly #calling = new Set<string>()
  /** The addresses whose failure has been logged. */
  readonly #problems = new Set<string>()
  #hasReportedTakenId = false
  #timer: TimerHandle | null = null

  constructor(options: DiscoveryOptions, deps: DiscoveryDeps) {
    this.#options = options
    this.#deps = deps
  }

  /** Starts discovery if it is needed. It continues until `isNeeded` returns false. */
  wake(afterMs = FIRST_PAUSE_MS): void {
    if (this.#timer !== null || !this.#deps.isNeeded()) return
    this.#timer = this.#deps.scheduler.after(afterMs, () => {
      this.#timer = null
      if (!this.#deps.isNeeded()) return
      for (const address of this.#options.voters.candidates) void this.#call(address)
      this.wake(PAUSE_MS)
    })
  }

  stop(): void {
    this.#timer?.cancel()
  }

  async #call(address: NodeAddress): Promise<void> {
    const key = `${address.host}:${address.port}`
    if (address.port === 0 || this.#calling.has(key)) return
    this.#calling.add(key)
    const described = await this.#deps.describe(address)
    this.#calling.delete(key)
    if (!this.#deps.isNeeded()) return
    const { clusterId, nodeId, voters } = this.#options
    if (!described.ok) return this.#failed(key, address, described.error)
    const found = described.value
    if (found.clusterId !== clusterId)
      return this.#failed(
        key,
        address,
        `it belongs to cluster ${found.clusterId}, not ${clusterId} (INCONSISTENT_CLUSTER_ID)`,
      )
    if (found.nodeId === nodeId && !this.#deps.wasCalled()) {
      if (!this.#hasReportedTakenId)
        this.#deps.logger.error({ address: key }, `Cannot join the cluster: ${takenIdAdvice(nodeId)}`)
      this.#hasReportedTakenId = true
    }
    this.#problems.delete(key)
    for (const { nodeId: id, host, port } of found.controllers)
      if (id !== nodeId) voters.noteReported(id as NodeId, { ...address, host, port })
    const id = found.nodeId as NodeId
    if (id !== nodeId && !this.#deps.isConnected(id)) voters.noteReached(id, address)
  }

  #failed(key: string, address: NodeAddress, reason: string): void {
    this.#options.voters.noteUnreachable(address)
    if (this.#problems.has(key)) return
    this.#problems.add(key)
    this.#deps.logger.info({ address: key, reason }, 'Cannot reach a controller while looking for the quorum leader')
  }
}
