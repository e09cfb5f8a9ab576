/**
 * Checks exactly-once semantics: balances sum to zero, no transfer is partial, each order is executed once, and no
 * aborted record is read.
 */
import type { CheckResult } from '../checkers/checker.ts'
import { resultOf } from '../checkers/checker.ts'
import type { Posting, TransferBook } from './transfer.ts'

export function checkTransfers(book: TransferBook): CheckResult[] {
  const byOrder = Map.groupBy(book.postings, ({ order }) => order)
  return [
    resultOf('K-SUMS', sums(book)),
    resultOf('K-TORN', torn(book, byOrder)),
    resultOf('K-EOS', exactlyOnce(book, byOrder)),
    resultOf('K-ABORTED', aborted(book)),
  ]
}

function sums({ postings }: TransferBook): string[] {
  const sum = postings.reduce((total, { amount }) => total + amount, 0)
  return sum === 0 ? [] : [`all accounts together have ${sum} instead of 0`]
}

function torn({ orders }: TransferBook, byOrder: ReadonlyMap<string, readonly Posting[]>): string[] {
  return [...byOrder].flatMap(([order, postings]) => {
    const known = orders.get(order)
    if (known === undefined) return [`postings of order ${order}, which is not in the input`]
    const given = postings.filter(({ account, amount }) => account === known.from && amount === -known.amount).length
    const taken = postings.filter(({ account, amount }) => account === known.to && amount === known.amount).length
    return given === taken && given + taken === postings.length
      ? []
      : [`order ${order}: ${given} debit postings, ${taken} credit postings`]
  })
}

function exactlyOnce(
  { orders, committedOffsets }: TransferBook,
  byOrder: ReadonlyMap<string, readonly Posting[]>,
): string[] {
  return [...orders.keys()].flatMap((order) => {
    const [partition, offset] = order.split(':').map(Number) as [number, number]
    const expected = offset < (committedOffsets.get(partition) ?? 0) ? 1 : 0
    const found = (byOrder.get(order)?.length ?? 0) / 2
    return found === expected
      ? []
      : [`order ${order} was executed ${found} times, and its offset was committed ${expected} times`]
  })
}

function aborted({ postings, seen, attempts }: TransferBook): string[] {
  const wasAborted = [...new Set([...postings, ...seen].map(({ attempt }) => attempt))].filter(
    (attempt) => attempts.get(attempt) === 'aborted',
  )
  const kept = new Set(postings.map(nameOf))
  const gone = [...new Set(seen.map(nameOf))].filter((name) => !kept.has(name))
  return [
    ...wasAborted.map((attempt) => `a reader saw transaction ${attempt}, which was aborted`),
    ...gone.map((name) => `a reader saw ${name}, which is missing from the final read`),
  ]
}

function nameOf({ order, account, attempt }: Posting): string {
  return `order ${order} at account ${account} by transaction ${attempt}`
}
