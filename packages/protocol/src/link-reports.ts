/** The reports of cluster links. AlterLink and DescribeLinks return them as JSON. Null stands for unknown. */
import type { TopicPartition, Uuid } from './ids.ts'
import type { LinkFinding } from './link-findings.ts'

/** The client ID of links in their own cluster. Release 0.4.0 takes the `ClientRole` from both of these IDs. */
export const LINK_CLIENT_ID = 'kavka-link'
/** With the link's name, it is the client ID in the source. */
export const SOURCE_CLIENT_ID_PREFIX = 'kavka-link-'
/** A link gets this leader epoch from a Kavka source for a committed offset that another link has copied there. */
export const UNCHANGED_COPY_EPOCH = -2

export type LinkStopReason =
  | 'truncated'
  | 'recreated'
  | 'deleted'
  | 'expired'
  | 'tombstones'
  | 'unreadable'
  | 'gap'
  | 'different'

/**
 * - `rewind` sets aside the records that the source no longer has, and continues.
 * - `skip` continues without the records or tombstones that the source has removed.
 * - `recopy` deletes the whole topic, and copies it again.
 * - `retry` checks the source again.
 * - `accept` keeps a copy in which a verification has found a difference.
 */
export const LINK_CHOICES = ['rewind', 'skip', 'recopy', 'retry', 'accept'] as const
export type LinkChoice = (typeof LINK_CHOICES)[number]

export interface LinkStop {
  readonly reason: LinkStopReason
  readonly message: string
  readonly choices: readonly LinkChoice[]
}

/** A leader's view of one linked partition. */
export interface LinkPartitionProgress extends TopicPartition {
  readonly topicId: Uuid
  readonly leaderEpoch: number
  /** The local high watermark. */
  readonly endOffset: number
  /** The source's high watermark at the last successful fetch. While no fetch succeeds, ListOffsets updates it. */
  readonly sourceEndOffset: number | null
  readonly lagRecords: number | null
  /** The partition has all records that the source had this long ago. It grows while the source is unreachable. */
  readonly lagMs: number | null
  /** Like `lagMs`, but it also holds if the source has replaced its leader since the link last checked that. */
  readonly confirmedLagMs?: number
  /** The time since the last successful fetch was sent. */
  readonly lastFetchAgeMs: number | null
  /** How fast the lag in records shrinks. Negative if it grows. */
  readonly catchUpPerSecond: number
  readonly openTransactions: number
  /** The error that is being retried. */
  readonly problem: string | null
  /** Present if a quota of the source has recently delayed a fetch. */
  readonly isThrottledBySource?: true
  /** Present while the leader has copied records that are not committed. */
  readonly awaitsReplication?: true
  /** Present if retention.bytes may delete records after the cutover. */
  readonly isOverSizeLimit?: true
  /** Present from a verification that has found a difference, until one finds none or the operator accepts it. */
  readonly difference?: string
  /** Present while the leader's log or an object in its bucket needs a repair. */
  readonly corruption?: string
}

export interface LinkPartitionStatus {
  readonly partition: number
  /** A partition is `releasing` from a promotion or failover until it is writable. */
  readonly state: 'copying' | 'stopped' | 'releasing' | 'writable'
  /** Null if the partition is writable, has no leader, or its leader did not respond. */
  readonly progress: LinkPartitionProgress | null
  readonly stop: LinkStop | null
  /** The end of the copied records, after a promotion or failover. */
  readonly cutOffset: number | null
}

export interface LinkTopicStatus {
  readonly name: string
  readonly state: 'linked' | 'promoted' | 'failed-over'
  readonly lagRecords: number | null
  readonly lagMs: number | null
  readonly partitions: readonly LinkPartitionStatus[]
}

export interface LinkGroupStatus {
  readonly groupId: string
  /**
   * - `behind`: the group has committed records that have not arrived, or its offsets could not be copied.
   * - `active`: the offsets are copied, and the group still has members in the source.
   * - `ready`: the offsets are copied, and the group has no members in the source.
   * - `review`: the group may start at another offset or with other settings than in the source.
   * - `moved`: the group has members or its own commits in this cluster.
   */
  readonly state: 'behind' | 'active' | 'ready' | 'review' | 'moved'
  readonly hasSourceMembers: boolean
  readonly topics: readonly string[]
  /** The source topics with offsets of this group that the link does not have. */
  readonly unlinkedTopics: readonly string[]
  /** The linked topics in which the source has later offsets, which are not copied because the group has moved. */
  readonly withheldTopics: readonly string[]
  /** The linked topics in which this idle group would start after its offsets in the source. */
  readonly aheadTopics: readonly string[]
  /** The linked topics in which this moved group has higher offsets than in the source, from a copy or a trial. */
  readonly skippedTopics: readonly string[]
  /** The partitions in which its offset in the source is beyond its leader epoch, the log or a known truncation. */
  readonly truncatedPartitions: readonly TopicPartition[]
  /** The partitions in which this cluster has deleted records after the group's offset in the source. */
  readonly expiredPartitions: readonly TopicPartition[]
  /** The linked partitions that this share group reads in the source without a stored start offset. */
  readonly unsetPartitions: readonly TopicPartition[]
  /** The linked topics in which it has offsets here, but which the source has deleted, recreated or hidden. */
  readonly omittedTopics: readonly string[]
  /** The linked topics in which it keeps copied offsets although the source has none. */
  readonly keptTopics: readonly string[]
}

