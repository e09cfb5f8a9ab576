import type { LinkedPartition } from '@kavka/controller'
import { ConfirmedOffsets } from './confirmed-offsets.ts'

interface Round {
  readonly readMs: number
  /** When the latest successful fetch was sent. */
  readonly fetchedMs: number
  readonly rewindEpoch?: number
}

/** Each round reads the offset `readMs`. Returns the offset that each round may copy. */
function confirmedIn(...rounds: readonly (Round | 'without the group')[]): (number | undefined)[] {
  const confirmed = new ConfirmedOffsets()
  return rounds.map((round) => {
    confirmed.beginRound()
    if (round === 'without the group') return undefined
    const { readMs, fetchedMs, rewindEpoch = -1 } = round
    const record = { topicId: 'id', partition: 0, history: { replacedEpoch: rewindEpoch } } as LinkedPartition
    const source = { topic: 'orders', partition: 0, offset: readMs, leaderEpoch: -1, metadata: '' }
    const progress = { isConfirmedSince: (_: unknown, timeMs: number) => fetchedMs >= timeMs }
    return confirmed.latest('group', record, { source, readMs }, progress)?.offset
  })
}

test('an offset waits for a later fetch across rounds', () => {
  const fetches = [0, 0, 15, 15, 35, 60]
  const rounds = fetches.map((fetchedMs, index) => ({ readMs: 10 * (index + 1), fetchedMs }))
  expect(confirmedIn(...rounds)).toEqual([undefined, undefined, 10, undefined, 30, 60])
})

test('an offset from before a rewind is never copied', () => {
  expect(confirmedIn({ readMs: 10, fetchedMs: 0 }, { readMs: 20, fetchedMs: 15, rewindEpoch: 7 })[1]).toBeUndefined()
})

test('an offset that the source has deleted meanwhile is never copied', () => {
  expect(
    confirmedIn({ readMs: 10, fetchedMs: 0 }, 'without the group', { readMs: 30, fetchedMs: 15 })[2],
  ).toBeUndefined()
})
