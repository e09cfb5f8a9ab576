import { deleteRecordsChange } from './delete-records.ts'
import type { RecordDeletionEvidence } from './delete-records.ts'

function planOf(wanted: readonly [number, number], more: Partial<RecordDeletionEvidence> = {}, topic = 'orders') {
  return deleteRecordsChange.plan(
    { topic, before: 'end' },
    {
      target: { type: 'topic', name: topic, id: 'id' },
      ranges: [
        { partition: 0, start: 100, end: 1_000, wanted: wanted[0], gaps: [{ endOffset: 200, nextOffset: 600 }] },
        { partition: 1, start: 0, end: 10, wanted: wanted[1] },
      ],
      readers: [{ topic, group: 'billing', type: 'classic', lag: null }],
      unknown: [],
      isInFuture: false,
      link: null,
      isCompactedOnly: false,
      ...more,
    },
  )
}

test('counts the erased records without offset gaps, names the groups and pins the offsets', () => {
  const { effects, refusals, steps, pinned } = planOf([700, 0])
  expect(effects.map(({ text }) => text)).toEqual([
    'Erases 200 of 510 records in 1 partition. The trash does not keep them.',
    'Topic orders is read by 1 group: billing (lag unknown).',
  ])
  expect([refusals, pinned?.before]).toEqual([[], steps])
})

test('a position below the log start has no effect', () => {
  expect(planOf([50, 0])).toMatchObject({ effects: [], refusals: [] })
})

test.each([
  ['an offset past the end of all partitions', planOf([5_000, 5_000]), 'OFFSET_OUT_OF_RANGE'],
  ['an offset past the end of the shorter partition', planOf([11, 11]), 'OFFSET_OUT_OF_RANGE'],
  ['a time in the future', planOf([1_000, 10], { isInFuture: true }), 'OFFSET_OUT_OF_RANGE'],
  ['a linked topic', planOf([0, 0], { link: 'east' }), 'POLICY_VIOLATION'],
  ['a compacted topic', planOf([0, 0], { isCompactedOnly: true }), 'POLICY_VIOLATION'],
  ['an internal topic', planOf([0, 0], {}, '__consumer_offsets'), 'INVALID_TOPIC_EXCEPTION'],
])('refuses %s', (_, plan, code) => {
  expect(plan).toMatchObject({ effects: [], refusals: [{ code }] })
})

test.each([
  ['classic', [150, 10], ['Group rd has not read 150 of the 205 erased records of topic orders.']],
  ['classic', [0, 0], ['Group rd has not read 205 of the 205 erased records of topic orders.']],
  ['consumer', [900], ['Group rd has not read 5 of the 205 erased records of topic orders.']],
  ['share', [650, 5], ['Group rd has not read up to 50 of the 205 erased records of topic orders.']],
  ['classic', [700, 5], []],
])('counts the erased records that a %s group at %j has not read', (type, committed, texts) => {
  const offsets = committed.map((offset, partition) => ({ topic: 'orders', partition, offset }))
  const { effects } = planOf([700, 5], { readers: [{ topic: 'orders', group: 'rd', type, lag: 1, offsets }] })
  expect(effects.filter(({ kind }) => kind === 'skips').map(({ text }) => text)).toEqual(texts)
})

test.each([
  [6, /g4 \(lag 0\), g5 \(lag 0\)\.$/],
  [23, /g19 \(lag 0\) and 3 more\.$/],
])('lists %d groups', (length, text) => {
  const readers = Array.from({ length }, (_, index) => ({ topic: 'orders', group: `g${index}`, type: '', lag: 0 }))
  expect(planOf([700, 0], { readers }).effects.at(-1)!.text).toMatch(text)
})
