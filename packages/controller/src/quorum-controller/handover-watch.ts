/** Ends each pending handover (`../metadata/partitions/handover.ts`) when its leader is ready, or on timeout. */
import type { Logger, Scheduler, TimerHandle } from '@kavka/kernel'
import type { BrokerHeartbeatRequest, Uuid } from '@kavka/protocol'
import { decidedInParts } from '../metadata/decision.ts'
import type { MetadataImage, PartitionRegistration } from '../metadata/image.ts'
import { partitionsIn } from '../metadata/partition-index.ts'
import type { IndexedImage, LocatedPartition } from '../metadata/partition-index.ts'
import { endHandovers, handoverTimeoutMs } from '../metadata/partitions/handover.ts'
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
  waitedMs: number
}

/** A partition in the state that the end of its handover applies to. */
interface Due {
  readonly topicId: Uuid
  readonly partitionIndex: number
  readonly partitionEpoch: number
}

export class HandoverWatch implements TimerHandle {
  readonly #deps: HandoverWatchDependencies
  #waits = new Map<string, Wait>()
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
        this.#waits.set(keyOf(record.topicId, record.partition), { cause, waitedMs: 0 })
    }
    this.#checkLater()
  }

  /** Only the leader of a partition reports its partition epoch, so a report needs no check of the sender. */
  heartbeat({ readyHandovers = [] }: Partial<BrokerHeartbeatRequest>): void {
    this.#end(readyHandovers, 'ready')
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
    const overdue: Due[] = []
    for (const { topic, registration } of partitionsIn(image, image.index.handingOver)) {
      const { partition: partitionIndex, partitionEpoch } = registration
      const key = keyOf(topic.id, partitionIndex)
      const wait = this.#waits.get(key) ?? { cause: INHERITED, waitedMs: 0 }
      waits.set(key, wait)
      wait.waitedMs += CHECK_MS
      if (wait.waitedMs >= handoverTimeoutMs(image, registration))
        overdue.push({ topicId: topic.id, partitionIndex, partitionEpoch })
    }
    this.#waits = waits
    this.#end(overdue.slice(0, TIMEOUTS_PER_CHECK_MAX), 'timed-out')
  }

  #end(due: readonly Due[], outcome: 'ready' | 'timed-out'): void {
    const causeOf = (one: Due): ChangeCause =>
      this.#waits.get(keyOf(one.topicId, one.partitionIndex))?.cause ?? INHERITED
    for (const group of Map.groupBy(due, (one) => causeOf(one).description).values()) {
      let pending: LocatedPartition[] = []
      this.#deps.run({
        ...duty(causeOf(group[0]!), (context) => {
          pending = group.flatMap((one) => locate(context.image, one) ?? [])
          return decidedInParts(endHandovers(context, pending, outcome), null)
        }),
        completed: () => {
          if (outcome === 'timed-out') for (const one of pending) this.#logTimeout(one.topic.name, one.registration)
        },
      })
    }
  }

  #logTimeout(topic: string, { partition: index, leader, handover }: PartitionRegistration): void {
    const partition = `${topic}-${index}`
    const { successor } = handover!
    const isCancelled = this.#deps.committedImage().topics.byName.get(topic)?.partitions[index]?.leader === leader
    const effect = isCancelled
      ? `Broker ${leader} stays the leader`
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
function locate(image: MetadataImage, { topicId, partitionIndex, partitionEpoch }: Due): LocatedPartition | null {
  const topic = image.topics.byId.get(topicId)
  const registration = topic?.partitions[partitionIndex]
  const isPending = registration?.handover !== undefined && registration.partitionEpoch === partitionEpoch
  return isPending ? { topic: topic!, registration } : null
}
