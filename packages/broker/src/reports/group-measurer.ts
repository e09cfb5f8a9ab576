/** Measures the lag of groups that this broker coordinates, and keeps their histories. */
import { TimeSlicer } from '@kavka/kernel'
import type { GroupView } from '@kavka/coordinator'
import { isWaitingForTransaction, LAG_HISTORY_MS, LagHistory } from '@kavka/operations'
import type { PartitionMeasurement } from '@kavka/operations'
import { ErrorCode, GROUP_METADATA_TOPIC } from '@kavka/protocol'
import type { NodeId, PositionQuery, PositionsReport, ReportOf } from '@kavka/protocol'
import type { BrokerServices } from '../handlers/services.ts'
import type { MeasuredGroup } from './group-report.ts'
import { LeaderPositions, TIMEOUT_MS } from './leader-positions.ts'
import type { LeaderPositionsDependencies, LeaderResult, Urgency } from './leader-positions.ts'
import { positionQueries, UNKNOWN_OFFSET } from './position-queries.ts'
import type { Committed, PendingGroup } from './position-queries.ts'
import { settledWithin } from './settled-within.ts'

export interface GroupMeasurerDependencies
  extends LeaderPositionsDependencies, Pick<BrokerServices, 'groups' | 'shareGroups' | 'replicas'> {
  transactionalIdsAt(broker: NodeId, producerIds: readonly number[]): Promise<ReportOf<'transactional-ids'> | null>
}

export interface Measurement {
  readonly groups: readonly MeasuredGroup[]
  /** The work of this broker and of the leaders, in the unit of `sizeOf`. */
  readonly cost: number
}

/** The fixed work per group, relative to that per partition. */
const GROUP_SIZE = 4
/** The maximum number of per-topic sums in the histories of all groups combined. */
const SAMPLES_TOTAL_MAX = 200_000
const SAMPLES_PER_GROUP = { min: 4, max: 450 } as const

export class GroupMeasurer {
  readonly #deps: GroupMeasurerDependencies
  readonly #histories = new Map<string, LagHistory>()
  readonly #leaders: LeaderPositions
  /** Invariant: the sum of `topicCount` over `#histories`, as of the latest `forgetOldGroups`. */
  #seriesCount = 0

  constructor(deps: GroupMeasurerDependencies) {
    this.#deps = deps
    this.#leaders = new LeaderPositions(deps)
  }

