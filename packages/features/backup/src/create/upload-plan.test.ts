import type { BackedUpLog } from '../stored/point-content.ts'
import { cleanedOffsetOf, continuesPrevious } from './upload-plan.ts'
import type { LocalLog } from './upload-plan.ts'

const MB = 2 ** 20
const previous = {
  startOffset: 10,
  endOffset: 100,
  lastEpoch: 3,
  cleanedOffset: 100,
  sizeBytes: 10 * MB,
  manifestVersion: 7,
  baseTimeMs: 5_000,
} as BackedUpLog
const log: LocalLog = {
  startOffset: 10,
  endOffset: 150,
  cleanedByAllOffset: 0,
  epochAtPreviousEnd: 3,
  isCompacted: false,
  sizeBytes: 15 * MB,
}

test.each<[string, Partial<LocalLog>]>([
  ['has grown', {}],
  ['is unchanged', { endOffset: 100 }],
  ['has lost records to retention', { startOffset: 99, sizeBytes: 0 }],
  ['has lost only tombstones that the backup has', { isCompacted: true, cleanedByAllOffset: 100, sizeBytes: 5 * MB }],
])('the backup continues a log that %s', (_, change) => {
  expect(continuesPrevious(previous, { ...log, ...change }, 0)).toBe(true)
})

test.each<[string, Partial<LocalLog>]>([
  ['is shorter than the backup', { endOffset: 99 }],
  ['has records of another leader at the same offsets', { epochAtPreviousEnd: 4 }],
  ['starts before the backup', { startOffset: 9 }],
  ['starts after the backup', { startOffset: 100 }],
  ['may have lost a tombstone that the backup lacks', { cleanedByAllOffset: 101 }],
  ['is compacted to less than half of the backup', { isCompacted: true, sizeBytes: 4 * MB }],
])('the backup uploads a log again that %s', (_, change) => {
  expect(continuesPrevious(previous, { ...log, ...change }, 0)).toBe(false)
})

test('an old full upload is repeated only if compaction has removed records', () => {
  expect(continuesPrevious(previous, { ...log, isCompacted: true }, 6_000)).toBe(true)
  expect(continuesPrevious(previous, { ...log, isCompacted: true, sizeBytes: 9 * MB }, 6_000)).toBe(false)
})

test('a partial upload of a compacted log needs no tombstone that every source had already applied', () => {
  expect(cleanedOffsetOf(null, 20, 500)).toBe(500)
  expect(cleanedOffsetOf({ ...previous, cleanedOffset: 500 }, 200, 300)).toBe(300)
  expect(cleanedOffsetOf({ ...previous, cleanedOffset: 500 }, 600, 500)).toBe(600)
})
