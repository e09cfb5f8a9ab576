import type { ClusterAccess } from '../cluster/cluster-access.ts'
import type { ClusterProfile } from '../cluster/cluster-profile.ts'
import type { HistoryRecorder } from '../history/recorder.ts'
import { pauseMs } from '../waiting.ts'
import { errorOf } from './broker-client.ts'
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
export abstract class ClientProcess<Options = unknown> {
  protected readonly options: Options
  protected readonly context: WorkloadContext
  protected isStopped = false

  constructor(options: Options, context: WorkloadContext) {
    this.options = options
    this.context = context
  }

  /** Resolves after `stop`, once all operations in flight have completed or failed. */
  abstract run(): Promise<void>

  stop(): void {
    this.isStopped = true
  }

  /** Varies the pause, so that the processes do not run in step. */
  protected pauseAbout(averageMs: number): Promise<void> {
    return pauseMs(averageMs * (0.5 + this.context.random()))
  }

  /** Counts a failed connection or request, and then returns null. */
  protected async attempt<Result>(work: Promise<Result>): Promise<Result | null> {
    try {
      return await work
    } catch (error) {
      countError(this.context, errorOf(error))
      return null
    }
  }
}

export function countError({ errors }: WorkloadContext, error: string): void {
  errors.set(error, (errors.get(error) ?? 0) + 1)
}
