/** The producer's options that have no Kafka setting. */
import type { CompressionCodec } from '@kavka/protocol'
import type { PendingLimits } from './pending-memory.ts'

export interface ProducerOptions {
  /** Whether metadata lookups may auto-create a topic. By default, only the lookup of an unknown topic may. */
  readonly createsTopics?: boolean
  /** Without idempotence, keeps the order across retries by having only one batch of a partition in flight. */
  readonly keepsOrder?: boolean
  /**
   * Avoids writing a part of a `sendAll` call that fails: see call-splitter.ts and leader-gate.ts. A transaction does
   * not need this, because it cannot commit after a failed call.
   */
  readonly keepsCallsWhole?: boolean
  /** Lets an idempotent producer send the batches that cannot be idempotent without a producer ID. */
  readonly plainFallback?: PlainFallback
  /** `sendAll` fails at once while the pending calls use this much memory. Default: no limit. */
  readonly pendingLimits?: PendingLimits
}

/** A plain batch has no producer ID, because its `acks` are not -1 or the cluster has rejected idempotent writes. */
export interface PlainFallback {
  /** Replaces `retries` once a plain batch has been sent, because each retry can write it again. */
  readonly retries: number
  readonly onRejected: (error: Error) => void
}

/** Replaces the producer's settings for some records. An idempotent producer needs `acks` -1, or `plainFallback`. */
export interface SendOptions {
  readonly acks: number
  /** How long the leader waits for its followers. */
  readonly timeoutMs: number
  readonly compression: CompressionCodec
}

/** Whether records with these options can share a batch and a request. */
export function isSameOptions(a: SendOptions | null, b: SendOptions | null): boolean {
  return a === b || (a?.acks === b?.acks && a?.timeoutMs === b?.timeoutMs && a?.compression === b?.compression)
}
