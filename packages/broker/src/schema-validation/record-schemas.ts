/** The port through which the broker reaches the schema registry. The node supplies it. */
import type { SchemaRule } from '@kavka/kernel'
import type { RecordHeader } from '@kavka/protocol'

export interface SchemaViolation {
  /** `unregistered_schema` can be wrong until `catchUp` has succeeded. */
  readonly reason: 'missing_schema_id' | 'unregistered_schema' | 'invalid_payload'
  readonly message: string
}

/** Checks one key or value, which is not null. */
export type SchemaCheck = (bytes: Buffer, headers: readonly RecordHeader[]) => SchemaViolation | null

export interface RecordSchemas {
  /** The check caches its lookups, so it serves only one batch. Before a catch-up, it may leave work to `catchUp`. */
  checkFor(topic: string, part: 'key' | 'value', rule: SchemaRule, isCaughtUp: boolean): SchemaCheck
  /** Applies every registration that was acknowledged before the call. Resolves to null, or to the cause of failure. */
  catchUp(): Promise<string | null>
}
