import { StreamsError } from '../types/errors.ts'

/** The keys from `from` up to, but not including, `to`. */
export interface KeyRange {
  readonly from: string
  readonly to: string
}

export type DiskEntry = readonly [key: string, value: string]

/** A null value deletes the key. */
export type DiskWrite = readonly [key: string, value: string | null]

/** The ordered map that holds an instance's committed state. Every failure is a `StateError`. */
export interface Disk {
  get(key: string): string | undefined
  /** Atomic. A crash may lose the latest batches, but never one without those that follow it. */
  write(batch: readonly DiskWrite[]): Promise<void>
  /** Reads in key order from a snapshot, which is taken when the first entry is requested. */
  scan(range: KeyRange): AsyncGenerator<DiskEntry, void>
  /** Not atomic. */
  clear(range: KeyRange): Promise<void>
  close(): Promise<void>
}

/** A failure of the local state. The record in process is not at fault, so it must not go to a dead-letter topic. */
export class StateError extends StreamsError {
  override name = 'StateError'
}

/** Keys are binary strings, so no character reaches U+0100. */
export function rangeOfPrefix(prefix: string): KeyRange {
  return { from: prefix, to: `${prefix}\u0100` }
}

export function isInRange(key: string, range: KeyRange): boolean {
  return key >= range.from && key < range.to
}

export function byKey(a: readonly [string, unknown], b: readonly [string, unknown]): number {
  if (a[0] === b[0]) return 0
  return a[0] < b[0] ? -1 : 1
}
