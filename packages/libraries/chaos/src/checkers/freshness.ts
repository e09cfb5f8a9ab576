/** Checks that the end offset of a partition never decreases and that reads keep up with acknowledged writes. */
import { operations, succeeded } from '../history/operation.ts'
import type { History, Poll, Send } from '../history/operation.ts'
import type { CheckContext, Checker } from './checker.ts'
import { firstIndex } from './first-index.ts'

interface EndSeen {
  readonly key: string
  readonly process: string
  readonly invokedMs: number
  readonly returnedMs: number
  readonly leaderEpoch: number
  readonly end: number
  readonly f: 'latest' | 'poll'
}

/**
 * Checks that ListOffsets never returns a smaller offset than an earlier completed response from the same or an older
 * leader epoch. Responses from an older epoch come from a stale leader, and clients ignore them. The high watermark in
 * a Fetch response may decrease, because a new leader must first learn the high watermark from its followers. This also
 * applies to a leader that regains leadership without a fault. The leader serves ListOffsets only afterwards (KIP-207),
 * and `realtime-lag` bounds how long that takes. Within an epoch, the high watermark decreases only if the leader
 * restarts.
 */
export const highWatermark: Checker = {
  name: 'K-HW',
  finds: 'the end of a partition that clients see went back',
  check: (history, { faults }) =>
    [...Map.groupBy(endsSeen(history), ({ key }) => key).values()].flatMap((seen) => endsGoingBack(seen, faults)),
}

/**
 * Measures how long a write stayed invisible to a reader. The time counts from when the write was acknowledged and the
 * last fault was healed.
 */
export const realtimeLag: Checker = {
  name: 'realtime-lag',
  finds: 'a reader did not see what had been acknowledged long ago',
  check: (history, context) => {
    const sends = Map.groupBy(operations(history, 'send').filter(isPlaced), ({ key }) => key)
    const polls = Map.groupBy(succeeded(history, 'poll'), ({ key }) => key)
    return [...polls].flatMap(([key, ofKey]) => lags(key, ofKey, sends.get(key) ?? [], context))
  },
}

function endsSeen(history: History): EndSeen[] {
  const latest = succeeded(history, 'latest').map((one) => ({ ...one, end: one.offset }))
  const polls = succeeded(history, 'poll').map((one) => ({ ...one, end: one.highWatermark }))
  return [...latest, ...polls].sort((a, b) => a.invokedMs - b.invokedMs)
}

function endsGoingBack(seen: readonly EndSeen[], faults: CheckContext['faults']): string[] {
  const byReturn = seen.toSorted((a, b) => a.returnedMs - b.returnedMs)
  const highestOfEpoch = new Map<number, EndSeen>()
  const found: string[] = []
  let next = 0
  for (const one of seen) {
    for (; next < byReturn.length && byReturn[next]!.returnedMs < one.invokedMs; next++) {
      const done = byReturn[next]!
      if ((highestOfEpoch.get(done.leaderEpoch)?.end ?? -1) < done.end) highestOfEpoch.set(done.leaderEpoch, done)
    }
    if (one.f === 'poll' && isDuring(faults, one.invokedMs)) continue
    for (const [epoch, before] of highestOfEpoch) {
      if (epoch > one.leaderEpoch || before.end <= one.end) continue
      if (one.f === 'poll' && epoch < one.leaderEpoch) continue
      found.push(
        `${one.key}: ${one.process} received ${one.end} (epoch ${one.leaderEpoch}) after ${before.process} received ${before.end} (epoch ${epoch})`,
      )
      break
    }
  }
  return found
}

function isDuring(faults: CheckContext['faults'], timeMs: number): boolean {
  return faults.some(({ fromMs, toMs }) => timeMs >= fromMs && timeMs <= toMs)
}

type PlacedSend = Send & { readonly baseOffset: number }

function isPlaced(send: Send): send is PlacedSend {
  return send.outcome === 'ok' && send.baseOffset !== null
}

function lags(
  key: string,
  polls: readonly Poll[],
  sends: readonly PlacedSend[],
  { faults, lagMsMax }: CheckContext,
): string[] {
  const byEnd = sends.toSorted((a, b) => a.baseOffset - b.baseOffset)
  const earliestFrom = earliestReturns(byEnd)
  return polls.flatMap((poll) => {
    if (isDuring(faults, poll.invokedMs)) return []
    const staleSince = earliestFrom[firstIndex(byEnd, ({ baseOffset }) => baseOffset >= poll.highWatermark)] ?? Infinity
    const healed = Math.max(-Infinity, ...faults.filter(({ toMs }) => toMs < poll.invokedMs).map(({ toMs }) => toMs))
    const lagMs = poll.invokedMs - Math.max(staleSince, healed)
    return lagMs > lagMsMax
      ? [
          `${key}: ${poll.process} received ${poll.highWatermark} ${lagMs.toFixed(0)} ms after more had been acknowledged`,
        ]
      : []
  })
}

/** For each batch in offset order, returns the earliest acknowledgment time of that batch or any later one. */
function earliestReturns(byEnd: readonly PlacedSend[]): number[] {
  const earliest = byEnd.map(({ returnedMs }) => returnedMs)
  for (let index = earliest.length - 2; index >= 0; index--)
    earliest[index] = Math.min(earliest[index]!, earliest[index + 1]!)
  return earliest
}
