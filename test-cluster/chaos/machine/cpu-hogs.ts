import { spawn } from 'node:child_process'
import { availableParallelism, setPriority } from 'node:os'
import type { Broken } from './node-network.ts'

const HOGS_PER_CORE = 4
/** Against four busy loops, the event loop gets about 2.5% of a core. */
const STARVED_PRIORITY = 10

/** Keeps every core busy and lowers the priority of these processes. Restoring the priority needs root. */
export function starve(pids: readonly number[]): Broken {
  // The loops also end if this process dies.
  const hogs = Array.from({ length: HOGS_PER_CORE * availableParallelism() }, () =>
    spawn('/bin/sh', ['-c', `while kill -0 ${process.pid}; do :; done`], { stdio: 'ignore' }),
  )
  for (const pid of pids) setPriority(pid, STARVED_PRIORITY)
  return {
    heal: () => {
      for (const hog of hogs) hog.kill('SIGKILL')
      for (const pid of pids) setPriority(pid, 0)
    },
  }
}
