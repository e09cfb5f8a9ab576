import { lossOf } from './lost-state.ts'

const DAY_MS = 86_400_000
const EMPTIED = {
  logStartOffset: 9,
  firstOffset: 9,
  endOffset: 9,
  neededOffset: undefined,
  behindMs: 3 * DAY_MS,
  expiresByTime: true,
}

test.each([
  ['retention emptied the changelog of an older version', {}, 'all its records were deleted'],
  ['stream time has closed the deleted windows', { behindMs: 1_000 }, null],
  ['the local store has the deleted records', { firstOffset: 0 }, null],
  ['the offsets were reset', { behindMs: null }, null],
  ['only expired records were purged', { neededOffset: 9, endOffset: 12 }, null],
  ['a standby began after a needed record', { neededOffset: 7, endOffset: 12 }, 'offsets 7 to 8 were deleted'],
])('judges the state when %s', (_, evidence, loss) => {
  expect(lossOf({ ...EMPTIED, ...evidence })).toBe(loss)
})
