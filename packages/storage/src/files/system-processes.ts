import { readFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { UNKNOWN } from './directory-lock.ts'
import type { Processes } from './directory-lock.ts'

/** Fields 3 and 22 of /proc/<id>/stat, counted from the closing parenthesis of the command. */
const STATE_FIELD = 0
const START_TIME_FIELD = 19
/** Zombie and dead states. A process can stay in them indefinitely if its parent does not reap it. */
const DEAD_STATES = new Set(['Z', 'X', 'x'])

/** The processes of this host. Without /proc, processes with the same ID cannot be told apart. */
export const systemProcesses: Processes = {
  id: process.pid,
  host: hostname(),
  bootId: readBootId(),
  incarnation: (id) => {
    try {
      const stat = readFileSync(`/proc/${id}/stat`, 'utf8')
      const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
      return DEAD_STATES.has(fields[STATE_FIELD]!) ? null : (fields[START_TIME_FIELD] ?? UNKNOWN)
    } catch {
      return isRunning(id) ? UNKNOWN : null
    }
  },
}

function readBootId(): string | undefined {
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()
  } catch {
    return undefined
  }
}

function isRunning(id: number): boolean {
  try {
    process.kill(id, 0)
    return true
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
}
