import { findingsOf } from './findings.ts'
import type { Write } from './write-ledger.ts'

const clients = { consumer: 'kafka-python', producer: 'kafkajs' } as const

function loss(experiment: string, committed: number | null, write: Pick<Write, 'acks' | 'isAcknowledged'>) {
  const writes = [
    { topic: 'invoices', partition: 0, content: '7', nodeId: 1, isIdempotent: false, identity: '', ...write },
  ]
  const lost = [{ id: '7', input: { partition: 0, offset: 5, committed }, writes }]
  const tally = { records: 1, lost, stalled: [], duplicated: [], crash: null }
  return findingsOf(tally, { experiment, input: 'orders', exactlyOnce: false, hasNewGroup: false, clients })[0]!
}

test.each([
  ['kill-after-commit', 6, 'early-commit'],
  ['kill-before-commit', null, 'no-commits'],
  ['kill-before-commit', 6, 'skipped-records'],
  ['kill-leader', 6, 'ignored-write-error'],
])('an unacknowledged write that is lost in %s with committed offset %s means %s', (experiment, committed, cause) => {
  expect(loss(experiment, committed, { acks: -1, isAcknowledged: false }).cause).toBe(cause)
})

test('the program is blamed for a lost write with acks=1, but not with acks=all', () => {
  expect(loss('isolate-leader', 6, { acks: 1, isAcknowledged: true }).cause).toBe('weak-acks')
  expect(() => loss('isolate-leader', 6, { acks: -1, isAcknowledged: true })).toThrow('acks=all')
})

test.each([
  ['kill-after-commit', false, 'With kafka-python, set enable_auto_commit=False'],
  ['kill-before-commit', false, "With kafka-python, set auto_offset_reset='earliest'"],
  ['isolate-leader', true, 'With kafkajs, pass acks: -1'],
])('the fix after %s names the settings of the responsible client', (experiment, isAcknowledged, fix) => {
  expect(loss(experiment, null, { acks: 1, isAcknowledged }).fix).toContain(fix)
})
