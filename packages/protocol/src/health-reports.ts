/** The broker reports with the evidence for the cluster's health verdicts. See `broker-reports.ts`. */
import type { StoreErrorKind } from '@kavka/kernel'
import type { TopicPartition } from './ids.ts'
import type { LinkLateWrite } from './link-reports.ts'
import type { BrokerMode, PlacementIntent } from './placement-commands.ts'
import type { Degradation } from './degradation.ts'
import type { OverloadReport } from './overload.ts'

export type ControllerEvidence =
  | {
      readonly kind: 'active'
      readonly id: number
      readonly voters: readonly number[]
      /** Voters that have not fetched the metadata log recently. */
      readonly votersDown: readonly number[]
      /** Those of `votersDown` whose node runs as a controller again, with another metadata directory. */
      readonly votersReplaced: readonly number[]
    }
  /** No active controller responds, so metadata cannot change and there is no failover. */
  | { readonly kind: 'none' }
  /** The user is not authorized to describe the quorum. */
  | { readonly kind: 'unauthorized' }
  /** The active controller has not responded yet. */
  | { readonly kind: 'unknown' }

/** A node knows no active controller, and has recent messages from fewer than a majority of the voters. */
export interface LostQuorum {
  readonly voters: readonly number[]
  readonly missing: readonly number[]
}

/** The state of a broker that does not serve clients yet. Like `/readyz`, it needs no authentication. */
export interface StartupReport {
  readonly nodeId: number
  readonly hasController: boolean
  readonly lostQuorum: LostQuorum | null
}

/** The facts that only the broker itself knows. */
export interface BrokerSelfReport {
  /** The active controller that this broker follows. */
  readonly controllerId: number | null
  /** The version and commit. Absent if the user may not describe the cluster. */
  readonly build?: string | undefined
  readonly uptimeMs: number
  /** Whether all its replicas have been in sync at some time since it started. */
  readonly hasCaughtUp: boolean
  readonly offlineDirectories: readonly string[]
  /** The log directories that accept no records for lack of space. */
  readonly fullDirectories: readonly string[]
  /** Whether a full directory also rejects offset commits and transaction markers. */
  readonly isExhausted: boolean
  /** The partitions that this broker leads with a corrupt log, and the first unreadable offset. */
  readonly corruptLogs: readonly (TopicPartition & { readonly offset: number })[]
  /** The reasons why this broker cannot replicate from others. */
  readonly replicationProblems: readonly string[]
  /** Set on the broker that runs a stalled placement operation. */
  readonly placementStall: string | null
  /** This field and the later ones come from optional parts of the node. */
  readonly overload?: OverloadReport | undefined
  /** For this broker and for the voters. */
  readonly expiryPauses?: readonly ExpiryPause[]
  /** The number of new replicas that do not replicate, because their disk is nearly full. */
  readonly pausedReplicas?: number
  /** The followers for which partitions that this broker leads keep expired tombstones. */
  readonly tombstoneBlockers?: readonly { readonly broker: number; readonly partitions: number }[]
  /**
   * The stray logs, set-aside logs and corrupt files, and the paths of some. Absent if there are none,
   * and if the user may not describe the cluster.
   */
  readonly strays?: { readonly count: number; readonly paths: readonly string[] } | undefined
  /** The node IDs that two running processes use, according to the active controller. Absent before 0.8.0. */
  readonly duplicateIds?: readonly number[]
  /** Some replicas with lost offsets, newest loss first. An unknown count is 0. */
  readonly losses?: readonly (TopicPartition & { readonly offsetCount: number; readonly ageMs: number })[] | undefined
  /** Absent if the cluster has no tier, or if the user may not describe the cluster. */
  readonly tiering?: TieringReport | undefined
  /** Absent if the cluster has neither a backup nor a running restore, or if the user may not describe the cluster. */
  readonly backup?: BackupReport | undefined
}

/** A node deletes nothing by time, because no majority confirms its clock. */
export interface ExpiryPause {
  readonly nodeId: number
  readonly reason: 'wrong' | 'disputed' | 'jumped' | 'unknown'
  /** How far the clock is ahead of the majority, of the disputing clock, or of its time before the jump. */
  readonly offsetMs: number
}

export interface BackupReport {
  readonly isEnabled: boolean
  readonly intervalMs: number
  readonly retentionMs: number
  readonly points: number
  readonly newest: { readonly ageMs: number; readonly sizeBytes: number } | null
  /** The age of the newest restore point, or of the backup if it has none. Null while it is disabled or idle. */
  readonly unprotectedMs: number | null
  /** The failing work of this broker. `task` is `backup`, `check`, `expiry` or `restore`, or `objects` for a loss. */
  readonly problems: readonly { readonly task: string; readonly message: string; readonly durationMs: number }[]
  /** Of the newest restore point. Only the runner counts them. */
  readonly missingObjects: number
  /** The partitions that were unavailable at the newest restore point, and the names of a few. */
  readonly partial: { readonly count: number; readonly names: readonly string[] } | null
  readonly loadingTopics: number
  readonly isCreatingTopics: boolean
  /** kavka.restore.required rejects clients, and no restore has begun. */
  readonly isRestoreRequired: boolean
}

