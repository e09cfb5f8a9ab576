import { DecodeError, ErrorCode } from '@kavka/protocol'
import { coordinatorErrorOf } from '../../runtime/append-errors.ts'
import { EffectOutbox } from '../../runtime/coordinator-core.ts'
import type {
  CoordinatorCore,
  CoordinatorEffect,
  Correlation,
  Now,
  ReplayedRecord,
} from '../../runtime/coordinator-core.ts'
import { DeadlineQueue } from '../../runtime/deadline-queue.ts'
import { refusedProducer } from '../transaction-coordinator-api.ts'
import type {
  AddPartitionsInput,
  EndTransactionInput,
  InitProducerInput,
  ProducerIdResult,
  TransactionalProducer,
  TransactionEnding,
} from '../transaction-coordinator-api.ts'
import { decideAddPartitions, errorOfPartition } from './add-partitions.ts'
import { completed, decideEnd, fencingEnd, outcomeOf } from './end-transaction.ts'
import { decideInitProducer } from './init-producer.ts'
import { isEnding, PRODUCER_EPOCH_MAX } from './transaction.ts'
import type { Decision, Transaction } from './transaction.ts'
import {
  decodeTransaction,
  decodeTransactionKey,
  transactionRecord,
  transactionTombstone,
} from './transaction-records.ts'
import { idWeight, TransactionTable } from './transaction-table.ts'
import type { TransactionEntry } from './transaction-table.ts'
import { abortedOnTimeout, producerFenced, producerInitialized, transactionalIdExpired } from './transaction-events.ts'

export interface TransactionCoreOptions {
  /** `transactional.id.expiration.ms`. */
  readonly idExpirationMs: number
  /** The cluster's finalized `transaction.version`. */
  transactionVersion(): number
  /** Returns false if this coordinator may have been replaced without knowing it. */
  isCurrent(): boolean
}

export interface TransactionCoreDependencies {
  /** Called when a transaction's outcome is logged. The callee writes its markers and then calls `markersWritten`. */
  markersNeeded(ending: TransactionEnding): void
}

/** The retry backoff after a failed write that the coordinator initiated. */
const RETRY_MS = 1_000

/** The maximum number of tombstones per append, well below the batch size limit. */
const FORGOTTEN_AT_ONCE_MAX = 1_000

/** The empty ID is rejected in every request, so its tombstone is a no-op record. */
const NO_OP_TRANSACTIONAL_ID = ''

/** The caller must retry with a new producer ID. */
export const NEEDS_PRODUCER_ID = 'needs-producer-id'
export type MaybeAnswer<Answer> = Answer | typeof NEEDS_PRODUCER_ID

/**
 * The synchronous, sans-IO transaction coordinator for one partition of `__transaction_state`. A transactional ID
 * changes only when its record is committed. While a change is in flight, other requests get CONCURRENT_TRANSACTIONS
 * and retry.
 */
export class TransactionPartitionCore implements CoordinatorCore {
  readonly #options: TransactionCoreOptions
  readonly #dependencies: TransactionCoreDependencies
  readonly #outbox = new EffectOutbox()
  readonly #deadlines = new DeadlineQueue<string>()
  readonly #table = new TransactionTable()
  /** Transactions whose completion record could not be written. The write must be retried. */
  readonly #completionsToWriteAgain = new Set<string>()
  /** The weight of the transactional IDs whose tombstones are in flight. */
  #leaving = 0
  /** Malformed records are skipped, so that one bad record does not make the whole partition unavailable. */
  unreadableRecords = 0

  constructor(options: TransactionCoreOptions, dependencies: TransactionCoreDependencies) {
    this.#options = options
    this.#dependencies = dependencies
  }

