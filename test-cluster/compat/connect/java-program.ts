import { spawn } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { connectClasspath, loggingFlag } from '../../support/apache-kafka/kafka-tools.ts'

/** A long-running Kafka Connect process. */
export class JavaProgram {
  readonly #process: ChildProcess
  #said = ''

  constructor(
    mainClass: string,
    propertiesFile: string,
    flags: readonly string[] = ['-Xmx400m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'],
    classpath = connectClasspath(),
  ) {
    this.#process = spawn('java', [...flags, loggingFlag, '-cp', classpath, mainClass, propertiesFile], {
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    for (const stream of [this.#process.stdout!, this.#process.stderr!])
      stream.on('data', (chunk: Buffer) => (this.#said += chunk.toString()))
  }

  /** The end of the output, for error messages. */
  get outputTail(): string {
    return this.#said.slice(-3000)
  }

  get pid(): number {
    return this.#process.pid!
  }

  get hasEnded(): boolean {
    return this.#process.exitCode !== null || this.#process.signalCode !== null
  }

  async kill(): Promise<void> {
    if (this.hasEnded) return
    const ended = new Promise((resolve) => {
      this.#process.once('exit', resolve)
    })
    this.#process.kill('SIGKILL')
    await ended
  }
}
