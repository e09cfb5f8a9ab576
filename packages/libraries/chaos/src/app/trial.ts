import { sleep } from '@kavka/kernel'
import type { AppDeps, AppOptions } from './app-options.ts'
import type { InputOffsets } from './input-offsets.ts'
import { Program } from './program.ts'
import type { Sandbox, SandboxGroup } from './sandbox.ts'
import type { HeldRequest, Moment, Traffic } from './traffic.ts'

export interface TrialEvent {
  readonly atMs: number
  readonly text: string
}

/** A bug that the experiment looks for, but could not rule out in this program. */
export interface Untested {
  /** A few words for the verdict. */
  readonly subject: string
  readonly reason: string
  readonly advice: string
}

export type Fault = (request: HeldRequest) => Promise<void>

/** Replaced if they are set, so that the program does not reach the user's real cluster. */
const ADDRESS_VARIABLES = ['KAFKA_BROKERS', 'KAVKA_BROKERS', 'BOOTSTRAP_SERVERS', 'SPRING_KAFKA_BOOTSTRAP_SERVERS']
const POLL_INTERVAL_MS = 100
const SHUTDOWN_MS_MAX = 5_000

/** The cluster, the program and the timeline of one experiment. Each experiment can run alone. */
export class Trial {
  readonly options: AppOptions
  readonly deps: AppDeps
  readonly cluster: Sandbox
  readonly traffic: Traffic
  readonly offsets: InputOffsets
  readonly program: Program
  readonly environment: NodeJS.ProcessEnv
  readonly timeline: TrialEvent[] = []
  readonly untested: Untested[] = []
  /** Describes the injected fault. Null until then. */
  fault: string | null = null
  readonly #startedMs: number

  constructor(
    options: AppOptions,
    deps: AppDeps,
    parts: { cluster: Sandbox; traffic: Traffic; offsets: InputOffsets; logFile: string },
  ) {
    this.options = options
    this.deps = deps
    this.cluster = parts.cluster
    this.traffic = parts.traffic
    this.offsets = parts.offsets
    this.environment = { ...process.env, KAFKA_BOOTSTRAP_SERVERS: this.cluster.bootstrap.join() }
    for (const name of ADDRESS_VARIABLES) this.environment[name] &&= this.cluster.bootstrap.join()
    this.program = new Program(options.command, this.environment, parts.logFile)
    this.#startedMs = deps.scheduler.monotonicMs()
  }

  get elapsedMs(): number {
    return Math.round(this.deps.scheduler.monotonicMs() - this.#startedMs)
  }

  get timeoutText(): string {
    return `${this.options.timeoutMs / 1_000} s (--timeout)`
  }

  note(text: string): void {
    this.timeline.push({ atMs: this.elapsedMs, text })
  }

  noteFault(text: string): void {
    this.fault = text
    this.note(text)
  }

  /** Resolves with false on timeout. */
  async until(condition: () => boolean | Promise<boolean>, timeoutMs = this.options.timeoutMs): Promise<boolean> {
    const deadlineMs = this.elapsedMs + timeoutMs
    for (;;) {
      this.deps.signal.throwIfAborted()
      if (await condition()) return true
      if (this.elapsedMs > deadlineMs) return false
      await sleep(this.deps.scheduler, POLL_INTERVAL_MS)
    }
  }

  /** Runs `fault` on the next such request, and calls `meanwhile` repeatedly until that request arrives. */
  async at(moment: Moment, fault: Fault, meanwhile: () => Promise<void> | void): Promise<void> {
    let injection: Promise<void> | null = null
    let isOver = false
    this.traffic.trap(moment, (request) => {
      injection = fault(request)
      void Promise.allSettled([injection]).then(() => (isOver = true))
    })
    const hasArrived = async (): Promise<boolean> => {
      if (injection === null) await meanwhile()
      return injection !== null
    }
    // Twice the timeout, because an experiment may itself delay the program.
    const timeoutMs = 2 * this.options.timeoutMs
    if (!(await this.until(hasArrived, timeoutMs)))
      throw new Error(`The program sent no ${moment} request for ${timeoutMs / 1_000} s, so no fault was injected.`)
    if (!(await this.until(() => isOver, timeoutMs))) throw new Error('The cluster did not recover from the fault.')
    await Promise.resolve(injection)
  }

  writeInput(records: readonly { key: string; value: string; partition: number }[]): Promise<void> {
    const timestamp = this.deps.scheduler.wallMs()
    this.offsets.reserve(records)
    return this.cluster.produce(this.options.input!, ...records.map((record) => ({ ...record, timestamp })))
  }

  startProgram(): void {
    this.traffic.connect()
    this.program.start()
    this.note('Started the program.')
  }

  killProgram(): Promise<void> {
    this.traffic.disconnect()
    return this.program.kill()
  }

  /** Gives the program a chance to flush its buffers. */
  async stopProgram(): Promise<void> {
    let hasExited = false
    void this.program.terminate().then(() => (hasExited = true))
    await this.until(() => hasExited, SHUTDOWN_MS_MAX)
    await this.killProgram()
    this.note('Stopped the program.')
    await this.skipTimeouts()
  }

  /** Expires sessions and open transactions. A member that died while joining needs two timeouts. */
  skipTimeouts(): Promise<void> {
    return this.cluster.clock.advance({ milliseconds: 2 * this.traffic.timeoutMsMax + 1_000 })
  }

  groups(): Promise<SandboxGroup[]> {
    return Promise.all(Array.from(this.traffic.groups, (id) => this.cluster.group(id)))
  }

  async memberCount(): Promise<number> {
    return (await this.groups()).reduce((sum, { members }) => sum + members.length, 0)
  }

  async isRebalancing(): Promise<boolean> {
    return (await this.groups()).some(({ members, state }) => members.length > 0 && state !== 'Stable')
  }

  notConnectedError(): Error {
    return new Error(
      `The program did not connect within ${this.timeoutText}. It must read KAFKA_BOOTSTRAP_SERVERS and connect without TLS. If its address is fixed, pass --port.`,
    )
  }
}
