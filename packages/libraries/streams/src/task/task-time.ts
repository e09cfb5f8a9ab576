import type { Delays } from '../time/data-flow.ts'
import type { TimePlan } from '../time/time-plan.ts'
import { NO_HEADERS, type TaskContext } from './task-context.ts'
import type { TaskInput } from './task-input.ts'
import type { TaskPorts } from './task-ports.ts'

/** Advances the windowed operators of one task to the watermarks of its inputs. */
export class TaskTime {
  /** False while the group has a Java member. Each operator then follows its newest record, as in Java. */
  isEnabled = true
  /** True while windows remain to be closed. The task then takes no input. */
  isBehind = false
  /** Whether there is progress to commit. */
  hasAdvanced = false
  /** The time up to which stream-time timers may fire. */
  timerLimit = Infinity
  /** The offset at which the backlog of each joined table ends, or Infinity while it is being written. */
  readonly tableBacklogs = new Map<string, number>()
  readonly #plan: TimePlan
  readonly #context: TaskContext
  readonly #ports: TaskPorts
  readonly #inputs: readonly TaskInput[]

  /** `inputs` are those that have the task's partition. */
  constructor(plan: TimePlan, context: TaskContext, ports: TaskPorts, inputs: readonly TaskInput[]) {
    this.#plan = plan
    this.#context = context
    this.#ports = ports
    this.#inputs = inputs
    const topics = inputs.map(({ source }) => source.topic)
    if (!topics.some((topic) => plan.waitingTopics.has(topic))) return
    for (const topic of topics) if (plan.tableTopics.has(topic)) this.tableBacklogs.set(topic, Infinity)
  }

  get timerOutputTime(): number {
    return this.#context.timerOutputTime
  }

  /** The repartition topics whose watermarks must still advance to `timerOutputTime`. */
  get topicsBehindTimers(): string[] {
    return this.#inputs
      .filter(({ source, watermark }) => source.isInternal && watermark.target < this.timerOutputTime)
      .map(({ source }) => source.topic)
      .filter((topic) => this.#plan.timerTopics.has(topic))
  }

  waitsForTable({ source }: TaskInput): boolean {
    return this.tableBacklogs.size > 0 && this.isEnabled && this.#plan.waitingTopics.has(source.topic)
  }

  /** Closes a bounded number of windows, so that a commit can release their results. No work may be pending. */
  advance(streamTime: number): void {
    if (!this.isBehind) for (const input of this.#inputs) this.#update(input)
    this.#context.resume({ record: null, result: null, timestamp: streamTime, headers: NO_HEADERS, streamTime })
    this.isBehind = !this.#advanceOperators()
    if (this.isBehind) return
    for (const { watermark } of this.#inputs) {
      this.hasAdvanced ||= watermark.reached < watermark.target
      watermark.reached = watermark.target
    }
    this.timerLimit = this.isEnabled ? this.#timeOf(this.#plan.processors, 'reached') : Infinity
  }

  #update({ source: { topic, isInternal }, watermark, nextOffset, partitionTime, size }: TaskInput): void {
    if (nextOffset >= (this.tableBacklogs.get(topic) ?? Infinity)) this.tableBacklogs.delete(topic)
    if (!this.#plan.topics.has(topic)) return
    watermark.passOffset(nextOffset)
    if (isInternal) return
    watermark.raise(partitionTime)
    // Applications forward records from a wall-clock timer to close windows while there is no input.
    if (this.#plan.timerTopics.has(topic) && size === 0 && !this.#ports.hasLag(topic))
      watermark.raise(this.#context.timerOutputTime)
  }

  /** An operator advances only after it has received the results of those before it. Returns whether all have. */
  #advanceOperators(): boolean {
    for (const time of this.#context.operatorTimes) {
      const plan = this.isEnabled ? this.#plan.operators.get(time.store) : undefined
      const before = time.current
      const isDone = plan
        ? time.follow(this.#timeOf([plan.inputs], 'target'), this.#timeOf(plan.readers, 'reached'))
        : time.unfollow()
      this.hasAdvanced ||= time.current > before
      if (!isDone || !this.#context.work.isIdle) return false
    }
    return true
  }

  /** Returns Infinity if the task has none of the inputs. */
  #timeOf(paths: readonly Delays[], which: 'target' | 'reached'): number {
    let time = Infinity
    for (const delays of paths) {
      for (const { source, watermark } of this.#inputs) {
        const delayMs = delays.get(source.topic)
        if (delayMs !== undefined) time = Math.min(time, watermark[which] - delayMs)
      }
    }
    return time
  }
}
