/** Supervises the nodes of `kavka cluster`. A node is killed, paused or restarted only when a web console asks. */
import type { Scheduler } from '@kavka/kernel'
import { IS_WINDOWS } from '../supervisor/child.ts'
import type { Child, ChildEvents, ChildExit } from '../supervisor/child.ts'
import type { ControlRequest, FromChild, NodeAction } from '../supervisor/messages.ts'
import { NEW_SLOT, ProcessSupervisor } from '../supervisor/process-supervisor.ts'
import type { Slot, SupervisionPolicy } from '../supervisor/process-supervisor.ts'
import type { ClusterMember } from './cluster-directory.ts'

export interface ClusterPolicyDependencies {
  readonly scheduler: Scheduler
  spawn(member: ClusterMember, events: ChildEvents): Child
  started(): void
  /**
   * This callback is not called if a shutdown of the cluster or a restart caused the exit. `consoleUrl` is a console
   * that can restart the node, or null if none is running.
   */
  exited(member: ClusterMember, exit: ChildExit, consoleUrl: string | null): void
  print(line: string): void
}

interface MemberSlot extends Slot {
  readonly id: number
  readonly member: ClusterMember
  isPaused: boolean
  /** The action in progress. */
  action: NodeAction | null
}

/** This delay lets a node send its HTTP response before it is killed or paused at its own request. */
const RESPONSE_MS = 100

export class ClusterPolicy implements SupervisionPolicy<MemberSlot> {
  readonly slots: readonly MemberSlot[]
  readonly supervisor: ProcessSupervisor<MemberSlot>
  readonly #deps: ClusterPolicyDependencies

  constructor(members: readonly ClusterMember[], deps: ClusterPolicyDependencies) {
    this.#deps = deps
    const initial = { ...NEW_SLOT, isPaused: false, action: null }
    this.slots = members.map((member) => ({ ...initial, id: member.settings.config.nodeId, member }))
    this.supervisor = new ProcessSupervisor(this.slots, this, deps.scheduler)
    for (const slot of this.slots) this.supervisor.start(slot)
  }

  spawn({ member }: MemberSlot, events: ChildEvents): Child {
    return this.#deps.spawn(member, events)
  }

  started(): void {
    this.#deps.started()
  }

  message(caller: MemberSlot, message: FromChild): void {
    if (!('command' in message)) return
    const problem = message.command && this.#control(message.command, caller)
    const nodes = this.slots.map((slot) => ({
      id: slot.id,
      state: stateOf(slot),
      pid: slot.child?.pid ?? null,
      consoleUrl: slot.serving?.consoleUrl ?? null,
    }))
    caller.child?.send({ kind: 'control', id: message.id, problem, nodes })
  }

  exited(slot: MemberSlot, exit: ChildExit): void {
    const { action } = slot
    slot.action = null
    slot.isPaused = false
    if (this.supervisor.isStopping) return
    if (action === 'restart') this.#restart(slot)
    else this.#deps.exited(slot.member, exit, this.#otherConsole(slot))
  }

  /** On Windows, the nodes share the console and shut down when Ctrl-C is pressed in it. */
  askToStop(_slot: MemberSlot, child: Child): void {
    terminate(child, 'SIGTERM')
  }

  /** Starts the action and returns null. If the action is not possible, returns the reason instead. */
  #control({ nodeId, action }: NonNullable<ControlRequest['command']>, caller: MemberSlot): string | null {
    const slot = this.slots.find(({ id }) => id === nodeId)
    if (slot === undefined) return `Node ${nodeId} is not part of this cluster`
    if (this.supervisor.isStopping) return 'The cluster is shutting down'
    if (slot.action !== null) return `Cannot ${action} node ${nodeId}: a ${slot.action} is in progress`
    if (slot.child === null && action !== 'restart') return `Cannot ${action} node ${nodeId}: it is stopped`
    if (action === 'pause' && IS_WINDOWS) return 'Pausing a node is not supported on Windows'
    if (this.#otherConsole(slot) === null && (action === 'kill' || action === 'pause'))
      return `Cannot ${action} node ${nodeId}: it serves the last console, which is needed to bring nodes back`
    this.#deps.print(`Console: ${action} ${slot.member.name}`)
    slot.action = action
    if (slot === caller) this.supervisor.after(slot, RESPONSE_MS, () => this.#act(slot))
    else this.#act(slot)
    return null
  }

  /** Returns the URL of a console that stays available without this node. */
  #otherConsole(slot: MemberSlot): string | null {
    const other = this.slots.find(
      (one) => one !== slot && stateOf(one) === 'running' && one.serving?.consoleUrl != null && one.action === null,
    )
    return other?.serving?.consoleUrl ?? null
  }

  #act(slot: MemberSlot): void {
    const { child, action } = slot
    // A kill or a restart continues in `exited`.
    if (child !== null && (action === 'kill' || action === 'restart'))
      return terminate(child, action === 'kill' || IS_WINDOWS ? 'SIGKILL' : 'SIGTERM')
    slot.action = null
    if (child === null) return this.#restart(slot)
    slot.isPaused = action === 'pause'
    child.signal(slot.isPaused ? 'SIGSTOP' : 'SIGCONT')
  }

  #restart(slot: MemberSlot): void {
    try {
      this.supervisor.start(slot)
    } catch (error) {
      this.#deps.print((error as Error).message)
    }
  }
}

function stateOf({ child, isPaused }: MemberSlot): 'running' | 'paused' | 'stopped' {
  return child === null ? 'stopped' : isPaused ? 'paused' : 'running'
}

/** A paused process handles SIGTERM only after it is resumed. */
function terminate(child: Child, signal: 'SIGTERM' | 'SIGKILL'): void {
  child.signal(signal)
  child.signal('SIGCONT')
}
