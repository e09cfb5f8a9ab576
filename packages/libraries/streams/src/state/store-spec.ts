/** Plain data that describes a store. A topology holds the specs, and each task opens its own partition of them. */
export type StoreSpec = { readonly kind: 'keyValue' | 'unmatched'; readonly name: string } | SegmentedStoreSpec

/** A store whose entries expire. */
export interface SegmentedStoreSpec {
  readonly kind: 'window' | 'session' | 'join'
  readonly name: string
  /** Measured from the highest time in the store: a window's start, a session's end or a record's timestamp. */
  readonly retentionMs: number
  /** Extends the retention without a change of the segments on disk or of the changelog's settings. */
  readonly extraRetentionMs?: number
  /** Adds the index by time that emitting on window close needs. */
  readonly indexedByTime?: boolean
}

/** Java's `windowstore.changelog.additional.retention.ms`, which allows for clock drift. */
export const ADDITIONAL_RETENTION_MS = 86_400_000

/** The settings that Java gives the changelog topic of such a store. */
export function changelogConfigOf(spec: StoreSpec): Record<string, string> {
  const common = { 'message.timestamp.type': 'CreateTime' }
  if (!('retentionMs' in spec)) return { ...common, 'cleanup.policy': 'compact' }
  return {
    ...common,
    'cleanup.policy': spec.kind === 'join' ? 'delete' : 'compact,delete',
    'retention.ms': String(spec.retentionMs + ADDITIONAL_RETENTION_MS),
  }
}
