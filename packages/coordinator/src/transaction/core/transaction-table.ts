import { newDeadline } from '../../runtime/deadline-queue.ts'
import type { Deadline } from '../../runtime/deadline-queue.ts'
import type { Transaction } from './transaction.ts'

/** A transactional ID in memory: its committed state, and whether a change is in flight. */
export interface TransactionEntry {
  readonly transactionalId: string
  /** Null until its first record is committed. */
  current: Transaction | null
  isChanging: boolean
  /** The transaction timeout, or the expiry of an idle ID. */
  readonly deadline: Deadline<string>
  due: Due | null
}

/** A timeout that started at a wall-clock time, with its monotonic deadline. */
interface Due {
  readonly sinceWallMs: number
  readonly lengthMs: number
  /** On the monotonic clock of this broker. */
  readonly atMs: number
}

/** An ID counts towards the limit once more for every this many characters, because it then needs more memory. */
const CHARACTERS_PER_WEIGHT = 200

export function idWeight({ transactionalId }: { readonly transactionalId: string }): number {
  return 1 + Math.floor(transactionalId.length / CHARACTERS_PER_WEIGHT)
}

/** The transactional ids of one partition of `__transaction_state`. */
export class TransactionTable {
  readonly #entries = new Map<string, TransactionEntry>()
  #weight = 0

  /** The sum of `idWeight`. */
  get weight(): number {
    return this.#weight
  }

  find(transactionalId: string): TransactionEntry | null {
    return this.#entries.get(transactionalId) ?? null
  }

  findOrAdd(transactionalId: string): TransactionEntry {
    const known = this.#entries.get(transactionalId)
    if (known !== undefined) return known
    const entry: TransactionEntry = {
      transactionalId,
      current: null,
      isChanging: false,
      deadline: newDeadline(transactionalId),
      due: null,
    }
    this.#entries.set(transactionalId, entry)
    this.#weight += idWeight(entry)
    return entry
  }

  remove(transactionalId: string): void {
    if (this.#entries.delete(transactionalId)) this.#weight -= idWeight({ transactionalId })
  }

  entries(): Iterable<TransactionEntry> {
    return this.#entries.values()
  }

  *transactions(): Iterable<Transaction> {
    for (const { current } of this.#entries.values()) if (current !== null) yield current
  }
}
