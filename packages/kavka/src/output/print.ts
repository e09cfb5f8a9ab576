import { fstatSync } from 'node:fs'
import { visibleText } from '@kavka/kernel'
import { UsageError } from '../usage-error.ts'

/**
 * Writes to standard output. Resolves with false if the reader has closed the pipe, as `head` does. Rejects on other
 * errors, such as a full disk.
 */
export function print(text: string | Uint8Array): Promise<boolean> {
  return new Promise((resolve, reject) => {
    process.stdout.write(text, (error) => {
      const { code = null } = (error ?? {}) as NodeJS.ErrnoException
      if (error === null || error === undefined) resolve(true)
      else if (code === 'EPIPE' || code === 'ERR_STREAM_DESTROYED') resolve(false)
      else reject(new UsageError(`kavka: cannot write to standard output: ${error.message}`))
    })
  })
}

/** True if standard output goes to another process, which may exit without reading all of it. */
export function isOutputPiped(): boolean {
  const stats = fstatSync(process.stdout.fd)
  return stats.isFIFO() || stats.isSocket()
}

export function jsonText(value: unknown): string {
  return `${JSON.stringify(value, null, 2)}\n`
}

/** Writes a line to standard error. */
export function note(line: string): void {
  process.stderr.write(`${visibleText(line)}\n`)
}
