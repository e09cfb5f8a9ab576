import { resultOf } from '../checkers/checker.ts'
import { unseen } from '../checkers/log-contents.ts'
import { HistoryRecorder } from '../history/recorder.ts'
import type { ChaosResult } from '../run/chaos-result.ts'
import { verdictText } from './verdict-text.ts'
import { verdictOf } from './verdict.ts'

const run: ChaosResult = {
  seed: 1,
  startedMs: 0,
  endedMs: 1000,
  history: [],
  faults: [],
  stalls: [],
  results: [],
  obstacles: [],
  isReadBack: true,
  errors: new Map(),
}

test('a lost record counts once, and even in an incomplete run', () => {
  const results = [resultOf('unseen', ['a', 'b']), resultOf('lost-write', ['a'])]
  expect(verdictOf({ ...run, results, obstacles: ['down'] })).toMatchObject({
    outcome: 'violated',
    records: { lost: 2 },
  })
})

test('records that cannot be read back count as neither lost nor kept', () => {
  const recorder = new HistoryRecorder(() => 0)
  recorder
    .invoke({ f: 'send', process: 'p', key: 't-0', values: [1], baseOffset: 0, idempotent: true, attempts: 1 })
    .ok()
  const context = { faults: [], lagMsMax: 0, inSyncMin: 2 }
  expect(unseen.check(recorder.history(), context)).toHaveLength(1)
  expect(unseen.check(recorder.history(), { ...context, unread: new Set(['t-0']) })).toEqual([])
  expect(verdictOf({ ...run, isReadBack: false, obstacles: ['down'] })).toMatchObject({
    outcome: 'inconclusive',
    records: { lost: null },
  })
})

test('the verdict of a long run with many violations fits a screen', () => {
  const fault = { nemesis: 'kill', names: [], reach: 'minority', description: 'kill', isRecovered: true } as const
  const faults = Array.from({ length: 50 }, () => ({ ...fault, fromMs: 0, healedMs: 1, inSyncMs: 2, recoveredMs: 3 }))
  const results = faults.map((_, index) => resultOf(`check ${index}`, ['a', 'b']))
  expect(
    verdictText(verdictOf({ ...run, faults, results, obstacles: ['a', 'b', 'c'] })).split('\n').length,
  ).toBeLessThan(24)
})
