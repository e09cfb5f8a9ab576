import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePorts } from '@kavka/testkit'
import { JavaProgram } from './java-program.ts'

/** Runs MirrorMaker as a child process. */
export class MirrorMaker {
  readonly #directory = mkdtempSync(join(tmpdir(), 'kavka-mirror-maker-'))
  #program: JavaProgram | null = null

  /** Starts with `settings`, overriding the bootstrap address of each named cluster. */
  async start(settings: string, addresses: Readonly<Record<string, string>>, flags?: readonly string[]): Promise<void> {
    const [port] = await freePorts(1)
    const here = [
      ...Object.entries(addresses).map(([name, address]) => `${name}.bootstrap.servers=${address}`),
      `listeners=http://127.0.0.1:${port}`,
    ]
    const propertiesFile = join(this.#directory, 'mirror-maker.properties')
    writeFileSync(propertiesFile, `${settings}\n${here.join('\n')}\n`)
    this.#program = new JavaProgram('org.apache.kafka.connect.mirror.MirrorMaker', propertiesFile, flags)
  }

  get pid(): number {
    return this.#program!.pid
  }

  get outputTail(): string {
    return this.#program?.outputTail ?? ''
  }

  async dispose(): Promise<void> {
    await this.#program?.kill()
    rmSync(this.#directory, { recursive: true, force: true })
  }
}
