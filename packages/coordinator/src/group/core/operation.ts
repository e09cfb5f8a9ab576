import type { MetadataImage } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { Correlation, Now } from '../../runtime/coordinator-core.ts'
import type { GroupRequestContext } from '../group-coordinator-api.ts'
import type { GroupOptions } from '../group-options.ts'
import type { GroupContext } from './group-context.ts'
import type { GroupTable } from './group-table.ts'
import type { WriteBatch } from '../../runtime/write-batch.ts'

/** The group ID determines the partition, and so the broker, that handles the request. */
export interface GroupRequest {
  readonly groupId: string
}

/** A request that has arrived at the core of its group's partition. */
export interface GroupCall<Request, Answer> {
  readonly correlation: Correlation<Answer>
  readonly client: GroupRequestContext
  readonly request: Request
  readonly now: Now
}

/** A call that runs in a write batch. A group processes its write batches one at a time. */
export interface GroupCallInBatch<Request, Answer> extends GroupCall<Request, Answer> {
  readonly batch: WriteBatch
}

/**
 * One kind of group request: its validation, error response and handler. The coordinator only routes calls to the core
 * of the group's partition. Responses go through the outbox: immediately, after a commit, or when other members have
 * joined.
 */
export interface GroupOperation<Request extends GroupRequest, Answer> {
  /** Validates the request independently of group state. Returns NONE if it is valid. */
  errorOf?(request: Request, options: GroupOptions): number
  /** The heap memory that the request would add. */
  addedBytes?(request: Request, table: GroupTable, image: MetadataImage): number
  /**
   * Set if the response lets a member keep its assignment. If the coordinator may have been replaced, it first confirms
   * its leadership through the replicas, because a new coordinator may have reassigned the partitions.
   */
  readonly mustBeCurrent?: true
  /** Set if the request waits briefly for a loading coordinator, because some clients treat the error as a crash. */
  readonly waitsForLoad?: true
  /** Builds the error response. */
  refused(errorCode: number, request: Request): Answer
  /** A fast path for classic group requests that write nothing. Returns null if the request needs a write batch. */
  respondImmediately?(context: GroupContext, request: Request, now: Now): Answer | null
  /** Like `respondImmediately`, for requests that may be parked. Returns false if the request needs a write batch. */
  runImmediately?(context: GroupContext, call: GroupCall<Request, Answer>): boolean
  run(context: GroupContext, call: GroupCallInBatch<Request, Answer>): void
  /** Cleans up what a failed request has started. It may be called after the request has already run. */
  abandoned?(context: GroupContext, request: Request, now: Now): void
}

/** A read whose result must not be stale. The broker first confirms that it is still the coordinator. */
export interface GroupQuery<Request extends GroupRequest, Answer> {
  refused(errorCode: number, request: Request): Answer
  answer(context: GroupContext, request: Request): Answer
}

export function missingGroupId({ groupId }: GroupRequest): number {
  return groupId === '' ? ErrorCode.INVALID_GROUP_ID : ErrorCode.NONE
}
