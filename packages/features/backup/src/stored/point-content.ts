/** The JSON objects that describe a backup to a reader without the cluster. */
import type { BackupPoint, ClusterSettings } from '@kavka/controller'
import type {
  BackupStepResponseLog,
  OffsetGap,
  StartRestoreRequestConfig,
  StartRestoreRequestOrigin,
  Uuid,
} from '@kavka/protocol'
import type { Attempt } from '@kavka/tiering'

/** One partition in a point. `backup-step-response.kschema` explains the fields. */
export type BackedUpLog = BackupStepResponseLog

/** A partition that was unavailable at a point. `backup-point-record.kschema` explains the fields. */
export type StalePartition = NonNullable<BackupPoint['stale']>['partitions'][number]

export interface BackedUpTopic {
  readonly name: string
  readonly topicId: Uuid
  readonly formerIds: readonly Uuid[]
  readonly partitions: number
  readonly replicationFactor: number
  /** The highest of its partitions. */
  readonly leaderEpoch: number
  /** A topic of the coordinators or of the schema registry. */
  readonly isInternal: boolean
  readonly configs: readonly StartRestoreRequestConfig[]
  /** The tiers of other clusters that had objects of this topic's tier, because a restore was still copying them. */
  readonly tierOrigins: readonly StartRestoreRequestOrigin[]
  /** By partition number. Absent in the points of release 0.4.0, and for a topic without gaps. */
  readonly gaps?: readonly (readonly OffsetGap[])[]
}

export interface BackupOwner {
  readonly layout: number
  readonly clusterId: string
  readonly backupId: Uuid
}

/** The object that publishes a restore point. */
export interface PointSummary extends BackupOwner, Omit<BackupPoint, 'stale'>, Partial<Pick<BackupPoint, 'stale'>> {}

export interface PointContent extends BackupOwner, ClusterSettings {
  readonly nextProducerId: number
  readonly topics: readonly BackedUpTopic[]
  /** It has no logs, and is restored empty. */
  readonly transactionLog: BackedUpTopic | null
  /** An incomplete point can lack partitions. */
  readonly logs: readonly BackedUpLog[]
  /** The remaining fields are absent in the points of release 0.4.0. */
  readonly stalePartitions?: readonly StalePartition[]
  readonly excludedTopics?: readonly string[]
  /** The manifests of the excluded topics' tiers. Expiry deletes what they have made obsolete. */
  readonly excludedTiers?: readonly (Attempt & { readonly tierId: Uuid; readonly partition: number })[]
}

export function logKey({ topicId, partition }: Pick<BackedUpLog, 'topicId' | 'partition'>): string {
  return `${topicId}-${partition}`
}

export function logsByKey(logs: readonly BackedUpLog[]): Map<string, BackedUpLog> {
  return new Map(logs.map((log) => [logKey(log), log]))
}
