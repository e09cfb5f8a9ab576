import { ErrorCode } from '@kavka/protocol'
import type { ReplicaTier } from './replica-tier.ts'
import { TieredRecords } from './tiered-records.ts'

test.each([
  ['ignores local records below the start of the tier', 15, 56, { value: { offset: 15 } }],
  ['does not skip offsets that the bucket may have', 5, 5, { error: ErrorCode.OFFSET_NOT_AVAILABLE }],
  ['continues in the local log at the end of the tier', 5, 8, { value: { offset: 8 } }],
])('a lookup by timestamp %s', async (_, startOffset, endOffset, expected) => {
  const log = {
    logStartOffset: 8,
    offsetForTimestamp: (_timestampMs: number, offsetMin = 0) => Promise.resolve({ offset: Math.max(8, offsetMin) }),
  }
  const tier = { state: { startOffset, endOffset, maxTimestampMs: -1 }, view: { log } }
  const records = new TieredRecords(tier as unknown as ReplicaTier)
  expect(await records.offsetForTimestamp(0)).toMatchObject(expected)
})
