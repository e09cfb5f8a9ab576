import { ZERO_UUID } from '@kavka/protocol'
import type { LinkChoice, LinkStopReason } from '@kavka/protocol'
import type { CopyingPartition, LinkedPartition, StoppedPartition } from './linked-partition.ts'
import { decodePartition, encodePartition } from './partition-codec.ts'
import {
  afterLeaderTransition,
  choicesFor,
  newLinkedPartition,
  released,
  resolved,
  reversed,
} from './partition-transitions.ts'
import type { LeaderTransition } from './partition-transitions.ts'

const ID = { topicId: ZERO_UUID, partition: 0 }
const EPOCHS = [
  { epoch: 1, startOffset: 5 },
  { epoch: 2, startOffset: 15 },
]
const COVERAGE = { timeMs: 900, offset: 20 }
const COPYING: CopyingPartition = { ...newLinkedPartition(ID, 100, 5, 700), sourceEpochs: EPOCHS }
const CUT = { kind: 'cut', leaderEpoch: 103, logEndOffset: 20, timeMs: 950, groupStartOffset: 6 } as const
const TRANSITIONS = {
  append: { kind: 'append', sourceEpochs: EPOCHS, tombstones: COVERAGE, reliesOn: { epoch: 2, endOffset: 30 } },
  checkpoint: { kind: 'checkpoint', tombstones: COVERAGE, hasCaughtUp: true },
  trim: { kind: 'trim', groupStartOffset: 8 },
  restart: { kind: 'restart', startOffset: 40 },
  stop: { kind: 'stop', stop: { reason: 'deleted', message: 'Gone', offset: null } },
  cut: { ...CUT, isComplete: false },
  finish: { ...CUT, isComplete: true },
} satisfies Record<string, LeaderTransition>

function stoppedAs(reason: LinkStopReason, offset: number | null, before = COPYING): StoppedPartition {
  return { ...before, state: 'stopped', stop: { reason, message: 'Cause', offset } }
}

function after(before: LinkedPartition, ...transitions: LeaderTransition[]): LinkedPartition {
  return transitions.reduce((one, transition) => afterLeaderTransition(one, transition)!, before)
}

function expectStorable(partition: LinkedPartition): void {
  expect(decodePartition(encodePartition(partition), partition.state === 'releasing')).toEqual(partition)
}

test.each<[string, LinkedPartition, Record<string, string>]>([
  [
    'copying',
    COPYING,
    { append: 'copying', checkpoint: 'copying', trim: 'copying', restart: 'copying', stop: 'stopped' },
  ],
  ['stopped', stoppedAs('expired', 30), { trim: 'stopped' }],
  ['releasing', released(stoppedAs('different', 20)), { trim: 'releasing', cut: 'releasing', finish: 'writable' }],
  ['writable', after(released(COPYING), TRANSITIONS.finish), { trim: 'writable' }],
])('a %s partition permits only its own transitions, and each result can be stored', (_, before, expected) => {
  const results = Object.entries(TRANSITIONS).flatMap(([name, transition]) => {
    const result = afterLeaderTransition(before, transition)
    return result === null ? [] : [[name, result] as const]
  })
  expect(Object.fromEntries(results.map(([name, { state }]) => [name, state]))).toEqual(expected)
  for (const [, result] of results) expectStorable(result)
})

test('a first copy ends only when it catches up', () => {
  const restarted = after(COPYING, TRANSITIONS.append, TRANSITIONS.restart)
  expect(restarted).toMatchObject({ startOffset: 40, groupStartOffset: 40, sourceEpochs: [] })
  expect(restarted).toMatchObject({ proof: { isFirstCopy: true, reliesOn: null } })
  expect(after(restarted, TRANSITIONS.checkpoint)).toMatchObject({ proof: { isFirstCopy: false } })
})

test.each<[LinkStopReason, number | null, number, LinkChoice[]]>([
  ['truncated', 30, 30, ['rewind', 'recopy', 'retry']],
  ['truncated', 30, 31, ['recopy', 'retry']],
  ['truncated', 29, 0, ['recopy', 'retry']],
  ['truncated', null, 0, ['recopy', 'retry']],
  ['expired', 40, 0, ['skip', 'recopy', 'retry']],
  ['tombstones', 40, 0, ['recopy', 'skip']],
  ['tombstones', null, 0, ['recopy']],
  ['different', 20, 0, ['recopy', 'accept', 'retry']],
  ['gap', 22, 0, ['retry', 'skip', 'recopy']],
])(
  'a copy that relies on offset 29 and stops as %s at %s with floor %i offers %j',
  (reason, offset, floor, choices) => {
    const relying = after(COPYING, TRANSITIONS.append) as CopyingPartition
    expect(choicesFor(stoppedAs(reason, offset, relying), floor)).toEqual(choices)
  },
)

test.each<[LinkStopReason, Exclude<LinkChoice, 'recopy'>, object]>([
  ['deleted', 'retry', COPYING],
  ['different', 'accept', { history: { hasAcceptedDifference: true } }],
  ['gap', 'skip', { startOffset: 5, proof: { acceptsGaps: true } }],
  ['tombstones', 'skip', { startOffset: 5, proof: { acceptedOffset: 10 } }],
  ['expired', 'skip', { startOffset: 10, groupStartOffset: 10, sourceEpochs: [] }],
  [
    'truncated',
    'rewind',
    {
      sourceEpochs: [EPOCHS[0]],
      history: { rewind: { epoch: 102, offset: 10, isPending: true }, rewoundEnds: [{ epoch: 101, endOffset: 10 }] },
      proof: { isFirstCopy: false, tombstones: null, reliesOn: { epoch: 1, endOffset: 10 } },
    },
  ],
])('a stop as %s continues after %s', (reason, choice, expected) => {
  const result = resolved(stoppedAs(reason, 10), choice, 102)
  expect(result).toMatchObject({ ...expected, state: 'copying' })
  expectStorable(result)
})

test('a choice that the stop does not offer is a bug', () => {
  expect(() => resolved(stoppedAs('recreated', null), 'rewind', 102)).toThrow('offers the choice')
})

test('a skip of tombstones does not cover the records that arrive after a rewind', () => {
  const skipped = resolved(stoppedAs('tombstones', 20), 'skip', 102)
  expect(resolved(stoppedAs('truncated', 10, skipped), 'rewind', 102).proof.acceptedOffset).toBeNull()
})

test('a cut below a pending rewind keeps the offsets that groups have passed', () => {
  const releasing = released(resolved(stoppedAs('truncated', 30), 'rewind', 102))
  expect(() => after(releasing, TRANSITIONS.finish)).toThrow('offsets of its groups')
  expect(after(releasing, TRANSITIONS.cut, { ...CUT, logEndOffset: 31, isComplete: true })).toMatchObject({
    cut: { offset: 20, gapEndOffset: 30, nextOffset: 31 },
  })
})

test('a second reversal remembers where the records of the first one ended', () => {
  const plan = { leaderEpoch: 3, offset: 10, records: 2, sharedEpoch: 99, tombstonesMs: 900, tombstonesOffset: 10 }
  const writable = after(released(reversed(ID, undefined, plan, 100)), TRANSITIONS.finish)
  const second = reversed(ID, writable, { ...plan, leaderEpoch: 104, offset: 25 }, 300)
  const earlier = [{ epoch: 3, endOffset: 10 }]
  expect(second.history.reversal).toEqual({ epoch: 104, endOffset: 25, divergedEndOffset: 27, earlier })
  expectStorable(second)
})
