/**
 * Decides when the lag of this coordinator's groups is measured. A few groups are measured for each request. Many
 * groups are measured in the background at a fixed rate, and a request gets the latest results. Nothing runs unless a
 * scrape, the console or a command has recently requested the lag.
 */
import type { GroupView } from '@kavka/coordinator'
import { sleep, TimeSlicer } from '@kavka/kernel'
import type { Logger, Scheduler, TimerHandle } from '@kavka/kernel'
import { GROUPS_PER_PAGE, pageWeightOf } from '@kavka/protocol'
import type { GroupPageQuery, GroupReport } from '@kavka/protocol'
import { GroupMeasurer } from './group-measurer.ts'
import type { GroupMeasurerDependencies } from './group-measurer.ts'
import { groupReport, reportWithoutLag, SEES_EVERYTHING } from './group-report.ts'
import type { GroupViewer, MeasuredGroup } from './group-report.ts'
import type { Urgency } from './leader-positions.ts'
import { settledWithin } from './settled-within.ts'

interface Known {
  /** For a principal that may describe everything. */
  readonly report: GroupReport
  /** It is large, so it is kept only for a group that a request had to measure separately. */
  readonly evidence: MeasuredGroup | null
}

/** Sizes count the partitions of each group. */
const ON_REQUEST = { sizeMax: 5_000, intervalMs: 1_000 } as const
const BACKGROUND = {
  batchSize: 500,
  sizePerSec: 10_000,
  /** The rate for groups that have no measurement yet, as after a failover. */
  firstSizePerSec: 50_000,
  roundMsMin: 5_000,
  /** How often the background looks for groups that are new to this coordinator. */
  discoveryMs: 1_000,
  /** Longer than the longest usable scrape interval. */
  idleMs: 6 * 60_000,
} as const
/** How long a request waits for groups that have no measurement yet. A report of several pages waits like a scrape. */
const WAIT_MS = { scrape: 250, report: 1_500 } as const
const POLL_MS = 50
/** The memory of a group's history and report. */
const HISTORY_BYTES = { group: 2_500, partition: 176 } as const

export interface LagMonitorDependencies extends GroupMeasurerDependencies {
  readonly logger: Logger
  /** Groups whose histories do not fit are not measured. Groups with members come first. */
  readonly lagHistoryBytesMax: number
}

export class LagMonitor {
  readonly #scheduler: Scheduler
  readonly #logger: Logger
  readonly #groups: GroupMeasurerDependencies['groups']
  readonly #measurer: GroupMeasurer
  readonly #known = new Map<string, Known>()
  /** The groups that wait for their first measurement, and those that remain in the current round. */
  readonly #queues = { first: new Set<string>(), round: new Set<string>() }
  #onRequest: { readonly startedMs: number; readonly done: Promise<unknown>; isDone: boolean } | null = null
  /** Not null while a background batch is scheduled or running. */
  #timer: TimerHandle | null = null
  /** The background work ends at this time. */
  #wantedUntilMs = -Infinity
  /** The next batch of the round waits for this time. First measurements do not. */
  #roundDueMs = -Infinity
  #discovered = { atMs: -Infinity, ids: new Set<string>() }
  #measuredMs = -Infinity
  #isStopped = false
  readonly #bytesMax: number
  /** The groups that did not fit into the memory limit at the last count. */
  skippedCount = 0

  constructor(deps: LagMonitorDependencies) {
    this.#bytesMax = deps.lagHistoryBytesMax
    this.#logger = deps.logger
    this.#scheduler = deps.scheduler
    this.#groups = deps.groups
    this.#measurer = new GroupMeasurer(deps)
  }

