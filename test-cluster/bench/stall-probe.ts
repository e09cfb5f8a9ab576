/**
 * Records the event-loop stalls of node processes, with a script that Node.js preloads. A stall excludes the time in
 * which the main thread waited for a free core, because the nodes share a host. Linux only.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const PERIOD_MS = 5

export interface Stall {
  readonly stallMs: number
  readonly pid: number
  /** Wall-clock time. */
  readonly endMs: number
}

export class StallProbe {
  readonly #script: string
  readonly #log: string

  constructor(directory: string) {
    this.#script = join(directory, 'stall-probe.cjs')
    this.#log = join(directory, 'stalls.txt')
    // The first timer starts the measurement, which excludes loading the program.
    const source = `
      const fs = require('node:fs')
      const ownMs = () => performance.now() - fs.readFileSync('/proc/self/schedstat', 'utf8').split(' ')[1] / 1e6
      let lastMs = Infinity
      const probe = () => {
        const nowMs = ownMs()
        const stallMs = nowMs - lastMs - ${PERIOD_MS}
        if (stallMs > ${PERIOD_MS})
          fs.appendFileSync(${JSON.stringify(this.#log)}, JSON.stringify({ stallMs, pid: process.pid, endMs: Date.now() }) + '\\n')
        lastMs = nowMs
      }
      if (require('node:worker_threads').isMainThread) setInterval(probe, ${PERIOD_MS}).unref()`
    writeFileSync(this.#script, source)
  }

  /** For `NODE_OPTIONS`. */
  get nodeOption(): string {
    return `--require ${JSON.stringify(this.#script)}`
  }

  /** Returns the longest stall of any node since the last call, or 0 if none exceeded the probe's period. */
  takeLongestMs(counts: (stall: Stall) => boolean = () => true): number {
    const lines = existsSync(this.#log) ? readFileSync(this.#log, 'utf8').split('\n') : []
    writeFileSync(this.#log, '')
    const stalls = lines.filter((line) => line !== '').map((line) => JSON.parse(line) as Stall)
    return stalls.filter(counts).reduce((longest, { stallMs }) => Math.max(longest, stallMs), 0)
  }
}
