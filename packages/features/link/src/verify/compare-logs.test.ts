import { expect, test } from '@jest/globals'
import { buildBatch } from '@kavka/protocol'
import { LogComparison } from './compare-logs.ts'
import type { ComparedLog } from './compare-logs.ts'

/** Spaces separate batches, and commas records. `3a1` has offset 3, key a and value 1. `!` marks an aborted batch. */
function logOf(name: string, text: string): ComparedLog {
  const batches = text.split(' ').map((batch) => {
    const records = [...batch.matchAll(/(\d)([a-z])(\d?)/g)].map(([, offset, key, value]) => ({
      offset: Number(offset),
      timestamp: 0,
      key: Buffer.from(key!),
      value: value === '' ? null : Buffer.from(value!),
    }))
    const baseOffset = records[0]!.offset
    const bytes = buildBatch(
      records.map((one) => ({ ...one, offsetDelta: one.offset - baseOffset })),
      { baseOffset },
    )
    return {
      bytes,
      lastOffset: records.at(-1)!.offset,
      leaderEpoch: 0,
      producerEpoch: 0,
      marker: null,
      isAborted: batch.endsWith('!'),
    }
  })
  const endOffset = batches.at(-1)!.lastOffset + 1
  return {
    name,
    endOffset,
    readEndOffset: () => Promise.resolve(endOffset),
    read: (offset) => {
      const batch = batches.find(({ lastOffset }) => lastOffset >= offset)!
      return Promise.resolve({ batches: [batch], nextOffset: batch.lastOffset + 1 })
    },
  }
}

function compare(source: string, local: string, isCompacted: boolean, startOffset = 0): Promise<string | null> {
  const [theirs, ours] = [logOf('the source', source), logOf('this cluster', local)]
  return new LogComparison(theirs, ours, {
    startOffset,
    endOffset: Math.min(theirs.endOffset, ours.endOffset),
    isCompacted,
  }).run()
}

test.each([
  ['equal batches', '0a1,1b1 2c1', '0a1,1b1 2c1', null],
  ['other batch boundaries', '0a1,1b1 2c1', '0a1 1b1,2c1', null],
  ['lag', '0a1 1b1', '0a1', null],
  ['another value', '0a1,1b1 2c1', '0a1,1b2 2c1', 'The records at offset 1 differ'],
  ['a missing record', '0a1 1a2 2a3', '0a1 2a3', 'Only the source has a committed record at offset 1'],
  ['another transaction outcome', '0a1 1b1!', '0a1 1b1', 'Only this cluster has a committed record at offset 1'],
])('without compaction: %s', async (_, source, local, difference) => {
  expect(await compare(source, local, false)).toBe(difference)
})

test('records below the start offset are not compared', async () => {
  expect(await compare('0a1,1b1', '0a2,1b1', false, 1)).toBeNull()
})

test.each([
  ['a replaced value', '1b1 2a2', '0a1,1b1 2a2'],
  ['a value that is replaced beyond the copy', '1b1 2c1 3a2', '0a1 1b1'],
  ['an expired tombstone', '2b1', '0a1 1a 2b1'],
  ['a replaced tombstone', '0a1,2a2', '0a1 1a 2a2'],
  ['a removed aborted batch', '1b1', '0a1! 1b1'],
])('compaction explains %s on either side', async (_, one, other) => {
  expect([await compare(one, other, true), await compare(other, one, true)]).toEqual([null, null])
})

test.each([
  ['a tombstone that expired before it was copied', '2b1', '0a1 2b1', /Only this cluster .* offset 0/],
  ['a tombstone that only the source has', '1a 2b1', '0a1 2b1', /Only this cluster .* offset 0/],
  ['a missing tombstone for a shared value', '0a1 1a 2b1', '0a1 2b1', /Only the source has the tombstone at offset 1/],
  [
    'a tombstone that the source has lost',
    '0a1 3b1',
    '0a1 1a2,2a 3b1',
    /Only this cluster has the tombstone at offset 2/,
  ],
  ['a missing latest value', '0a1 1a2 2b1', '0a1 2b1', /Only the source .* offset 1/],
])('compaction does not explain %s', async (_, source, local, difference) => {
  expect(await compare(source, local, true)).toMatch(difference)
})

test('compaction explains a value that is replaced during the comparison', async () => {
  const source = { ...logOf('the source', '1b1 2a2'), endOffset: 2 }
  const range = { startOffset: 0, endOffset: 2, isCompacted: true }
  expect(await new LogComparison(source, logOf('this cluster', '0a1 1b1'), range).run()).toBeNull()
})
