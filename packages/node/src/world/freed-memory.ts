/**
 * Returns freed native memory to the operating system. Buffers live in the heap of the C library, and glibc shrinks
 * that heap only from its end. A node would therefore keep the resident size of its largest burst, such as the catch-up
 * of a follower, and a container would count it against its limit.
 */
import { every, loadFfi } from '@kavka/kernel'
import type { Scheduler, TimerHandle } from '@kavka/kernel'

/** A trim blocks the event loop for about 0.2 ms per returned MB. */
const TRIM_MS = 60_000

/** Returns null without glibc, or without `node:ffi`, which Node.js 26.0 lacks. */
export function returnFreedMemory(scheduler: Scheduler): TimerHandle | null {
  if (process.platform !== 'linux') return null
  try {
    const ffi = loadFfi()
    if (ffi === undefined) return null
    const { functions } = ffi.dlopen('libc.so.6', { malloc_trim: { arguments: ['u64'], return: 'i32' } })
    // If the experimental API changes, this call fails instead of the timer.
    functions.malloc_trim(0n)
    return every(scheduler, TRIM_MS, () => void functions.malloc_trim(0n))
  } catch {
    return null
  }
}
