/** The limits that keep replicas from filling a disk. A full disk takes all of its replicas offline. */
export interface DiskSpace {
  readonly totalBytes: number
  /** Includes the trash, which gives up its space on demand. */
  readonly freeBytes: number
}

/** The same threshold as in the alert KafkaDiskFillsUp. */
const NEARLY_FULL_FREE_SHARE = 0.15
const RESERVED_SHARE = 0.05
const RESERVED_BYTES_MAX = 2 ** 30
/** The records that are in flight when a copy pauses must still fit. */
const RESERVED_BYTES_MIN = 8 * 2 ** 20

/** New replicas avoid such a disk if there is an alternative. */
export function isNearlyFull({ totalBytes, freeBytes }: DiskSpace): boolean {
  return freeBytes < totalBytes * NEARLY_FULL_FREE_SHARE
}

/** The bytes that copies of replicas may take. It is negative if the reserve for producers is in use. */
export function roomForCopies({ totalBytes, freeBytes }: DiskSpace): number {
  const leastBytes = Math.min(RESERVED_BYTES_MIN, totalBytes / 4)
  return freeBytes - Math.floor(Math.min(RESERVED_BYTES_MAX, Math.max(leastBytes, totalBytes * RESERVED_SHARE)))
}
