import { closeSync, fstatSync, openSync, readSync, writeFileSync } from 'node:fs'
import { ProcessTree } from './process-tree.ts'

const TAIL_BYTES = 4_096
const TAIL_LINES = 8
const LINE_LENGTH_MAX = 200

/** The instances of the program under test. They share one log file. */
export class Program {
  readonly #command: readonly string[]
  readonly #environment: NodeJS.ProcessEnv
  readonly #logFile: string
  #instances: ProcessTree[] = []

  constructor(command: readonly string[], environment: NodeJS.ProcessEnv, logFile: string) {
    this.#command = command
    this.#environment = environment
    this.#logFile = logFile
    writeFileSync(logFile, '')
  }

  get isStarted(): boolean {
    return this.#instances.length > 0
  }

  /** An instance that has exited without being killed. */
  get exited(): ProcessTree | null {
    return this.#instances.find(({ exit }) => exit !== null) ?? null
  }

  start(): ProcessTree {
    const log = openSync(this.#logFile, 'a')
    try {
      const instance = new ProcessTree(this.#command[0]!, this.#command.slice(1), {
        env: { ...this.#environment, KAVKA_CHAOS_INSTANCE: String(this.#instances.length + 1) },
        stdio: ['ignore', log, log],
      })
      this.#instances.push(instance)
      return instance
    } finally {
      closeSync(log)
    }
  }

  /** Resolves when all instances have exited, which they may never do. */
  async terminate(): Promise<void> {
    for (const instance of this.#instances) instance.signal('SIGTERM')
    await Promise.all(this.#instances.map(({ exited }) => exited))
  }

  /** Sends the signal synchronously. */
  async kill(): Promise<void> {
    const instances = this.#instances
    this.#instances = []
    for (const instance of instances) instance.signal('SIGKILL')
    await Promise.all(instances.map(({ exited }) => exited))
  }

  lastLines(): string[] {
    const log = openSync(this.#logFile, 'a+')
    try {
      const tail = Buffer.alloc(TAIL_BYTES)
      const length = readSync(log, tail, 0, TAIL_BYTES, Math.max(0, fstatSync(log).size - TAIL_BYTES))
      const lines = tail
        .toString('utf8', 0, length)
        .split(/\r?\n/)
        .filter((line) => line.trim() !== '')
      return lines.slice(-TAIL_LINES).map((line) => line.slice(0, LINE_LENGTH_MAX))
    } finally {
      closeSync(log)
    }
  }
}
