/** Object stores: S3 and a directory. */
export type { ObjectStore } from '@kavka/kernel'
