import type { ClientProperties, Connect } from '@kavka/client'

/** The interface through which nemeses control a node. */
export interface ChaosNode {
  readonly nodeId: number
  readonly isRunning: boolean
  /** True if a supervisor restarts the process at once. `start` then only waits for it. */
  readonly restartsItself?: boolean
  /** Kills the process immediately, without cleanup. */
  kill(): Promise<void>
  /** Stops the process gracefully. */
  terminate(): Promise<void>
  /** Rejects if the node cannot start. */
  start(): Promise<void>
  pause(): Promise<void>
  resume(): Promise<void>
}

/** The cluster under test. */
export interface ChaosCluster<Node extends ChaosNode = ChaosNode> {
  /** `bootstrap.servers` and the TLS and SASL settings. */
  readonly clientProperties: ClientProperties
  /** Set if the advertised addresses are not reachable directly. */
  readonly connect?: Connect | undefined
  readonly nodes: readonly Node[]
  /** True if the cluster exists only for this run. Otherwise the run guards its health and cleans up in it. */
  readonly isManaged: boolean
  /** Returns the ID of the node that runs a broker. The IDs differ only with `kavka.processes`. */
  nodeOf(brokerId: number): number
  /** Returns unexpected process exits and log lines that indicate bugs. */
  problems(): readonly string[]
  /** Describes the nodes that fail their readiness probe. */
  notReady?(): Promise<readonly string[]>
  /** Starts and resumes the nodes that a failed fault has left down. Returns the failures. */
  restore?(): Promise<readonly string[]>
  dispose(): Promise<void>
}
