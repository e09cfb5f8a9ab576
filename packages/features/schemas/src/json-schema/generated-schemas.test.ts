import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { differencesFromAjv } from '../testing/index.ts'

test('verdicts equal those recorded from Ajv, and a compatible reader accepts the values of the writer', () => {
  const lines = readFileSync(join(__dirname, 'testdata/ajv.tsv'), 'utf8').split('\n').slice(0, -1)
  const results = lines.map((line, index) => differencesFromAjv(index + 1, line))
  expect(results.flatMap(({ differences }) => differences)).toEqual([])
  expect(new Set(results.map(({ compatible }) => compatible))).toEqual(new Set([0, 1, 2]))
})
