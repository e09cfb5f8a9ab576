import { FITTED, tableText } from './columns.ts'

test('pads fixed columns without truncating, and fits the others to their longest cell', () => {
  const rows = [
    { name: 'a-name-of-twenty-one.', count: 1_234_567 },
    { name: 'b', count: null },
  ]
  const text = tableText(rows, [
    ['NAME', FITTED, ({ name }) => name],
    false,
    ['COUNT', 6, ({ count }) => count],
    ['END', 0, () => 'x'],
  ])
  expect(text.split('\n')).toEqual([
    'NAME                  COUNT  END',
    'a-name-of-twenty-one. 1234567 x',
    'b                     -      x',
    '',
  ])
})

test('prints the titles of a table without rows', () => {
  expect(tableText([], [['GROUP', FITTED, () => 'unused']])).toBe('GROUP          \n')
})
