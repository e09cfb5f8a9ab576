import { formatTable } from './print-table.ts'

test('formats 200,000 rows', () => {
  const rows = Array.from({ length: 200_000 }, (_, row) => row)
  expect(formatTable(rows, { ProducerId: (row) => row }).endsWith('\n199999    \t\n')).toBe(true)
})
