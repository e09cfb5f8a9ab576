/**
 * Passes time from upstream to downstream tasks. A task commits its times with its offsets, after its outputs are
 * written. Those outputs thus precede any end offset that is read after the committed offsets.
 */
import { abortable } from '@kavka/client-api/connection'
import { topicPartitionName } from '@kavka/protocol'
import type { GroupSupport } from '../../task/task-time.ts'
import type { Environment } from '../base/environment.ts'
import { Lookups } from '../base/lookups.ts'
import { ORDERED_JOINS_TAG } from '../group/heartbeat-fields.ts'
import type { RunningTask } from '../tasks/running-task.ts'
import { ArrivalTimes } from './arrival-times.ts'
import { snapshotOf } from './group-snapshot.ts'
import { WindowWatermarks } from './window-watermarks.ts'
import { WriteOutages } from './write-outages.ts'

const POLL_MS = 500
/** Members rarely change. */
const POLLS_PER_DESCRIBE = 10

export class WatermarkPoller {
  readonly #environment: Environment
  readonly #lookups: Lookups
  readonly #signal: AbortSignal
  readonly #windowTopics: ReadonlySet<string>
  readonly #topics: ReadonlySet<string>
  readonly #watermarks: WindowWatermarks
  readonly #arrivals: ArrivalTimes
  readonly #outages: WriteOutages
  #support: GroupSupport = { hasWatermarks: true, hasOrderedJoins: true }

  constructor(environment: Environment, signal: AbortSignal) {
    const { timePlan, settings } = environment
    this.#environment = environment
    this.#lookups = new Lookups(environment, signal)
    this.#signal = signal
    this.#windowTopics = new Set(timePlan.peers.flat())
    this.#topics = new Set([...this.#windowTopics, ...timePlan.joinedTopics])
    this.#watermarks = new WindowWatermarks(timePlan, settings.partitionIdleMs)
    this.#arrivals = new ArrivalTimes(timePlan, settings.tableJoinDelayMs)
    this.#outages = new WriteOutages(settings.partitionIdleMs)
  }

  /** Polls until the signal aborts. Sends no request if no task depends on the time of other partitions. */
  start(running: () => readonly RunningTask[]): void {
    if (this.#topics.size === 0) return
    this.#run(running).catch((error: unknown) => this.#signal.aborted || this.#environment.fail(error))
  }

  async #run(running: () => readonly RunningTask[]): Promise<void> {
    const { admin, wake, scheduler } = this.#environment
    for (let polls = 0; ; await abortable(admin.pause(POLL_MS), this.#signal)) {
      const tasks = running()
      if (tasks.length === 0) continue
      const startedMs = Math.floor(scheduler.wallMs())
      if (polls++ % POLLS_PER_DESCRIBE === 0) await this.#describe()
      for (const { time } of tasks) time.adaptTo(this.#support)
      if (this.#support.hasWatermarks) await this.#poll(tasks, startedMs)
      wake()
    }
  }

  async #describe(): Promise<void> {
    const { logger, timePlan } = this.#environment
    const members = await this.#lookups.members()
    // Only this library uses its process ID as its member ID.
    const java = members.find(({ memberId, processId }) => memberId !== processId)
    const older = members.find(({ clientTags }) => !clientTags.some(({ key }) => key === ORDERED_JOINS_TAG.key))
    const before = this.#support
    this.#support = { hasWatermarks: java === undefined, hasOrderedJoins: older === undefined }
    if (java === undefined && !before.hasWatermarks)
      logger.info('Watermarks are enabled, because all members of the group support them')
    if (java !== undefined && before.hasWatermarks) {
      logger.warn(
        `Watermarks are disabled, because group member ${java.memberId} does not use kavka/streams. ` +
          'After a repartition, the grace period must cover the lag between input partitions',
      )
    }
    if (older !== undefined && before.hasOrderedJoins && timePlan.orderedGroups.length > 0) {
      logger.warn(
        `Joins with tables can see a row of another time while member ${older.memberId} is in the group, because it ` +
          'does not use kavka/streams 0.7.0 or newer',
      )
    }
  }

  /** Waits while any partition cannot be read, so such a partition is never idle. */
  async #poll(tasks: readonly RunningTask[], startedMs: number): Promise<void> {
    const { timePlan, scheduler, admin } = this.#environment
    const wallMs = Math.floor(scheduler.wallMs())
    const committed = await this.#lookups.lastCommitted(null)
    // This follows the clock and the offsets, so that a partition that it lacks has no record older than their times.
    const partitions = (await this.#lookups.topics([...this.#topics])).flatMap((topic) =>
      topic.partitions.map(({ partition }) => ({ topic: topic.name, partition })),
    )
    const joined = partitions.filter(
      ({ topic }) => timePlan.joinedTopics.includes(topic) && !timePlan.upstream.has(topic),
    )
    const [ends, logEnds] = await Promise.all([this.#lookups.ends(partitions), this.#lookups.logEnds(joined)])
    const snapshot = snapshotOf(wallMs, partitions, ends, committed)
    const progress = joined.flatMap((one, index) => {
      const view = admin.cluster.partition(one)
      const highWatermark = snapshot.topics.get(one.topic)![one.partition]!.end
      return view === null
        ? []
        : { ...view, name: topicPartitionName(one), highWatermark, logEndOffset: logEnds[index]! }
    })
    this.#outages.update({ startedMs, completedMs: scheduler.wallMs(), partitions: progress })
    this.#watermarks.update(snapshot, POLL_MS)
    const arrived = this.#arrivals.update(snapshot, this.#outages)
    for (const task of tasks) {
      for (const { topic, partition } of task.offsets) {
        const offset = snapshot.topics.get(topic)?.[partition]?.end
        if (offset === undefined) continue
        if (arrived.has(topic)) task.addWatermark(topic, 'arrival', { offset, time: arrived.get(topic)![partition]! })
        if (!this.#windowTopics.has(topic)) continue
        if (timePlan.upstream.has(topic))
          task.addWatermark(topic, 'watermark', { offset, time: this.#watermarks.ofUpstream(topic) })
        // An idle partition commits a time instead of a flag, which would be stale after a stop.
        else if (task.hasProcessed(topic, offset))
          task.addWatermark(topic, 'watermark', { offset, time: this.#watermarks.ofIdle(topic, partition) })
      }
    }
  }
}
