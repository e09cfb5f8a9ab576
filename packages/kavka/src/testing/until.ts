import { sleep, systemScheduler } from '@kavka/kernel'

export const TIMEOUT_MS = 10_000
const POLL_INTERVAL_MS = 2

export interface WaitOptions {
  readonly timeoutMs?: number
  /** Describes the actual state for the timeout error. */
  readonly instead?: () => string
}

/** Polls `look` and resolves with its first non-null result. Rejects on timeout with a message that includes `what`. */
export async function until<T>(
  what: string,
  look: () => T | null | Promise<T | null>,
  { timeoutMs = TIMEOUT_MS, instead }: WaitOptions = {},
): Promise<T> {
  const deadlineMs = systemScheduler.monotonicMs() + timeoutMs
  for (;;) {
    const found = await look()
    if (found !== null) return found
    if (systemScheduler.monotonicMs() > deadlineMs) {
      throw new Error(
        `kavka/testing: timed out after ${timeoutMs} ms waiting for ${what}${instead === undefined ? '' : `; ${instead()}`}`,
      )
    }
    await sleep(systemScheduler, POLL_INTERVAL_MS)
  }
}
