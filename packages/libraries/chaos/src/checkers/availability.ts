import { operations } from '../history/operation.ts'
import type { History } from '../history/operation.ts'
import type { FaultWindow } from './checker.ts'

export interface Unavailability {
  readonly key: string
  readonly gapMs: number
}

/** Returns the longest gap between acknowledged writes in the window, over all partitions (K-AVAIL). */
export function longestUnavailability(history: History, { fromMs, toMs }: FaultWindow): Unavailability | null {
  const acknowledged = Map.groupBy(
    operations(history, 'send').filter(({ outcome }) => outcome === 'ok'),
    ({ key }) => key,
  )
  let longest: Unavailability | null = null
  for (const [key, sends] of acknowledged) {
    const gapMs = longestGap(
      sends.map(({ returnedMs }) => returnedMs),
      fromMs,
      toMs,
    )
    if (longest === null || gapMs > longest.gapMs) longest = { key, gapMs }
  }
  return longest
}

/** Returns the longest time in which a consumer at the end of a partition received no record. */
export function longestReadPauseMs(history: History, { fromMs, toMs }: FaultWindow): number {
  const polls = operations(history, 'poll').filter(
    ({ process, offsets }) => process.startsWith('tail') && offsets.length > 0,
  )
  const byPartition = [...Map.groupBy(polls, ({ key }) => key).values()]
  return Math.max(
    0,
    ...byPartition.map((ofKey) =>
      longestGap(
        ofKey.map(({ returnedMs }) => returnedMs),
        fromMs,
        toMs,
      ),
    ),
  )
}

/** K-AVAIL: a fault that leaves a majority and enough replicas must not block writes for longer than `gapMsMax`. */
export function unavailableTooLong(
  history: History,
  windows: readonly (FaultWindow & { readonly name: string })[],
  gapMsMax: number,
): string[] {
  return windows.flatMap((window) => {
    const longest = longestUnavailability(history, window)
    return longest !== null && longest.gapMs > gapMsMax
      ? [`${window.name}: no write to ${longest.key} for ${longest.gapMs.toFixed(0)} ms (bound ${gapMsMax})`]
      : []
  })
}

/** A gap that overlaps the window counts in full, as the client experienced it. */
function longestGap(returnedMs: readonly number[], fromMs: number, toMs: number): number {
  const times = returnedMs.toSorted((a, b) => a - b)
  let longest = 0
  let previous: number | null = null
  for (const time of times) {
    if (previous !== null && time > fromMs && previous < toMs) longest = Math.max(longest, time - previous)
    previous = time
  }
  // If no acknowledgment follows, the gap extends to the end of the window.
  return previous === null ? toMs - fromMs : Math.max(longest, previous < toMs ? toMs - previous : 0)
}
