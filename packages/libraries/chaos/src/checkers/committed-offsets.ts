import { operations } from '../history/operation.ts'
import type { CommitOffset, ReadCommitted } from '../history/operation.ts'
import type { Checker } from './checker.ts'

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
    const reads = Map.groupBy(
      operations(history, 'committed').filter(({ outcome }) => outcome === 'ok'),
      ({ register }) => register,
    )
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
  const newest = new NewestInForce([...writes.values()])
  return reads.flatMap((read) => problemOf(register, read, writes.get(read.offset), newest.before(read.invokedMs)))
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

/** Finds the most recently invoked write among those that took effect before a given time. */
class NewestInForce {
  readonly #byForce: readonly Write[]
  readonly #newest: Write[] = []

  constructor(writes: readonly Write[]) {
    this.#byForce = writes.filter(({ inForceMs }) => inForceMs < Infinity).sort((a, b) => a.inForceMs - b.inForceMs)
    for (const write of this.#byForce) {
      const before = this.#newest.at(-1)
      this.#newest.push(before === undefined || write.invokedMs > before.invokedMs ? write : before)
    }
  }

  before(timeMs: number): Write | null {
    let low = 0
    let high = this.#byForce.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#byForce[middle]!.inForceMs < timeMs) low = middle + 1
      else high = middle
    }
    return low === 0 ? null : this.#newest[low - 1]!
  }
}
