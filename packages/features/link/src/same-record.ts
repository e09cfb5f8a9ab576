import type { LogRecord } from '@kavka/protocol'

/** Compaction rewrites batches, so batches with different checksums can still have the same records. */
export function isSameRecord(one: LogRecord, other: LogRecord): boolean {
  return (
    one.timestamp === other.timestamp &&
    isSame(one.key, other.key) &&
    isSame(one.value, other.value) &&
    one.headers.length === other.headers.length &&
    one.headers.every(
      ({ key, value }, index) => key === other.headers[index]!.key && isSame(value, other.headers[index]!.value),
    )
  )
}

function isSame(one: Buffer | null, other: Buffer | null): boolean {
  return one === null || other === null ? one === other : one.equals(other)
}
