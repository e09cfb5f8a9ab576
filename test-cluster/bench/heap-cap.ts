/** Runs a simulation under a heap limit, which Node.js accepts only at startup. */
import { spawnSync } from 'node:child_process'

/** Returns only in a process that has the limit. Any other process runs the program again and exits with its status. */
export function enforceHeapCap(megabytes: number): void {
  const limit = `--max-old-space-size=${megabytes}`
  if (process.execArgv.includes(limit)) return
  const args = [...process.execArgv, limit, '--expose-gc', ...process.argv.slice(1)]
  process.exit(spawnSync(process.execPath, args, { stdio: 'inherit' }).status ?? 1)
}

/** Returns the bytes of reachable objects and buffers. It needs `--expose-gc`. */
export function reachableBytes(): number {
  // The second collection waits until the buffers of the first are freed.
  gc!()
  gc!()
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  return heapUsed + arrayBuffers
}
