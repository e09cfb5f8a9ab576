import { setTimeout as sleep } from 'node:timers/promises'

interface EventuallyOptions {
  /** Describes the condition in the timeout error. */
  readonly what: string
  readonly withinMs?: number
  readonly everyMs?: number
  /** If this returns true, the last error is thrown immediately. */
  readonly fatal?: () => boolean
}

/** Polls until a condition holds. On timeout, throws an error that describes the condition. */
export async function eventually<T>(
  ask: () => T | Promise<T>,
  { what, withinMs = 30_000, everyMs = 20, fatal }: EventuallyOptions,
): Promise<NonNullable<T>> {
  const deadlineMs = performance.now() + withinMs
  let lastError: unknown = null
  while (true) {
    try {
      const answer = await ask()
      if (answer !== false && answer !== null && answer !== undefined) return answer
      lastError = null
    } catch (error) {
      lastError = error
    }
    if (fatal?.() === true) throw lastError
    if (performance.now() > deadlineMs) {
      throw new Error(`not within ${withinMs} ms: ${what}${lastError === null ? '' : ` (${String(lastError)})`}`)
    }
    await sleep(everyMs)
  }
}
