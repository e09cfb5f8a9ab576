import { readFileSync } from 'node:fs'

/** Returns the IDs of a process's children, or none if it has exited. */
export function childrenOf(pid: number): number[] {
  return readOrEmpty(`/proc/${pid}/task/${pid}/children`).split(' ').filter(Boolean).map(Number)
}

/** A zombie has already released its files and ports. */
export function isAlive(pid: number): boolean {
  return /^State:\s+[^ZX]/m.test(readOrEmpty(`/proc/${pid}/status`))
}

/** Skips the processes that have exited. */
export function signalEach(pids: readonly number[], signal: NodeJS.Signals): void {
  for (const pid of pids) {
    try {
      process.kill(pid, signal)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error
    }
  }
}

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}
