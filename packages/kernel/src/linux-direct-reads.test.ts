import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { linuxDirectReads } from './linux-direct-reads.ts'
import { nodeFileSystem } from './node-file-system.ts'

const directory = mkdtempSync(join(tmpdir(), 'kavka-direct-'))
afterAll(() => rmSync(directory, { recursive: true }))

test('unaligned reads return unsynced bytes, across windows and up to the end of the file', () => {
  const path = join(directory, 'log')
  const content = randomBytes(9_000_001)
  writeFileSync(path, content)
  // The temporary directory can be on a file system without direct reads.
  const file = linuxDirectReads.open(path) ?? nodeFileSystem.open(path, 'read')
  for (const [position, length] of [
    [7, 100],
    [8_388_000, 5_000],
    [3, 8_999_000],
    [8_999_990, 100],
    [9_000_001, 1],
  ] as const) {
    const target = Buffer.alloc(length + 1)
    const count = file.readSync(target, 1, length, position)
    expect(target.subarray(1, 1 + count).equals(content.subarray(position, position + length))).toBe(true)
  }
  file.close()
})

test('a file that cannot be opened is left to an ordinary read', () => {
  expect(linuxDirectReads.open(join(directory, 'absent'))).toBeNull()
})
