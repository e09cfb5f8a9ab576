/** Tiered storage: the older records of a partition in a bucket. */
export { Tiering } from './tiering.ts'
export type { ReplicaTier } from './replica-tier.ts'
export { tieringReport } from './status/tiering-report.ts'
export type { ReplicaStatus } from './status/upload-monitor.ts'
export { checkBucket, tieredTopics } from './check/bucket-check.ts'
