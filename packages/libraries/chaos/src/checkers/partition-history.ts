import { operations } from '../history/operation.ts'
import type { History, Poll, Send } from '../history/operation.ts'

/** The history of one partition, indexed for the checkers. */
export interface PartitionHistory {
  readonly key: string
  readonly sends: readonly Send[]
  readonly polls: readonly Poll[]
  /** All values observed at each offset, in any poll (regardless of its outcome) or acknowledgment. */
  readonly valuesAt: ReadonlyMap<number, ReadonlySet<number>>
  /** Offsets at which a value was seen, ascending. */
  readonly offsetsOf: ReadonlyMap<number, readonly number[]>
  /** Maps each known offset to its rank among the known offsets. */
  readonly denseIndex: ReadonlyMap<number, number>
  /** Values that a poll returned. */
  readonly polled: ReadonlySet<number>
  readonly writerOf: ReadonlyMap<number, Send>
}

export function partitionHistories(history: History): PartitionHistory[] {
  const sends = Map.groupBy(operations(history, 'send'), ({ key }) => key)
  const polls = Map.groupBy(operations(history, 'poll'), ({ key }) => key)
  const keys = new Set([...sends.keys(), ...polls.keys()])
  return [...keys].sort().map((key) => arrange(key, sends.get(key) ?? [], polls.get(key) ?? []))
}

/**
 * Returns true if the send definitely took effect: it was acknowledged, or its outcome is unknown and a value was read.
 */
export function didHappen(send: Send, { polled }: PartitionHistory): boolean {
  return send.outcome === 'ok' || (send.outcome === 'info' && send.values.some((value) => polled.has(value)))
}

function arrange(key: string, sends: readonly Send[], polls: readonly Poll[]): PartitionHistory {
  const [valuesAt, offsetSets] = [new Map<number, Set<number>>(), new Map<number, Set<number>>()]
  const see = (offset: number, value: number): void => {
    valuesAt.getOrInsertComputed(offset, () => new Set()).add(value)
    offsetSets.getOrInsertComputed(value, () => new Set()).add(offset)
  }
  const polled = new Set<number>()
  const writerOf = new Map<number, Send>()
  for (const poll of polls) {
    poll.offsets.forEach((offset, index) => see(offset, poll.values[index]!))
    for (const value of poll.values) polled.add(value)
  }
  for (const send of sends) {
    const { baseOffset, values } = send
    values.forEach((value, index) => {
      writerOf.set(value, send)
      if (baseOffset !== null && send.outcome === 'ok') see(baseOffset + index, value)
    })
  }
  const offsetsOf = new Map([...offsetSets].map(([value, offsets]) => [value, [...offsets].sort((a, b) => a - b)]))
  const denseIndex = new Map([...valuesAt.keys()].sort((a, b) => a - b).map((offset, index) => [offset, index]))
  return { key, sends, polls, polled, writerOf, valuesAt, offsetsOf, denseIndex }
}
