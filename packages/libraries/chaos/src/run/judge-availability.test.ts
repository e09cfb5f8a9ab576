import { send } from '../checkers/testing/history-notation.ts'
import { verdictText } from '../report/verdict-text.ts'
import { verdictOf } from '../report/verdict.ts'
import type { FaultRecord } from './fault-record.ts'
import { judgeAvailability } from './judge-availability.ts'

const OPTIONS = { gapMsMax: 30_000, everyMs: 100, replicationFactor: 3 }

function fault(from: number, to: number, rest: Partial<FaultRecord> = {}): FaultRecord {
  const times = { fromMs: from * 1000, healedMs: from * 1000, inSyncMs: from * 1000 + 500, recoveredMs: to * 1000 }
  return { nemesis: 'kill', names: [], reach: 'minority', description: 'kill', isRecovered: true, ...times, ...rest }
}

/** A run of 100 s, in which two partitions acknowledge a write each second except during the outage. */
function runWithOutage([from, to]: readonly number[], faults: readonly FaultRecord[]) {
  const history = Array.from({ length: 101 }, (_, second) => second)
    .filter((second) => second <= from! || second >= to!)
    .flatMap((second) => ['a', 'b'].map((key) => send([0, second * 1000], [second], second, { key })))
  return { history, faults, startedMs: 0, endedMs: 100_000 }
}

test.each([
  ['between two faults', [20, 62], [fault(5, 10), fault(70, 80)]],
  ['before the first fault', [0, 42], [fault(70, 80)]],
  ['that lasts until the end', [58, 200], [fault(5, 10)]],
  ['that runs into a loss of the majority', [20, 70], [fault(62, 80, { reach: 'majority' })]],
])('an outage %s violates the limit', (_, outage, faults) => {
  expect(judgeAvailability(runWithOutage(outage, faults), OPTIONS).violations).toEqual([
    'without a fault: no write to a for 42000 ms (bound 30000)',
  ])
})

test.each([
  ['while the majority is down', fault(20, 63, { reach: 'majority' })],
  ['after a fault that the test could not heal', fault(10, 15, { isRecovered: false })],
])('an outage %s is no stall', (_, one) => {
  expect(judgeAvailability(runWithOutage([20, 62], [one]), OPTIONS)).toEqual({ stalls: [], violations: [] })
})

test('the table lists a stall below the limit, and recovery ends when the replicas are in sync', () => {
  const run = runWithOutage([20, 30], [fault(5, 10), fault(70, 80)])
  const { stalls, violations } = judgeAvailability(run, OPTIONS)
  const verdict = verdictOf({
    ...run,
    stalls,
    seed: 1,
    results: [],
    obstacles: [],
    isReadBack: true,
    errors: new Map(),
  })
  expect(violations).toEqual([])
  expect(verdictText(verdict)).toMatch(/1\. kill.*\nstall without a fault +20\.0 s +- +10\.0 s.*\n2\. kill/)
  expect(verdict.faults.map(({ recoveryMs }) => recoveryMs)).toEqual([500, 500])
})
