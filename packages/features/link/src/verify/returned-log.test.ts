import { expect, test } from '@jest/globals'
import { buildBatch } from '@kavka/protocol'
import { compareKeys } from './returned-keys.ts'
import type { ReturnedLog } from './returned-log.ts'
import { compareRecords } from './returned-records.ts'

const RULES = { isAligned: false, keepsTimestamps: true }

/** `a1` has key a and value 1, and `a` is a tombstone. `!` means aborted, `~` expired and `_` deleted. */
function logOf(text: string): ReturnedLog {
  const words = text.split(' ').filter(Boolean)
  const read = (offset: number) => {
    const [, key, value, mark] = /([a-z])(\d?)(.?)/.exec(words[offset]!)!
    const record = {
      timestamp: mark === '~' ? 0 : 1,
      key: Buffer.from(key!),
      value: value === '' ? null : Buffer.from(value!),
    }
    const bytes = buildBatch([record], { baseOffset: offset })
    const batch = { bytes, lastOffset: offset, leaderEpoch: 0, producerEpoch: 0, marker: null, isAborted: mark === '!' }
    return Promise.resolve({ batches: [batch], nextOffset: offset + 1 })
  }
  return { read, startOffset: words.lastIndexOf('_') + 1, endOffset: words.length, expiredMs: 1 }
}

const logsOf = (local: string, source: string) => ({ local: logOf(local), source: logOf(source) })

test.each([
  ['', '', 'equal', null],
  ['a1 b1! c1', 'a1 c1! c1', 'equal', null],
  ['_ b1', 'b1', 'equal', null],
  ['_ b1', 'a1 b1', 'equal', 'begins with 1 more record'],
  ['a1~ b1', '_ b1', 'equal', 'still has 1 expired record'],
  ['a1~ b1', 'b1', 'different', 'offset 0 differs'],
  ['a1 b1', '_ b1', 'different', '2 committed records, and the source has 1'],
  ['a1 b1', 'a1', 'different', 'lacks the records from offset 1 on'],
  ['a1', 'a1 a1', 'different', 'from its offset 1 on'],
  ['a1 b1', 'b1 a1', 'different', 'offset 0 differs'],
  ['a1', 'a1~', 'different', 'offset 0 differs'],
  ['_ b1 c1', 'a1 b1 b1 c1', 'different', 'the source has 4'],
  ['_ _ c1 d1', '_ b1 c1 c1 d1', 'different', 'before its offset 3 seem to include duplicates'],
  ['_ _ c1 d1', '_ _ _ d1 c1 d1', 'different', 'before its offset 4 seem to include duplicates'],
  ['_ _ c1 d1', 'a1 b1 c1', 'different', 'the source has 3'],
])('the records "%s" here and "%s" in the source are %s', async (local, source, verdict, text) => {
  const message = text === null ? null : expect.stringContaining(text)
  expect(await compareRecords(logsOf(local, source), RULES)).toMatchObject({ verdict, message })
})

test('timestamps can differ if the source sets them', async () => {
  expect((await compareRecords(logsOf('a1~', 'a1'), { ...RULES, keepsTimestamps: false })).verdict).toBe('equal')
})

test('a deletion during the comparison gives no verdict', async () => {
  const local = { ...logOf('a1'), read: () => Promise.resolve({ batches: [], nextOffset: 1 }) }
  await expect(compareRecords({ local, source: logOf('') }, RULES)).rejects.toThrow('deleted during the comparison')
})

test.each([
  ['a2 b1 c1 d', 'a1 c1 b1 a2 e1 e a3!', 'equal'],
  ['a1~ b1', '_ b1', 'equal'],
  ['_ b1', 'a1~ b1', 'equal'],
  ['a1~ b1', 'b1', 'different'],
  ['a1 b1', '_ b1', 'different'],
  ['a1 b1 c1 c2', 'a1 b1 c1', 'different'],
  ['a1 b1 c1 b', 'a1 b1 c1', 'different'],
  ['b1 c1', 'a1 b1 c1', 'different'],
])('the keys of "%s" here and "%s" in the source are %s, with any memory limit', async (local, source, verdict) => {
  for (const keysMax of [1, 2, 100]) expect((await compareKeys(logsOf(local, source), keysMax)).verdict).toBe(verdict)
})
