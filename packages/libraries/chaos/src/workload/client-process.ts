import type { ClusterAccess } from '../cluster/cluster-access.ts'
import type { ClusterProfile } from '../cluster/cluster-profile.ts'
import type { HistoryRecorder } from '../history/recorder.ts'
import type { ClusterView } from './cluster-view.ts'

/** The context shared by all workload processes. */
export interface WorkloadContext {
  readonly access: ClusterAccess
  readonly profile: ClusterProfile
  /** Multiplies the pauses of the polling clients, so that a low write rate lowers the whole load. */
  readonly slowdown: number
  readonly view: ClusterView
  readonly history: HistoryRecorder
  readonly nowMs: () => number
  readonly random: () => number
  /** The errors encountered, with counts by name. */
  readonly errors: Map<string, number>
}

/** A client that runs until it is stopped. */
export interface ClientProcess {
  /** Resolves after `stop`, once all operations in flight have completed or failed. */
  run(): Promise<void>
  stop(): void
}

export function countError({ errors }: WorkloadContext, error: string): void {
  errors.set(error, (errors.get(error) ?? 0) + 1)
}