export interface LinkProblem {
  /** `metadata` is the comparison of the source's brokers. */
  readonly subject: 'source' | 'topics' | 'groups' | 'acls' | 'quotas' | 'metadata'
  /** The topic or group, if the problem concerns only one. */
  readonly name: string | null
  readonly message: string
}

/** The results of the runner's periodic work. Declare a new field in `link-progress-response.kschema` too. */
export interface LinkSync {
  readonly groups: readonly LinkGroupStatus[]
  /** The time since the offsets of `groups` were read. */
  readonly groupsAgeMs: number | null
  /**
   * The groups whose members in the source read linked topics in which they have no offset there. Such a group need
   * not be in `groups`. `topics` is null if the subscriptions are unknown.
   */
  readonly uncommittedGroups: readonly { readonly groupId: string; readonly topics: readonly string[] | null }[]
  /** The names under which the source can have topics that it hides from the link. A final `*` marks a prefix. */
  readonly hiddenTopicNames: readonly string[]
  /** True if the link's principal lacks a permission that a complete list of the source's groups needs. */
  readonly mayHideGroups: boolean
  /** The settings of share groups that have another value in the source. Such a group need not be in `groups`. */
  readonly differentSettings: readonly { readonly groupId: string; readonly names: readonly string[] }[]
  /** The source's SCRAM users that this cluster lacks. */
  readonly missingUsers: readonly string[] | null
  readonly problems: readonly LinkProblem[]
  /** Findings that name no topic or group. */
  readonly findings: readonly LinkFinding[]
  /** The groups that read linked topics in the source, but do not match `--groups`. */
  readonly unselectedGroups: readonly { readonly groupId: string; readonly topics: readonly string[] }[]
  /** The topics on which the source denies Write to all principals. */
  readonly lockedTopics: readonly string[]
  /** The records that the source has received in promoted partitions, from `offset` on. */
  readonly lateWrites: readonly LinkLateWrite[]
  /** The background verification of each linked topic. */
  readonly verification: readonly LinkTopicVerification[]
}

export interface LinkLateWrite extends TopicPartition {
  readonly offset: number
  readonly records: number
}

export interface LinkTopicVerification {
  readonly topic: string
  readonly verifiedOffsets: number
  /** The copied offsets that are not compared yet. Null if a leader has not reported its partition. */
  readonly pendingOffsets: number | null
  /** The error that is being retried. */
  readonly problem: string | null
}

/** One broker's part of a status. */
export interface LinkProgress {
  readonly partitions: readonly LinkPartitionProgress[]
  readonly bytesPerSecond: number
  /** Since this broker started. */
  readonly copiedBytes: number
  /** Only for the zero link ID: this broker's replicas whose gaps a rewind cannot infer from the cleanup policy. */
  readonly compactionGaps?: readonly (TopicPartition & { readonly endOffset: number })[]
  /** Null except on the runner. */
  readonly sync: LinkSync | null
}

export interface LinkStatus {
  readonly name: string
  /** A link has `ended` after a promotion or failover of all its topics. It then copies nothing. */
  readonly state: 'active' | 'paused' | 'ended'
  readonly bootstrapServers: string
  readonly securityProtocol: string
  readonly sourceClusterId: string
  readonly topicPattern: string
  readonly excludePattern: string
  readonly groupPattern: string
  readonly copiesAcls: boolean
  readonly copiesQuotas: boolean
  /** Bytes per second and broker. 0 is unlimited. */
  readonly throttle: number
  readonly lagRecords: number | null
  readonly lagMs: number | null
  /** Null if the lag is unknown or does not shrink. */
  readonly remainingMs: number | null
  readonly bytesPerSecond: number
  readonly topics: readonly LinkTopicStatus[]
  /** Null if the runner did not respond. */
  readonly sync: LinkSync | null
  /** The running brokers whose progress is missing. Absent in 0.7.0 and earlier. */
  readonly unreachableBrokers?: readonly number[]
}

