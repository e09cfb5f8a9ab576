/** The last stage of Produce. It appends the batches in order, each as soon as its records have been checked. */
import { runInline, TimeSlicer } from '@kavka/kernel'
import type { AppendEntry, AppendResult } from '@kavka/replication'
import { appendInOrder } from './append-in-order.ts'
import type { ProduceState } from './produce-state.ts'
import type { CheckedOnThread } from './record-checks.ts'

type Results = Promise<readonly AppendResult[]>

/** Bounds the logs that are written at the end of the tick, which no time slice covers. */
const ENTRIES_PER_TICK_MAX = 1_000
/** Each entry can roll a segment, which takes a hundred times as long as an append. */
const ENTRIES_PER_PART = 25

/** Sets `results`. The stage ends when every append has started, so later requests do not wait for acknowledgments. */
export function appendBatches(produce: ProduceState): Promise<void> | void {
  if (produce.entries.length > 0) return appendFrom(produce, 0, [], [])
}

/** Lets threads check the entries from index `from`, in parallel with the connection's earlier batches. */
export function checkRecordsEarly(produce: ProduceState, from: number): void {
  const { entries, services, context } = produce
  produce.earlyChecks ??= new Map(
    entries.slice(from).map((entry) => [entry, services.recordChecks.checkEarly(entry, context.connectionId)]),
  )
}

/**
 * Appends parts until it has to wait. `ready` has the checked entries that start at index `from`. The first part needs
 * no time slice, so that a small request never waits, and a large one always advances.
 */
function appendFrom(produce: ProduceState, from: number, ready: AppendEntry[], parts: Results[]): Promise<void> | void {
  const { entries } = produce
  for (let next = from; ; ready = []) {
    const checking = takeReady(produce, next + ready.length, ready)
    const end = next + ready.length
    if (checking !== null) checkRecordsEarly(produce, end + 1)
    if (ready.length > 0) {
      // A part that ends at a running check is not postponed, because the check would then start again.
      const results = next === from || checking !== null ? append(produce, ready) : appendInline(produce, ready)
      if (results === null) return appendInNextSlice(produce, next, ready, parts)
      parts.push(results)
    }
    next = end
    if (checking !== null) return appendWhenChecked(produce, next, checking, parts)
    if (next === entries.length) break
    if (next - from >= ENTRIES_PER_TICK_MAX) return appendInNextSlice(produce, next, [], parts)
  }
  produce.results = parts.length === 1 ? parts[0]! : Promise.all(parts).then((results) => results.flat())
}

function appendInline(produce: ProduceState, entries: readonly AppendEntry[]): Results | null {
  return runInline(produce.services.scheduler, () => append(produce, entries))
}

async function appendInNextSlice(
  produce: ProduceState,
  from: number,
  ready: AppendEntry[],
  parts: Results[],
): Promise<void> {
  await new TimeSlicer(produce.services.scheduler).next('urgent')
  return appendFrom(produce, from, ready, parts)
}

async function appendWhenChecked(
  produce: ProduceState,
  from: number,
  checking: Promise<CheckedOnThread>,
  parts: Results[],
): Promise<void> {
  const { checked, busyMs } = await checking
  produce.threadMs += busyMs
  return appendFrom(produce, from, [{ ...produce.entries[from]!, checked }], parts)
}

/** Adds entries to `ready` until it is full or one has to wait. Returns the check of that entry, or else null. */
function takeReady(produce: ProduceState, from: number, ready: AppendEntry[]): Promise<CheckedOnThread> | null {
  const { entries, earlyChecks, services, context } = produce
  for (let index = from; index < entries.length && ready.length < ENTRIES_PER_PART; index++) {
    const entry = entries[index]!
    const checked = earlyChecks?.get(entry) ?? services.recordChecks.check(entry, context.connectionId)
    if (checked instanceof Promise) return checked
    ready.push(checked === undefined ? entry : { ...entry, checked })
  }
  return null
}

/** A wait for the transaction coordinator does not close the gate, because the admission orders each partition. */
function append({ request, context, services }: ProduceState, entries: readonly AppendEntry[]): Results {
  const { acks, timeoutMs, transactionalId } = request
  const batches = { acks: acks as -1 | 0 | 1, timeoutMs: Math.max(0, timeoutMs), origin: 'client', entries } as const
  const isPlain = transactionalId === null && services.transactionAdmission.isIdle
  return isPlain ? services.replicas.append(batches) : appendInOrder(batches, transactionalId, context, services)
}
