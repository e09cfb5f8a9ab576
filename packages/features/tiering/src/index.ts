/** Tiered storage: the older records of a partition in a bucket. */
export { Tiering } from './tiering.ts'
export type { ReplicaTier } from './replica-tier.ts'
export { tieringReport } from './status/tiering-report.ts'
export type { ReplicaStatus } from './status/upload-monitor.ts'
export { checkBucket, tieredTopics } from './check/bucket-check.ts'

// The backup stores partitions in the same chunks and manifests.
export { isLost } from './bucket/bucket.ts'
export type { Bucket, Outcome, TierError } from './bucket/bucket.ts'
export { encodeChecked } from './bucket/checked-json.ts'
export {
  attemptPrefix,
  backupOwnerKey,
  BACKUPS_PREFIX,
  ChunkSuffix,
  LAYOUT_VERSION,
  MANIFEST_FILE,
  manifestName,
  markerKey,
  newAttempt,
  partitionPrefix,
  tierPrefix,
  versionPrefix,
} from './bucket/layout.ts'
export type { Attempt } from './bucket/layout.ts'
export { checkChunk } from './check/chunk-check.ts'
export { MissingObjectSearch } from './check/missing-objects.ts'
export type { MissingObject } from './check/missing-objects.ts'
export { inheritedLocations, isInheriting } from './inherited-objects.ts'
export { ManifestDraft } from './manifest/manifest-draft.ts'
export { blocksOf, visitNodes } from './manifest/manifest-search.ts'
export { isChunk, objectsOf, sizeOf } from './manifest/manifest.ts'
export type { Chunk, ManifestContent, ManifestNode, ManifestOrigin } from './manifest/manifest.ts'
export { PartitionObjects, StoredPartition } from './manifest/stored-partition.ts'
export type { TieringContext } from './tiering-context.ts'
export { dropLostNode } from './upload/lost-nodes.ts'
export { readRecords } from './upload/chunk-source.ts'