/** Where the records of a link's topic came from. */
export interface LinkOrigin {
  /** Present if a verification has found other records than in the source. */
  readonly hasKnownDifference?: true
  readonly name: string
  readonly topicId: Uuid
  readonly sourceClusterId: string
  readonly sourceTopicId: Uuid
  /** The topic's lowest `delete.retention.ms` since its cutover, or -1. */
  readonly cutoverRetentionMs: number
  readonly partitions: readonly {
    readonly firstEpoch: number
    /** -1 while the partition is being copied. */
    readonly cutOffset: number
    /** The first offset after the abort markers of the cutover, or -1. */
    readonly nextOffset?: number
    readonly tombstonesMs: number
    readonly sourceEpochs: readonly { readonly epoch: number; readonly startOffset: number }[]
  }[]
}

/** One path by which a cluster gets its ACLs, quotas or group settings. */
export interface LinkUpstream {
  readonly link: string
  readonly subject: 'acls' | 'quotas' | 'groups'
  /** The link's source, the source of that cluster, and so on. */
  readonly clusterIds: readonly string[]
  /** For `groups`: the share groups whose settings the link follows. */
  readonly groupIds: readonly string[]
}

export interface LinkCheck {
  readonly sourceClusterId: string
  readonly sourceBrokers: number
  readonly topics: readonly {
    readonly name: string
    readonly partitions: number
    /** The size of one replica of each partition. */
    readonly sizeBytes: number | null
    /** Null if the topic will be copied. */
    readonly obstacle: string | null
  }[]
  readonly groups: number | null
  readonly acls: number | null
  readonly quotas: number | null
  readonly missingUsers: readonly string[] | null
  /** What the link's principal needs in the source, such as `Read` on `topics`. */
  readonly permissions: readonly {
    readonly operation: string
    readonly resource: string
    readonly purpose: string
    readonly isGranted: boolean | null
  }[]
  readonly findings: readonly LinkFinding[]
}

export interface LinkCutover {
  readonly findings: readonly LinkFinding[]
  /** The messages of the findings that have prevented a promotion. Nothing has changed if there is one. */
  readonly obstacles: readonly string[]
  /** The messages of the other findings, except notes, and those of the command's earlier attempts. */
  readonly warnings: readonly string[]
  readonly partitions: readonly (TopicPartition & {
    /** False after a dry run, and for a partition that becomes writable later because it has no leader or ISR. */
    readonly isWritable: boolean
    readonly cutOffset: number | null
    /** The source's records that are known to be missing. After a failover, the source may have had more. */
    readonly missingRecords: number | null
    /** Records that the source received in this time before the command may be missing. */
    readonly lagMs: number | null
    readonly abortedTransactions: number | null
    /** A promotion lists such a partition only because the source has received records since its cutover. */
    readonly hadEarlierCutover?: true
  })[]
  /** Present if a promotion could not count the records that the source has received since a cutover. */
  readonly hasUncheckedPartitions?: true
}

export interface LinkVerification {
  readonly partitions: readonly (TopicPartition & {
    readonly verdict: 'equal' | 'different' | 'unknown'
    /** The offsets that were compared. */
    readonly startOffset: number
    readonly endOffset: number
    readonly records: number
    /** The first difference, the reason for `unknown`, or the offsets that only one side has. */
    readonly message: string | null
  })[]
}

export interface LinkRewinds {
  /** `records` counts the offsets from `offset` on that are set aside. */
  readonly partitions: readonly (TopicPartition & { readonly offset: number; readonly records: number })[]
  /** These selected topics stay writable. The warnings have the causes. */
  readonly skippedTopics: readonly string[]
  readonly warnings: readonly string[]
}

export interface LinkReturn {
  /** The reasons why appending would lose, duplicate or mix records. `partitions` is empty if there is one. */
  readonly obstacles: readonly string[]
  readonly warnings: readonly string[]
  /** `offset` is the first one that the source lacks. */
  readonly partitions: readonly (TopicPartition & { readonly offset: number })[]
}

/** The result of each action of AlterLink. */
export interface LinkResults {
  readonly check: LinkCheck
  readonly create: { readonly topics: readonly string[]; readonly problems: readonly LinkProblem[] }
  /** Like `create`, but it also links the local topics of which the source has promoted or failed-over copies. */
  readonly reverse: LinkRewinds
  readonly set: object
  readonly pause: object
  readonly resume: { readonly problems: readonly LinkProblem[] }
  readonly delete: object
  readonly promote: LinkCutover
  readonly failover: LinkCutover
  readonly resolve: {
    readonly partitions: readonly (TopicPartition & LinkStop)[]
    readonly warnings: readonly string[]
  }
  readonly verify: LinkVerification
  /** The request's patterns select the local topics. */
  readonly return: LinkReturn
  /** The offsets are the local ones. The return is complete if there is no obstacle and all partitions are equal. */
  readonly 'verify-return': LinkVerification & Pick<LinkCutover, 'obstacles' | 'warnings'>
}
