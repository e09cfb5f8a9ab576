import { failure, problemOfObjects, success, visibleLine } from '@kavka/kernel'
import type { ObjectPage, ObjectRange, ObjectStore, Result, StoreError } from '@kavka/kernel'
import { closedFailure, messageOf, StoreFailure } from './backend.ts'
import type { Backend, Suspect } from './backend.ts'

/** The probe uses the suspect to choose its next test. */
export interface DiagnosedError extends StoreError {
  readonly suspect?: Suspect | undefined
}

/** Implements the rules that all backends share: valid arguments, errors as values, and `close`. */
export class CheckedStore implements ObjectStore {
  readonly url: string
  readonly #backend: Backend
  readonly #pending = new Set<(error: unknown) => void>()
  #isClosed = false

  constructor(url: string, backend: Backend) {
    this.url = url
    this.#backend = backend
  }

  put(key: string, parts: readonly Uint8Array[]): Promise<Result<void, StoreError>> {
    return this.#call(`put ${key}`, problemOfObjects([key], parts), () => this.#backend.put(key, parts))
  }

  get(key: string, range?: ObjectRange): Promise<Result<Buffer, StoreError>> {
    const problem = problemOfObjects([key]) ?? problemOfRange(range)
    return this.#call(`get ${key}`, problem, () => this.#backend.get(key, range))
  }

  delete(keys: readonly string[]): Promise<Result<void, StoreError>> {
    const subject = keys.length > 1 ? `${keys[0]} and ${keys.length - 1} more` : (keys[0] ?? 'nothing')
    return this.#call(`delete ${subject}`, problemOfObjects(keys), () => this.#backend.delete([...keys]))
  }

  list(prefix: string, token?: string): Promise<Result<ObjectPage, StoreError>> {
    return this.#call(`list ${prefix}*`, undefined, () => this.#backend.list(prefix, token))
  }

  close(): void {
    this.#isClosed = true
    for (const fail of this.#pending) fail(closedFailure())
    this.#backend.close()
  }

  #call<T>(action: string, problem: string | undefined, run: () => Promise<T>): Promise<Result<T, DiagnosedError>> {
    return new Promise((resolve) => {
      const end = (result: Result<T, DiagnosedError>): void => {
        this.#pending.delete(fail)
        resolve(result)
      }
      const fail = (error: unknown): void => {
        const { kind, suspect } = error instanceof StoreFailure ? error : new StoreFailure('unavailable', '')
        end(failure({ kind, suspect, message: visibleLine(`Failed to ${action} in ${this.url}: ${messageOf(error)}`) }))
      }
      if (this.#isClosed) return fail(closedFailure())
      if (problem !== undefined) return fail(new StoreFailure('misconfigured', problem))
      this.#pending.add(fail)
      run().then((value) => end(success(value)), fail)
    })
  }
}

function problemOfRange({ position, length }: ObjectRange = { position: 0, length: 0 }): string | undefined {
  const isValid = [position, length].every((value) => Number.isSafeInteger(value) && value >= 0)
  return isValid ? undefined : `the range of ${length} bytes at position ${position} is invalid`
}
