/** Ends each pending handover (`../metadata/partitions/handover.ts`) when its leader is ready, or on timeout. */
import type { Logger, Scheduler, TimerHandle } from '@kavka/kernel'
import type { BrokerHeartbeatRequest, NodeId, Uuid } from '@kavka/protocol'
import { decidedInParts } from '../metadata/decision.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { partitionsIn } from '../metadata/partition-index.ts'
import type { IndexedImage } from '../metadata/partition-index.ts'
import type { HandoverOutcome } from '../metadata/partitions/election.ts'
import { endHandovers, handoverTimeoutMs, mustLeave } from '../metadata/partitions/handover.ts'
import type { PendingHandover } from '../metadata/partitions/handover.ts'
import type { MetadataRecord } from '../metadata/records.ts'
import { duty } from './duties.ts'
import type { ChangeCause } from './metadata-events.ts'
import type { Operation } from './operation.ts'

/** Time is counted in checks, so that a pause of this process does not count against a leader. */
const CHECK_MS = 100
/** Every node applies the elections of one check within one event-loop tick. */
const TIMEOUTS_PER_CHECK_MAX = 500
const INHERITED = { reason: 'handover', description: 'an earlier active controller began the handover' }

export interface HandoverWatchDependencies {
  readonly scheduler: Scheduler
  readonly log: Logger
  committedImage(): IndexedImage
  run(operation: Operation): void
}

interface Wait {
  /** The election is logged with the cause of its handover. */
  readonly cause: ChangeCause
  readonly sinceMs: number
  /** When the handover was last found late. */
  lateMs?: number
  /** The leader's last report of followers other than the successor. */
  report?: Due
}

interface Progress {
  readonly backlog: number
  /** When the leader last gave a reason to wait for it. */
  readonly atMs: number
}

/** A partition in the state that the end of its handover applies to. */
interface Due {
  readonly topicId: Uuid
  readonly partitionIndex: number
  readonly partitionEpoch: number
  readonly caughtUp?: readonly number[]
}

export class HandoverWatch implements TimerHandle {
  readonly #deps: HandoverWatchDependencies
  #waits = new Map<string, Wait>()
  readonly #progress = new Map<number, Progress>()
  #nowMs = 0
  #timer: TimerHandle | null = null

  constructor(dependencies: HandoverWatchDependencies) {
    this.#deps = dependencies
    this.#checkLater()
  }

  cancel(): void {
    this.#timer?.cancel()
  }

  /** The timeout starts again for a new successor. */
  onCommitted(records: readonly MetadataRecord[], before: MetadataImage, cause: ChangeCause): void {
    for (const record of records) {
      if (record.kind !== 'partition-change' || typeof record.handover !== 'object') continue
      const previous = before.topics.byId.get(record.topicId)?.partitions[record.partition]?.handover
      if (previous?.successor !== record.handover.successor)
        this.#waits.set(keyOf(record.topicId, record.partition), { cause, sinceMs: this.#nowMs })
    }
    this.#checkLater()
  }

  /** Only the leader of a partition reports its partition epoch, so a report needs no check of the sender. */
  heartbeat({ brokerId = -1, readyHandovers = [], handoverBacklog = -1 }: Partial<BrokerHeartbeatRequest>): void {
    const image = this.#deps.committedImage()
    this.#noteBacklog(image, brokerId as NodeId, handoverBacklog)
    const ready: Due[] = []
    for (const report of readyHandovers) {
      const { topicId, partitionIndex, partitionEpoch, caughtUp } = report
      const successor = locate(image, report)?.registration.handover!.successor
      if (successor === undefined) continue
      const wait = this.#waits.get(keyOf(topicId, partitionIndex))
      if (caughtUp.includes(successor)) ready.push({ topicId, partitionIndex, partitionEpoch })
      else if (wait !== undefined) wait.report = report
    }
    this.#end(ready, 'ready')
  }

