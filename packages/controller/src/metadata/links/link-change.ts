/** The content of UpdateLink. Each change names the state that it expects, so a late or repeated one has no effect. */
import type {
  AlterClientQuotasRequest,
  CreateAclsRequest,
  DeleteAclsRequest,
  LinkChoice,
  LinkRecord,
  Uuid,
} from '@kavka/protocol'
import type { ExportedUser } from '../scram/exported-users.ts'
import type { LedgerEntry } from '../link-ledger.ts'
import type { LeaderTransition, PlannedReversal } from './partition-transitions.ts'

export type LinkChange =
  | { readonly kind: 'put'; readonly link: LinkRecord }
  | NewTerm
  | FollowedTopic
  | DiscardedTopic
  | SourceIds
  | ReversedTopic
  | ResolvedStops
  | CopiedAccess
  | { readonly kind: 'users'; readonly users: readonly ExportedUser[] }
  | {
      readonly kind: 'release'
      readonly topicIds: readonly Uuid[]
      /** For a promotion: the number of checked partitions of each topic. */
      readonly partitionCounts?: Readonly<Record<string, number>>
      readonly state: 'promoted' | 'failed-over'
      readonly endsLink: boolean
      readonly nowMs: number
    }
  | { readonly kind: 'entries'; readonly entries: readonly LedgerEntry[]; readonly isRemoved: boolean }
  | { readonly kind: 'partitions'; readonly updates: readonly PartitionUpdate[] }
  | { readonly kind: 'differences'; readonly partitions: readonly PartitionDifference[] }
  /** Changes nothing. The sender's metadata is fresh afterwards. */
  | { readonly kind: 'barrier' }

/** Begins a runner's term, if the link still has this version and `previous` is the ledger entry of its last term. */
export interface NewTerm {
  readonly kind: 'term'
  readonly term: Uuid
  readonly version: number
  readonly previous: LedgerEntry<'term'> | null
}

/** Creates a linked topic, or gives it the source's partitions and settings. */
export interface FollowedTopic {
  readonly kind: 'topic'
  readonly name: string
  /** Null for a new topic. */
  readonly topicId: Uuid | null
  readonly sourceTopicId: Uuid
  readonly replicationFactor: number
  readonly configs: Readonly<Record<string, string>>
  readonly partitions: readonly { readonly sourceEpoch: number; readonly startOffset: number }[]
  /** For a new topic: the ledger entries that `foreignAclsOf` has returned, and the request that deletes their ACLs. */
  readonly foreignAcls?: { readonly entries: readonly LedgerEntry[]; readonly request: DeleteAclsRequest }
  readonly nowMs: number
}

/** Moves an empty, auto-created topic to the trash, so that the link can take its name. */
export interface DiscardedTopic {
  readonly kind: 'discard'
  readonly topicId: Uuid
  readonly nowMs: number
}

/** The IDs of topics that had none in the source when they were linked. */
export interface SourceIds {
  readonly kind: 'source-ids'
  readonly topics: readonly { readonly topicId: Uuid; readonly sourceTopicId: Uuid }[]
}

/** Links a local topic to its former copy. */
export interface ReversedTopic {
  readonly kind: 'reverse'
  readonly topicId: Uuid
  readonly sourceTopicId: Uuid
  /** The topic has failed over from this source, and continues that copy. */
  readonly isDrill?: boolean
  /** The source's lowest `delete.retention.ms` since its cutover. */
  readonly formerRetentionMs?: number
  readonly partitions: readonly (PlannedReversal & { readonly sourceEpoch: number })[]
}

export interface ResolvedStops {
  readonly kind: 'resolve'
  readonly topicId: Uuid
  readonly choice: LinkChoice
  readonly partitions: readonly { readonly partition: number; readonly version: number }[]
  readonly nowMs: number
}

export type AccessRequest = CreateAclsRequest | DeleteAclsRequest | AlterClientQuotasRequest

/** Creates or deletes ACLs or quotas, if the link still has this version and its ledger lists `entries`. */
export interface CopiedAccess {
  readonly kind: 'access'
  readonly version: number
  readonly request: AccessRequest
  readonly entries: readonly LedgerEntry[]
  /** The entries leave the ledger in the same step. */
  readonly isRemoved: boolean
}

/** A verification has found this difference, or has found that it no longer exists. */
export interface PartitionDifference {
  readonly topicId: Uuid
  readonly partition: number
  readonly difference: string
  /** The end of the compared offsets. */
  readonly differenceEnd: number
  readonly isRemoved: boolean
}

/** A leader's change to its partition. */
export interface PartitionUpdate {
  readonly topicId: Uuid
  readonly partition: number
  readonly version: number
  readonly leaderEpoch: number
  readonly transition: LeaderTransition
}
