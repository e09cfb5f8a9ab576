import { cautiousCleanup } from './cleanup-settings.ts'

const DEFAULTS = { cleanupPolicy: ['delete'], retentionMs: 7, retentionBytes: -1 }

test.each([
  [{}, { 'retention.ms': '-1' }, null],
  [{ cleanupPolicy: ['compact'] }, { 'retention.ms': '-1' }, null],
  [{ cleanupPolicy: ['compact'] }, { 'cleanup.policy': 'compact', 'retention.ms': '1' }, null],
  [{ retentionMs: -1 }, {}, ['delete', '-1', '-1']],
  [{}, { 'retention.ms': '9', 'retention.bytes': '5' }, ['delete', '9', '-1']],
  [{}, { 'cleanup.policy': 'compact' }, ['delete', '-1', '-1']],
  [{ cleanupPolicy: ['compact'] }, {}, ['delete', '-1', '-1']],
  [{ cleanupPolicy: ['compact'] }, { 'cleanup.policy': 'compact, delete' }, ['compact', '-1', '-1']],
])('the cautious cleanup between %j and %j is %j', (current, wanted, expected) => {
  const settings = cautiousCleanup({ ...DEFAULTS, ...current }, wanted, DEFAULTS)
  expect(settings && Object.values(settings)).toEqual(expected)
})
