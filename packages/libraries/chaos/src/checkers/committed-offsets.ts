import { operations, succeeded } from '../history/operation.ts'
import type { CommitOffset, ReadCommitted } from '../history/operation.ts'
import type { Checker } from './checker.ts'
import { firstIndex } from './first-index.ts'

interface Write {
  readonly offset: number
  readonly invokedMs: number
  /** The time by which the write had certainly taken effect, because it had been acknowledged or read. */
  inForceMs: number
}

/**
 * A group's committed offset for a partition is a linearizable register, regardless of which broker responds. In
 * particular, an isolated former coordinator must not return stale offsets. Each offset is written once per register,
 * so a read identifies its write. The initial value is -1.
 */
export const committedOffsets: Checker = {
  name: 'K-OFFSET',
  finds: 'a committed offset was lost, regressed or was never committed',
  check: (history) => {
    const commits = Map.groupBy(operations(history, 'commit'), ({ register }) => register)
    const reads = Map.groupBy(succeeded(history, 'committed'), ({ register }) => register)
    return [...reads].flatMap(([register, ofRegister]) =>
      checkRegister(register, commits.get(register) ?? [], ofRegister),
    )
  },
}

function checkRegister(register: string, commits: readonly CommitOffset[], reads: readonly ReadCommitted[]): string[] {
  const writes = new Map<number, Write>([[-1, { offset: -1, invokedMs: -Infinity, inForceMs: -Infinity }]])
  for (const { offset, outcome, invokedMs, returnedMs } of commits) {
    if (outcome !== 'fail')
      writes.set(offset, { offset, invokedMs, inForceMs: outcome === 'ok' ? returnedMs : Infinity })
  }
  for (const { offset, returnedMs } of reads) {
    const write = writes.get(offset)
    if (write !== undefined) write.inForceMs = Math.min(write.inForceMs, returnedMs)
  }
  const newestBefore = newestInForce([...writes.values()])
  return reads.flatMap((read) => problemOf(register, read, writes.get(read.offset), newestBefore(read.invokedMs)))
}

function problemOf(register: string, read: ReadCommitted, write: Write | undefined, over: Write | null): string[] {
  if (write === undefined) return [`${register}: ${read.process} read ${read.offset}, which was never committed`]
  if (write.invokedMs > read.returnedMs)
    return [`${register}: ${read.process} read ${read.offset} before it was committed`]
  if (over === null || over.invokedMs <= write.inForceMs) return []
  return [
    `${register}: ${read.process} read ${read.offset} at ${read.invokedMs.toFixed(0)} ms although ${over.offset}, committed after it, was in force`,
  ]
}

/** Returns a lookup of the most recently invoked write among those that took effect before a given time. */
function newestInForce(writes: readonly Write[]): (timeMs: number) => Write | null {
  const byForce = writes.filter(({ inForceMs }) => inForceMs < Infinity).sort((a, b) => a.inForceMs - b.inForceMs)
  const newest: Write[] = []
  for (const write of byForce) {
    const before = newest.at(-1)
    newest.push(before === undefined || write.invokedMs > before.invokedMs ? write : before)
  }
  return (timeMs) => newest[firstIndex(byForce, ({ inForceMs }) => inForceMs >= timeMs) - 1] ?? null
}
