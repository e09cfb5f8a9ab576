import type { BrokerView, Connect } from '@kavka/client'

export type Undo = 'start' | 'resume'
export type NodeAction = 'stop' | 'kill' | 'pause' | Undo

/** Injects and heals the faults of one node. */
export interface NodeControl {
  /** True if a supervisor restarts the node at once, so that the test cannot keep it down. */
  readonly restartsItself: boolean
  /** An undo is also called after a fault that failed, and again if the undo itself failed. */
  run(action: NodeAction): Promise<void>
  /** Names the action in errors. They reach the report, so the name contains no credentials. */
  label(action: NodeAction): string
  /** The command that the user must run if the test cannot, or null if none is needed. */
  manualCommand(undo: Undo): string | null
}

/** The system that runs the nodes of a deployed cluster. */
export interface Deployment {
  /** Set if the advertised addresses are not reachable directly. */
  readonly connect?: Connect | undefined
  /** Takes one broker of each node. Throws unless it can control each node separately. */
  controlsOf(brokers: readonly BrokerView[]): NodeControl[]
  /** Describes the nodes that the system does not consider ready. */
  notReady?(): Promise<string[]>
  close?(): void
}

/** A deployment that finds its brokers itself. */
export interface DiscoveredDeployment extends Deployment {
  readonly description: string
  /** Throws if the user must supply the addresses. */
  bootstrapServers(): string
}
