/**
 * The messages between the supervisor and its children. After an upgrade on disk, a restarted child is newer than its
 * supervisor, so changes must be compatible.
 */
import type { Supervisor } from '@kavka/node'

export type Subject = 'liveness' | 'metrics' | 'readiness'

/**
 * Metrics are Prometheus text. Readiness is one reason per line, and empty if ready. Any text proves liveness.
 * Null if there is no answer.
 */
export type Answer = string | null

/** The first process queries the supervisor about the host, and the supervisor queries each process about itself. */
export type QueryMessage =
  | { readonly kind: 'query'; readonly id: number; readonly subject: Subject }
  | { readonly kind: 'answer'; readonly id: number; readonly answer: Answer; readonly isPartial?: boolean }

/** A node reports that it is ready for clients. */
export interface Serving {
  readonly kind: 'serving'
  readonly clusterId: string
  /** The text that `kavka server` prints for the node. It is meant for people. */
  readonly text: string
  /** The advertised address of the first client listener as HOST:PORT, or null if there is none. */
  readonly clientAddress: string | null
  readonly httpUrl: string | null
  readonly consoleUrl: string | null
}

export type NodeAction = Parameters<Supervisor['control']>[1]

/** A request of the web console to `kavka cluster`. */
export interface ControlRequest {
  readonly kind: 'control'
  readonly id: number
  /** Null only lists the nodes. */
  readonly command: { readonly nodeId: number; readonly action: NodeAction } | null
}

export interface ControlResponse {
  readonly kind: 'control'
  readonly id: number
  readonly nodes: Awaited<ReturnType<Supervisor['nodes']>>
  readonly problem: string | null
}

export type ToChild =
  | QueryMessage
  | ControlResponse
  /** Settings travel here, because other users can read a command line. */
  | { readonly kind: 'start'; readonly properties: readonly (readonly [string, string])[]; readonly isFirst: boolean }
  | { readonly kind: 'stop' }

export type FromChild =
  | QueryMessage
  /** The child has installed its message handler. */
  | { readonly kind: 'loaded' }
  | Serving
  | ControlRequest
