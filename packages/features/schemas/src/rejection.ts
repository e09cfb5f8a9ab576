/** Ends a recursive walk over invalid input. `attempt` turns it into a value before it leaves the package. */
import { failure, success, type Result } from '@kavka/kernel'
import type { Steps } from './steps.ts'

export class Rejection extends Error {}

/** Rejects a schema that another registry may have accepted, such as one that exceeds a limit. */
export class Unsupported extends Rejection {}

export type Attempt<T> = Result<T, string> & { readonly isUnsupported?: true }

export function reject(reason: string): never {
  throw new Rejection(reason)
}

export function unsupported(reason: string): never {
  throw new Unsupported(reason)
}

export function attempt<T>(walk: () => T): Attempt<T> {
  try {
    return success(walk())
  } catch (error) {
    return failureOf(error)
  }
}

export function* attemptInSteps<T>(walk: Steps<T>): Steps<Attempt<T>> {
  try {
    return success(yield* walk)
  } catch (error) {
    return failureOf(error)
  }
}

function failureOf(error: unknown): Attempt<never> {
  if (!(error instanceof Rejection)) throw error
  return error instanceof Unsupported ? { ...failure(error.message), isUnsupported: true } : failure(error.message)
}

/** Shortens untrusted text for a message. */
export function excerpt(text: string, length = 80): string {
  return text.length > length ? `${text.slice(0, length)}…` : text
}
