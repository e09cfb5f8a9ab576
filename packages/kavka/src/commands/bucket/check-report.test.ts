import type { CheckBucketResponse } from '@kavka/protocol'
import { CheckReport } from './check-report.ts'

const EMPTY = {
  bucket: 's3://a',
  partitions: 0,
  backupPartitions: 0,
  inheritedPartitions: 0,
  objects: 0,
  sizeBytes: 0,
  hiddenTopics: 0,
  faults: [],
  orphans: [],
  unknown: [],
}

function textOf(page: object, error?: string): string {
  const report = new CheckReport({ broker: 1, verify: false, deleteOrphans: false })
  report.add({ ...EMPTY, ...page } as unknown as CheckBucketResponse)
  if (error !== undefined) report.failed(error)
  return report.text()
}

test.each([
  [2, 3, 'of 2 tiered partitions and 3 partitions in the newest restore point in s3://a'],
  [0, 1, 'of 1 partition in the newest restore point in s3://a'],
  [1, 0, 'of 1 tiered partition in s3://a'],
])('%i tiered and %i backed-up partitions are counted separately', (partitions, backupPartitions, text) => {
  expect(textOf({ partitions, backupPartitions })).toContain(text)
})

test('the advice to keep other prefixes needs another prefix', () => {
  const backup = { prefix: 'b/', kind: 'backup', objects: 1, sizeBytes: 1 }
  expect(textOf({ unknown: [backup] })).not.toContain('Keep them')
  expect(textOf({ unknown: [backup, { ...backup, prefix: 't/', kind: 'tier' }] })).toContain('Keep them')
})

test('an incomplete check does not claim that no object is missing', () => {
  expect(textOf({})).toContain('Found no missing')
  expect(textOf({}, 'The point is unusable')).not.toContain('Found no missing')
})

test('each sentence of a fix has its own line', () => {
  const fault = { topic: 'a.B', partition: 0, key: 'k', problem: 'missing', startOffset: 0, endOffset: 9 }
  expect(textOf({ faults: [{ ...fault, content: 'records' }] })).toMatch(
    /^ +To give up .* `kavka topic trim a\.B --partition 0 --before 9`\.$/m,
  )
})
