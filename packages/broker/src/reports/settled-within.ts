import type { Scheduler, TimerHandle } from '@kavka/kernel'

/** Waits for the requests, but not longer than `timeoutMs`. */
export async function settledWithin(
  scheduler: Scheduler,
  timeoutMs: number,
  requests: readonly Promise<void>[],
): Promise<void> {
  if (requests.length === 0) return
  let timer: TimerHandle | undefined
  const expired = new Promise<void>((resolve) => {
    timer = scheduler.after(timeoutMs, resolve)
  })
  await Promise.race([Promise.all(requests), expired]).finally(() => timer?.cancel())
}
