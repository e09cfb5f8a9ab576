/**
 * The active controller's operation queue. Operations are decided serially on a speculative image that includes all
 * committed and proposed records. They are proposed in batches and completed on commit. The speculative image is
 * discarded when leadership ends.
 */
import { assert, pushAll } from '@kavka/kernel'
import type { Random, Scheduler } from '@kavka/kernel'
import { ErrorCode } from '@kavka/protocol'
import type { LeaderEpoch } from '@kavka/protocol'
import type { ControllerSettings, Decision, DecisionContext } from '../metadata/decision.ts'
import { decided } from '../metadata/decision.ts'
import { replayBatch } from '../metadata/delta.ts'
import { logIdOf } from '../metadata/log-id.ts'
import type { IndexedImage } from '../metadata/partition-index.ts'
import type { RecordCodec } from '../metadata/record-codec.ts'
import type { MetadataRecord } from '../metadata/records.ts'
import { optionalFeatures } from '../metadata/optional-features.ts'
import type { Quorum } from '../quorum/driver-contract.ts'
import { bytesOf, PART_BYTES_MAX, partsOf } from './entry-parts.ts'
import type { Operation, OperationOutcome } from './operation.ts'

/**
 * The limit on operations that are queued, uncommitted or awaiting lease confirmation. Further client requests are
 * rejected.
 */
export const OPERATIONS_QUEUED_MAX = 10_000
/** A batch is closed after this many records, which keeps entries well below the log's size limit. */
const RECORDS_PER_BATCH_MAX = 2_000
/** The interval between checks of whether the leader lease is valid again. */
const CONFIRM_PAUSE_MS = 20

export interface OperationQueueDependencies {
  readonly settings: ControllerSettings
  readonly quorum: Pick<Quorum, 'state' | 'logEndOffset' | 'append'>
  readonly codec: RecordCodec
  readonly scheduler: Scheduler
  readonly random: Random
  /** What this controller has observed of the brokers. */
  readonly evidence: Pick<
    DecisionContext,
    'yieldsTo' | 'isUnconfirmed' | 'reachability' | 'isNearlyFull' | 'fullLogDirs'
  >
  /** Called with the appended records and the speculative images before and after them. */
  readonly onProposed: (
    records: readonly MetadataRecord[],
    image: { readonly before: IndexedImage; readonly after: IndexedImage },
  ) => void
  /** Called with each operation's committed records and the image that it was decided on. */
  readonly onCommitted: (operation: Operation, records: readonly MetadataRecord[], before: IndexedImage) => void
}

interface PendingResponse {
  readonly operation: Operation
  readonly decision: Decision<unknown>
  readonly decidedOn: IndexedImage
  /** The operation completes when the log is committed up to this offset. */
  readonly offset: number
}

interface Batch {
  readonly records: MetadataRecord[]
  /**
   * Whether the batch has a broker registration. Two registrations of a broker in one batch would get the same epoch.
   */
  registers: boolean
  bytes: number
}

export class OperationQueue {
  readonly #deps: OperationQueueDependencies
  #queued: Operation[] = []
  /** Sorted by offset. */
  #answers: PendingResponse[] = []
  /** Read-only operations that wait for the leader lease to be confirmed. */
  #unconfirmed: PendingResponse[] = []
  #speculative: IndexedImage
  #committed: IndexedImage
  readonly #epoch: LeaderEpoch
  #state: 'open' | 'closed' = 'open'
  /** `no-room`: the log accepts no more proposals until the next commit. */
  #tick: 'none' | 'scheduled' | 'no-room' = 'none'

  /** Each leadership has its own queue, which starts from the image at activation. */
  constructor(image: IndexedImage, epoch: LeaderEpoch, dependencies: OperationQueueDependencies) {
    this.#speculative = image
    this.#committed = image
    this.#epoch = epoch
    this.#deps = dependencies
  }

  get speculativeImage(): IndexedImage {
    return this.#speculative
  }

  /** Operations that are accepted but not completed. */
  get unansweredCount(): number {
    return this.#queued.length + this.#answers.length + this.#unconfirmed.length
  }

