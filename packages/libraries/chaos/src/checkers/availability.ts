import { operations, succeeded } from '../history/operation.ts'
import type { History, Timed } from '../history/operation.ts'
import type { FaultWindow } from './checker.ts'

export interface Unavailability {
  readonly key: string
  readonly gapMs: number
}

/** Returns the longest gap between acknowledged writes in the window, over all partitions (K-AVAIL). */
export function longestUnavailability(history: History, window: FaultWindow): Unavailability | null {
  const gaps = Array.from(
    Map.groupBy(succeeded(history, 'send'), ({ key }) => key),
    ([key, sends]) => ({ key, gapMs: longestGap(sends, window) }),
  )
  return gaps.toSorted((a, b) => b.gapMs - a.gapMs)[0] ?? null
}

/** Returns the longest time in which a consumer at the end of a partition received no record. */
export function longestReadPauseMs(history: History, window: FaultWindow): number {
  const polls = operations(history, 'poll').filter(
    ({ process, offsets }) => process.startsWith('tail') && offsets.length > 0,
  )
  const byPartition = [...Map.groupBy(polls, ({ key }) => key).values()]
  return Math.max(0, ...byPartition.map((ofKey) => longestGap(ofKey, window)))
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
function longestGap(responses: readonly Timed[], { fromMs, toMs }: FaultWindow): number {
  const times = responses.map(({ returnedMs }) => returnedMs).sort((a, b) => a - b)
  let longest = 0
  let previous: number | null = null
  for (const time of times) {
    if (previous !== null && time > fromMs && previous < toMs) longest = Math.max(longest, time - previous)
    previous = time
  }
  // If no acknowledgment follows, the gap extends to the end of the window.
  return previous === null ? toMs - fromMs : Math.max(longest, previous < toMs ? toMs - previous : 0)
}

export interface Stall extends FaultWindow {
  readonly key: string
}

/**
 * Returns the periods of over `stallMsMin` in which a partition acknowledged no write although no fault was active.
 * Overlapping stalls of several partitions are one outage, for which the longest stands.
 */
export function stallsBetweenFaults(
  history: History,
  run: FaultWindow,
  faults: readonly FaultWindow[],
  stallMsMin: number,
): Stall[] {
  const quiet = [run.fromMs, ...faults.map(({ toMs }) => toMs)].map((fromMs, index) => ({
    fromMs,
    toMs: faults[index]?.fromMs ?? run.toMs,
  }))
  const all = [...Map.groupBy(operations(history, 'send'), ({ key }) => key)].flatMap(([key, sends]) => {
    const times = sends.flatMap((send) => (send.outcome === 'ok' ? send.returnedMs : [])).toSorted((a, b) => a - b)
    return quiet.flatMap(({ fromMs, toMs }) =>
      [fromMs, ...times.filter((time) => time > fromMs && time < toMs)]
        .map((time, index, starts) => ({ key, fromMs: time, toMs: starts[index + 1] ?? toMs }))
        .filter((gap) => lengthOf(gap) > stallMsMin),
    )
  })
  const stalls: Stall[] = []
  for (const stall of all.toSorted((a, b) => lengthOf(b) - lengthOf(a)))
    if (!stalls.some(({ fromMs, toMs }) => fromMs < stall.toMs && stall.fromMs < toMs)) stalls.push(stall)
  return stalls.toSorted((a, b) => a.fromMs - b.fromMs)
}

/** K-AVAIL: the same limit applies while no fault is active. */
export function stalledTooLong(stalls: readonly Stall[], gapMsMax: number): string[] {
  return stalls
    .filter((stall) => lengthOf(stall) > gapMsMax)
    .map(
      (stall) => `without a fault: no write to ${stall.key} for ${lengthOf(stall).toFixed(0)} ms (bound ${gapMsMax})`,
    )
}

function lengthOf({ fromMs, toMs }: FaultWindow): number {
  return toMs - fromMs
}
