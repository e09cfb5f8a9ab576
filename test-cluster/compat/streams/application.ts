import { spawn } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { loggingFlag, streamsClasspath } from '../../support/apache-kafka/kafka-tools.ts'

/** The instances of `CountingApplication.java`. */
export class CountingApplication {
  readonly #directory = mkdtempSync(join(tmpdir(), 'kavka-streams-'))
  readonly #process: ChildProcess
  readonly #answers: AsyncIterator<string>
  #errors = ''

  constructor(bootstrap: string, settings: Readonly<Record<string, string>>) {
    const source = fileURLToPath(new URL('CountingApplication.java', import.meta.url))
    this.#process = spawn(
      'java',
      [
        '-Xmx768m',
        '-XX:+UseSerialGC',
        '-XX:TieredStopAtLevel=1',
        loggingFlag,
        '-cp',
        streamsClasspath(),
        source,
        bootstrap,
        join(this.#directory, 'state'),
        ...Object.entries(settings).map(([name, value]) => `${name}=${value}`),
      ],
      { stdio: ['pipe', 'pipe', 'pipe'] },
    )
    this.#process.stderr!.on('data', (chunk: Buffer) => (this.#errors += chunk.toString()))
    this.#answers = createInterface({ input: this.#process.stdout! })[Symbol.asyncIterator]()
  }

  /** Starts or stops instances until `count` are running. */
  async scaleTo(count: number): Promise<void> {
    await this.#ask(`instances ${count}`)
  }

  async write(from: number, to: number): Promise<void> {
    await this.#ask(`write ${from} ${to}`)
  }

  /** Returns the numbers collected so far. */
  async collected(): Promise<readonly number[]> {
    return (await this.#ask('collected'))
      .split(/[ ,]/)
      .filter((word) => word !== '')
      .map(Number)
  }

  dispose(): void {
    this.#process.kill('SIGKILL')
    rmSync(this.#directory, { recursive: true, force: true })
  }

  async #ask(command: string): Promise<string> {
    this.#process.stdin!.write(`${command}\n`)
    const { value, done } = await this.#answers.next()
    if (done === true) throw new Error(`the application ended at "${command}": ${this.#errors.slice(-4000)}`)
    return value
  }
}
