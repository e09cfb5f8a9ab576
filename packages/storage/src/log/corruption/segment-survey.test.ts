import { buildBatch } from '@kavka/protocol'
import { MemoryFileSystem } from '@kavka/testkit'
import { surveyAtOnce } from './segment-survey.ts'

const batchAt = (baseOffset: number): Buffer =>
  buildBatch([{ timestamp: 5, key: null, value: Buffer.alloc(40, 1) }], { baseOffset, partitionLeaderEpoch: 0 })
const GARBAGE = Buffer.alloc(70, 0xee)

function flipped(batch: Buffer, position: number): Buffer {
  batch[position]! ^= 0xff
  return batch
}

function survey(...parts: readonly Buffer[]): { ranges: (number | null)[][]; nextOffset: number } {
  const fs = new MemoryFileSystem()
  const content = Buffer.concat(parts)
  fs.writeFile('/segment', content)
  const scope = { start: 0, end: content.length, firstOffset: 0, endOffset: null }
  const { ranges, nextOffset } = surveyAtOnce(fs.open('/segment', 'read'), scope)
  return { ranges: ranges.map(({ firstOffset, endOffset }) => [firstOffset, endOffset]), nextOffset }
}

test('a batch of another log belongs to the corrupt range if the log continues with lower offsets', () => {
  expect(survey(batchAt(0), GARBAGE, batchAt(135), GARBAGE, batchAt(4), batchAt(5))).toEqual({
    ranges: [[1, 4]],
    nextOffset: 6,
  })
})

test('a batch within a page of other data belongs to the corrupt range although its offsets are plausible', () => {
  expect(survey(batchAt(0), GARBAGE, batchAt(2), GARBAGE, batchAt(4))).toEqual({ ranges: [[1, 4]], nextOffset: 5 })
  expect(survey(batchAt(0), GARBAGE, batchAt(135), GARBAGE)).toEqual({ ranges: [[1, null]], nextOffset: 1 })
})

test.each([
  ['a flipped byte in a record', flipped(batchAt(1), 80)],
  ['a flipped byte in the length', flipped(batchAt(1), 9)],
  ['zeros', Buffer.alloc(70)],
  ['other data that ends before a page boundary', Buffer.alloc(4090 - batchAt(0).length, 0xee)],
])('an intact batch between two corrupt ranges is kept after %s', (_, corrupt) => {
  expect(survey(batchAt(0), corrupt, batchAt(2), GARBAGE, batchAt(4))).toEqual({
    ranges: [
      [1, 2],
      [3, 4],
    ],
    nextOffset: 5,
  })
})

test('the last batch is foreign if the overwritten bytes before it are too few for the skipped offsets', () => {
  expect(survey(batchAt(0), GARBAGE, batchAt(135))).toEqual({ ranges: [[1, null]], nextOffset: 1 })
})

test.each([
  ['other data that has room for the skipped offset', GARBAGE, 2],
  ['other data that starts in an earlier sector', Buffer.alloc(512, 0xee), 135],
  ['a flipped byte in a compacted log', flipped(batchAt(1), 9), 135],
])('the last batch is kept after %s', (_, corrupt, offset) => {
  expect(survey(batchAt(0), corrupt, batchAt(offset))).toEqual({ ranges: [[1, offset]], nextOffset: offset + 1 })
})
