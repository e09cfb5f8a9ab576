/** Ports for optional features, with their defaults. `RecordStore` is the third one. */
import type { MetadataImage, PartitionLineage, TopicImage } from '@kavka/controller'
import type { Offset, Uuid } from '@kavka/protocol'
import type { PartitionLog } from '@kavka/storage'
import type { LeaderEpochAnswer, LeaderEpochQuery, PartitionView } from './api.ts'

export type LogOccasion =
  | { readonly kind: 'opened' }
  /** The replica has a new lineage. */
  | { readonly kind: 'changed'; readonly before: PartitionLineage; readonly isInIsr: boolean }
  /** The replica is about to take its role in a leader epoch. */
  | { readonly kind: 'new-epoch'; readonly replicaCount: number }
  /** On a new leader: before and after its epoch starts in the log. */
  | { readonly kind: 'elected' | 'leading' }

/** The rules for logs that continue another history. */
export interface LineageRules {
  /** Can truncate the log, or append to it. */
  prepareLog(replica: PartitionView, occasion: LogOccasion): void
  /** Whether `prepareLog` would remove records for a new leader epoch. */
  mustRewind(replica: PartitionView, replicaCount: number): boolean
  /** Whether a consumer's position is valid, whatever the local log shows. */
  acceptsPosition(replica: PartitionView, offset: number, lastEpoch: number): boolean
  /** Returns null if the local log has the result. */
  epochEnd(replica: PartitionView, query: LeaderEpochQuery): LeaderEpochAnswer | null
  /** Returns an error message if `batch` only looks like a retry of the batch at `offset`. */
  duplicateError(image: MetadataImage, log: PartitionLog, offset: Offset, batch: Buffer): string | null
}

export const NO_LINEAGE_RULES: LineageRules = {
  prepareLog: () => {},
  mustRewind: () => false,
  acceptsPosition: () => false,
  epochEnd: () => null,
  duplicateError: () => null,
}

/** Keeps the logs of deleted topics, and returns them to the topics that continue them. */
export interface LogKeeper {
  /** Takes the logs of the topics that were deleted while they were not hosted. */
  sweep(image: MetadataImage): void
  /** Whether the logs of this deleted topic go to `put` instead of being deleted. */
  isKept(topicId: Uuid, image: MetadataImage): boolean
  put(topicIds: ReadonlySet<Uuid>, partitions?: ReadonlySet<number>): void
  /** Whether the replica must wait for its log. The keeper then calls `host` when the log is in place. */
  mustWait(image: MetadataImage, topic: TopicImage, partition: number, host: ReplicaHost): boolean
  isRestoring(topicId: Uuid): boolean
}

export interface ReplicaHost {
  /** The latest metadata, or null after the broker has stopped. */
  image(): MetadataImage | null
  /** Frees the directory name of a partition. */
  makeWay(topic: TopicImage, partition: number): void
  /** Creates the missing replicas of these topics. */
  host(topics: Iterable<TopicImage>): void
}
