/** A linked partition during one leader epoch of this broker: its metadata, its route to the source, and its errors. */
import { afterLeaderTransition, isStoredAlike } from '@kavka/controller'
import type { CopyProof, LeaderTransition, LinkedPartition, LinkedTopic } from '@kavka/controller'
import { assert, exponentialBackoffMs } from '@kavka/kernel'
import { ErrorCode, topicPartitionName } from '@kavka/protocol'
import type { LinkStopReason } from '@kavka/protocol'
import type { PartitionView } from '@kavka/replication'
import { attempt } from '../attempts.ts'
import type { LinkPorts } from '../link-ports.ts'
import { LagTracker } from './lag-tracker.ts'
import type { PartitionUpdates } from './partition-updates.ts'
import type { ConfirmedLeader, Route } from './route.ts'

const BACKOFF_MS_MIN = 50
const BACKOFF_MS_MAX = 2_000

export class LedPartition {
  readonly ports: LinkPorts
  readonly view: PartitionView
  readonly name: string
  readonly leaderEpoch: number
  readonly lag = new LagTracker()
  readonly #updates: PartitionUpdates
  #route: Route | null = null
  #confirmedLeader: ConfirmedLeader | null = null
  #problem: string | null = null
  #fetchedMs: number | null = null
  #listedEndOffset: number | null = null
  #lastAppend = { offset: 0, timeMs: -Infinity }
  #isBusy = false
  #failures = 0
  #retryMs = -Infinity
  #suspicion: { readonly reason: LinkStopReason; readonly sinceMs: number } | null = null

  constructor(ports: LinkPorts, view: PartitionView, updates: PartitionUpdates) {
    this.ports = ports
    this.view = view
    this.name = topicPartitionName(view.topicPartition)
    this.leaderEpoch = view.leaderEpoch
    this.#updates = updates
  }

  /** The other members need this to be true. */
  get isLeading(): boolean {
    const { view, ports } = this
    return (
      view.role === 'leader' &&
      view.leaderEpoch === this.leaderEpoch &&
      view.lineage.access === 'read-only' &&
      ports.stopped.count === 0
    )
  }

  /** Check it again after each `await`. */
  get isCopying(): boolean {
    return this.#isActive && this.record.state === 'copying'
  }

  /** The link is active, but a stop or an error keeps this partition from fetching. */
  get isStalled(): boolean {
    return this.isCopying ? this.#problem !== null : this.#isActive && this.record.state === 'stopped'
  }

