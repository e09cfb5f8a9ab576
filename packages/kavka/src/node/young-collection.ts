/**
 * Frees the Buffers of received requests while they are young. V8 starts a minor collection only when objects fill the
 * young generation. With large batches, Buffers reach V8's memory limit first, which starts a full collection.
 */
import type { Scheduler, TimerHandle } from '@kavka/kernel'

const BYTES_BETWEEN = 16 * 1024 * 1024
const CHECK_MS = { min: 5, max: 1_000 }

export interface YoungCollectionDependencies {
  readonly scheduler: Scheduler
  /** The memory of Buffers, including garbage. */
  readonly bufferBytes: () => number
  /** Runs a synchronous minor collection. */
  readonly collect: () => void
}

/** Checks as often as the traffic requires, so that an idle node rarely wakes up. */
export function collectYoungBuffers({ scheduler, bufferBytes, collect }: YoungCollectionDependencies): TimerHandle {
  let lastBytes = bufferBytes()
  let youngBytes = 0
  let delayMs = CHECK_MS.max
  const check = (): void => {
    const bytes = bufferBytes()
    const grownBytes = bytes - lastBytes
    lastBytes = bytes
    // A decrease shows that a collection has run.
    youngBytes = grownBytes < 0 ? 0 : youngBytes + grownBytes
    if (youngBytes >= BYTES_BETWEEN) {
      collect()
      youngBytes = 0
    }
    const wantedMs = grownBytes < 0 ? delayMs : (delayMs * BYTES_BETWEEN) / 4 / grownBytes
    delayMs = Math.max(CHECK_MS.min, Math.min(CHECK_MS.max, 2 * delayMs, Math.round(wantedMs)))
    timer = scheduler.after(delayMs, check)
  }
  let timer = scheduler.after(delayMs, check)
  return { cancel: () => timer.cancel() }
}
