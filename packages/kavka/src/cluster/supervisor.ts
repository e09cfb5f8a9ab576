/** Owns the processes of `kavka cluster`. It kills, pauses and restarts them at the request of a node's web console. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { NodeAction, SupervisedNodes, SupervisorRequest } from '../node/supervisor-channel.ts'
import type { MemberExit, MemberProcess } from './member-process.ts'
import { startedMember } from './started-member.ts'

export interface SupervisorDependencies {
  readonly start: (member: MemberProcess['member']) => MemberProcess
  /** This callback is not called if `stop` or a restart caused the exit. */
  readonly exited: (process: MemberProcess, exit: MemberExit) => void
  readonly print: (line: string) => void
}

interface Slot {
  readonly id: number
  process: MemberProcess
  state: SupervisedNodes[number]['state']
  consoleUrl: string | null
  /** The action in progress. */
  action: NodeAction | null
}

/** This delay lets a node send its HTTP response before it is killed or paused at its own request. */
const RESPONSE_MS = 100

export class ClusterSupervisor {
  readonly #deps: SupervisorDependencies
  readonly #slots: readonly Slot[]
  #onAllExited = (): void => {}
  /** Resolves when all nodes have exited, so that no node can request a restart. */
  readonly allExited = new Promise<void>((resolve) => {
    this.#onAllExited = resolve
  })
  #isStopping = false

  constructor(processes: readonly MemberProcess[], deps: SupervisorDependencies) {
    this.#deps = deps
    this.#slots = processes.map((process) => ({
      id: process.member.settings.config.nodeId,
      process,
      state: 'running',
      consoleUrl: null,
      action: null,
    }))
    for (const slot of this.#slots) this.#watch(slot)
  }

  stop(signal: 'SIGTERM' | 'SIGKILL'): Promise<readonly MemberExit[]> {
    this.#isStopping = true
    for (const { process } of this.#slots) terminate(process, signal)
    return Promise.all(this.#slots.map(({ process }) => process.exited))
  }

  #watch(slot: Slot): void {
    const { process } = slot
    const { layout } = process.member.settings
    process.onRequest(({ id, command }) => {
      const problem = command && this.#control(command, slot)
      const nodes = this.#slots.map((one) => ({
        id: one.id,
        state: one.state,
        pid: one.state === 'stopped' ? null : one.process.pid,
        consoleUrl: one.consoleUrl,
      }))
      return { id, problem, nodes }
    })
    void process.serving.then((line) => {
      if (line !== null && layout.isBroker && process.hasConsole)
        slot.consoleUrl = startedMember(process.member, line).http
    })
    void process.exited.then((exit) => {
      slot.state = 'stopped'
      if (!this.#isStopping && slot.action !== 'restart') this.#deps.exited(process, exit)
      this.#checkAllExited()
    })
  }

  #checkAllExited(): void {
    if (this.#slots.every(({ state, action }) => state === 'stopped' && action !== 'restart')) this.#onAllExited()
  }

  /** Starts the action and returns null. If the action is not possible, returns the reason instead. */
  #control({ nodeId, action }: NonNullable<SupervisorRequest['command']>, caller: Slot): string | null {
    const slot = this.#slots.find(({ id }) => id === nodeId)
    if (slot === undefined) return `Node ${nodeId} is not part of this cluster`
    if (this.#isStopping) return 'The cluster is shutting down'
    if (slot.action !== null) return `Cannot ${action} node ${nodeId}: a ${slot.action} is in progress`
    if (slot.state === 'stopped' && action !== 'restart') return `Cannot ${action} node ${nodeId}: it is stopped`
    if (action === 'pause' && process.platform === 'win32') return 'Pausing a node is not supported on Windows'
    const hasOtherConsole = this.#slots.some(
      (one) => one !== slot && one.state === 'running' && one.consoleUrl !== null && one.action === null,
    )
    if (!hasOtherConsole && (action === 'kill' || action === 'pause'))
      return `Cannot ${action} node ${nodeId}: it serves the last console, which is needed to bring nodes back`
    this.#deps.print(`Console: ${action} ${slot.process.member.name}`)
    slot.action = action
    void this.#run(slot, action, slot === caller)
      .catch((error: Error) => this.#deps.print(error.message))
      .finally(() => {
        slot.action = null
        this.#checkAllExited()
      })
    return null
  }

  async #run(slot: Slot, action: NodeAction, isCaller: boolean): Promise<void> {
    if (isCaller) await sleep(RESPONSE_MS)
    if (this.#isStopping) return
    if (action === 'pause' || action === 'resume') {
      slot.process.signal(action === 'pause' ? 'SIGSTOP' : 'SIGCONT')
      if (slot.state !== 'stopped') slot.state = action === 'pause' ? 'paused' : 'running'
      return
    }
    terminate(slot.process, action === 'kill' || process.platform === 'win32' ? 'SIGKILL' : 'SIGTERM')
    await slot.process.exited
    if (action === 'kill' || this.#isStopping) return
    slot.process = this.#deps.start(slot.process.member)
    slot.state = 'running'
    this.#watch(slot)
  }
}

/** A paused process handles SIGTERM only after it is resumed. */
function terminate(process: MemberProcess, signal: 'SIGTERM' | 'SIGKILL'): void {
  process.signal(signal)
  process.signal('SIGCONT')
}
