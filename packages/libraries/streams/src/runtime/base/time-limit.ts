import type { Scheduler } from '@kavka/kernel'
import { UNLIMITED_MS } from './settings.ts'

/** Rejects with `error()` after the limit. The operation behind the promise continues. */
export async function withTimeLimit<Result>(
  promise: Promise<Result>,
  { scheduler, limitMs, error }: { scheduler: Scheduler; limitMs: number; error: () => Error },
): Promise<Result> {
  const late = Promise.withResolvers<never>()
  const timer = scheduler.after(Math.min(limitMs, UNLIMITED_MS), () => late.reject(error()))
  try {
    return await Promise.race([promise, late.promise])
  } finally {
    timer.cancel()
  }
}
