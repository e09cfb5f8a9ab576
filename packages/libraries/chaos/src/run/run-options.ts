import type { CheckResult } from '../checkers/checker.ts'
import type { ClusterProfile } from '../cluster/cluster-profile.ts'
import type { Nemesis } from '../nemeses/nemesis.ts'
import type { ClusterView } from '../workload/cluster-view.ts'

/** The defaults of these limits follow from the cluster's timeouts. */
export interface RunLimits {
  /** The minimum and maximum duration of a fault. */
  readonly holdMs: readonly [min: number, max: number]
  /** The longest allowed gap between acknowledged writes, unless a fault takes a majority down. */
  readonly gapMsMax: number
  readonly recoveryMsMax: number
}

export type ChaosOptions = { readonly [Key in keyof RunLimits]?: RunLimits[Key] | undefined } & {
  readonly durationMs: number
  /** The run exceeds its duration until it has injected this many faults. */
  readonly faultsMin?: number
  /** `watch` injects nothing and records the disruptions that clients see. */
  readonly nemeses: readonly Nemesis[] | 'watch'
  readonly seed: number
  /** The name of the test topic, and the prefix of all other topics, groups and transactional IDs. */
  readonly topic: string
  readonly partitions: number
  readonly replicationFactor: number
  readonly topicConfigs?: Readonly<Record<string, string>>
  readonly everyMs: number
  readonly quietMs: readonly [min: number, max: number]
  /** The fraction of faults that overlap with a second fault, from 0 to 1. */
  readonly overlap: number
  readonly log: (line: string) => void
  /** Ends a watch, which is then judged. Any other run heals its fault, cleans up and rejects. */
  readonly signal?: AbortSignal
  /** Called after the health check and before the first change. It rejects to cancel the run. */
  readonly approve?: (limits: RunLimits) => Promise<void>
  /** Further checks after the final read. They may stop the nodes of a managed cluster. */
  readonly audit?: (view: ClusterView, ends: readonly number[]) => Promise<readonly CheckResult[]>
}

export function limitsOf(options: ChaosOptions, { brokerSessionMs, replicaLagMs }: ClusterProfile): RunLimits {
  return {
    // Some faults must outlast the broker's session, or Apache Kafka would never fail over.
    holdMs: options.holdMs ?? [2000, brokerSessionMs + 6000],
    // A watch cannot know how many nodes the user takes down.
    gapMsMax: options.gapMsMax ?? (options.nemeses === 'watch' ? Infinity : Math.max(30_000, 3 * brokerSessionMs)),
    recoveryMsMax: options.recoveryMsMax ?? 60_000 + brokerSessionMs + replicaLagMs,
  }
}

export function inSyncMinOf({
  topicConfigs,
  replicationFactor,
}: Pick<ChaosOptions, 'topicConfigs' | 'replicationFactor'>): number {
  return Number(topicConfigs?.['min.insync.replicas'] ?? Math.min(2, replicationFactor))
}
