/**
 * The messages between the supervisor and its children. After an upgrade on disk, a restarted child is newer than its
 * supervisor, so changes must be compatible.
 */

export type Subject = 'liveness' | 'metrics' | 'readiness'

/**
 * Metrics are Prometheus text. Readiness is one reason per line, and empty if ready. Any text proves liveness.
 * Null if there is no answer.
 */
export type Answer = string | null

/** The first process queries the supervisor about the host, and the supervisor queries each process about itself. */
export type QueryMessage =
  | { readonly kind: 'query'; readonly id: number; readonly subject: Subject }
  | { readonly kind: 'answer'; readonly id: number; readonly answer: Answer }

export type ToChild =
  | QueryMessage
  /** Settings travel here, because other users can read a command line. */
  | { readonly kind: 'start'; readonly properties: readonly (readonly [string, string])[]; readonly isFirst: boolean }
  | { readonly kind: 'stop' }

export type FromChild =
  | QueryMessage
  /** The child has installed its message handler. */
  | { readonly kind: 'loaded' }
  | { readonly kind: 'serving'; readonly text: string; readonly clusterId: string }
