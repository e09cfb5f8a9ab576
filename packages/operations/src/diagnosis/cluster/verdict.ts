/** A finding about the cluster: a symptom, its cause as far as the evidence shows it, and the remedy. */

export const TIERING_VERDICT_KINDS = ['tiering-failed', 'bucket-unreadable', 'uploads-lagging'] as const
export const BACKUP_VERDICT_KINDS = [
  'restore-failed',
  'backup-damaged',
  'backup-check-failed',
  'backup-failed',
  'backup-stale',
  'backup-partial',
  'restore-required',
  'restore-loading',
  'backup-expiry-failed',
  'backup-disabled',
] as const

/** The symptoms, in the order in which verdicts of the same severity are reported. */
export const VERDICT_KINDS = [
  'no-controller',
  'offline-partitions',
  'under-min-isr',
  'corrupt-logs',
  'records-lost',
  'duplicate-node-id',
  'brokers-degraded',
  'brokers-unreachable',
  'brokers-down',
  'log-directories-offline',
  'log-directories-full',
  'controllers-replaced',
  'controllers-down',
  'under-replicated',
  'expiry-paused',
  'brokers-overloaded',
  ...TIERING_VERDICT_KINDS,
  ...BACKUP_VERDICT_KINDS,
  'link-stopped',
  'link-late-writes',
  'stray-logs',
  'placement-stalled',
  'reassignment-paused',
  'tombstone-removal-blocked',
  'replicas-pending',
  'reassignment',
  'maintenance',
  'unpreferred-leaders',
  'upgrade-pending',
  'few-voters',
  'single-replica',
  'strict-min-isr',
] as const

export const VERDICT_REASONS = [
  'unknown',
  'observer-cut-off',
  'broker-down',
  'broker-stopping',
  'broker-degraded',
  'broker-restarted',
  'broker-unreachable',
  'maintenance',
  'log-directory',
  'disk-full',
  'corruption',
  'unclean-recovery',
  'replication-blocked',
  'reassignment',
  'new-metadata-directory',
  'configuration',
  'bucket-unavailable',
  'bucket-denied',
  'bucket-marker',
  'bucket-object',
  'open-transaction',
  'link-source',
  'clock',
  'load',
] as const

export type VerdictKind = (typeof VERDICT_KINDS)[number]
export type VerdictReason = (typeof VERDICT_REASONS)[number]

export interface Verdict {
  readonly kind: VerdictKind
  /** `unknown` if the evidence does not decide between causes. */
  readonly reason: VerdictReason
  /** A cluster whose verdicts are all `info` is healthy. */
  readonly severity: 'critical' | 'warning' | 'info'
  readonly cause: string
  readonly fix: string
  readonly command: string | null
  /** The observations that the verdict rests on. */
  readonly evidence: string[]
  /** The number of affected partitions, topics or nodes, depending on the kind. */
  readonly count: number
  readonly nodes: number[]
  /** Some of the affected topics. */
  readonly topics: string[]
}

type Required = 'kind' | 'reason' | 'severity' | 'cause' | 'fix'

const WAIT_COMMAND = 'kavka cluster health --wait'
const TOPICS_MAX = 20

export function verdict(parts: Pick<Verdict, Required> & Partial<Verdict>): Verdict {
  const { nodes = [], topics = [], evidence = [], count = nodes.length } = parts
  const { command = parts.severity === 'info' ? null : WAIT_COMMAND } = parts
  return { ...parts, command, evidence, count, nodes, topics: [...new Set(topics)].slice(0, TOPICS_MAX) }
}

export function ascending(ids: Iterable<number>): number[] {
  return [...new Set(ids)].toSorted((a, b) => a - b)
}
