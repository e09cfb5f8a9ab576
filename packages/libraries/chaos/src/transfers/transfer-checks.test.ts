import { checkTransfers } from './transfer-checks.ts'
import type { Posting, TransferBook } from './transfer.ts'

const halves = (order: string, attempt: string): Posting[] => [
  { order, account: 1, amount: -5, attempt },
  { order, account: 2, amount: 5, attempt },
]
const sound: TransferBook = {
  orders: new Map(['0:0', '0:1', '0:3'].map((order) => [order, { from: 1, to: 2, amount: 5 }])),
  committedOffsets: new Map([[0, 3]]),
  postings: [...halves('0:0', 'a'), ...halves('0:1', 'c')],
  seen: halves('0:0', 'a'),
  attempts: new Map([
    ['a', 'committed'],
    ['b', 'aborted'],
    ['c', 'unknown'],
  ]),
}
const failed = (book: TransferBook): string[] =>
  checkTransfers(book)
    .filter(({ count }) => count > 0)
    .map(({ checker }) => checker)

test('accepts orders that were executed once or are still pending', () => {
  expect(failed(sound)).toEqual([])
})

test.each<[string, Partial<TransferBook>, string[]]>([
  ['half a transfer', { postings: [...sound.postings.slice(0, 3)] }, ['K-SUMS', 'K-TORN', 'K-EOS']],
  ['a transfer that is executed twice', { postings: [...sound.postings, ...halves('0:1', 'd')] }, ['K-EOS']],
  ['a lost transfer', { postings: halves('0:0', 'a') }, ['K-EOS']],
  ['a transfer whose offset is not committed', { committedOffsets: new Map([[0, 1]]) }, ['K-EOS']],
  ['an aborted transfer that was read', { seen: halves('0:3', 'b') }, ['K-ABORTED']],
  ['postings of an unknown order', { postings: [...sound.postings, ...halves('7:7', 'c')] }, ['K-TORN']],
])('detects %s', (_what, change, expected) => {
  expect(failed({ ...sound, ...change })).toEqual(expected)
})
