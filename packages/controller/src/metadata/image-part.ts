/**
 * A part of the metadata image that has its own record types. The part declares how these records are encoded (with
 * Kafka's schemas), replayed and written to a snapshot. A part that is added to `image-parts.ts` is included in the
 * log, snapshots, images and node registrations.
 */
import type { MessageCodec } from '@kavka/protocol'

/** `Records` maps each record kind to its message type. */
export interface ImagePart<State, Records extends object> {
  readonly empty: State
  readonly records: { readonly [Kind in keyof Records]: RecordKind<State, Records[Kind]> }
  /** Returns the records that rebuild `state` when replayed on `empty`. */
  snapshot(state: State): Iterable<RecordOfKinds<Records>>
}

export interface RecordKind<State, Message> {
  readonly codec: MessageCodec<Message>
  /**
   * Returns the next state, or the same object if nothing changes. Must not retain the record's buffers, which are
   * views of a whole log entry.
   */
  replay(state: State, record: Message): State
}

export type RecordOfKinds<Records extends object> = {
  [Kind in keyof Records]: Records[Kind] & { readonly kind: Kind }
}[keyof Records]
