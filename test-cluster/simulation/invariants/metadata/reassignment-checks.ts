/**
 * P18: a reassignment (KIP-455) loses no data, ends at the most recently requested replicas, and leaves no logs behind.
 */
import type { MetadataImage, PartitionRegistration } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { NodeId, Uuid } from '@kavka/protocol'
import type { SimulatedNode } from '../../node/simulated-node.ts'
import type { World } from '../../world/world.ts'

/** A reassignment request for one partition. A null `target` cancels. */
export interface PendingReassignment {
  readonly target: readonly NodeId[] | null
  readonly invokedMs: number
  completedMs: number
  isRejected: boolean
}

/** One partition in a ListPartitionReassignments response. */
export interface ListedReassignment {
  readonly topic: string
  readonly partition: number
  readonly replicas: readonly number[]
  readonly addingReplicas: readonly number[]
  readonly removingReplicas: readonly number[]
}

/** The replicas of a partition from `fromMs` on. */
interface Period {
  readonly fromMs: number
  readonly text: string
  readonly isReassigning: boolean
}

interface PartitionHistory {
  readonly topicId: Uuid
  readonly topic: string
  readonly partition: number
  readonly created: readonly NodeId[]
  readonly createdMs: number
  readonly periods: Period[]
}

export class ReassignmentChecks {
  readonly #world: World
  readonly #partitions = new Map<string, PartitionHistory>()
  /** Keyed by topic name, because a request carries no topic ID and may apply to a re-created topic. */
  readonly #requests = new Map<string, PendingReassignment[]>()

  constructor(world: World) {
    this.#world = world
  }

  invoked(topic: string, partition: number, target: readonly NodeId[] | null): PendingReassignment {
    const pending: PendingReassignment = {
      target,
      invokedMs: this.#world.nowMs,
      completedMs: Infinity,
      isRejected: false,
    }
    const requests = this.#requests.get(`${topic}-${partition}`)
    if (requests === undefined) this.#requests.set(`${topic}-${partition}`, [pending])
    else requests.push(pending)
    return pending
  }

  /**
   * `errorCode` is null if there was no response, so the request may take effect at any time. `timesBefore` counts the
   * earlier attempts that a controller processed. One of them may have succeeded even if the last one was rejected.
   */
  answered(pending: PendingReassignment, errorCode: number | null, timesBefore = 0): void {
    const isUnheard =
      errorCode === null || errorCode === ErrorCode.REQUEST_TIMED_OUT || errorCode === ErrorCode.NOT_CONTROLLER
    const isOpen = isUnheard || (errorCode !== ErrorCode.NONE && timesBefore > 0)
    if (isOpen) return
    pending.completedMs = this.#world.nowMs
    pending.isRejected = errorCode !== ErrorCode.NONE
    if (pending.isRejected) return this.#world.probes.hit('reassignment refused')
    this.#world.probes.hit(pending.target === null ? 'reassignment canceled' : 'reassignment begun')
  }

  /**
   * A topic that was created before all brokers had joined gains its replicas without a client. Such a move counts as a
   * request without a response.
   */
  growthStarted({ placement }: MetadataImage, previous: MetadataImage): void {
    if (placement.moves === previous.placement.moves) return
    for (const { topicId, partition, replicas } of placement.moves.values()) {
      const topic = previous.topics.byId.get(topicId)
      const before = topic?.partitions[partition]?.replicas
      if (before !== undefined && replicas.length > before.length && before.every((id) => replicas.includes(id)))
        this.invoked(topic!.name, partition, replicas as readonly NodeId[])
    }
  }

  /** Checks one metadata change. */
  changed(topicId: Uuid, topic: string, now: PartitionRegistration, before: PartitionRegistration | undefined): void {
    this.#note(topicId, topic, now)
    if (before === undefined) return
    const left = before.replicas.filter((id) => !now.replicas.includes(id))
    if (left.length === 0) return
    const original = before.replicas.filter((id) => !before.addingReplicas.includes(id))
    const details = { partition: `${topic}-${now.partition}`, before: shapeOf(before), now: shapeOf(now) }
    if (left.some((id) => original.includes(id))) {
      const newcomers = now.replicas.filter((id) => !original.includes(id))
      const isDone = now.addingReplicas.length + now.removingReplicas.length === 0
      const isComplete = isDone && now.isr.length > 0 && newcomers.every((id) => now.isr.includes(id))
      this.#world.judge('P18 RemovedWhenComplete', isComplete, details)
      this.#world.probes.hit('reassignment completed')
    }
    const hadCandidate = before.isr.length + before.elr.length > 0
    this.#world.judge('P18 CandidateStays', !hadCandidate || now.isr.length + now.elr.length > 0, details)
  }

