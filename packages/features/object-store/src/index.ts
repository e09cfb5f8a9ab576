export { openObjectStore } from './open-object-store.ts'
export { probeBucket } from './probe-bucket.ts'
export type { BucketFinding } from './probe-bucket.ts'
