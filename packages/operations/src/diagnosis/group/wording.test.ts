import type { AssessedGroup, AssessedPartition } from './assessment.ts'
import { observations } from './assessment.ts'
import { failingRecords } from './failing-records.ts'

test.each([
  [1, '2 records of orders-0.'],
  [5, '10 records in 5 partitions.'],
])('the summary counts the failing records of %i partitions', (length, text) => {
  const failing = { count: 2, firstOffset: 0, deliveryCount: 4, blocksNewRecords: false }
  const partitions = Array.from({ length }, (_, partition) => ({ topic: 'orders', partition, position: { failing } }))
  expect(failingRecords({ partitions } as unknown as AssessedGroup)?.summary).toContain(`fail to process ${text}`)
})

test('the evidence explains a log start offset beyond the committed offset', () => {
  const progress = { advancedMs: 0, rhythm: { samples: 0 } }
  const partition = { topic: 't', partition: 0, offset: 10, isCommitted: true, lag: 60, progress }
  const trimmed = { ...partition, position: { logStartOffset: 50 } } as AssessedPartition
  expect(observations(trimmed, { nowMs: 0, memberCount: 0 } as AssessedGroup)).toContain(
    'The log now starts at offset 50, so the group may have missed up to 40 deleted records.',
  )
})
