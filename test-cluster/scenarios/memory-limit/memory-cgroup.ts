import { mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const ROOT = '/sys/fs/cgroup'

/** A cgroup that limits memory, as a container does. Creating one needs root. */
export class MemoryCgroup {
  readonly #path: string

  constructor(bytesMax: number) {
    const parentInVersion1 = /^\d+:memory:(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1]
    const [parent, file] =
      parentInVersion1 === undefined
        ? [ROOT, 'memory.max']
        : [join(ROOT, 'memory', parentInVersion1), 'memory.limit_in_bytes']
    this.#path = join(parent, `kavka-memory-${process.pid}`)
    mkdirSync(this.#path)
    writeFileSync(join(this.#path, file), String(bytesMax))
  }

  /** A command prefix. Node.js sizes its heap at startup, so the process must start inside the cgroup. */
  get wrapper(): readonly string[] {
    return ['sh', '-c', 'echo $$ > "$0" && exec "$@"', join(this.#path, 'cgroup.procs')]
  }

  /** The processes must have exited. */
  [Symbol.dispose](): void {
    rmdirSync(this.#path)
  }
}
