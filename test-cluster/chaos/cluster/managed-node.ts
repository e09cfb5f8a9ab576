import { existsSync } from 'node:fs'
import type { NodeProcess } from '../../support/process/node-process.ts'
import { eventually } from '../../support/process/eventually.ts'
import { childrenOf, isAlive, signalEach } from '../machine/child-processes.ts'
import type { LoopDisk } from '../machine/loop-disk.ts'
import type { NodeClock } from '../machine/node-clock.ts'
import type { OperatedNode } from './chaos-cluster.ts'

const SERVES_MS_MAX = 60_000
const STOPS_MS_MAX = 60_000

export interface ManagedNodeParts {
  readonly process: NodeProcess
  readonly dataDirectory: string
  readonly disk: LoopDisk | null
  readonly clock: NodeClock | null
  readonly ports: readonly number[]
}

/** A node process started by the harness. */
export class ManagedNode implements OperatedNode {
  readonly nodeId: number
  readonly dataDirectory: string
  readonly disk: LoopDisk | null
  readonly clock: NodeClock | null
  readonly ports: readonly number[]
  readonly process: NodeProcess
  /** Unexpected exits and slow shutdowns. */
  readonly problems: string[] = []
  #paused: number[] = []

  constructor({ process, dataDirectory, disk, clock, ports }: ManagedNodeParts) {
    this.ports = ports
    this.process = process
    this.nodeId = process.nodeId
    this.dataDirectory = dataDirectory
    this.disk = disk
    this.clock = clock
  }

  get pid(): number | null {
    return this.isRunning ? this.process.pid : null
  }

  get spareDirectory(): string {
    return `${this.dataDirectory}-spare`
  }

  get propertiesFile(): string {
    return this.process.propertiesFile
  }

  log(): string {
    return existsSync(this.process.logFile) ? this.process.log() : ''
  }

  get isRunning(): boolean {
    return this.process.isRunning
  }

  async kill(): Promise<void> {
    const brokers = this.isRunning ? childrenOf(this.process.pid) : []
    signalEach(brokers, 'SIGKILL')
    await this.process.signal('SIGKILL')
    await eventually(() => !brokers.some(isAlive), { what: `the brokers of node ${this.nodeId} exit` })
  }

  async terminate(): Promise<void> {
    const ended = this.process.signal('SIGTERM')
    await eventually(() => !this.isRunning, {
      what: `node ${this.nodeId} stops when asked`,
      withinMs: STOPS_MS_MAX,
    }).catch((error: unknown) => {
      this.problems.push(String(error))
      return this.kill()
    })
    await ended
    if (this.process.exitCode !== 0)
      this.problems.push(`node ${this.nodeId} was asked to stop and ended with exit code ${this.process.exitCode}`)
  }

  async pause(): Promise<void> {
    this.#paused = [this.process.pid, ...childrenOf(this.process.pid)]
    signalEach(this.#paused, 'SIGSTOP')
  }

  async resume(): Promise<void> {
    signalEach(this.#paused.splice(0), 'SIGCONT')
  }

  async start(): Promise<void> {
    if (this.isRunning) return
    this.process.launch()
    await this.process.serving(SERVES_MS_MAX)
  }
}
