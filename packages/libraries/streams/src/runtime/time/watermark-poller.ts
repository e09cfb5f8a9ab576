/**
 * Passes watermarks from upstream to downstream tasks. A task commits the watermark of each input with its offset,
 * after its outputs are written. Those outputs thus precede any end offset that is read after the committed offsets.
 */
import type { CommittedOffset } from '@kavka/client'
import { abortable } from '@kavka/client-api/connection'
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { decodeCommitMetadata } from '../../task/commit-metadata.ts'
import { watermarkEntryOf } from '../../time/input-watermark.ts'
import type { Environment } from '../base/environment.ts'
import { Lookups } from '../base/lookups.ts'
import type { RunningTask } from '../tasks/running-task.ts'
import { QuietPolls } from './quiet-polls.ts'
import { UpstreamBacklog } from './upstream-backlog.ts'

const POLL_MS = 500
/** Members and partition counts rarely change. */
const POLLS_PER_DESCRIBE = 10

export class WatermarkPoller {
  readonly #environment: Environment
  readonly #lookups: Lookups
  readonly #signal: AbortSignal
  readonly #backlogs = new WeakMap<RunningTask, UpstreamBacklog>()
  /** The time of a timer's output, and the upstream input that must arrive before it closes windows. */
  readonly #timerOutputs = new WeakMap<RunningTask, { readonly time: number; readonly backlog: UpstreamBacklog }>()
  /** Follows the end offsets of this instance's inputs. */
  readonly #quietPartitions = new QuietPolls()
  /** Follows the sum of each topic's committed offsets. */
  readonly #quietTopics = new QuietPolls()
  #partitions: readonly TopicPartition[] = []
  #hasJavaMember = false

  constructor(environment: Environment, signal: AbortSignal) {
    this.#environment = environment
    this.#lookups = new Lookups(environment, signal)
    this.#signal = signal
  }

  /** Polls until the signal aborts. Sends no request if the topology needs no watermarks. */
  start(running: () => readonly RunningTask[]): void {
    const { timePlan, fail } = this.#environment
    if (timePlan.topics.size + timePlan.waitingTopics.size === 0) return
    this.#run(running).catch((error: unknown) => this.#signal.aborted || fail(error))
  }