export interface TieringReport {
  readonly bucket: string | null
  readonly quotaBytesPerSecond: number | null
  readonly troubles: readonly TieringTrouble[]
  readonly disks: readonly TieredDisk[]
}

/** The replicas of one broker and role whose tiered storage fails or lags for the same cause. */
export interface TieringTrouble {
  /** `local`: the local log is unreadable. With `open-transaction` and `slow`, uploads lag without an error. */
  readonly cause: StoreErrorKind | 'corrupt' | 'unmarked' | 'local' | 'open-transaction' | 'slow'
  readonly isLeader: boolean
  /** The error of one of the replicas. */
  readonly message: string | null
  readonly partitions: number
  /** Some of the topics. */
  readonly topics: readonly string[]
  readonly lagBytes: number
  readonly durationMs: number
}

/** A log directory with tiered replicas. */
export interface TieredDisk {
  readonly path: string
  /** Identifies the file system on its host. */
  readonly device?: string | undefined
  readonly usableBytes: number
  /** The recent growth of the records that are not uploaded. */
  readonly growthBytesPerSecond: number
  readonly isLagging: boolean
}

export interface BrokerEvidence {
  readonly id: number
  /** The same for all processes of a host (`kavka.processes`). */
  readonly host: number
  readonly isFenced: boolean
  readonly isStopping: boolean
  readonly mode: BrokerMode | null
  readonly degradation?: Degradation | undefined
  /** Whether the broker responds to the observer. Null if that is not known. */
  readonly responds: boolean | null
  /** Null if the broker did not respond. */
  readonly self: BrokerSelfReport | null
}

export interface PartitionEvidence extends TopicPartition {
  readonly leader: number | null
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  /** The replicas that a reassignment adds. */
  readonly adding: readonly number[]
  /** Null if it is not known. */
  readonly minIsr: number | null
  /** The eligible leader replicas (ELR). */
  readonly elr: readonly number[]
  /** Replicas whose log directory is offline or missing. */
  readonly withoutDirectory: readonly number[]
  /** Replicas that their broker has reported as corrupt or lost. */
  readonly lost: readonly number[]
  /** Replicas that a placement operation rebuilds in another directory of their broker. */
  readonly rebuilt: readonly number[]
}

export interface TopicsEvidence {
  readonly topics: number
  readonly partitions: number
  readonly hosted: readonly {
    readonly broker: number
    readonly leaders: number
    readonly replicas: number
    readonly inSync: number
  }[]
  /** The partitions without a leader, or with a replica outside the ISR. */
  readonly irregular: readonly PartitionEvidence[]
  /** Partitions that their preferred replica could lead but does not. */
  readonly unpreferredLeaders: number
  readonly singleReplicaTopics: readonly string[]
  /** Replicated topics whose `min.insync.replicas` needs every replica. */
  readonly strictTopics: readonly string[]
  /** Topics that were created in too small a cluster, and gain replicas as brokers join. Absent before 0.8.0. */
  readonly growingTopics?: readonly string[]
}

export interface ClusterEvidence extends TopicsEvidence {
  /** The broker that gathered the evidence. Null if a client gathered it with Kafka's APIs. */
  readonly observer: number | null
  readonly controller: ControllerEvidence
  /** Absent without Describe on the cluster. */
  readonly lostQuorum?: LostQuorum | null
  /** The registered brokers. */
  readonly brokers: readonly BrokerEvidence[]
  /** The running placement operation. */
  readonly operation: PlacementIntent['type'] | null
  /** Absent without cluster links, and without Describe on the cluster. */
  readonly linkStops?: readonly LinkStopEvidence[]
  readonly linkLateWrites?: readonly (LinkLateWrite & { readonly link: string })[]
  /** Absent without Describe on the cluster. */
  readonly upgrade?: UpgradeEvidence
}

export interface UpgradeEvidence {
  readonly formatLevel: number
  /** The registered nodes, each with the newest format level that it reads. */
  readonly nodes: readonly { readonly id: number; readonly roles: readonly string[]; readonly formatLevelMax: number }[]
}

/** The stopped partitions of a linked topic. `partition` and `message` describe one of them. */
export interface LinkStopEvidence {
  readonly link: string
  readonly topic: string
  readonly count: number
  readonly partition: number
  readonly message: string
}