  deleted(topicId: Uuid): void {
    for (const { topicId: id, periods } of this.#partitions.values()) {
      if (id === topicId) periods.push({ fromMs: this.#world.nowMs, text: 'deleted', isReassigning: false })
    }
  }

  /**
   * Each listed reassignment must match a state that existed at some time after the request was sent. Every
   * reassignment that was active for the whole duration of the request must be listed.
   */
  listed(listed: readonly ListedReassignment[], askedMs: number): void {
    const found = new Set<string>()
    for (const one of listed) {
      const history = [...this.#partitions.values()].filter(
        ({ topic, partition }) => topic === one.topic && partition === one.partition,
      )
      const text = textOf(one)
      const was = history.some(({ periods }) =>
        periods.some((period, at) => period.text === text && (periods[at + 1]?.fromMs ?? Infinity) >= askedMs),
      )
      this.#world.judge('P18 ListedAsItIs', was, { ...one, text, askedMs })
      found.add(`${one.topic}-${one.partition}`)
    }
    for (const { topic, partition, periods } of this.#partitions.values()) {
      const since = periods.findLast(({ fromMs }) => fromMs < askedMs)
      const isUnderWayAllTheTime = since?.isReassigning === true && periods.at(-1) === since
      if (isUnderWayAllTheTime)
        this.#world.judge('P18 ListedAsItIs', found.has(`${topic}-${partition}`), {
          topic,
          partition,
          text: since.text,
          askedMs,
        })
    }
  }

  /** Called when all expected replicas are up and in sync, and no request has been sent recently. */
  atQuiescence(image: MetadataImage, nodes: Iterable<SimulatedNode>): void {
    for (const topic of image.topics.byId.values()) {
      for (const registration of topic.partitions)
        this.#arrived(this.#of(topic.id, topic.name, registration), registration)
    }
    for (const node of nodes) {
      for (const {
        topicId,
        topicPartition: { topic, partition },
      } of node.logs?.replicas ?? []) {
        const replicas = image.topics.byId.get(topicId)?.partitions[partition]?.replicas
        if (replicas !== undefined)
          this.#world.judge('P18 NothingIsLeft', replicas.includes(node.id), {
            node: node.id,
            partition: `${topic}-${partition}`,
            replicas,
          })
      }
    }
  }

  /**
   * The final replicas must match one of the requests. That request must not have been superseded by an acknowledged
   * request.
   */
  #arrived({ topic, created, createdMs }: PartitionHistory, now: PartitionRegistration): void {
    const requests = this.#requests.get(`${topic}-${now.partition}`) ?? []
    // Requests that completed before this topic was created applied to a deleted topic.
    const effective = requests.filter(({ isRejected, completedMs }) => !isRejected && completedMs >= createdMs)
    const last = effective.filter(
      (one) => !effective.some((later) => later.completedMs < Infinity && later.invokedMs > one.completedMs),
    )
    // Requests in flight at topic creation may have applied to the previous topic.
    const isOpen = effective.every(({ invokedMs, completedMs }) => completedMs === Infinity || invokedMs < createdMs)
    // A cancellation restores an earlier replica set. As in Kafka, the replicas keep the order that they had in the
    // cancelled reassignment.
    const mayBeAny = last.some(({ target }) => target === null)
    const wanted = [
      ...(mayBeAny ? effective : last).map(({ target }) => target),
      ...(mayBeAny || isOpen ? [created] : []),
    ]
    const details = {
      partition: `${topic}-${now.partition}`,
      now: shapeOf(now),
      wanted: wanted.map((target) => target?.join() ?? 'canceled'),
    }
    const ordered = (replicas: readonly NodeId[]): string => (mayBeAny ? replicas.toSorted() : replicas).join()
    this.#world.judge(
      'P18 ArrivesWhereSent',
      wanted.some((target) => target !== null && ordered(target) === ordered(now.replicas)),
      details,
    )
  }

  #note(topicId: Uuid, topic: string, now: PartitionRegistration): void {
    const { periods } = this.#of(topicId, topic, now)
    const text = textOf(now)
    if (periods.at(-1)?.text === text) return
    periods.push({
      fromMs: this.#world.nowMs,
      text,
      isReassigning: now.addingReplicas.length + now.removingReplicas.length > 0,
    })
  }

  #of(topicId: Uuid, topic: string, { partition, replicas }: PartitionRegistration): PartitionHistory {
    const key = keyOf(topicId, partition)
    let history = this.#partitions.get(key)
    if (history === undefined) {
      history = { topicId, topic, partition, created: replicas, createdMs: this.#world.nowMs, periods: [] }
      this.#partitions.set(key, history)
    }
    return history
  }
}

function keyOf(topicId: Uuid, partition: number): string {
  return `${topicId}/${partition}`
}

function textOf({
  replicas,
  addingReplicas,
  removingReplicas,
}: Pick<ListedReassignment, 'replicas' | 'addingReplicas' | 'removingReplicas'>): string {
  return `${replicas.join()} +${addingReplicas.join()} -${removingReplicas.join()}`
}

function shapeOf(registration: PartitionRegistration): string {
  return `${textOf(registration)} in sync ${registration.isr.join()} eligible ${registration.elr.join()}`
}
