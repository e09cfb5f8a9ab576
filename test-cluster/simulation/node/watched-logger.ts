/**
 * Reports a violation when a node logs a programming error and keeps running. For example, a node keeps running after a
 * metadata publisher throws.
 */
import type { Logger } from '@kavka/kernel'

type Line = (fields: unknown, message?: string) => void

/**
 * Matched by name, because Node.js's built-in errors have different classes when tests run in a separate VM context.
 */
const PROGRAMMING_ERRORS: ReadonlySet<string> = new Set([
  'AssertionError',
  'TypeError',
  'RangeError',
  'ReferenceError',
  'EncodeError',
])

/** Forwards all lines to `inner`. Reports programming errors to `found`, and warnings to `warned`. */
export function watchedLogger(
  inner: Logger,
  found: (mistake: Error, message: string) => void,
  warned: (fields: Readonly<Record<string, unknown>>, message: string) => void = () => {},
): Logger {
  const watch = (level: 'warn' | 'error' | 'fatal'): Logger['error'] => {
    const line = inner[level].bind(inner) as Line
    return ((fields: unknown, message = '') => {
      const error = errorIn(fields)
      if (error !== null && isProgrammingError(error)) found(error, message)
      if (typeof fields === 'object' && fields !== null) warned(fields as Record<string, unknown>, message)
      line(fields, message)
    }) as Logger['error']
  }
  return {
    level: inner.level,
    trace: inner.trace.bind(inner),
    debug: inner.debug.bind(inner),
    info: inner.info.bind(inner),
    warn: watch('warn'),
    error: watch('error'),
    fatal: watch('fatal'),
    child: ((bindings: object) => watchedLogger(inner.child(bindings), found, warned)) as unknown as Logger['child'],
  }
}

function errorIn(fields: unknown): Error | null {
  const error = typeof fields === 'object' && fields !== null ? (fields as { readonly err?: unknown }).err : null
  return typeof error === 'object' && error !== null && 'message' in error ? (error as Error) : null
}

/** Returns true for programming errors. Disk and network errors are expected in the simulation. */
export function isProgrammingError(error: Error): boolean {
  const { code } = error as NodeJS.ErrnoException
  return PROGRAMMING_ERRORS.has(error.name) || code?.startsWith('ERR_') === true
}
