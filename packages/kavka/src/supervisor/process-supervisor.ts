/**
 * Starts child processes, tracks when they serve and exit, and stops them. `kavka cluster` and `kavka.processes` each
 * add a policy, which decides how a process is started and whether it is restarted.
 */
import type { Scheduler, TimerHandle } from '@kavka/kernel'
import type { Child, ChildEvents, ChildExit } from './child.ts'
import type { FromChild, Serving } from './messages.ts'

/** One node, across the restarts of its process. Only the supervisor changes these fields. */
export interface Slot {
  child: Child | null
  /** The latest readiness message. Null until the node has served for the first time. */
  serving: Serving | null
  lastExit: ChildExit | null
  timer: TimerHandle | null
  isAskedToStop: boolean
}

export const NEW_SLOT: Slot = { child: null, serving: null, lastExit: null, timer: null, isAskedToStop: false }

export interface SupervisionPolicy<Own extends Slot> {
  spawn(slot: Own, events: ChildEvents): Child
  message(slot: Own, message: Exclude<FromChild, Serving>): void
  serving?(slot: Own): void
  /** Called once, when every node has served or has exited. */
  started(): void
  /** The policy can restart the node here, directly or with `after`. */
  exited(slot: Own, exit: ChildExit): void
  askToStop(slot: Own, child: Child): void
  /** This node is asked to stop only when all others have exited. */
  readonly stopsLast?: Own
}

export class ProcessSupervisor<Own extends Slot> {
  readonly #slots: readonly Own[]
  readonly #policy: SupervisionPolicy<Own>
  readonly #scheduler: Scheduler
  #hasStarted = false
  #isStopping = false
  readonly #finish = Promise.withResolvers<void>()
  /** Resolves when no process runs and no restart is pending. */
  readonly finished = this.#finish.promise

  constructor(slots: readonly Own[], policy: SupervisionPolicy<Own>, scheduler: Scheduler) {
    this.#slots = slots
    this.#policy = policy
    this.#scheduler = scheduler
  }

  get isStopping(): boolean {
    return this.#isStopping
  }

  start(slot: Own): void {
    const child: Child = this.#policy.spawn(slot, {
      message: (message) => {
        if (slot.child !== child) return
        if (message.kind !== 'serving') return this.#policy.message(slot, message)
        if (this.#isStopping) return
        slot.serving = message
        this.#policy.serving?.(slot)
        this.#advance()
      },
      exit: (exit) => {
        slot.child = null
        slot.lastExit = exit
        cancelTimer(slot)
        this.#policy.exited(slot, exit)
        this.#advance()
      },
    })
    slot.child = child
  }

  /** Sets the node's only timer. An exit of its process cancels the timer, and so does `stop`. */
  after(slot: Own, delayMs: number, callback: () => void): void {
    cancelTimer(slot)
    slot.timer = this.#scheduler.after(delayMs, () => {
      slot.timer = null
      callback()
    })
  }

  stop(): void {
    if (this.#isStopping) return
    this.#isStopping = true
    this.#slots.forEach(cancelTimer)
    this.#advance()
  }

  #advance(): void {
    const slots = this.#slots
    if (this.#isStopping) for (const slot of slots) this.#askToStop(slot)
    else if (!this.#hasStarted && slots.every(({ serving, lastExit }) => serving !== null || lastExit !== null)) {
      this.#hasStarted = true
      this.#policy.started()
    }
    if (slots.every(({ child, timer }) => child === null && timer === null)) this.#finish.resolve()
  }

  #askToStop(slot: Own): void {
    if (slot.child === null || slot.isAskedToStop) return
    if (slot === this.#policy.stopsLast && this.#slots.some((other) => other !== slot && other.child !== null)) return
    slot.isAskedToStop = true
    this.#policy.askToStop(slot, slot.child)
  }
}

function cancelTimer(slot: Slot): void {
  slot.timer?.cancel()
  slot.timer = null
}
