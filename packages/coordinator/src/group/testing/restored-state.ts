/** Simulates how much of each task's changelog a Kafka Streams process has restored. For tests. */
import type { TaskId } from '../core/streams/tasks.ts'
import { partsOf } from '../core/streams/tasks.ts'
import type { HeldBy, StateOfProcess, TaskOffset } from '../memberships/streams-membership.ts'

const WRITTEN_AT_FIRST = 60_000
const WRITTEN_A_SECOND = 50
/** A changelog is restored in about five seconds. */
const RESTORED_A_SECOND = 12_000
export const REPORT_EVERY_MS = 5_000
/** The group's acceptable recovery lag. */
export const ACCEPTABLE_LAG = 1_000
/**
 * Clients report the maximum int64 value until they have restored a record. For an empty changelog, they always report
 * that value.
 */
const UNKNOWN_END = 2 ** 63

/** Shared by all threads of a process. Restored state is never lost. */
export class RestoredState implements StateOfProcess {
  readonly #nowMs: () => number
  readonly #isEmpty: (task: TaskId) => boolean
  readonly #restored = new Map<TaskId, number>()
  readonly #advancedAtMs = new Map<string, number>()
  readonly #reported = new Map<string, { readonly atMs: number; readonly held: string }>()

  /** `isEmpty`: nothing was ever written to the task's changelog. */
  constructor(nowMs: () => number, isEmpty: (task: TaskId) => boolean) {
    this.#nowMs = nowMs
    this.#isEmpty = isEmpty
  }

  lagOf(task: TaskId): number {
    return this.#isEmpty(task) ? 0 : this.#end - (this.#restored.get(task) ?? 0)
  }

  /**
   * Sends a report when the thread joins, when its tasks change, when it catches up, and every few seconds. Active
   * tasks are included only while they are restoring.
   */
  report(
    memberId: string,
    held: HeldBy,
    isJoining: boolean,
  ): { readonly offsets: readonly TaskOffset[]; readonly ends: readonly TaskOffset[] } | null {
    this.#restore(memberId, isJoining ? [] : [...held.active, ...held.copies])
    const behind = held.active.filter((task) => this.lagOf(task) > ACCEPTABLE_LAG)
    const restoring = [...held.copies, ...behind]
    const caughtUp = held.copies.filter((task) => !this.#isEmpty(task) && this.lagOf(task) <= ACCEPTABLE_LAG)
    const state = JSON.stringify([held, caughtUp])
    const last = this.#reported.get(memberId)
    if (!isJoining && last !== undefined && last.held === state && this.#nowMs() - last.atMs < REPORT_EVERY_MS)
      return null
    this.#reported.set(memberId, { atMs: this.#nowMs(), held: state })
    return {
      offsets: (isJoining ? [...this.#restored.keys()] : restoring).map((task) => ({
        ...partsOf(task),
        offset: this.#restored.get(task) ?? 0,
      })),
      ends: (isJoining ? [] : restoring).map((task) => ({
        ...partsOf(task),
        offset: this.#isEmpty(task) ? UNKNOWN_END : this.#end,
      })),
    }
  }

  get #end(): number {
    return Math.floor(WRITTEN_AT_FIRST + (WRITTEN_A_SECOND * this.#nowMs()) / 1_000)
  }

  #restore(memberId: string, tasks: readonly TaskId[]): void {
    const sinceMs = this.#nowMs() - (this.#advancedAtMs.get(memberId) ?? this.#nowMs())
    this.#advancedAtMs.set(memberId, this.#nowMs())
    const read = Math.floor((sinceMs * RESTORED_A_SECOND) / 1_000)
    for (const task of tasks)
      if (!this.#isEmpty(task)) this.#restored.set(task, Math.min(this.#end, (this.#restored.get(task) ?? 0) + read))
  }
}
