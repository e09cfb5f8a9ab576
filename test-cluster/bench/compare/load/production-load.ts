import { spawn } from 'node:child_process'
import type { ChildProcessWithoutNullStreams } from 'node:child_process'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { kafkaClasspath, loggingFlag } from '../../../support/apache-kafka/kafka-tools.ts'
import { loadFlags } from '../tools/load-flags.ts'

export interface ProductionLoadOptions {
  readonly clientFile: string
  readonly topic: string
  readonly recordBytes: number
  readonly producers: number
  readonly groups: number
}

export interface LoadStep {
  readonly recordsPerSecond: number
  readonly seconds: number
}

export interface StepResult {
  readonly records: number
  /** The end-to-end latency of the tailing groups. */
  readonly p99Ms: number
}

const program = fileURLToPath(new URL('ProductionLoad.java', import.meta.url))

/** Java producers and tailing consumer groups that run at one fixed rate after another. */
export class ProductionLoad {
  readonly #child: ChildProcessWithoutNullStreams
  readonly #lines: AsyncIterator<string>
  #errors = ''

  constructor({ clientFile, topic, recordBytes, producers, groups }: ProductionLoadOptions) {
    const args = [clientFile, topic, recordBytes, producers, groups].map(String)
    this.#child = spawn('java', [...loadFlags, loggingFlag, '-cp', kafkaClasspath(), program, ...args])
    this.#child.stderr.on('data', (chunk: Buffer) => (this.#errors = (this.#errors + chunk.toString()).slice(-2000)))
    // `run` reports the exit of the process.
    this.#child.stdin.on('error', () => {})
    this.#lines = createInterface(this.#child.stdout)[Symbol.asyncIterator]()
  }

  /** Resolves when every tailing group has received every record of the step. */
  async run({ recordsPerSecond, seconds }: LoadStep): Promise<StepResult> {
    this.#child.stdin.write(`${Math.round(recordsPerSecond)} ${seconds}\n`)
    const line = await this.#lines.next()
    if (line.done === true) throw new Error(`the load generator failed: ${this.#errors}`)
    const [records, p99Ms] = line.value.split(' ').map(Number)
    return { records: records!, p99Ms: p99Ms! }
  }

  close(): void {
    this.#child.kill('SIGKILL')
  }
}