  #noteBacklog(image: MetadataImage, leader: NodeId, backlog: number): void {
    if (backlog < 0) return void this.#progress.delete(leader)
    const last = this.#progress.get(leader) ?? { backlog, atMs: 0 }
    const isWorthWaiting = backlog < last.backlog || !mustLeave(image, leader)
    this.#progress.set(leader, { backlog, atMs: isWorthWaiting ? this.#nowMs : last.atMs })
  }

  #checkLater(): void {
    if (this.#deps.committedImage().index.handingOver.size === 0) return
    this.#timer ??= this.#deps.scheduler.after(CHECK_MS, () => {
      this.#timer = null
      this.#check()
      this.#checkLater()
    })
  }

  #check(): void {
    const image = this.#deps.committedImage()
    const waits = new Map<string, Wait>()
    const due = { late: [] as Due[], 'timed-out': [] as Due[] }
    const nowMs = this.#nowMs + CHECK_MS
    for (const { topic, registration } of partitionsIn(image, image.index.handingOver)) {
      const { partition: partitionIndex, partitionEpoch, leader } = registration
      const key = keyOf(topic.id, partitionIndex)
      const wait = this.#waits.get(key) ?? { cause: INHERITED, sinceMs: this.#nowMs }
      waits.set(key, wait)
      if (due.late.length + due['timed-out'].length === TIMEOUTS_PER_CHECK_MAX) continue
      const hasExpired = (fromMs = 0): boolean =>
        nowMs - Math.max(wait.sinceMs, fromMs) >= handoverTimeoutMs(image, registration)
      const one =
        wait.report?.partitionEpoch === partitionEpoch
          ? wait.report
          : { topicId: topic.id, partitionIndex, partitionEpoch }
      if (hasExpired(this.#progress.get(leader!)?.atMs)) due['timed-out'].push(one)
      else if (hasExpired(wait.lateMs)) {
        wait.lateMs = nowMs
        due.late.push(one)
      }
    }
    this.#nowMs = nowMs
    this.#waits = waits
    this.#end(due.late, 'late')
    this.#end(due['timed-out'], 'timed-out')
  }

  #end(due: readonly Due[], outcome: HandoverOutcome): void {
    const causeOf = (one: Due): ChangeCause =>
      this.#waits.get(keyOf(one.topicId, one.partitionIndex))?.cause ?? INHERITED
    for (const group of Map.groupBy(due, (one) => causeOf(one).description).values()) {
      let pending: PendingHandover[] = []
      this.#deps.run({
        ...duty(causeOf(group[0]!), (context) => {
          pending = group.flatMap((one) => locate(context.image, one) ?? [])
          return decidedInParts(endHandovers(context, pending, outcome), null)
        }),
        completed: () => {
          if (outcome !== 'ready') for (const one of pending) this.#logTimeout(one)
        },
      })
    }
  }

  #logTimeout({ topic, registration: { partition: index, leader, handover }, caughtUp = [] }: PendingHandover): void {
    const partition = `${topic.name}-${index}`
    const { successor } = handover!
    const now = this.#deps.committedImage().topics.byId.get(topic.id)?.partitions[index]
    if (now === undefined || now.handover !== undefined) return
    const isCancelled = now.leader === leader
    const effect =
      isCancelled || caughtUp.includes(now.leader ?? -1)
        ? `Broker ${now.leader} has them, and is the leader`
        : 'The leader was replaced anyway, which can lose records written with acks=1'
    this.#deps.log.warn(
      { event: 'handover-timed-out', partition, leader, successor, isCancelled },
      `The handover of partition ${partition} timed out: broker ${leader} did not confirm that broker ${successor} has its records. ${effect}`,
    )
  }
}

function keyOf(topicId: Uuid, partition: number): string {
  return `${topicId}:${partition}`
}

/** Returns null if the partition has changed since. */
function locate(
  image: MetadataImage,
  { topicId, partitionIndex, partitionEpoch, caughtUp }: Due,
): PendingHandover | null {
  const topic = image.topics.byId.get(topicId)
  const registration = topic?.partitions[partitionIndex]
  const isPending = registration?.handover !== undefined && registration.partitionEpoch === partitionEpoch
  return isPending ? { topic: topic!, registration, caughtUp } : null
}
