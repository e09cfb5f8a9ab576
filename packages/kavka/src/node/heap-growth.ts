/**
 * Controls how much memory can be allocated between two full garbage collections.
 *
 * V8 counts Buffer memory against the heap limit. When objects are short-lived, V8 keeps that limit 8 MB above the live
 * size. A broker has a small heap and moves all traffic through Buffers, so by default V8 marks the whole heap for
 * every 8 MB of records. That can cost half the CPU time of a loaded node. This module adds a fixed headroom for
 * Buffers. For a large heap, the headroom is a percentage, as in V8's own policy.
 */
import { constants, PerformanceObserver } from 'node:perf_hooks'
import type { PerformanceEntry } from 'node:perf_hooks'
import { getHeapStatistics, setFlagsFromString } from 'node:v8'

/** At 88 MB, collection time drops to a tenth. More headroom gains little. */
const ROOM_BYTES = 88 * 1024 * 1024
const ROOM_PERCENT_MIN = 50
/** The live heap size after startup. */
const HEAP_AT_START_BYTES = 20 * 1024 * 1024

/**
 * Call this once, after the node has started. After any flag change, V8 rejects the code cache of the Node.js built-in
 * modules, which doubles their load time. V8 reads the flag whenever it recomputes the limit, which happens after each
 * full collection.
 */
export function tuneHeapGrowth(): void {
  setGrowth(HEAP_AT_START_BYTES)
  // A slow period teaches V8 that the bookkeeping of a batch lives long. Under load, it would then fill the old
  // generation with short-lived objects.
  setFlagsFromString('--no-allocation-site-pretenuring')
  const observer = new PerformanceObserver((list) => {
    const collections = list.getEntries() as GcEntry[]
    const wasFull = collections.some(({ detail }) => detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR)
    if (wasFull) setGrowth(getHeapStatistics().used_heap_size)
  })
  observer.observe({ entryTypes: ['gc'] })
}

/** The percentage by which the live heap may grow before the next full collection. */
export function growthPercent(liveBytes: number): number {
  return Math.max(ROOM_PERCENT_MIN, Math.ceil((ROOM_BYTES / liveBytes) * 100))
}

/** The Node.js typings omit the `detail` of `gc` entries. */
type GcEntry = PerformanceEntry & { readonly detail: { readonly kind: number } }

function setGrowth(liveBytes: number): void {
  setFlagsFromString(`--heap-growing-percent=${growthPercent(liveBytes)}`)
}