  initProducer(
    correlation: Correlation<MaybeAnswer<ProducerIdResult>>,
    input: InitProducerInput,
    newProducerId: number | null,
    now: Now,
  ): void {
    const entry = this.#table.find(input.transactionalId)
    const before = entry?.current ?? null
    const answer = (transaction: Transaction | null, errorCode: number): void => {
      if (transaction !== null && transaction !== before) this.#outbox.event(producerInitialized(before, transaction))
      // The epoch that fences an open transaction is never given to a producer.
      const isGiven = errorCode === ErrorCode.NONE && transaction?.state === 'Empty'
      const refusal = errorCode === ErrorCode.NONE ? ErrorCode.CONCURRENT_TRANSACTIONS : errorCode
      this.#outbox.reply(correlation, isGiven ? producerOf(transaction!) : refusedProducer(refusal))
    }
    if (entry?.isChanging === true) answer(null, ErrorCode.CONCURRENT_TRANSACTIONS)
    else
      this.#carryOut(
        'InitProducerId',
        input.transactionalId,
        decideInitProducer(entry?.current ?? null, input, newProducerId, now.wallMs),
        correlation,
        answer,
      )
  }

  addPartitions(correlation: Correlation<number>, input: AddPartitionsInput, now: Now): void {
    const entry = this.#table.find(input.transactionalId)
    const answer = (_transaction: Transaction | null, errorCode: number): void =>
      this.#outbox.reply(correlation, errorCode)
    if (entry?.isChanging === true) answer(null, ErrorCode.CONCURRENT_TRANSACTIONS)
    else
      this.#carryOut(
        'AddPartitionsToTxn',
        input.transactionalId,
        decideAddPartitions(entry?.current ?? null, input, now.wallMs),
        correlation,
        answer,
      )
  }

  /** Responds with NONE once this broker is confirmed to still be the coordinator. */
  confirm(correlation: Correlation<number>): void {
    this.#answerKnown(null, (_transaction, errorCode) => this.#outbox.reply(correlation, errorCode))
  }

  /** A change in flight does not affect partitions that are already in the transaction. */
  verifyPartition(producer: TransactionalProducer, topic: string, partition: number): number {
    return errorOfPartition(this.#table.find(producer.transactionalId)?.current ?? null, producer, topic, partition)
  }

  endTransaction(
    correlation: Correlation<MaybeAnswer<ProducerIdResult>>,
    input: EndTransactionInput,
    newProducerId: number | null,
    now: Now,
  ): void {
    const entry = this.#table.find(input.transactionalId)
    const answer = (transaction: Transaction | null, errorCode: number): void => {
      const answered = errorCode === ErrorCode.NONE ? producerOf(afterEnd(transaction!)) : refusedProducer(errorCode)
      this.#outbox.reply(correlation, answered)
    }
    if (entry?.isChanging === true) answer(null, ErrorCode.CONCURRENT_TRANSACTIONS)
    else
      this.#carryOut(
        'EndTxn',
        input.transactionalId,
        decideEnd(entry?.current ?? null, input, newProducerId, now.wallMs),
        correlation,
        answer,
      )
  }

  /** Completes the transaction after every partition has its marker. */
  markersWritten({ transactionalId, producerId, producerEpoch }: TransactionalProducer, now: Now): void {
    const entry = this.#table.find(transactionalId)
    const current = entry?.current ?? null
    if (entry === null || current === null || entry.isChanging || !isEnding(current)) return
    if (current.producerId !== producerId || current.producerEpoch !== producerEpoch) return
    this.#change(entry, completed(current, now.wallMs), (_transaction, errorCode) => {
      if (errorCode === ErrorCode.NONE) this.#completionsToWriteAgain.delete(transactionalId)
      else this.#completionsToWriteAgain.add(transactionalId)
    })
  }

  transaction(transactionalId: string): Transaction | null {
    return this.#table.find(transactionalId)?.current ?? null
  }

  transactions(): Iterable<Transaction> {
    return this.#table.transactions()
  }

  /** The number of transactional IDs, excluding those being removed. A long ID counts several times. */
  get producerCount(): number {
    return this.#table.weight - this.#leaving
  }

  /**
   * Expires transactional IDs early until only `count` remain, starting with the ID that has been idle the longest. IDs
   * with an open or ending transaction are kept.
   */
  keepProducers(count: number): void {
    const idle = Array.from(this.#table.entries())
      .filter(isIdle)
      .toSorted((one, other) => one.current.updatedWallMs - other.current.updatedWallMs)
    const leaving: TransactionEntry[] = []
    for (let excess = this.producerCount - count; excess > 0 && leaving.length < idle.length;) {
      leaving.push(idle[leaving.length]!)
      excess -= idWeight(leaving.at(-1)!)
    }
    for (let from = 0; from < leaving.length; from += FORGOTTEN_AT_ONCE_MAX)
      this.#forget(leaving.slice(from, from + FORGOTTEN_AT_ONCE_MAX))
  }

  get completionsToWriteAgain(): number {
    return this.#completionsToWriteAgain.size
  }

  replay({ key, value }: ReplayedRecord): void {
    try {
      const transactionalId = decodeTransactionKey(key)
      if (transactionalId === null) return
      if (value === null) this.#table.remove(transactionalId)
      else this.#table.findOrAdd(transactionalId).current = decodeTransaction(transactionalId, value)
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error
      this.unreadableRecords++
    }
  }

  replayMarker(): void {
    // This topic has no transactional writes.
  }

  /** Resumes the commits and aborts that the previous coordinator had started. */
  loaded(now: Now): void {
    for (const entry of this.#table.entries()) this.#follow(entry, now)
  }

  nextDeadlineMs(): number | null {
    return this.#deadlines.nextMs()
  }

  expire(now: Now): void {
    for (let id = this.#deadlines.pop(now.monotonicMs); id !== null; id = this.#deadlines.pop(now.monotonicMs)) {
      const entry = this.#table.find(id)
      if (entry === null || entry.isChanging || entry.current === null) continue
      if (isEnding(entry.current)) this.#dependencies.markersNeeded(endingOf(entry.current))
      else if (entry.due !== null && entry.due.atMs > now.monotonicMs) this.#schedule(entry, now)
      else if (entry.current.state === 'Ongoing') this.#abortOnTimeout(entry, entry.current, now)
      else this.#expireId(entry, entry.current)
    }
  }

  takeEffects(): CoordinatorEffect[] {
    return this.#outbox.take()
  }

  #abortOnTimeout(entry: TransactionEntry, open: Transaction, now: Now): void {
    this.#change(entry, fencingEnd(open, now.wallMs), (aborting) => {
      if (aborting !== null) this.#outbox.event(abortedOnTimeout(open))
    })
  }

  #expireId(entry: TransactionEntry, idle: Transaction): void {
    this.#outbox.event(transactionalIdExpired(idle, this.#options.idExpirationMs))
    this.#forget([entry])
  }

  #carryOut<Answer>(
    api: string,
    transactionalId: string,
    decision: Decision,
    correlation: Correlation<MaybeAnswer<Answer>>,
    answer: (transaction: Transaction | null, errorCode: number) => void,
  ): void {
    switch (decision.kind) {
      case 'refused': {
        const { errorCode } = decision
        if (errorCode === ErrorCode.CONCURRENT_TRANSACTIONS) return answer(null, errorCode)
        // The other errors are fatal for the producer, so they must not come from the state of a replaced coordinator.
        return this.#answerKnown(this.transaction(transactionalId), (current, failure) => {
          if (failure !== ErrorCode.NONE) return answer(null, failure)
          if (errorCode === ErrorCode.PRODUCER_FENCED && current !== null)
            this.#outbox.event(producerFenced(current, api))
          answer(null, errorCode)
        })
      }
      case 'known':
        this.#answerKnown(this.transaction(transactionalId), answer)
        return
      case 'needs-producer-id':
        this.#outbox.reply<MaybeAnswer<Answer>>(correlation, NEEDS_PRODUCER_ID)
        return
      case 'change':
        this.#change(this.#table.findOrAdd(transactionalId), decision.next, answer)
    }
  }

  /** If this coordinator may have been replaced, it first commits a no-op record to confirm its leadership. */
  #answerKnown(known: Transaction | null, answer: (transaction: Transaction | null, errorCode: number) => void): void {
    if (this.#options.isCurrent()) return answer(known, ErrorCode.NONE)
    this.#outbox.append({
      payload: { kind: 'records', records: [transactionTombstone(NO_OP_TRANSACTIONAL_ID)] },
      committed: () => answer(known, ErrorCode.NONE),
      failed: (errorCode) => answer(null, coordinatorErrorOf(errorCode)),
      timedOut: () => answer(null, ErrorCode.COORDINATOR_NOT_AVAILABLE),
    })
  }

  /** Writes the record and updates the state when it is committed. */
  #change(
    entry: TransactionEntry,
    next: Transaction,
    answer: (transaction: Transaction | null, errorCode: number) => void,
  ): void {
    entry.isChanging = true
    this.#outbox.append({
      payload: { kind: 'records', records: [transactionRecord(next, this.#options.transactionVersion())] },
      committed: (now) => {
        entry.isChanging = false
        entry.current = next
        this.#follow(entry, now)
        answer(next, ErrorCode.NONE)
      },
      failed: (errorCode, now) => {
        entry.isChanging = false
        if (entry.current === null) this.#table.remove(entry.transactionalId)
        else this.#deadlines.schedule(entry.deadline, now.monotonicMs + RETRY_MS)
        answer(null, coordinatorErrorOf(errorCode))
      },
      timedOut: () => answer(null, ErrorCode.COORDINATOR_NOT_AVAILABLE),
    })
  }

  #forget(entries: readonly TransactionEntry[]): void {
    for (const entry of entries) {
      entry.isChanging = true
      this.#deadlines.cancel(entry.deadline)
    }
    const weight = entries.reduce((sum, entry) => sum + idWeight(entry), 0)
    this.#leaving += weight
    this.#outbox.append({
      payload: {
        kind: 'records',
        records: entries.map(({ transactionalId }) => transactionTombstone(transactionalId)),
      },
      committed: () => {
        this.#leaving -= weight
        for (const { transactionalId } of entries) this.#table.remove(transactionalId)
      },
      failed: (_errorCode, now) => {
        this.#leaving -= weight
        for (const entry of entries) {
          entry.isChanging = false
          this.#deadlines.schedule(entry.deadline, now.monotonicMs + RETRY_MS)
        }
      },
      timedOut: () => {},
    })
  }

  #follow(entry: TransactionEntry, now: Now): void {
    const { current } = entry
    if (current === null) return
    if (isEnding(current)) this.#dependencies.markersNeeded(endingOf(current))
    this.#schedule(entry, now)
  }

  /**
   * Timestamps in the log come from the wall clock of the broker that wrote them. This broker's clock may be behind
   * that clock or may jump. Each timeout is therefore converted to monotonic time once, and never exceeds its
   * configured length. With an unconfirmed clock, the whole timeout starts again.
   */
  #schedule(entry: TransactionEntry, now: Now): void {
    const { current, due } = entry
    if (current === null || isEnding(current)) return this.#deadlines.cancel(entry.deadline)
    const isOpen = current.state === 'Ongoing'
    const sinceWallMs = isOpen ? current.startedWallMs : current.updatedWallMs
    const lengthMs = isOpen ? current.timeoutMs : this.#options.idExpirationMs
    if (due === null || due.sinceWallMs !== sinceWallMs || due.lengthMs !== lengthMs) {
      const leftMs = Math.min(lengthMs, Math.max(0, sinceWallMs + lengthMs - (now.expiryTimeMs ?? now.wallMs)))
      entry.due = { sinceWallMs, lengthMs, atMs: now.monotonicMs + leftMs }
    }
    this.#deadlines.schedule(entry.deadline, entry.due!.atMs)
  }
}

function isIdle(entry: TransactionEntry): entry is TransactionEntry & { readonly current: Transaction } {
  return !entry.isChanging && entry.current !== null && entry.current.state !== 'Ongoing' && !isEnding(entry.current)
}

function producerOf({ producerId, producerEpoch }: Transaction): ProducerIdResult {
  return { errorCode: ErrorCode.NONE, producerId, producerEpoch }
}

/**
 * Returns the state with which the producer continues after the transaction ends. If the producer's epochs are
 * exhausted, it continues with the next producer ID and epoch 0.
 */
function afterEnd(transaction: Transaction): Transaction {
  if (transaction.nextProducerId < 0) return transaction
  return {
    ...transaction,
    producerId: transaction.nextProducerId,
    producerEpoch: 0,
    lastProducerEpoch: PRODUCER_EPOCH_MAX,
  }
}

function endingOf(transaction: Transaction): TransactionEnding {
  const { transactionalId, producerId, producerEpoch, partitions, clientVersion } = transaction
  return {
    transactionalId,
    producerId,
    producerEpoch,
    partitions,
    topicIds: transaction.topicIds,
    clientVersion,
    startedWallMs: transaction.startedWallMs,
    outcome: outcomeOf(transaction),
  }
}