  add(operation: Operation): void {
    const isTooMuch = operation.isFor === 'clients' && this.unansweredCount >= OPERATIONS_QUEUED_MAX
    if (this.#state === 'closed' || isTooMuch) return operation.dropped('not-done')
    this.#queued.push(operation)
    this.#scheduleTick()
  }

  /** Accounts for an entry without metadata records that was appended at `offset` outside this queue. */
  skip(offset: number): void {
    this.#speculative = replayBatch(this.#speculative, [], offset, this.#epoch)
  }

  /** The log is committed up to `image`. */
  committed(image: IndexedImage): void {
    this.#committed = image
    // The two images are equal. Keeping only the committed image lets the speculative image be garbage-collected.
    if (this.#speculative.offset === image.offset) this.#speculative = image
    assert(this.#speculative.offset >= image.offset, 'a committed entry was not proposed by this leader', {
      offset: image.offset,
    })
    this.#answerUpTo(image.offset)
    if (this.#tick === 'no-room') this.#tick = 'none'
    if (this.#queued.length > 0) this.#scheduleTick()
  }

  /**
   * Called when leadership ends. Unproposed operations had no effect. Proposed ones may still be committed by the next
   * leader.
   */
  close(): void {
    this.#state = 'closed'
    for (const operation of this.#queued.splice(0)) operation.dropped('not-done')
    for (const { operation, decision } of this.#answers.splice(0)) operation.dropped(outcomeOf(decision))
    for (const { operation, decision } of this.#unconfirmed.splice(0)) operation.dropped(outcomeOf(decision))
  }

  #scheduleTick(): void {
    if (this.#tick !== 'none') return
    this.#tick = 'scheduled'
    this.#deps.scheduler.soon(() => this.#runTick())
  }

  #runTick(): void {
    this.#tick = 'none'
    if (this.#state === 'closed') return
    const before = this.#speculative
    // The first operation writes the ID of the log. No other records may follow it until it is committed, because a
    // later entry serves as proof of that commit (see identify-log.ts).
    const hasId = logIdOf(before) !== null
    if (hasId && logIdOf(this.#committed) === null) return
    const operations = this.#queued.splice(0, hasId ? Infinity : 1)
    const { answers, batches } = this.#decideAll(operations)
    const refusal = this.#propose(batches)
    if (refusal === null) {
      for (const { records } of batches) this.#deps.onProposed(records, { before, after: this.#speculative })
      pushAll(this.#answers, answers)
      this.#answerUpTo(this.#committed.offset)
      return
    }
    this.#speculative = before
    if (refusal === 'too-many-pending') {
      this.#queued = operations.concat(this.#queued)
      this.#tick = 'no-room'
    } else for (const operation of operations) operation.dropped('not-done')
  }

  #decideAll(operations: readonly Operation[]): { answers: PendingResponse[]; batches: Batch[] } {
    const { settings, random, quorum, evidence } = this.#deps
    const nextOffset = quorum.logEndOffset
    const answers: PendingResponse[] = []
    const batches: Batch[] = []
    for (const operation of operations) {
      const decidedOn = this.#speculative
      const outcome = operation.decide({ image: decidedOn, settings, random, rules: optionalFeatures, ...evidence })
      const parts = partsOf(outcome)
      const decision = parts === null ? decided([], tooLarge(outcome)) : outcome
      for (const part of parts ?? []) if (part.length > 0) this.#extend(batches, nextOffset, part)
      answers.push({ operation, decision, decidedOn, offset: this.#speculative.offset })
    }
    return { answers: this.#assured(answers, batches, nextOffset), batches }
  }

  /**
   * Operations that require a commit wait for the last log entry of this tick. If the tick has no entry, a no-op entry
   * is added. Returns the operations sorted by offset.
   */
  #assured(answers: readonly PendingResponse[], batches: Batch[], nextOffset: number): PendingResponse[] {
    if (!answers.some(wantsCommit)) return [...answers]
    if (batches.length === 0) this.#extend(batches, nextOffset, [{ kind: 'no-op' }])
    const { offset } = this.#speculative
    return answers
      .map((answer) => (wantsCommit(answer) ? { ...answer, offset } : answer))
      .toSorted((a, b) => a.offset - b.offset)
  }

  #extend(batches: Batch[], nextOffset: number, records: readonly MetadataRecord[]): void {
    const registers = records.some(({ kind }) => kind === 'register-broker')
    const open = batches.at(-1)
    const bytes = bytesOf(records)
    const fits =
      open !== undefined &&
      open.records.length + records.length <= RECORDS_PER_BATCH_MAX &&
      open.bytes + bytes <= PART_BYTES_MAX
    const batch = fits && !(open.registers && registers) ? open : { records: [], registers: false, bytes: 0 }
    if (batch !== open) batches.push(batch)
    pushAll(batch.records, records)
    batch.registers ||= registers
    batch.bytes += bytes
    this.#speculative = replayBatch(this.#speculative, records, nextOffset + batches.length - 1, this.#epoch)
  }

  #propose(batches: readonly Batch[]): null | 'not-leader' | 'too-many-pending' {
    if (batches.length === 0) return null
    const { quorum, codec } = this.#deps
    const expectedOffset = quorum.logEndOffset
    const accepted = quorum.append(
      this.#epoch,
      batches.map(({ records }) => codec.encode(records)),
    )
    if (!accepted.ok) return accepted.error
    assert(accepted.value.baseOffset === expectedOffset, 'the log grew unexpectedly while deciding a batch')
    return null
  }

  #answerUpTo(offset: number): void {
    const firstWaiting = this.#answers.findIndex((answer) => answer.offset > offset)
    const ready = this.#answers.splice(0, firstWaiting === -1 ? this.#answers.length : firstWaiting)
    for (const answer of ready) {
      // A committed record proves that this controller was still the leader.
      if (answer.decision.records.length > 0 || answer.operation.assurance === 'commit' || this.#isCurrentController())
        complete(answer)
      else this.#confirmLater(answer)
    }
    for (const { operation, decision, decidedOn } of ready)
      if (decision.records.length > 0) this.#deps.onCommitted(operation, decision.records, decidedOn)
  }

  #confirmLater(answer: PendingResponse): void {
    this.#unconfirmed.push(answer)
    if (this.#unconfirmed.length === 1) this.#recheckLease()
  }

  #recheckLease(): void {
    this.#deps.scheduler.after(CONFIRM_PAUSE_MS, () => {
      if (this.#state === 'closed' || this.#unconfirmed.length === 0) return
      if (!this.#isCurrentController()) return this.#recheckLease()
      for (const answer of this.#unconfirmed.splice(0)) complete(answer)
    })
  }

  /**
   * Checks the leader lease (Ongaro 2014, §6.4.1). The lease is valid if a majority of the voters have fetched within
   * the last half of the fetch timeout. None of these voters has started an election, and a new leader would need the
   * vote of one of them. The other half of the timeout allows for clock drift. Responses to clients do not rely on the
   * lease, because a fetch may arrive long after it was sent.
   */
  #isCurrentController(): boolean {
    const { quorum, scheduler, settings } = this.#deps
    const { voters, voterIds, leaderId } = quorum.state
    const sinceMs = scheduler.wallMs() - settings.config.controllerQuorumFetchTimeoutMs / 2
    return (
      voters.filter(({ nodeId, lastFetchMs }) => nodeId === leaderId || lastFetchMs >= sinceMs).length * 2 >
      voterIds.length
    )
  }
}

function tooLarge(decision: Decision<unknown>): unknown {
  return decision.tooLarge?.() ?? { errorCode: ErrorCode.POLICY_VIOLATION }
}

function wantsCommit({ operation, decision }: PendingResponse): boolean {
  return operation.assurance === 'commit' && decision.records.length === 0
}

function complete({ operation, decision, offset }: PendingResponse): void {
  operation.completed(decision.respond(offset))
}

function outcomeOf({ records }: Decision<unknown>): OperationOutcome {
  return records.length === 0 ? 'not-done' : 'unknown'
}
