import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { InputOffsets } from './input-offsets.ts'

let directory: string
beforeEach(() => void (directory = mkdtempSync(join(tmpdir(), 'kavka-offsets-'))))
afterEach(() => rmSync(directory, { recursive: true }))

test('offsets continue across runs, also with fewer or more partitions', () => {
  const first = new InputOffsets(directory, 2)
  first.reserve([{ partition: 0 }, { partition: 1 }, { partition: 0 }])
  expect(first.start).toEqual([0, 0])
  new InputOffsets(directory, 1).reserve([{ partition: 0 }])
  expect(new InputOffsets(directory, 3).start).toEqual([3, 1, 0])
})

test.each(['-1', 'ten', '2147483648'])('rejects the offset %s', (text) => {
  writeFileSync(new InputOffsets(directory, 1).file, text)
  expect(() => new InputOffsets(directory, 1)).toThrow('input-offsets.txt must contain only offsets')
})
