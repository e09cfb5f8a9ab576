import { deleteGroupsChange } from './delete-groups.ts'
import { resetApplicationChange } from './reset-application.ts'
import { seekGroupChange } from './seek-group.ts'
import type { Seek, SeekEvidence, SeekRange } from './seek-group.ts'

const APPLICATION = {
  memberHosts: [],
  inputTopics: ['orders'],
  repartitionTopics: [],
  changelogTopics: ['g-changelog'],
}
const STREAMS = { type: 'streams', application: APPLICATION } as const

function range(before: number | null, wanted: number, more: Partial<SeekRange> = {}): SeekRange {
  return { topic: 'orders', partition: 0, start: 0, end: 240, gaps: [], metadata: 'times', before, wanted, ...more }
}

function planOf(ranges: readonly SeekRange[], evidence: Partial<SeekEvidence> = {}, input: Partial<Seek> = {}) {
  const group = { type: 'consumer', memberCount: 0, application: null, targets: [], kind: 'time' } as const
  return seekGroupChange.plan({ group: 'g', to: 'there', ...input }, { ...group, ranges, ...evidence })
}

const STUCK = [range(240, 180), range(60, 180, { partition: 1 })]

test.each<[string, ReturnType<typeof planOf>, effects: string, refusals: string, offsets: number[]]>([
  ['a time that skips', planOf(STUCK), 'skips 120,repeats 60', 'allowSkip', [180, 180]],
  ['-N that skips', planOf(STUCK, { kind: 'last' }), 'skips 120,repeats 60', 'allowSkip', [180, 180]],
  ['an allowed skip', planOf(STUCK, {}, { allowSkip: true }), 'skips 120,repeats 60', '', [180, 180]],
  ['a rewind only', planOf(STUCK, {}, { rewindOnly: true }), 'repeats 60', '', [180, 60]],
  ['a share group', planOf(STUCK, { type: 'share' }), 'skips 120,repeats 60', 'allowSkip', [180, 180]],
  ['the end', planOf([range(60, 240)], { kind: 'end' }), 'skips 180', '', [240]],
  ['an offset past the end', planOf([range(60, 500)], { kind: 'offset' }), 'skips 180', 'allowPastEnd', [240]],
  ['the same, allowed', planOf([range(60, 500)], { kind: 'offset' }, { allowPastEnd: true }), 'skips 180', '', [240]],
  ['a first offset', planOf([range(null, 180)]), 'skips 180', '', [180]],
  ['deleted records', planOf([range(10, 0, { start: 100 })]), 'changes', '', [100]],
  ['a marker', planOf([range(239, 240, { passesNoRecord: true })]), 'changes', '', [240]],
  ['members', planOf([range(5, 5)], { memberCount: 2 }), '', 'NON_EMPTY_GROUP', [5]],
  ['a rewind of state', planOf([range(5, 0)], STREAMS), 'repeats 5', 'force', [0]],
  ['a forced rewind', planOf([range(5, 0)], STREAMS, { force: true }), 'repeats 5,affects', '', [0]],
])('seek: %s', (_, plan, effects, refusals, offsets) => {
  expect(plan.effects.map(({ kind, count }) => `${kind} ${count ?? ''}`.trim()).join()).toBe(effects)
  expect(plan.refusals.map(({ allowedBy, code }) => allowedBy ?? code).join()).toBe(refusals)
  expect(plan.steps.moves.map(({ after }) => after)).toEqual(offsets)
})

test('a streams task keeps its metadata unless it is rewound', () => {
  expect(planOf([range(5, 9)], STREAMS).steps.moves).toMatchObject([{ metadata: 'times' }])
  expect(planOf([range(5, 0)], STREAMS).steps.moves).toMatchObject([{ metadata: '' }])
})

test.each([
  [{ ranges: [range(240, 0)] }, ''],
  [{ ranges: STUCK }, 'allowSkip'],
  [{ ranges: [range(0, 500)], isReplay: false }, 'OFFSET_OUT_OF_RANGE'],
  [{ ranges: [range(240, 0)], internalTopics: ['payments'] }, 'INVALID_REQUEST'],
])('streams reset %#', (evidence, refusals) => {
  const plan = resetApplicationChange.plan(
    { application: 'g', to: 'there' },
    { targets: [], internalTopics: ['g-changelog'], isReplay: true, ...evidence },
  )
  expect(plan.refusals.map(({ allowedBy, code }) => allowedBy ?? code).join()).toBe(refusals)
})

test('an active group does not stop the deletion of the others, and a redrive group warns of duplicates', () => {
  const group = (name: string, memberCount: number) => ({
    name,
    state: { type: 'consumer', memberCount, application: null } as const,
    offsets: [{ topic: 'dlq', partition: 0, offset: 1, metadata: '' }],
    lag: null,
  })
  expect(deleteGroupsChange.plan({ groups: [] }, [group('a', 1)]).refusals).toMatchObject([{ code: 'NON_EMPTY_GROUP' }])
  expect(deleteGroupsChange.plan({ groups: [] }, [group('a', 1), group('redrive.dlq', 0)])).toMatchObject({
    refusals: [],
    effects: [
      { kind: 'affects' },
      { kind: 'deletes', text: expect.stringContaining('lag unknown') },
      { kind: 'repeats' },
    ],
  })
})

test('a refused replay names --rewind-only, and ends with the effect that --allow-skip accepts', () => {
  expect(planOf(STUCK).refusals[0]!.text).toMatch(/--rewind-only.* would skip 120 unread records\.$/)
})
