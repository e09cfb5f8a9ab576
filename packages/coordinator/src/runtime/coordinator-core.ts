import type { Brand, LogEvent } from '@kavka/kernel'

/**
 * A coordinator core: a synchronous state machine over one partition of an internal topic. Its inputs are requests,
 * time and append results. Its outputs are appends and responses. Durable state changes only when records are committed
 * or replayed, through the same code.
 */
export interface CoordinatorCore {
  /**
   * Set if a record may be a delta on top of earlier records with the same key. All records must then be replayed. By
   * default, only the last record per key is needed.
   */
  readonly recordsBuildOnOthers?: boolean
  /** Replays one record, in offset order, while the partition is loading. */
  replay(record: ReplayedRecord): void
  /** Replays a transaction marker at its position in the log. */
  replayMarker(marker: ReplayedMarker): void
  /** Called after the whole log is replayed. Restarts the sessions. */
  loaded(now: Now): void
  /** The monotonic time at which to call `expire`, or null. It may be early but never late. */
  nextDeadlineMs(): number | null
  expire(now: Now): void
  /** Returns the effects since the last call, in order. */
  takeEffects(): CoordinatorEffect[]
}

/** A reading of both clocks. Deadlines use monotonic time, and records use wall-clock time. */
export interface Now {
  readonly wallMs: number
  /** The wall time for deletions, from the kernel's `expiryTimeMs`. Defaults to `wallMs`. */
  readonly expiryTimeMs?: number
  readonly monotonicMs: number
}

/** Identifies a pending request. The type parameter is its response type. */
export type Correlation<Answer> = Brand<number, 'Correlation'> & { readonly answer?: Answer }

export interface CoordinatorRecord {
  readonly key: Buffer
  /** Null: a tombstone. */
  readonly value: Buffer | null
}

export type CoordinatorEffect =
  | { readonly kind: 'append'; readonly append: PendingAppend }
  | { readonly kind: 'reply'; readonly correlation: number; readonly body: unknown }
  | { readonly kind: 'event'; readonly event: LogEvent }

/**
 * Records to append, with callbacks. Exactly one of `committed` and `failed` is called, in append order. `timedOut` may
 * be called once before that.
 */
export interface PendingAppend {
  readonly payload: AppendPayload
  /**
   * Called when the records are replicated, so that the state can be updated. `firstOffset` is the offset of the first
   * record.
   */
  committed(now: Now, firstOffset: number): void
  /** Called when the records are not in the log and never will be. */
  failed(errorCode: number, now: Now): void
  /**
   * Called when the caller must get a response although the outcome is unknown. `committed` may still be called later.
   */
  timedOut(now: Now): void
}

export type AppendPayload =
  /** Plain records, which may share a batch with other appends of the same tick. */
  | { readonly kind: 'records'; readonly records: readonly CoordinatorRecord[] }
  /** Transactional offsets, written in their own batch with the producer ID. */
  | {
      readonly kind: 'transactional'
      readonly producerId: number
      readonly producerEpoch: number
      readonly records: readonly CoordinatorRecord[]
    }
  /** The marker that ends a transaction on this partition. */
  | {
      readonly kind: 'marker'
      readonly producerId: number
      readonly producerEpoch: number
      readonly coordinatorEpoch: number
      readonly result: 'commit' | 'abort'
      /**
       * From transaction version 2, a marker does not end a transaction that has the same epoch as the marker. That
       * epoch already belongs to the next transaction (KIP-890).
       */
      readonly transactionVersion: number
    }

export interface ReplayedRecord {
  readonly offset: number
  readonly key: Buffer
  readonly value: Buffer | null
  /** -1 outside a transaction. */
  readonly producerId: number
}

export interface ReplayedMarker {
  readonly offset: number
  readonly producerId: number
  readonly result: 'commit' | 'abort'
}

/** Collects a core's effects and provides type-safe replies. */
export class EffectOutbox {
  #effects: CoordinatorEffect[] = []

  append(append: PendingAppend): void {
    this.#effects.push({ kind: 'append', append })
  }

  reply<Answer>(correlation: Correlation<Answer>, body: Answer): void {
    this.#effects.push({ kind: 'reply', correlation, body })
  }

  event(event: LogEvent): void {
    this.#effects.push({ kind: 'event', event })
  }

  take(): CoordinatorEffect[] {
    const effects = this.#effects
    if (effects.length > 0) this.#effects = []
    return effects
  }
}
