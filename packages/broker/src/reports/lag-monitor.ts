/**
 * Measures the lag of the groups that this broker coordinates. The monitor has no timer. It runs only when a metrics
 * scrape, the console or a command requests the lag.
 */
import { TimeSlicer } from '@kavka/kernel'
import type { GroupView } from '@kavka/coordinator'
import { isWaitingForTransaction, LAG_HISTORY_MS, LagHistory } from '@kavka/operations'
import type { PartitionMeasurement } from '@kavka/operations'
import { ErrorCode, GROUP_METADATA_TOPIC, topicPartitionName } from '@kavka/protocol'
import type { LeaderPosition, NodeId, PartitionReader, PositionQuery, PositionsReport, ReportOf } from '@kavka/protocol'
import type { BrokerServices } from '../handlers/services.ts'
import type { MeasuredGroup } from './group-report.ts'
import { settledWithin } from './settled-within.ts'

export interface LagMonitorDependencies extends Pick<
  BrokerServices,
  'scheduler' | 'image' | 'groups' | 'shareGroups' | 'replicas'
> {
  /** Null if the leader does not respond. */
  positionsAt(leader: NodeId, queries: readonly PositionQuery[]): Promise<PositionsReport | null>
  transactionalIdsAt(broker: NodeId, producerIds: readonly number[]): Promise<ReportOf<'transactional-ids'> | null>
}

interface Committed extends Pick<
  PartitionMeasurement,
  'topic' | 'partition' | 'isCommitted' | 'commitMs' | 'completed'
> {
  offset: number
  /** Filled in from the leader's report. */
  leader?: {
    readonly position: LeaderPosition
    readonly throttled: PositionsReport['throttled']
    readonly readers: readonly PartitionReader[]
  }
}

interface Pending {
  readonly view: GroupView
  readonly history: LagHistory
  readonly partitions: readonly Committed[]
}

const UNKNOWN_OFFSET = -1
const REFRESH_INTERVAL_MS = 1_000
/** The timeout for each round of requests. An unresponsive broker must not delay a metrics scrape. */
const TIMEOUT_MS = 500
/** Groups that exceed this partition limit are reported without their lag. */
const PARTITIONS_MAX = 100_000
/** The maximum number of per-topic sums in the histories of all groups combined. */
const SAMPLES_TOTAL_MAX = 200_000
const SAMPLES_PER_GROUP = { min: 4, max: 450 } as const

export class LagMonitor {
  readonly #deps: LagMonitorDependencies
  readonly #histories = new Map<string, LagHistory>()
  #refresh: { readonly startedMs: number; readonly groups: Promise<readonly MeasuredGroup[]> } | null = null
  #isRefreshing = false
  #seriesCount = 0

  constructor(deps: LagMonitorDependencies) {
    this.#deps = deps
  }

  /** Concurrent and frequent callers share one measurement. */
  all(): Promise<readonly MeasuredGroup[]> {
    const startedMs = this.#deps.scheduler.monotonicMs()
    if (this.#refresh === null || (!this.#isRefreshing && startedMs - this.#refresh.startedMs >= REFRESH_INTERVAL_MS)) {
      this.#isRefreshing = true
      const groups = this.#measure(() => true).finally(() => (this.#isRefreshing = false))
      this.#refresh = { startedMs, groups }
    }
    return this.#refresh.groups
  }

