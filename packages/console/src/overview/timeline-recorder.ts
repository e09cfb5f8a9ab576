/** Records the last 15 minutes of the cluster's history as seen by this node. Memory use is bounded. */
import { minIsrCap } from '@kavka/controller'
import type { MetadataImage, PartitionRegistration } from '@kavka/controller'
import type { TimerHandle } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import type { ConsoleNode } from '../console-node.ts'
import type { TimelineSample } from '../contracts/overview.ts'
import { BrokerProbes } from './broker-probes.ts'
import { Outages } from './outages.ts'
import type { Blocked, OutageCause, RecordedOutage } from './outages.ts'
import { eventsBetween } from './partition-events.ts'
import type { RecordedEvent } from './partition-events.ts'
import { addTraffic, TrafficMeter } from './traffic-meter.ts'
import type { Traffic } from './traffic-meter.ts'

export interface RecordedSample {
  readonly timeMs: number
  readonly total: Traffic
  /** Null once dropped to save memory. */
  topics: ReadonlyMap<string, Traffic> | null
  readonly nodes: readonly Pick<TimelineSample['nodes'][number], 'id' | 'state'>[]
  /** Samples share this object until leadership changes. */
  readonly leaders: Leaders
}

export interface Leaders {
  readonly total: ReadonlyMap<number, number>
  /** Null once dropped to save memory. */
  byTopic: ReadonlyMap<string, readonly number[]> | null
}

export type TimelineSource = Pick<
  ConsoleNode,
  'nodeId' | 'scheduler' | 'stopped' | 'image' | 'onImage' | 'hasActiveController' | 'minIsr' | 'ping' | 'traffic'
>

const HISTORY_MS = 15 * 60_000
const TICK_MS = 250
/** Limits a node to 20 pings per second in a large cluster. */
const TICK_MS_PER_BROKER = 50
const EVENTS_MAX = 500
/** The maximum number of per-topic entries. The limit applies separately to rates, leaders, events and outages. */
const ENTRIES_MAX = 50_000
const TOPICS_PER_SECOND = 2_000
const RATE_SAMPLES = 5
/** After a longer gap between ticks, this node was stalled, and its probes say nothing about that time. */
const OWN_STALL_MS = 2_000
const CUT_OFF: OutageCause = { kind: 'cut-off', nodeId: null }

export class TimelineRecorder {
  readonly probes: BrokerProbes
  samples: readonly RecordedSample[] = []
  events: readonly RecordedEvent[] = []
  readonly #outages = new Outages()
  readonly #node: TimelineSource
  readonly #traffic: TrafficMeter
  #image: MetadataImage
  #leaders: { readonly of: MetadataImage['topics']; readonly counts: Leaders } | null = null
  /** Until this node is unfenced, the metadata images are a replay of past changes. */
  #isLive = false
  /** The brokers that have a state on the timeline. */
  readonly #joined = new Set<NodeId>()
  #checked: { readonly image: MetadataImage; readonly reach: string } | null = null
  #nextSampleMs = 0
  #tickDueMs = Infinity
  #watchingSinceMs = -Infinity
  #timer: TimerHandle

