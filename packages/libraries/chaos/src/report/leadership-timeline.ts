import { operations } from '../history/operation.ts'
import type { History, PartitionView } from '../history/operation.ts'

/** The state of a partition starting at `atMs`, according to the highest known epoch. */
export interface LeadershipChange extends PartitionView {
  readonly atMs: number
}

/** Returns the leader and ISR changes of each partition in time order. */
export function leadershipChanges(history: History): Map<string, LeadershipChange[]> {
  const changes = new Map<string, LeadershipChange[]>()
  for (const { partitions, returnedMs } of operations(history, 'metadata').sort(
    (a, b) => a.returnedMs - b.returnedMs,
  )) {
    for (const seen of partitions) {
      const known = changes.get(seen.key) ?? []
      const last = known.at(-1)
      if (last !== undefined && (seen.leaderEpoch < last.leaderEpoch || looksLike(last, seen))) continue
      known.push({ ...seen, atMs: returnedMs })
      changes.set(seen.key, known)
    }
  }
  return changes
}

/** Counts leader changes and ISR shrinks within a period. */
export function changesWithin(
  history: ReadonlyMap<string, readonly LeadershipChange[]>,
  fromMs: number,
  toMs: number,
): { leaders: number; shrinks: number } {
  let leaders = 0
  let shrinks = 0
  for (const changes of history.values()) {
    changes.forEach((change, index) => {
      const before = changes[index - 1]
      if (before === undefined || change.atMs < fromMs || change.atMs > toMs) return
      if (change.leader !== before.leader && change.leader >= 0) leaders += 1
      if (change.isr.length < before.isr.length) shrinks += 1
    })
  }
  return { leaders, shrinks }
}

function looksLike(a: PartitionView, b: PartitionView): boolean {
  return a.leader === b.leader && a.leaderEpoch === b.leaderEpoch && a.isr.join() === b.isr.join()
}
