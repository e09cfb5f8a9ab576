import type { BucketSettings, ObjectStore } from '@kavka/kernel'
import { CheckedStore } from './checked-store.ts'
import { DirectoryBackend } from './directory/directory-backend.ts'
import { S3Backend } from './s3/s3-backend.ts'
import type { S3Dependencies } from './s3/s3-connections.ts'

export interface StoreOptions {
  /** A request fails when it has made no progress for this long. */
  readonly stallMs?: number
  /** The upper bound of the first backoff before an S3 request is retried. */
  readonly backoffMs?: number
  /** The number of keys per page of a listing. */
  readonly pageSize?: number
}

export type StoreDependencies = S3Dependencies

/** Opening performs no I/O and cannot fail. Problems with the settings are reported by the first call. */
export function openObjectStore(
  settings: BucketSettings,
  dependencies: StoreDependencies,
  { stallMs = 20_000, backoffMs = 200, pageSize = 1000 }: StoreOptions = {},
): ObjectStore {
  const { location } = settings
  const backend =
    location.kind === 's3'
      ? new S3Backend({ ...settings, location, stallMs, backoffMs, pageSize }, dependencies)
      : // A file write reports no progress, so its limit covers the largest object on a slow mount.
        new DirectoryBackend({ path: location.path, timeoutMs: 3 * stallMs, pageSize }, dependencies)
  return new CheckedStore(location.url, backend)
}