  constructor(node: TimelineSource) {
    this.#node = node
    this.#image = node.image()
    this.probes = new BrokerProbes(node)
    this.#traffic = new TrafficMeter(node)
    this.#timer = node.scheduler.after(TICK_MS, () => this.#tick())
    const unsubscribe = node.onImage(() => this.#observe(node.image()))
    node.stopped.addEventListener('abort', () => {
      unsubscribe()
      this.#timer.cancel()
    })
  }

  get nodeId(): number {
    return this.#node.nodeId
  }

  get outages(): readonly RecordedOutage[] {
    return this.#outages.all
  }

  /** The interval grows with the number of topics, because each sample iterates over all topics. */
  get intervalMs(): number {
    return 1_000 * Math.max(1, Math.ceil(this.#image.topics.byName.size / TOPICS_PER_SECOND))
  }

  /** Returns the mean of the latest samples, or null before the first sample. */
  rateOf(topic: string): Traffic | null {
    const recent = this.samples.slice(-RATE_SAMPLES).flatMap(({ topics }) => topics ?? [])
    if (recent.length === 0) return null
    const sum = recent.reduce<Traffic>((total, topics) => addTraffic(total, topics.get(topic) ?? [0, 0, 0]), [0, 0, 0])
    return [sum[0] / recent.length, sum[1] / recent.length, sum[2] / recent.length]
  }

  #observe(image: MetadataImage): void {
    const before = this.#image
    this.#image = image
    if (!this.#isLive) return
    const nowMs = this.#node.scheduler.wallMs()
    const events = eventsBetween(before, image, nowMs)
    if (events.length === 0) return
    this.events = newest([...this.events, ...events], ({ topics }) => topics?.size ?? 0)
    this.#noteOwnStall()
    for (const { kind, nodeId } of events) {
      const id = nodeId as NodeId
      if (kind !== 'node-down' || id === this.nodeId || before.brokers.get(id)?.inControlledShutdown !== false) continue
      const cause = { kind: 'failed', nodeId: id } as const
      this.#outages.reattribute((known) => known.nodeId === id, cause)
      const sinceMs = this.probes.lastSeenMs(id) ?? nowMs
      if (sinceMs < this.#watchingSinceMs) continue
      // This broker is the leader or a follower in the ISR, so writes with acks=all have been waiting for it since its
      // last response.
      this.#outages.block(blockedIn(before, ({ isr }) => (isr.includes(id) ? { cause, sinceMs } : null)))
    }
    if (this.#outages.isOngoing) this.#checkWrites()
  }

  #noteOwnStall(): void {
    const { scheduler } = this.#node
    if (scheduler.monotonicMs() - this.#tickDueMs > OWN_STALL_MS) this.#watchingSinceMs = scheduler.wallMs()
  }

  #tick(): void {
    const { scheduler, nodeId } = this.#node
    const { brokers } = this.#image
    this.#noteOwnStall()
    const delayMs = Math.max(TICK_MS, brokers.size * TICK_MS_PER_BROKER)
    this.#tickDueMs = scheduler.monotonicMs() + delayMs
    this.#timer = scheduler.after(delayMs, () => this.#tick())
    this.#isLive ||= brokers.get(nodeId as NodeId)?.fenced === false
    if (!this.#isLive) return
    this.probes.tick()
    this.#checkWrites()
    if (scheduler.monotonicMs() < this.#nextSampleMs) return
    this.#nextSampleMs = scheduler.monotonicMs() + this.intervalMs - TICK_MS / 2
    this.#sample(scheduler.wallMs())
  }

  #checkWrites(): void {
    const { unreachable } = this.probes
    const image = this.#image
    const peers = [...image.brokers.values()].filter(({ id, fenced }) => id !== this.nodeId && !fenced).length
    // With one other broker, a controller that this node still reaches shows that the other broker is the absent one.
    const isCutOff = peers > 0 && unreachable.length === peers && (peers > 1 || !this.#node.hasActiveController())
    const reach = `${unreachable.join()} ${isCutOff}`
    if (this.#checked?.image === image && this.#checked.reach === reach) return
    this.#checked = { image, reach }
    const nowMs = this.#node.scheduler.wallMs()
    if (isCutOff) this.#outages.reattribute(({ kind }) => kind === 'unreachable', CUT_OFF)
    const minIsrs = new Map<string, number>()
    const minIsrOf = (topic: string): number =>
      minIsrs.get(topic) ?? minIsrs.set(topic, this.#node.minIsr(topic)).get(topic)!
    const blocked = blockedIn(image, (partition, topic) => {
      const { leader, isr, replicas } = partition
      const silent = unreachable.find((id) => isr.includes(id))
      if (silent !== undefined) {
        const sinceMs = Math.max(this.probes.lastSeenMs(silent)!, this.#watchingSinceMs)
        return { cause: isCutOff ? CUT_OFF : { kind: 'unreachable', nodeId: silent }, sinceMs }
      }
      const isUnderMinIsr =
        isr.length < replicas.length &&
        isr.length < Math.min(minIsrOf(topic), minIsrCap(image, image.topics.byName.get(topic)!.id, partition))
      return leader === null || isUnderMinIsr ? { cause: { kind: 'other', nodeId: null }, sinceMs: nowMs } : null
    })
    this.#outages.update(blocked, nowMs)
    this.#outages.ended = newest(this.#outages.ended, ({ topics }) => topics.size)
  }

  #sample(timeMs: number): void {
    const { unreachable } = this.probes
    const topics = this.#traffic.sample()
    const total = topics.values().reduce(addTraffic, [0, 0, 0])
    const brokers = [...this.#image.brokers.values()]
    // A new broker is fenced from its registration until it has caught up, which is not a failure.
    for (const { id, fenced } of brokers)
      if (!this.#joined.has(id) && (!fenced || hasReplicas(this.#image, id))) this.#joined.add(id)
    const nodes = brokers
      .filter(({ id }) => this.#joined.has(id))
      .map(({ id, fenced }): RecordedSample['nodes'][number] => ({
        id,
        state: fenced ? 'fenced' : unreachable.includes(id) ? 'unreachable' : 'up',
      }))
      .toSorted((a, b) => a.id - b.id)
    if (this.#leaders?.of !== this.#image.topics)
      this.#leaders = { of: this.#image.topics, counts: leadersIn(this.#image) }
    const isRecent = (ms: number | null): boolean => ms === null || timeMs - ms < HISTORY_MS
    this.samples = [
      ...this.samples.filter((one) => isRecent(one.timeMs)),
      { timeMs, total, topics, nodes, leaders: this.#leaders.counts },
    ]
    this.events = this.events.filter((one) => isRecent(one.timeMs))
    this.#outages.ended = this.#outages.ended.filter(({ endMs }) => isRecent(endMs))
    dropOldDetails(this.samples)
  }
}

function blockedIn(
  image: MetadataImage,
  whyBlocked: (partition: PartitionRegistration, topic: string) => Pick<Blocked, 'cause' | 'sinceMs'> | null,
): Blocked[] {
  const blocked: Blocked[] = []
  for (const { name: topic, partitions } of image.topics.byName.values()) {
    for (const one of partitions) {
      const why = whyBlocked(one, topic)
      if (why !== null) blocked.push({ topic, partition: one.partition, cause: why.cause, sinceMs: why.sinceMs })
    }
  }
  return blocked
}

function hasReplicas({ topics }: MetadataImage, broker: NodeId): boolean {
  return topics.byName.values().some(({ partitions }) => partitions.some(({ replicas }) => replicas.includes(broker)))
}

function leadersIn(image: MetadataImage): Leaders {
  const total = new Map<number, number>()
  const byTopic = new Map<string, readonly number[]>()
  for (const { name, partitions } of image.topics.byName.values()) {
    const leaders = partitions.map(({ leader }) => leader ?? -1)
    byTopic.set(name, leaders)
    for (const leader of leaders) total.set(leader, (total.get(leader) ?? 0) + 1)
  }
  return { total, byTopic }
}

function dropOldDetails(samples: readonly RecordedSample[]): void {
  let [rates, leaders] = [0, 0]
  let newer: Leaders | null = null
  for (const sample of samples.toReversed()) {
    if (rates > ENTRIES_MAX) sample.topics = null
    rates += sample.topics?.size ?? 0
    if (sample.leaders === newer) continue
    newer = sample.leaders
    if (leaders > ENTRIES_MAX) newer.byTopic = null
    leaders += newer.byTopic?.size ?? 0
  }
}

/** Returns the newest items that fit within the limits. The last item is always included. */
function newest<Item>(items: readonly Item[], entriesOf: (item: Item) => number): readonly Item[] {
  let entries = 0
  const dropped = items.findLastIndex((item) => (entries += entriesOf(item)) > ENTRIES_MAX)
  return items.slice(Math.min(dropped + 1, items.length - 1)).slice(-EVENTS_MAX)
}
