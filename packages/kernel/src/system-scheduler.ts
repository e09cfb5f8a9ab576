import type { Scheduler, TimerHandle } from './time.ts'

const TIMEOUT_MS_MAX = 2 ** 31 - 1

/** The real clock and event loop. This is the only production code that uses timers directly. */
export const systemScheduler: Scheduler = {
  wallMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  after: (delayMs, callback): TimerHandle => {
    const timer = setTimeout(callback, timeoutOf(delayMs))
    return { cancel: () => clearTimeout(timer) }
  },
  soon: (callback) => {
    setImmediate(callback)
  },
}

/** The system scheduler with timers that do not keep the process alive. */
export const backgroundScheduler: Scheduler = {
  ...systemScheduler,
  base: systemScheduler,
  after: (delayMs, callback): TimerHandle => {
    const timer = setTimeout(callback, timeoutOf(delayMs)).unref()
    return { cancel: () => clearTimeout(timer) }
  },
}

/** Node.js prints a warning for a negative delay, which a deadline in the past gives. */
function timeoutOf(delayMs: number): number {
  return Math.min(Math.max(0, delayMs), TIMEOUT_MS_MAX)
}
