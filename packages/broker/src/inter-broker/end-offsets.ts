/** Fetches the high watermarks of partitions from their leaders. */
import type { MetadataImage } from '@kavka/controller'
import type { Scheduler, TimerHandle } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { NodeId, Uuid } from '@kavka/protocol'
import type { ReplicaManager } from '@kavka/replication'
import type { BrokerChannel } from '@kavka/coordinator'

const LATEST = -1

export interface EndOffset {
  readonly errorCode: number
  readonly offset: number
}

export interface EndOffsetsDependencies {
  readonly nodeId: NodeId
  readonly scheduler: Scheduler
  readonly brokers: BrokerChannel
  readonly replicas: Pick<ReplicaManager, 'partition'>
  image(): MetadataImage
}

interface Led {
  readonly topicId: Uuid
  readonly topic: string
  readonly partition: number
}

export class EndOffsets {
  readonly #deps: EndOffsetsDependencies

  constructor(deps: EndOffsetsDependencies) {
    this.#deps = deps
  }

  /**
   * Returns the high watermarks, keyed by `topicId-partition`. A partition is omitted if its leader does not respond
   * within `timeoutMs`.
   */
  async of(
    partitions: readonly { readonly topicId: Uuid; readonly partition: number }[],
    timeoutMs?: number,
  ): Promise<ReadonlyMap<string, EndOffset>> {
    const { topics } = this.#deps.image()
    const ends = new Map<string, EndOffset>()
    const byLeader = new Map<NodeId, Led[]>()
    for (const { topicId, partition } of partitions) {
      const found = topics.byId.get(topicId)
      const leader = found?.partitions[partition]?.leader ?? null
      if (found === undefined || leader === null)
        ends.set(`${topicId}-${partition}`, { errorCode: ErrorCode.LEADER_NOT_AVAILABLE, offset: LATEST })
      else byLeader.getOrInsert(leader, []).push({ topicId, topic: found.name, partition })
    }
    const complete = Promise.all(
      Array.from(byLeader, async ([leader, led]) => {
        for (const [name, end] of leader === this.#deps.nodeId ? this.#here(led) : await this.#elsewhere(leader, led))
          ends.set(name, end)
      }),
    )
    if (timeoutMs === undefined) return complete.then(() => ends)
    let timer: TimerHandle | undefined
    const expired = new Promise<void>((resolve) => {
      timer = this.#deps.scheduler.after(timeoutMs, resolve)
    })
    await Promise.race([complete, expired]).finally(() => timer?.cancel())
    return new Map(ends)
  }

  #here(led: readonly Led[]): [string, EndOffset][] {
    return led.map(({ topicId, topic, partition }) => {
      const view = this.#deps.replicas.partition({ topic, partition })
      const end = view?.role === 'leader' ? { errorCode: ErrorCode.NONE, offset: view.highWatermark } : null
      return [`${topicId}-${partition}`, end ?? { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, offset: LATEST }]
    })
  }

  async #elsewhere(leader: NodeId, led: readonly Led[]): Promise<[string, EndOffset][]> {
    const topics = new Map<string, { partitionIndex: number; timestamp: number }[]>()
    for (const { topic, partition } of led)
      topics.getOrInsert(topic, []).push({ partitionIndex: partition, timestamp: LATEST })
    const response = await this.#deps.brokers.request(leader, 'ListOffsets', {
      topics: Array.from(topics, ([name, partitions]) => ({ name, partitions })),
    })
    const found = new Map(
      response?.topics.flatMap(({ name, partitions }) =>
        partitions.map((end) => [`${name}-${end.partitionIndex}`, end] as const),
      ),
    )
    return led.map(({ topicId, topic, partition }) => {
      const { errorCode, offset } = found.get(`${topic}-${partition}`) ?? {
        errorCode: ErrorCode.NETWORK_EXCEPTION,
        offset: LATEST,
      }
      return [`${topicId}-${partition}`, { errorCode, offset }]
    })
  }
}
