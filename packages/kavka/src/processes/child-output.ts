/**
 * Connects the output of the brokers to the supervisor's standard error. A pipe cannot be inherited: spawning a child
 * makes it blocking for every process that shares it, and a stalled log reader would then stop them all.
 */
import type { ChildProcess } from 'node:child_process'
import { fstatSync } from 'node:fs'
import { createInterface } from 'node:readline'

/** Returns the `stdio` mode for a child's descriptor. Files and terminals are always blocking. */
export function childModeOf(descriptor: 1 | 2): 'pipe' | 'inherit' {
  const stats = fstatSync(descriptor)
  return stats.isFIFO() || stats.isSocket() ? 'pipe' : 'inherit'
}

/** Forwards whole lines, so that the lines of different processes do not interleave. */
export function forwardOutput(
  { stdout, stderr }: Pick<ChildProcess, 'stdout' | 'stderr'>,
  write: (line: string) => void,
): void {
  for (const input of [stdout, stderr])
    if (input !== null) createInterface({ input, crlfDelay: Infinity }).on('line', (line) => write(`${line}\n`))
}
