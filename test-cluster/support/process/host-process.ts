import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePorts } from '@kavka/testkit'
import { inodesOf, portsByInode, processIds } from './listening-ports.ts'
import { NodeProcess } from './node-process.ts'

/** A single node on free ports that can run with one or two processes (`kavka.processes`). */
export class HostProcess {
  readonly directory = mkdtempSync(join(tmpdir(), 'kavka-host-'))
  readonly node = new NodeProcess({
    nodeId: 1,
    propertiesFile: join(this.directory, 'server.properties'),
    logFile: join(this.directory, 'server.log'),
  })
  readonly ports: readonly [number, number]
  readonly bootstrap: string
  readonly httpUrl: string

  private constructor([first, second, http]: readonly number[]) {
    this.ports = [first!, second!]
    this.bootstrap = `127.0.0.1:${first}`
    this.httpUrl = `http://127.0.0.1:${http}`
    const lines = [
      `listeners=PLAINTEXT://${this.bootstrap}`,
      `kavka.processes.port.step=${second! - first!}`,
      `kavka.http.port=${http}`,
      `log.dirs=${join(this.directory, 'data')}`,
    ]
    writeFileSync(this.node.propertiesFile, `${lines.join('\n')}\n`)
  }

  static async create(): Promise<HostProcess> {
    return new HostProcess((await freePorts(3)).toSorted((a, b) => a - b))
  }

  launch(processes: 1 | 2, environment: Readonly<Record<string, string>> = {}): void {
    this.node.launch({ ...environment, KAFKA_KAVKA_PROCESSES: String(processes) })
  }

  async start(processes: 1 | 2, environment: Readonly<Record<string, string>> = {}): Promise<void> {
    this.launch(processes, environment)
    await this.node.serving()
  }

  /** The process IDs of the brokers that listen, in the order of their ports. */
  brokerPids(): number[] {
    const bound = portsByInode()
    const owners = new Map(
      processIds().flatMap((pid) => inodesOf(pid).map((inode) => [bound.get(inode), pid] as const)),
    )
    return this.ports.flatMap((port) => owners.get(port) ?? [])
  }

  async dispose(): Promise<void> {
    await this.node.signal('SIGTERM')
    rmSync(this.directory, { recursive: true, force: true })
  }
}
