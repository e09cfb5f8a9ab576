/** The callbacks and options of a subscription. */
import type { TopicPartition } from '@kavka/protocol'
import type { MembershipHooks } from '../group/membership.ts'

/** Callbacks for assignment changes. They run one at a time. `poll` awaits them, and `prefetch` does not. */
export interface RebalanceListener {
  revoked?(partitions: readonly TopicPartition[]): void | Promise<void>
  assigned?(partitions: readonly TopicPartition[]): void | Promise<void>
  /** The member was removed from the group. Other members may own the partitions, so it is too late to commit. */
  lost?(partitions: readonly TopicPartition[]): void | Promise<void>
}

/** A partition's position was not in the log, so the consumer continues at the log start offset. */
export interface Restart extends TopicPartition {
  /** Null if the topic was recreated. If it is below `logStartOffset`, the records in between were deleted unread. */
  readonly offset: number | null
  readonly logStartOffset: number
}

export interface FetchHooks {
  /**
   * Makes the reset policy apply only to a group that is new to a topic. In all other cases, the consumer continues at
   * the oldest retained record. The callback reports each position that was not in the log.
   */
  readonly neverSkips?: (restart: Restart) => void
  fetchStarted?(nodeId: number): void
  fetched?(nodeId: number, result: { readonly partitionsWithRecords: number; readonly durationMs: number }): void
}

export interface SubscribeOptions extends MembershipHooks, FetchHooks {
  /** Keeps the membership beyond `max.poll.interval.ms`, for a caller whose own reader decides when it polls. */
  readonly staysWhenIdle?: boolean
  /** Replaces `auto.offset.reset`. Returns a timestamp or an `OffsetTime`. */
  readonly resetTime?: (partition: TopicPartition) => number
  /** Called as soon as partitions are lost. The listener's `lost` may have to wait for an earlier callback. */
  readonly fenced?: (partitions: readonly TopicPartition[]) => void
}
