/** A transfer between two accounts: one order in the input topic, and two matching postings in the output topic. */

export interface Order {
  readonly from: number
  readonly to: number
  readonly amount: number
}

export interface Posting {
  /** The position of the order in the input topic, as `partition:offset`. */
  readonly order: string
  readonly account: number
  /** Negative for the debited account. */
  readonly amount: number
  /** The transaction that wrote it. */
  readonly attempt: string
}

/** `unknown` means that the client received no result or crashed. */
export type AttemptOutcome = 'committed' | 'aborted' | 'unknown'

/** The data collected by the end of a run. */
export interface TransferBook {
  /** By `partition:offset`. */
  readonly orders: ReadonlyMap<string, Order>
  /** The committed offsets of the movers' group, by input partition. */
  readonly committedOffsets: ReadonlyMap<number, number>
  /** The postings that a new read_committed consumer reads at the end. */
  readonly postings: readonly Posting[]
  /** The postings that read_committed consumers received during the run. */
  readonly seen: readonly Posting[]
  readonly attempts: ReadonlyMap<string, AttemptOutcome>
}

export function encode(value: Order | Posting): Buffer {
  return Buffer.from(JSON.stringify(value))
}

export function decodeOrder(value: Buffer | null): Order {
  return JSON.parse(String(value)) as Order
}

export function decodePosting(value: Buffer | null): Posting {
  return JSON.parse(String(value)) as Posting
}