  /** For metrics. A group is absent until it has been measured. */
  async measured(): Promise<readonly GroupReport[]> {
    await this.#update(WAIT_MS.scrape)
    return Array.from(this.#known.values(), ({ report }) => report)
  }

  /** The list of groups and their states are always current. */
  async reports(
    isWanted: (groupId: string) => boolean,
    viewer: GroupViewer,
    page: Pick<GroupPageQuery, 'after'> | null = null,
  ): Promise<readonly GroupReport[]> {
    const after = page?.after ?? null
    if (after === null) await this.#update(WAIT_MS.report)
    const slicer = new TimeSlicer(this.#scheduler)
    const ids: string[] = []
    const withoutEvidence = new Set<string>()
    for (const id of Array.from(this.#groups.groups(), ({ groupId }) => groupId)) {
      if (slicer.isOver) await slicer.next()
      if ((after !== null && id <= after) || !isWanted(id)) continue
      ids.push(id)
      const known = this.#known.get(id)
      // A new group does not wait for the next shared measurement.
      const isNew = known === undefined && this.#timer === null && this.skippedCount === 0
      if (isNew || (known?.evidence === null && visibility(known.report, viewer) === 'part')) withoutEvidence.add(id)
    }
    await this.#gatherEvidence(withoutEvidence)
    const reports: GroupReport[] = []
    let weightLeft = page === null ? Infinity : GROUPS_PER_PAGE
    if (page !== null) ids.sort()
    for (const id of ids) {
      if (weightLeft <= 0) break
      if (slicer.isOver) await slicer.next()
      const view = this.#groups.group(id)
      if (view === null) continue
      reports.push(reportFor(view, this.#known.get(id), viewer))
      weightLeft -= pageWeightOf(reports.at(-1)!)
    }
    return reports
  }

  /** Never returns a cached measurement. */
  async one(groupId: string): Promise<MeasuredGroup | null> {
    if (this.#timer === null) this.#measurer.forgetOldGroups()
    return (await this.#measurer.measure([groupId], 'request')).groups[0] ?? null
  }

  stop(): void {
    this.#isStopped = true
    this.#timer?.cancel()
  }

  async #update(waitMs: number): Promise<void> {
    const startedMs = this.#scheduler.monotonicMs()
    const last = this.#onRequest
    // Concurrent and frequent callers share one measurement.
    if (last !== null && (!last.isDone || startedMs - last.startedMs < ON_REQUEST.intervalMs)) {
      await last.done
      return
    }
    const ids = this.#listGroups()
    let size = 0
    if (ids.some((id) => (size += this.#measurer.sizeOf(id)) > ON_REQUEST.sizeMax))
      return this.#updateInBackground(ids, ids.length + this.skippedCount > GROUPS_PER_PAGE ? WAIT_MS.scrape : waitMs)
    this.#wantedUntilMs = -Infinity
    const done: Promise<unknown> = this.#measure(ids, 'request').finally(() => (this.#onRequest!.isDone = true))
    this.#onRequest = { startedMs, done, isDone: false }
    await done
  }

  /** Also forgets the groups that were deleted or have moved to another coordinator. */
  #listGroups(): readonly string[] {
    const ids = this.#affordableGroups()
    for (const id of this.#known.keys()) if (!ids.has(id)) this.#known.delete(id)
    this.#measurer.forgetOldGroups((id) => ids.has(id))
    return [...ids]
  }

  #affordableGroups(): ReadonlySet<string> {
    const [active, empty]: [string[], string[]] = [[], []]
    for (const { groupId, memberCount } of this.#groups.groups()) (memberCount > 0 ? active : empty).push(groupId)
    const ids = new Set<string>()
    let leftBytes = this.#bytesMax
    for (const id of active.concat(empty)) {
      if (leftBytes < 2 * HISTORY_BYTES.group) break
      const bytes = HISTORY_BYTES.group + HISTORY_BYTES.partition * this.#measurer.sizeOf(id)
      if (bytes > leftBytes) continue
      leftBytes -= bytes
      ids.add(id)
    }
    this.skippedCount = active.length + empty.length - ids.size
    return ids
  }

  async #updateInBackground(ids: readonly string[], waitMs: number): Promise<void> {
    if (this.#isStopped) return
    const startedMs = this.#scheduler.monotonicMs()
    this.#wantedUntilMs = startedMs + BACKGROUND.idleMs
    // Results from before an idle period can be of any age.
    if (this.#timer === null && startedMs - this.#measuredMs > BACKGROUND.roundMsMin) this.#known.clear()
    this.#timer ??= this.#scheduler.after(0, () => void this.#runBatch())
    const { first } = this.#queues
    for (const id of ids) if (!this.#known.has(id)) first.add(id)
    while (first.size > 0 && !this.#isStopped && this.#scheduler.monotonicMs() - startedMs < waitMs)
      await sleep(this.#scheduler, POLL_MS)
  }

  async #runBatch(): Promise<void> {
    if (this.#scheduler.monotonicMs() >= this.#wantedUntilMs) {
      this.#timer = null
      return
    }
    const { first, round } = this.#queues
    this.#queueNewGroups()
    const remainingMs = this.#roundDueMs - this.#scheduler.monotonicMs()
    if (first.size === 0 && remainingMs >= 1) return this.#runBatchAfter(Math.min(remainingMs, BACKGROUND.discoveryMs))
    if (round.size === 0) for (const id of this.#listGroups()) round.add(id)
    const queue = first.size > 0 ? first : round
    const ids = this.#nextBatch(queue)
    const cost = await this.#measure(ids, 'background').catch((error: unknown) => {
      // Monitoring must not stop the broker.
      this.#logger.error({ err: error, groups: ids }, 'Unexpected error while measuring consumer lag')
      for (const id of ids) this.#known.delete(id)
      return BACKGROUND.sizePerSec
    })
    for (const id of ids) queue.delete(id)
    if (queue === first) return this.#runBatchAfter((1_000 * cost) / BACKGROUND.firstSizePerSec)
    const shareOfRound = ids.length === 0 ? 1 : ids.length / Math.max(ids.length, this.#known.size)
    const pauseMs = Math.max((1_000 * cost) / BACKGROUND.sizePerSec, shareOfRound * BACKGROUND.roundMsMin)
    this.#roundDueMs = this.#scheduler.monotonicMs() + pauseMs
    this.#runBatchAfter(Math.min(pauseMs, BACKGROUND.discoveryMs))
  }

  #queueNewGroups(): void {
    const atMs = this.#scheduler.monotonicMs()
    if (atMs - this.#discovered.atMs < BACKGROUND.discoveryMs) return
    const ids = new Set(this.#listGroups())
    for (const id of ids) if (!this.#known.has(id) && !this.#discovered.ids.has(id)) this.#queues.first.add(id)
    this.#discovered = { atMs, ids }
  }

  #runBatchAfter(pauseMs: number): void {
    if (!this.#isStopped) this.#timer = this.#scheduler.after(pauseMs, () => void this.#runBatch())
  }

  #nextBatch(queue: ReadonlySet<string>): readonly string[] {
    const ids = []
    let size = 0
    for (const id of queue) {
      ids.push(id)
      size += this.#measurer.sizeOf(id)
      if (size >= BACKGROUND.batchSize) break
    }
    return ids
  }

  /** Happens once per group, because later measurements keep the evidence. The next request continues the work. */
  async #gatherEvidence(queue: Set<string>): Promise<void> {
    if (queue.size === 0) return
    const measureAll = async (): Promise<void> => {
      while (queue.size > 0) {
        const ids = this.#nextBatch(queue)
        await this.#measure(ids, this.#timer === null ? 'request' : 'background', true)
        for (const id of ids) queue.delete(id)
      }
    }
    await settledWithin(this.#scheduler, WAIT_MS.report / 2, [measureAll()])
    queue.clear()
  }

  /** Returns the cost of the measurement. */
  async #measure(ids: readonly string[], urgency: Urgency, needsEvidence = false): Promise<number> {
    const { groups, cost } = await this.#measurer.measure(ids, urgency)
    const slicer = new TimeSlicer(this.#scheduler)
    for (const group of groups) {
      if (slicer.isOver) await slicer.next()
      const isKept = needsEvidence || this.#known.get(group.id)?.evidence != null
      this.#known.set(group.id, { report: groupReport(group, SEES_EVERYTHING), evidence: isKept ? group : null })
    }
    this.#measuredMs = this.#scheduler.monotonicMs()
    return cost
  }
}

function visibility({ topics, diagnosis }: GroupReport, viewer: GroupViewer): 'all' | 'part' | 'none' {
  const visible = topics.filter(({ topic }) => viewer.isVisible(topic)).length
  if (visible < topics.length) return visible === 0 ? 'none' : 'part'
  return diagnosis?.transactionalId == null || viewer.mayDescribeTransaction(diagnosis.transactionalId) ? 'all' : 'part'
}

function reportFor(view: GroupView, known: Known | undefined, viewer: GroupViewer): GroupReport {
  if (known === undefined)
    return reportWithoutLag(
      view,
      view.offsets().map(([topic]) => topic),
      viewer,
    )
  const { report, evidence } = known
  const visible = visibility(report, viewer) === 'all' ? report : evidence && groupReport(evidence, viewer)
  if (visible !== null) return { ...visible, type: view.type, state: view.state, memberCount: view.memberCount }
  return reportWithoutLag(
    view,
    report.topics.map(({ topic }) => topic),
    viewer,
  )
}
