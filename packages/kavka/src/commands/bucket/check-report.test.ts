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

describe('several lost objects', () => {
  const lost = (partition: number, startOffset: number, more = {}) => {
    const range = { startOffset, endOffset: startOffset + 10 }
    return { topic: 'a', partition, key: `k${startOffset}`, problem: 'missing', content: 'records', ...range, ...more }
  }
  const trims = (text: string) => text.match(/(?<=kavka topic trim a )[^`]+/g)

  test('get one range and one command for each partition', () => {
    const text = textOf({ faults: [...Array.from({ length: 30 }, (_, i) => lost(0, i * 10)), lost(1, 50)] })
    expect(trims(text)).toEqual(['--partition 0 --before 300', '--partition 1 --before 60'])
    expect(text).toContain(
      '27 more objects; --json lists the keys.\n  Partition a-0: Consumers cannot read offsets 0 to 299 ',
    )
    expect(text).not.toContain('Only the first')
  })

  test('do not make the offsets between them unreadable', () => {
    const text = textOf({ faults: [lost(0, 0), lost(0, 40, { problem: 'corrupt', content: 'aborted' })] })
    expect(text).toContain(
      'Missing: k0\nCorrupt: k40\n  Partition a-0: Consumers cannot read some of the offsets 0 to 49',
    )
    expect(trims(text)).toEqual(['--partition 0 --before 50'])
  })

  test.each(['producers', 'backup'])('do not extend the trim to an object with the content %s', (content) => {
    expect(trims(textOf({ faults: [lost(0, 0), lost(0, 10, { content })] }))).toEqual(['--partition 0 --before 10'])
  })
})
