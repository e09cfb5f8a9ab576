import { expect, test } from '@jest/globals'
import { commonEnd, withEpoch } from './source-epochs.ts'

const epochs = [
  { epoch: 2, startOffset: 0 },
  { epoch: 5, startOffset: 10 },
]

test('a batch that is fetched again needs no update, and a conflicting one replaces the later epochs', () => {
  expect(withEpoch(epochs, 2, 7)).toBe(epochs)
  expect(withEpoch(epochs, 6, 7)).toEqual([epochs[0], { epoch: 6, startOffset: 7 }])
})

test('a lower epoch replaces the higher ones, also after an offset gap', () => {
  expect(withEpoch([{ epoch: 9, startOffset: 0 }], 2, 7)).toEqual([{ epoch: 2, startOffset: 7 }])
})

test('an epoch keeps its start offset if the batches of a later one were never appended', () => {
  expect(withEpoch(epochs, 2, 12)).toEqual([epochs[0]])
  expect(withEpoch(epochs, 2, 8, 12)).toEqual([epochs[0]])
})

test.each([
  ['has continued the epoch', 5, 30, 20],
  ['has truncated the epoch', 5, 15, 15],
  ['never had the epoch, and wrote on in an earlier one', 2, 30, 10],
  ['has also lost a part of the earlier epoch', 2, 4, 4],
])('the common end of a copy with 20 records, if the source %s', (_, leaderEpoch, endOffset, common) => {
  expect(commonEnd(epochs, 20, { errorCode: 0, leaderEpoch, endOffset })).toBe(common)
})
