import { setTimeout as sleep } from 'node:timers/promises'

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
