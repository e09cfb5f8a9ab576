import { cautiousCleanup } from './cleanup-settings.ts'

const DEFAULTS = { cleanupPolicy: ['delete'], retentionMs: 7, retentionBytes: -1, minCompactionLagMs: 0 }
const COMPACT = { 'cleanup.policy': 'compact' }

test.each([
  [{}, {}, null],
  [{}, { 'retention.ms': '-1' }, null],
  [COMPACT, { 'retention.ms': '-1' }, null],
  [COMPACT, { 'cleanup.policy': 'compact', 'retention.ms': '1' }, null],
  [{ 'retention.ms': '-1' }, {}, ['delete', '-1', '-1']],
  [{}, { 'retention.ms': '9', 'retention.bytes': '5' }, ['delete', '9', '-1']],
  [{}, { 'cleanup.policy': 'compact' }, ['delete', '-1', '-1']],
  [COMPACT, {}, ['delete', '-1', '-1']],
  [COMPACT, { 'cleanup.policy': 'compact, delete' }, ['compact', '-1', '-1']],
  [{ ...COMPACT, 'min.compaction.lag.ms': '30' }, COMPACT, ['compact', '-1', '-1', '30', '9223372036854775807']],
])('the cautious cleanup between %j and %j is %j', (current, wanted, expected) => {
  const settings = cautiousCleanup(current, wanted, DEFAULTS)
  expect(settings && Object.values(settings)).toEqual(expected)
})