  get #isActive(): boolean {
    return this.isLeading && this.ports.image().links.byId.get(this.topic.linkId)?.state === 'active'
  }

  get isIdle(): boolean {
    return !this.#isBusy && this.ports.scheduler.monotonicMs() >= this.#retryMs
  }

  get topic(): LinkedTopic {
    return this.ports.image().links.topics.get(this.view.topicId)!
  }

  get record(): LinkedPartition {
    return this.topic.partitions.get(this.view.topicPartition.partition)!
  }

  get proof(): CopyProof {
    const { record } = this
    assert(record.state === 'copying', 'only a copying partition reads the source')
    return record.proof
  }

  get position(): number {
    return this.view.log.logEndOffset
  }

  /** The start of the copied records, including those that only the bucket has. */
  get startOffset(): number {
    const { view, record } = this
    return Math.min(view.log.logStartOffset, Math.max(view.records.startOffset, record.startOffset))
  }

  get fetchOffset(): number {
    return this.#route?.check === 'overlap' && this.position > this.startOffset ? this.position - 1 : this.position
  }

  get hasOpenTransaction(): boolean {
    return this.view.log.quietestTransactionMs !== null
  }

  get route(): Route | null {
    return this.#route
  }

  get confirmedLeader(): ConfirmedLeader | null {
    return this.#confirmedLeader
  }

  /** The error that is being retried. */
  get problem(): string | null {
    return this.#problem
  }

  /** On the monotonic clock: when the last successful fetch was sent. */
  get fetchedMs(): number | null {
    return this.#fetchedMs
  }

  /** The source's end according to ListOffsets. It is newer than the last successful fetch and than the stop. */
  get listedEndOffset(): number | null {
    return this.#listedEndOffset
  }

  /** The next fetch waits until the ISR has the records below `offset`, so that the followers keep up. */
  get lastAppend(): { readonly offset: number; readonly timeMs: number } {
    return this.#lastAppend
  }

  /** The source has failed to return the batch at the position, and the partition stops if that persists. */
  get suspectsNextBatch(): boolean {
    return this.#suspicion?.reason === 'gap' || this.#suspicion?.reason === 'unreadable'
  }

  /** Null discards the route without a backoff. */
  reroute(route: Route | null): void {
    this.#route = route
  }

  confirmLeader(leader: ConfirmedLeader): void {
    this.#confirmedLeader = leader
  }

  noteListedEnd(endOffset: number): void {
    this.#listedEndOffset = endOffset
  }

  /** Shows or clears a problem, and keeps the route. */
  report(problem: string | null): void {
    this.#problem = problem
  }

  append(batches: Buffer): ReturnType<PartitionView['appendCopied']> {
    const { spaceShortage: message } = this.view
    if (message !== null) return { kind: 'refused', errorCode: ErrorCode.KAFKA_STORAGE_ERROR, message }
    const offset = this.position
    const outcome = this.view.appendCopied(batches)
    if (outcome.kind === 'appended') this.#lastAppend = { offset, timeMs: this.ports.scheduler.monotonicMs() }
    return outcome
  }

  /** Runs one step at a time, so that two updates never have the same version. A step that finds another is dropped. */
  run(step: () => Promise<unknown>): void {
    if (this.#isBusy) return
    this.#isBusy = true
    void attempt(step).then((result) => {
      this.#isBusy = false
      if (!result.ok) this.fail(result.error.message)
    })
  }

  /** Returns true if the metadata shows the result, and this broker still leads the read-only partition. */
  async update(transition: LeaderTransition): Promise<boolean> {
    const before = this.record
    const after = afterLeaderTransition(before, transition)
    if (after === null) return false
    await this.#updates.send(before, transition, this.leaderEpoch)
    if (!this.isLeading) return false
    const { record } = this
    if (isStoredAlike(record, after)) return true
    if (record.state === before.state)
      this.fail('The active controller has not confirmed the progress of the partition')
    return false
  }

  succeed(sentMs: number): void {
    this.#fetchedMs = sentMs
    this.#listedEndOffset = null
    this.#problem = null
    this.#failures = 0
    this.#suspicion = null
  }

  fail(message: string): void {
    this.#route = null
    this.#problem = message
    this.#retryMs =
      this.ports.scheduler.monotonicMs() + exponentialBackoffMs(this.#failures++, BACKOFF_MS_MIN, BACKOFF_MS_MAX)
  }

  /** For evidence that stale metadata or one bad replica can explain: the partition stops only if it persists. */
  async suspect(reason: LinkStopReason, message: string, patienceMs: number, offset?: number): Promise<void> {
    const nowMs = this.ports.scheduler.monotonicMs()
    if (this.#suspicion?.reason !== reason) this.#suspicion = { reason, sinceMs: nowMs }
    if (nowMs - this.#suspicion.sinceMs >= patienceMs) return this.stop(reason, message, offset)
    this.fail(message)
  }

  async stop(reason: LinkStopReason, message: string, offset?: number): Promise<void> {
    this.fail(message)
    if (!(await this.update({ kind: 'stop', stop: { reason, message, offset: offset ?? null } }))) return
    this.#listedEndOffset = null
    this.#problem = null
    const link = this.ports.image().links.byId.get(this.topic.linkId)?.name
    this.ports.logger.error(
      { event: 'link-partition-stopped', link, partition: this.name, reason },
      `Cluster link ${link} has stopped copying partition ${this.name}. ${message}. Run \`kavka link status ${link}\` for the choices`,
    )
  }
}
