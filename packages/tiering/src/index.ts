/** Tiered storage: partition logs in a bucket. */
export type { ObjectStore } from '@kavka/kernel'
