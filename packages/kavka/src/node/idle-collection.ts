/**
 * Collects garbage while a node is idle. V8 starts a full collection only when the heap has used up its headroom
 * (heap-growth.ts). An idle node would take an hour to use up the headroom, and would keep the garbage of its last
 * burst until then.
 */
import { performance } from 'node:perf_hooks'
import type { EventLoopUtilization } from 'node:perf_hooks'
import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { every } from '@kavka/kernel'
import type { Scheduler, TimerHandle } from '@kavka/kernel'

const CHECK_MS = 1_000
/** Event-loop utilization between two checks. A node without clients is at about 0.01. */
const QUIET_UTILIZATION_MAX = 0.05
/** A smaller amount of garbage does not justify a pause of 20 ms. */
const GROWTH_BYTES_MIN = 16 * 1024 * 1024
/** Pause time grows with the live heap. V8 uses the same threshold (heap-growth.ts). */
const GROWTH_SHARE_MIN = 0.5
/** Limits the collection rate of a node with intermittent load. */
const BETWEEN_MS_MIN = 60_000

export interface IdleCollectionDependencies {
  readonly scheduler: Scheduler
  /** Event-loop utilization since the previous call. */
  readonly utilization: () => number
  /** Memory used by objects and Buffers, including garbage. */
  readonly usedBytes: () => number
  /** Runs a synchronous full collection. */
  readonly collect: () => void
}

/**
 * Starts checking for idle periods. Startup garbage is left to V8, which runs a collection within 30 s regardless.
 */
export function collectWhenIdle(dependencies: IdleCollectionDependencies): TimerHandle {
  const { scheduler, utilization, usedBytes, collect } = dependencies
  let floorBytes = usedBytes()
  let collectedMs = -Infinity
  return every(scheduler, CHECK_MS, () => {
    const isQuiet = utilization() <= QUIET_UTILIZATION_MAX
    const used = usedBytes()
    // V8's own collections also lower the baseline.
    floorBytes = Math.min(floorBytes, used)
    const isGrown = used - floorBytes >= Math.max(GROWTH_BYTES_MIN, floorBytes * GROWTH_SHARE_MIN)
    if (!isQuiet || !isGrown || scheduler.monotonicMs() - collectedMs < BETWEEN_MS_MIN) return
    collect()
    collectedMs = scheduler.monotonicMs()
    floorBytes = usedBytes()
  })
}

/** Returns a function that measures this process's event-loop utilization since its previous call. */
export function sinceLastCall(): () => number {
  let last: EventLoopUtilization = performance.eventLoopUtilization()
  return () => {
    const now = performance.eventLoopUtilization()
    const { utilization } = performance.eventLoopUtilization(now, last)
    last = now
    return utilization
  }
}

/** The memory used by this process's objects and Buffers. */
export function usedByObjects(): number {
  const { used_heap_size: heapBytes, external_memory: externalBytes } = getHeapStatistics()
  return heapBytes + externalBytes
}

let gc: ((options?: { readonly type: 'minor' }) => void) | undefined

/** V8 exposes `gc` only to contexts that are created after the flag is set. */
export function collectGarbage(type: 'full' | 'minor'): void {
  if (gc === undefined) {
    setFlagsFromString('--expose-gc')
    gc = runInNewContext('gc') as NonNullable<typeof gc>
  }
  if (type === 'full') gc()
  else gc({ type })
}