  /** Estimates the work of measuring a group, in partitions. */
  sizeOf(groupId: string): number {
    const view = this.#deps.groups.group(groupId)
    const { byName } = this.#deps.image().topics
    let subscribed = 0
    for (const topic of view?.subscribedTopics() ?? []) subscribed += byName.get(topic)?.partitions.length ?? 0
    // Only the history knows the partitions of a share group.
    return (
      GROUP_SIZE + Math.max(subscribed, view?.offsetCount() ?? 0, this.#histories.get(groupId)?.partitionCount ?? 0)
    )
  }

  forgetOldGroups(exists = (groupId: string) => this.#deps.groups.group(groupId) !== null): void {
    const nowMs = this.#deps.scheduler.wallMs()
    this.#seriesCount = 0
    for (const [id, { observedMs, topicCount }] of this.#histories) {
      if (exists(id) && nowMs - observedMs <= LAG_HISTORY_MS) this.#seriesCount += topicCount
      else this.#histories.delete(id)
    }
  }

  /** Skips the groups that this broker does not coordinate. */
  async measure(groupIds: readonly string[], urgency: Urgency): Promise<Measurement> {
    const { scheduler, groups } = this.#deps
    const views = groupIds.flatMap((id) => groups.group(id) ?? [])
    const shares = new Map<string, readonly Committed[]>()
    const ofShareGroups = views
      .filter(({ type }) => type === 'share')
      .map(async ({ groupId }) => void shares.set(groupId, await this.#shareOffsets(groupId)))
    await settledWithin(scheduler, TIMEOUT_MS[urgency], ofShareGroups)
    const slicer = new TimeSlicer(scheduler)
    const pending: PendingGroup[] = []
    const queries: PositionQuery[] = []
    for (const view of views) {
      pending.push(this.#pending(view, shares.get(view.groupId) ?? committedOffsets(view)))
      for (const query of positionQueries(pending.at(-1)!, urgency)) queries.push(query)
      if (slicer.isOver) await slicer.next()
    }
    const { results, cost } = await this.#leaders.of(queries, urgency)
    const measured: MeasuredGroup[] = []
    const transactionalIds = new Map<number, string>()
    let next = 0
    for (const one of pending) {
      measured.push(this.#complete(one, results.slice(next, (next += one.partitions.length)), transactionalIds))
      if (slicer.isOver) await slicer.next()
    }
    await this.#nameTransactions(measured, transactionalIds)
    return { groups: measured, cost: cost + queries.length + GROUP_SIZE * groupIds.length }
  }

  #pending(view: GroupView, stored: readonly Committed[]): PendingGroup {
    const history = this.#histories.get(view.groupId) ?? new LagHistory()
    const committed = stored.filter(({ offset }) => offset >= 0)
    return { view, history, partitions: committed.concat(this.#uncommitted(view, committed, history)) }
  }

  /**
   * The broker does not know a consumer's `auto.offset.reset`. Records that arrive after it has subscribed are
   * unconsumed with either value, so they give a lower bound for the lag, and the right trend.
   */
  #uncommitted(view: GroupView, committed: readonly Committed[], history: LagHistory): readonly Committed[] {
    const { byName } = this.#deps.image().topics
    const subscribed = new Map(Array.from(view.subscribedTopics(), (topic) => [topic, new Set<number>()]))
    for (const { topic, partition } of committed) subscribed.get(topic)?.add(partition)
    const uncommitted: Committed[] = []
    for (const [topic, known] of subscribed) {
      for (const { partition } of byName.get(topic)?.partitions ?? []) {
        if (known.has(partition)) continue
        const progress = history.progressOf({ topic, partition })
        const offset = progress?.isCommitted === false ? progress.offset : UNKNOWN_OFFSET
        uncommitted.push({ topic, partition, offset, isCommitted: false, commitMs: null, completed: 0 })
      }
    }
    return uncommitted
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

  #measurements({ view, partitions }: PendingGroup, results: readonly (LeaderResult | null)[]): PartitionMeasurement[] {
    const { byName } = this.#deps.image().topics
    const clients = new Set(
      Array.from(view.clients(), ({ clientId, clientHost }) => `${clientHost.replace(/^\//, '')} ${clientId}`),
    )
    const isMember = ({ host, clientId }: PositionsReport['throttled'][number]) => clients.has(`${host} ${clientId}`)
    const subscribed = new Set(view.subscribedTopics())
    const measurements: PartitionMeasurement[] = []
    partitions.forEach(({ topic, partition, offset, isCommitted, commitMs, completed }, index) => {
      const registration = byName.get(topic)?.partitions[partition]
      // The coordinator is about to remove the offsets of a deleted topic.
      if (registration === undefined) return
      const { position = null, readers = [], throttled = [] } = results[index] ?? {}
      measurements.push({
        topic,
        partition,
        offset: offset === UNKNOWN_OFFSET ? (position?.lastStableOffset ?? offset) : offset,
        isCommitted,
        commitMs,
        completed,
        isSubscribed: subscribed.size === 0 || subscribed.has(topic),
        hasLeader: registration.leader !== null,
        position,
        readers: view.type === 'share' ? [] : view.memberCount === 0 ? readers : readers.filter(isMember),
        throttledClientId: throttled.find(isMember)?.clientId ?? null,
      })
    })
    return measurements
  }

  #complete(
    group: PendingGroup,
    results: readonly (LeaderResult | null)[],
    transactionalIds: MeasuredGroup['transactionalIds'],
  ): MeasuredGroup {
    const { scheduler, groups, replicas } = this.#deps
    const { view, history } = group
    const { groupId: id, type, state, memberCount } = view
    const partitions = this.#measurements(group, results)
    const rebalances = groups.rebalancesOf(id)
    const offsetsLog = replicas.partition({ topic: GROUP_METADATA_TOPIC, partition: groups.partitionOf(id) })
    const acceptsCommits = type === 'share' || offsetsLog?.isUnderMinIsr !== true
    const samplesMax = Math.min(
      SAMPLES_PER_GROUP.max,
      Math.floor(SAMPLES_TOTAL_MAX / Math.max(this.#seriesCount, this.#histories.size)),
    )
    const evidence = history.observe(
      { id, nowMs: scheduler.wallMs(), memberCount, acceptsCommits, rebalances, partitions },
      Math.max(SAMPLES_PER_GROUP.min, samplesMax),
    )
    this.#histories.set(id, history)
    return { ...evidence, type, state, rebalances, transactionalIds }
  }

  /** A leader knows only the producer ID of a transaction. Any broker can be its coordinator. */
  async #nameTransactions(measured: readonly MeasuredGroup[], names: Map<number, string>): Promise<void> {
    const producerIds = measured.flatMap(({ partitions, nowMs }) =>
      partitions
        .filter((one) => isWaitingForTransaction(one, nowMs))
        .flatMap(({ position }) => position!.transactionProducerId ?? []),
    )
    if (producerIds.length === 0) return
    await settledWithin(
      this.#deps.scheduler,
      TIMEOUT_MS.request,
      Array.from(this.#deps.image().brokers.keys(), async (broker) => {
        const found = await this.#deps.transactionalIdsAt(broker, [...new Set(producerIds)])
        for (const [producerId, transactionalId] of found ?? []) names.set(producerId, transactionalId)
      }),
    )
  }
}

function committedOffsets(view: GroupView): readonly Committed[] {
  const committed: Committed[] = []
  for (const [topic, partitions] of view.offsets())
    for (const [partition, { offset, commitTimestampMs: commitMs }] of partitions)
      committed.push({ topic, partition, offset, isCommitted: true, commitMs, completed: 0 })
  return committed
}