  async #run(running: () => readonly RunningTask[]): Promise<void> {
    const { admin, wake } = this.#environment
    for (let polls = 0; ; await abortable(admin.pause(POLL_MS), this.#signal)) {
      const tasks = running()
      if (tasks.length === 0) continue
      if (polls++ % POLLS_PER_DESCRIBE === 0) await this.#describe()
      for (const { time } of tasks) time.isEnabled = !this.#hasJavaMember
      if (!this.#hasJavaMember)
        await Promise.all([
          this.#poll(tasks),
          ...tasks.flatMap((task) => [this.#pollTables(task), this.#pollTimers(task)]),
        ])
      wake()
    }
  }

  async #describe(): Promise<void> {
    const { timePlan, logger } = this.#environment
    const topics = await this.#lookups.topics([...timePlan.topics])
    this.#partitions = topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partition }) => ({ topic: name, partition })),
    )
    // Only this library uses its process ID as its member ID.
    const java = (await this.#lookups.members()).find(({ memberId, processId }) => memberId !== processId)
    if (this.#hasJavaMember === (java !== undefined)) return
    this.#hasJavaMember = java !== undefined
    if (java === undefined) return logger.info('Watermarks are enabled, because all members of the group support them')
    logger.warn(
      `Watermarks are disabled, because group member ${java.memberId} does not use kavka/streams. ` +
        'After a repartition, the grace period must cover the lag between input partitions',
    )
  }

  async #poll(tasks: readonly RunningTask[]): Promise<void> {
    const { timePlan, settings } = this.#environment
    const inputs = tasks.flatMap((task) =>
      task.offsets
        .filter(({ topic }) => timePlan.topics.has(topic))
        .map(({ topic, partition }) => ({ topic, partition, task })),
    )
    if (inputs.length === 0) return
    const committed = await this.#lookups.lastCommitted(this.#partitions)
    const watermarksOf = this.#watermarksIn(committed)
    const ends = await this.#lookups.ends(inputs)
    this.#quietPartitions.observe(inputs.map((input, index) => [topicPartitionName(input), ends[index]!]))
    const sumOf = (topic: string): number =>
      committed.reduce((sum, one) => sum + (one.topic === topic ? one.offset : 0), 0)
    this.#quietTopics.observe(Array.from(timePlan.topics, (topic) => [topic, sumOf(topic)]))
    for (const [index, input] of inputs.entries()) {
      const { topic, task } = input
      const offset = ends[index]!
      const quietMs = this.#quietPartitions.of(topicPartitionName(input)) * POLL_MS
      const upstream = timePlan.upstream.get(topic)
      if (upstream !== undefined) {
        const times = Array.from(upstream, ([source, delayMs]) => Math.min(...watermarksOf(source)) - delayMs)
        task.addWatermark(topic, { offset, time: Math.min(...times) })
      } else if (quietMs >= settings.partitionIdleMs && task.hasProcessed(topic, offset)) {
        // An idle partition commits a time instead of a flag, which would be stale after a stop.
        task.addWatermark(topic, { offset, time: Math.max(...this.#followedTopics(topic).flatMap(watermarksOf)) })
      }
    }
  }

  /** A topic can be written with a delay, so its idle partitions follow other topics only if all of it is idle. */
  #followedTopics(topic: string): readonly string[] {
    const { timePlan, settings } = this.#environment
    const idleMs = Math.max(settings.partitionIdleMs, settings.commitIntervalMs + POLL_MS)
    if (this.#quietTopics.of(topic) * POLL_MS < idleMs) return [topic]
    return timePlan.peers.find((topics) => topics.includes(topic)) ?? []
  }

  /** Returns the watermarks of all partitions of a topic. A partition whose task has committed none has -1. */
  #watermarksIn(committed: readonly CommittedOffset[]): (topic: string) => readonly number[] {
    const byTopic = Map.groupBy(this.#partitions, ({ topic }) => topic)
    const watermarks = new Map(Array.from(byTopic, ([topic, partitions]) => [topic, partitions.map(() => -1)]))
    for (const { topic, partition, metadata } of committed)
      watermarks.get(topic)![partition] = decodeCommitMetadata(metadata).entries.get(watermarkEntryOf(topic)) ?? -1
    return (topic) => watermarks.get(topic) ?? [-1]
  }

  /** A repartition topic can be fully read while its upstream tasks still have a backlog. */
  async #pollTimers(task: RunningTask): Promise<void> {
    const { timePlan } = this.#environment
    const inputs = task.time.topicsBehindTimers.map((topic) => ({ topic, partition: task.held.partition }))
    if (inputs.length === 0) return
    const output = this.#timerOutputs.get(task) ?? {
      time: task.time.timerOutputTime,
      backlog: new UpstreamBacklog(timePlan, this.#lookups),
    }
    this.#timerOutputs.set(task, output)
    for (const { topic } of inputs) if (!(await output.backlog.isWritten(topic))) return
    const ends = await this.#lookups.ends(inputs)
    for (const [index, { topic }] of inputs.entries())
      task.addWatermark(topic, { offset: ends[index]!, time: output.time })
    this.#timerOutputs.delete(task)
  }

  async #pollTables(task: RunningTask): Promise<void> {
    const topics = [...task.time.tableBacklogs].filter(([, end]) => end === Infinity).map(([topic]) => topic)
    if (topics.length === 0) return
    const backlog = this.#backlogs.get(task) ?? new UpstreamBacklog(this.#environment.timePlan, this.#lookups)
    this.#backlogs.set(task, backlog)
    for (const topic of topics) {
      if (!(await backlog.isWritten(topic))) continue
      task.endTableBacklog(
        topic,
        await this.#lookups.end({ topic, partition: task.held.partition }, 'read_uncommitted'),
      )
    }
  }
}
