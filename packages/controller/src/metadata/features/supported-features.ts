/** The feature levels that this version supports, and the initial levels of a new cluster. */
import type { FeatureLevelRecord, SupportedFeature } from '../records.ts'
import { FORMAT_FEATURE } from './format-level.ts'

/**
 * The level of Kafka 4.3, reported to clients and tools. Lower levels describe record formats that Kavka never wrote.
 */
const METADATA_VERSION = 30

/** Level 1 enables the consumer protocol (KIP-848). */
export const GROUP_VERSION = 'group.version'
/** Level 1 enables the streams protocol (KIP-1071). */
export const STREAMS_VERSION = 'streams.version'
/** Level 1 enables share groups (KIP-932). */
export const SHARE_VERSION = 'share.version'
/** Level 1 stores the voters in the metadata log (KIP-853). */
export const KRAFT_VERSION = 'kraft.version'
export const ELIGIBLE_LEADER_REPLICAS = 'eligible.leader.replicas.version'

/** Every feature that may be finalized, with the levels that are implemented. */
export const supportedFeatures: readonly SupportedFeature[] = [
  { name: 'metadata.version', min: METADATA_VERSION, max: METADATA_VERSION },
  { name: KRAFT_VERSION, min: 0, max: 1 },
  { name: 'transaction.version', min: 0, max: 2 },
  { name: GROUP_VERSION, min: 0, max: 1 },
  { name: ELIGIBLE_LEADER_REPLICAS, min: 0, max: 1 },
  { name: SHARE_VERSION, min: 0, max: 1 },
  { name: STREAMS_VERSION, min: 0, max: 1 },
  FORMAT_FEATURE,
]

/**
 * The initial feature levels of a new cluster. A feature that is not finalized has level 0. The level of
 * `kraft.version` depends on how the quorum was created.
 */
export function bootstrapFeatures(): FeatureLevelRecord[] {
  return supportedFeatures
    .filter(({ name, max }) => max > 0 && name !== KRAFT_VERSION)
    .map(({ name, max }) => ({ kind: 'feature-level', name, level: max }))
}
