/** Fault injection for file operations. */

export type FileOperation =
  | 'open'
  | 'read'
  | 'write'
  | 'truncate'
  | 'sync'
  | 'sync-directory'
  | 'rename'
  | 'remove'
  | 'make-directory'

export type FileErrorCode =
  | 'EIO'
  | 'ENOSPC'
  | 'EDQUOT'
  | 'ENOENT'
  | 'EISDIR'
  | 'ENOTDIR'
  | 'EBADF'
  | 'EMFILE'
  | 'EACCES'
  | 'EEXIST'
  | 'EROFS'

export interface FileFault {
  readonly operation: FileOperation
  readonly code: FileErrorCode
  /** Restricts the fault to paths that contain this text. */
  readonly pathIncludes?: string
  /** The number of times the fault triggers. Unlimited by default. */
  readonly times?: number
  /** Evaluated for each operation. The fault is skipped if it returns false. */
  readonly appliesWhile?: (path: string) => boolean
}

/**
 * Creates an error like those of node:fs. ENOENT errors have no stack trace, because nodes probe many missing files and
 * capturing the stack costs more than the lookup.
 */
export function fileError(code: FileErrorCode, call: string, path: string): NodeJS.ErrnoException {
  const { stackTraceLimit } = Error
  if (code === 'ENOENT') Error.stackTraceLimit = 0
  const error = new Error(`${code}: ${call} '${path}'`)
  Error.stackTraceLimit = stackTraceLimit
  return Object.assign(error, { code, syscall: call, path })
}

export class FaultInjector {
  readonly #faults = new Set<{ readonly fault: FileFault; timesLeft: number }>()

  /** The number of faults that can still trigger. */
  get size(): number {
    return this.#faults.size
  }

  has(code: FileErrorCode): boolean {
    return this.#faults.values().some(({ fault }) => fault.code === code)
  }

  inject(fault: FileFault): () => void {
    const active = { fault, timesLeft: fault.times ?? Infinity }
    this.#faults.add(active)
    return () => {
      this.#faults.delete(active)
    }
  }

  /** Returns the error code to inject and counts one trigger, or returns null if no fault applies. */
  take(operation: FileOperation, path: string): FileErrorCode | null {
    for (const active of this.#faults) {
      const { fault } = active
      if (fault.operation !== operation || !path.includes(fault.pathIncludes ?? '')) continue
      if (fault.appliesWhile?.(path) === false) continue
      active.timesLeft--
      if (active.timesLeft <= 0) this.#faults.delete(active)
      return fault.code
    }
    return null
  }

  check(operation: FileOperation, path: string): void {
    const code = this.take(operation, path)
    if (code !== null) throw fileError(code, operation, path)
  }
}
