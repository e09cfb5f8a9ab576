import { setTimeout as sleep } from 'node:timers/promises'
import { isRetriable } from '@kavka/client'

const RETRY_MS_MAX = 30_000
const RETRY_EVERY_MS = 500

/** Resolves early if the signal aborts. */
export async function pauseMs(milliseconds: number, signal?: AbortSignal): Promise<void> {
  await sleep(milliseconds, undefined, { signal }).catch(() => {})
}

export interface WaitOptions {
  readonly withinMs: number
  readonly everyMs?: number
  readonly signal?: AbortSignal | undefined
}

/** Polls until `problems` returns none. Returns those that remain at the timeout. Throws if the signal aborts. */
export async function untilNone(
  problems: () => readonly string[] | Promise<readonly string[]>,
  { withinMs, everyMs = 50, signal }: WaitOptions,
): Promise<readonly string[]> {
  const deadlineMs = performance.now() + withinMs
  for (; ; await pauseMs(everyMs, signal)) {
    signal?.throwIfAborted()
    const found = await problems()
    if (found.length === 0 || performance.now() >= deadlineMs) return found
  }
}

/** Repeats a step of the test itself, so that one slow or lost connection does not end a run. */
export async function retried<Result>(attempt: () => Promise<Result>, mayRetry = isRetriable): Promise<Result> {
  const deadlineMs = performance.now() + RETRY_MS_MAX
  for (; ; await pauseMs(RETRY_EVERY_MS)) {
    try {
      return await attempt()
    } catch (error) {
      if (!mayRetry(error) || performance.now() >= deadlineMs) throw error
    }
  }
}
