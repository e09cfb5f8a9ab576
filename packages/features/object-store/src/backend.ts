/** The part of an `ObjectStore` that differs between S3 and a directory. */
import type { ObjectPage, ObjectRange, StoreErrorKind } from '@kavka/kernel'

/** The arguments are valid. Calls reject with a `StoreFailure`. */
export interface Backend {
  put(key: string, parts: readonly Uint8Array[]): Promise<void>
  get(key: string, range: ObjectRange | undefined): Promise<Buffer>
  delete(keys: readonly string[]): Promise<void>
  list(prefix: string, token: string | undefined): Promise<ObjectPage>
  /** Releases sockets and timers, and starts no further I/O. */
  close(): void
}

/** `permission`: the store accepted the credentials. `address`: the other path style might work. */
export type Suspect = 'permission' | 'address'

/** An expected failure. Its message states the cause and the remedy. */
export class StoreFailure extends Error {
  readonly kind: StoreErrorKind
  readonly suspect: Suspect | undefined

  constructor(kind: StoreErrorKind, cause: string, suspect?: Suspect) {
    super(cause)
    this.kind = kind
    this.suspect = suspect
  }
}

export const closedFailure = (): StoreFailure => new StoreFailure('unavailable', 'the store is closed')

export function codeOf(error: unknown): string {
  return String((error as { code?: unknown } | undefined)?.code ?? '')
}

export function messageOf(error: unknown): string {
  return String((error as Error | undefined)?.message ?? error)
}
