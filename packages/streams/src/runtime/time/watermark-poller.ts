/**
 * Passes watermarks from upstream to downstream tasks. A task commits the watermark of each input with its offset,
 * after its outputs are written. Those outputs thus precede any end offset that is read after the committed offsets.
 */
import { abortable } from '@kavka/client-api/connection'
import { topicPartitionName } from '@kavka/protocol'
import type { TopicPartition } from '@kavka/protocol'
import { decodeCommitMetadata } from '../../task/commit-metadata.ts'
import { watermarkEntryOf } from '../../time/input-watermark.ts'
import type { Environment } from '../base/environment.ts'
import { Lookups } from '../base/lookups.ts'
import type { RunningTask } from '../tasks/running-task.ts'
import { TableBacklog } from './table-backlog.ts'

const POLL_MS = 500
/** Members and partition counts rarely change. */
const POLLS_PER_DESCRIBE = 10

export class WatermarkPoller {
  readonly #environment: Environment
  readonly #lookups: Lookups
  readonly #signal: AbortSignal
  readonly #backlogs = new WeakMap<RunningTask, TableBacklog>()
  /** Idle time is counted in polls, because producers cannot write during an outage either. */
  #ends = new Map<string, { readonly offset: number; readonly unchangedPolls: number }>()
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
      if (!this.#hasJavaMember) await Promise.all([this.#poll(tasks), ...tasks.map((task) => this.#pollTables(task))])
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
    const watermarksOf = await this.#committedWatermarks()
    const ends = await this.#lookups.ends(inputs)
    const previous = this.#ends
    this.#ends = new Map()
    for (const [index, input] of inputs.entries()) {
      const { topic, task } = input
      const offset = ends[index]!
      const last = previous.get(topicPartitionName(input))
      const unchangedPolls = last?.offset === offset ? last.unchangedPolls + 1 : 0
      this.#ends.set(topicPartitionName(input), { offset, unchangedPolls })
      const upstream = timePlan.upstream.get(topic)
      if (upstream !== undefined) {
        const times = Array.from(upstream, ([source, delayMs]) => Math.min(...watermarksOf(source)) - delayMs)
        task.addWatermark(topic, { offset, time: Math.min(...times) })
      } else if (unchangedPolls * POLL_MS >= settings.partitionIdleMs) {
        // An idle partition commits a time instead of a flag, which would be stale after a stop.
        const peers = timePlan.peers.find((topics) => topics.includes(topic)) ?? []
        task.addWatermark(topic, { offset, time: Math.max(...peers.flatMap(watermarksOf)) })
      }
    }
  }

  /** Returns the watermarks of all partitions of a topic. A partition whose task has committed none has -1. */
  async #committedWatermarks(): Promise<(topic: string) => readonly number[]> {
    const byTopic = Map.groupBy(this.#partitions, ({ topic }) => topic)
    const watermarks = new Map(Array.from(byTopic, ([topic, partitions]) => [topic, partitions.map(() => -1)]))
    for (const { topic, partition, metadata } of await this.#lookups.lastCommitted(this.#partitions))
      watermarks.get(topic)![partition] = decodeCommitMetadata(metadata).entries.get(watermarkEntryOf(topic)) ?? -1
    return (topic) => watermarks.get(topic) ?? [-1]
  }

  async #pollTables(task: RunningTask): Promise<void> {
    const topics = [...task.time.tableBacklogs].filter(([, end]) => end === Infinity).map(([topic]) => topic)
    if (topics.length === 0) return
    const backlog = this.#backlogs.get(task) ?? new TableBacklog(this.#environment.timePlan, this.#lookups)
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
