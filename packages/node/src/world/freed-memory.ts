/**
 * Returns freed native memory to the operating system. Buffers live in the heap of the C library, and glibc shrinks
 * that heap only from its end. A node would therefore keep the resident size of its largest burst, such as the catch-up
 * of a follower, and a container would count it against its limit.
 */
import { every } from '@kavka/kernel'
import type { Scheduler, TimerHandle } from '@kavka/kernel'
import { loadExperimentalModule } from './experimental-module.ts'

/** A trim blocks the event loop for about 0.2 ms per returned MB. */
const TRIM_MS = 60_000

/** The Node.js typings omit `node:ffi`. */
interface Ffi {
  dlopen(library: string, signatures: object): { readonly functions: { malloc_trim(padBytes: bigint): number } }
}

/** Returns null without glibc, or if Node.js lacks `node:ffi`. */
export function returnFreedMemory(scheduler: Scheduler): TimerHandle | null {
  if (process.platform !== 'linux') return null
  try {
    const ffi = loadExperimentalModule('node:ffi') as Ffi | undefined
    if (ffi === undefined) return null
    const { functions } = ffi.dlopen('libc.so.6', { malloc_trim: { arguments: ['u64'], return: 'i32' } })
    // If the experimental API changes, this call fails instead of the timer.
    functions.malloc_trim(0n)
    return every(scheduler, TRIM_MS, () => void functions.malloc_trim(0n))
  } catch {
    return null
  }
}