  async one(groupId: string): Promise<MeasuredGroup | null> {
    return (await this.#measure((id) => id === groupId))[0] ?? null
  }

  async #measure(isWanted: (groupId: string) => boolean): Promise<readonly MeasuredGroup[]> {
    const { scheduler, groups } = this.#deps
    const views = Array.from(groups.groups())
    const ids = new Set(views.map(({ groupId }) => groupId))
    for (const [id, { observedMs }] of this.#histories)
      if (!ids.has(id) || scheduler.wallMs() - observedMs > LAG_HISTORY_MS) this.#histories.delete(id)
    const pending = await this.#committed(views.filter(({ groupId }) => isWanted(groupId)))
    await this.#requestFromLeaders(pending)
    const series = pending.reduce((sum, { partitions }) => sum + new Set(partitions.map(({ topic }) => topic)).size, 0)
    this.#seriesCount = Math.max(series, views.length, pending.length < views.length ? this.#seriesCount : 1)
    const slicer = new TimeSlicer(scheduler)
    const measured: MeasuredGroup[] = []
    const transactionalIds = new Map<number, string>()
    for (const one of pending) {
      await slicer.yieldIfExpired()
      measured.push({ ...this.#complete(one), transactionalIds })
    }
    await this.#nameTransactions(measured, transactionalIds)
    return measured
  }

  async #committed(views: readonly GroupView[]): Promise<readonly Pending[]> {
    const shares = new Map<string, readonly Committed[]>()
    const shareGroups = views.filter(({ type }) => type === 'share')
    await this.#withinTimeout(
      shareGroups.map(async ({ groupId }) => void shares.set(groupId, await this.#shareOffsets(groupId))),
    )
    const slicer = new TimeSlicer(this.#deps.scheduler)
    const pending: Pending[] = []
    let count = 0
    for (const view of views) {
      await slicer.yieldIfExpired()
      const offsets = count < PARTITIONS_MAX ? view.offsets : []
      const stored =
        shares.get(view.groupId) ??
        Array.from(offsets, ({ topic, partition, committedOffset, commitTimestampMs }) => ({
          topic,
          partition,
          offset: committedOffset,
          isCommitted: true,
          commitMs: commitTimestampMs,
          completed: 0,
        }))
      const history = this.#histories.get(view.groupId) ?? new LagHistory()
      const committed = stored.filter(({ offset }) => offset >= 0)
      const partitions =
        count < PARTITIONS_MAX ? committed.concat(this.#uncommitted(view, committed, history)) : committed
      count += partitions.length
      pending.push({ view, history, partitions })
    }
    return pending
  }

  /**
   * The broker does not know a consumer's `auto.offset.reset`. Records that arrive after it has subscribed are
   * unconsumed with either value, so they give a lower bound for the lag, and the right trend.
   */
  #uncommitted(view: GroupView, committed: readonly Committed[], history: LagHistory): readonly Committed[] {
    const { byName } = this.#deps.image().topics
    const known = new Set(committed.map((one) => topicPartitionName(one)))
    return Array.from(view.subscribedTopics()).flatMap((topic) =>
      (byName.get(topic)?.partitions ?? []).flatMap(({ partition }) => {
        if (known.has(topicPartitionName({ topic, partition }))) return []
        const progress = history.progressOf({ topic, partition })
        const offset = progress?.isCommitted === false ? progress.offset : UNKNOWN_OFFSET
        return [{ topic, partition, offset, isCommitted: false, commitMs: null, completed: 0 }]
      }),
    )
  }

  async #shareOffsets(groupId: string): Promise<readonly Committed[]> {
    const { partitions } = await this.#deps.shareGroups.describeOffsets(groupId, null)
    const { byId } = this.#deps.image().topics
    return Array.from(partitions).flatMap(([topicId, summaries]) => {
      const topic = byId.get(topicId)?.name
      return Array.from(summaries).flatMap(([partition, { errorCode, startOffset, deliveryCompleteCount }]) =>
        topic === undefined || errorCode !== ErrorCode.NONE
          ? []
          : [
              {
                topic,
                partition,
                offset: startOffset,
                isCommitted: true,
                commitMs: null,
                completed: Math.max(0, deliveryCompleteCount),
              },
            ],
      )
    })
  }

  async #requestFromLeaders(pending: readonly Pending[]): Promise<void> {
    const { byName } = this.#deps.image().topics
    const byLeader = new Map<NodeId, { readonly asked: Committed[]; readonly queries: PositionQuery[] }>()
    for (const { view, partitions } of pending) {
      for (const one of partitions) {
        const leader = byName.get(one.topic)?.partitions[one.partition]?.leader ?? null
        if (leader === null) continue
        if (!byLeader.has(leader)) byLeader.set(leader, { asked: [], queries: [] })
        const offset = one.offset === UNKNOWN_OFFSET ? null : one.offset
        byLeader.get(leader)!.asked.push(one)
        byLeader
          .get(leader)!
          .queries.push([one.topic, one.partition, offset, view.type === 'share' ? view.groupId : null])
      }
    }
    await this.#withinTimeout(
      Array.from(byLeader, async ([leader, { asked, queries }]) => {
        const { positions = [], throttled = [], readers } = (await this.#deps.positionsAt(leader, queries)) ?? {}
        const readersOf = new Map(readers)
        for (const [index, position] of positions.entries()) {
          if (position === null) continue
          const one = asked[index]!
          one.leader = { position, throttled, readers: readersOf.get(topicPartitionName(one)) ?? [] }
          if (one.offset === UNKNOWN_OFFSET) one.offset = position.lastStableOffset
        }
      }),
    )
  }

  #complete({ view, history, partitions }: Pending): Omit<MeasuredGroup, 'transactionalIds'> {
    const { scheduler, groups, replicas } = this.#deps
    const { groupId: id, type, state, memberCount } = view
    const { byName } = this.#deps.image().topics
    const clients = new Set(
      Array.from(view.clients(), ({ clientId, clientHost }) => `${clientHost.replace(/^\//, '')} ${clientId}`),
    )
    const isMember = ({ host, clientId }: PositionsReport['throttled'][number]) => clients.has(`${host} ${clientId}`)
    const subscribed = new Set(view.subscribedTopics())
    const measurements = partitions.flatMap(({ leader, ...one }): PartitionMeasurement[] => {
      const registration = byName.get(one.topic)?.partitions[one.partition]
      // The coordinator is about to remove the offsets of a deleted topic.
      if (registration === undefined) return []
      const { position = null, readers = [], throttled = [] } = leader ?? {}
      return [
        {
          ...one,
          isSubscribed: subscribed.size === 0 || subscribed.has(one.topic),
          hasLeader: registration.leader !== null,
          position,
          readers: type === 'share' ? [] : memberCount === 0 ? readers : readers.filter(isMember),
          throttledClientId: throttled.find(isMember)?.clientId ?? null,
        },
      ]
    })
    const rebalances = groups.rebalancesOf(id)
    const offsetsLog = replicas.partition({ topic: GROUP_METADATA_TOPIC, partition: groups.partitionOf(id) })
    const acceptsCommits = type === 'share' || offsetsLog?.isUnderMinIsr !== true
    const samplesMax = Math.min(SAMPLES_PER_GROUP.max, Math.floor(SAMPLES_TOTAL_MAX / this.#seriesCount))
    const evidence = history.observe(
      { id, nowMs: scheduler.wallMs(), memberCount, acceptsCommits, rebalances, partitions: measurements },
      Math.max(SAMPLES_PER_GROUP.min, samplesMax),
    )
    this.#histories.set(id, history)
    return { ...evidence, type, state, rebalances }
  }

  /** A leader knows only the producer ID of a transaction. Any broker can be its coordinator. */
  async #nameTransactions(measured: readonly MeasuredGroup[], names: Map<number, string>): Promise<void> {
    const producerIds = measured.flatMap(({ partitions, nowMs }) =>
      partitions.flatMap((one) =>
        isWaitingForTransaction(one, nowMs) ? (one.position!.transactionProducerId ?? []) : [],
      ),
    )
    if (producerIds.length === 0) return
    await this.#withinTimeout(
      Array.from(this.#deps.image().brokers.keys(), async (broker) => {
        const found = await this.#deps.transactionalIdsAt(broker, [...new Set(producerIds)])
        for (const [producerId, transactionalId] of found ?? []) names.set(producerId, transactionalId)
      }),
    )
  }

  #withinTimeout(requests: readonly Promise<void>[]): Promise<void> {
    return settledWithin(this.#deps.scheduler, TIMEOUT_MS, requests)
  }
}
