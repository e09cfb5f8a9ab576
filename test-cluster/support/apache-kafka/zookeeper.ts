import { spawn } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { oldKafkaArguments, runCommand } from './kafka-tools.ts'

/** One ZooKeeper server for Kafka 2.1. Its clients wait until it serves. */
export class ZooKeeper {
  readonly address: string
  readonly #directory = mkdtempSync(join(tmpdir(), 'zookeeper-'))
  readonly #process: ChildProcess
  readonly #exited: Promise<unknown>

  constructor(port: number) {
    this.address = `127.0.0.1:${port}`
    const file = join(this.#directory, 'zoo.cfg')
    writeFileSync(
      file,
      `dataDir=${this.#directory}\nclientPortAddress=127.0.0.1\nclientPort=${port}\nadmin.enableServer=false\n`,
    )
    this.#process = spawn('java', [...oldKafkaArguments(), 'org.apache.zookeeper.server.ZooKeeperServerMain', file], {
      stdio: 'ignore',
    })
    this.#exited = once(this.#process, 'exit')
  }

  async write(command: 'create' | 'set', path: string, value: object): Promise<void> {
    const args = ['org.apache.zookeeper.ZooKeeperMain', '-server', this.address, command, path, JSON.stringify(value)]
    const { exitCode, stderr } = await runCommand('java', [...oldKafkaArguments(), ...args])
    if (exitCode !== 0) throw new Error(`Failed to ${command} ${path} in ZooKeeper: ${stderr}`)
  }

  async dispose(): Promise<void> {
    this.#process.kill('SIGKILL')
    await this.#exited
    rmSync(this.#directory, { recursive: true, force: true })
  }
}
