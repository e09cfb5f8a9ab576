import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

import { Level } from 'level'

import { rangeOfPrefix } from './disk.ts'
import type { Disk } from './disk.ts'
import { openLevelDisk } from './level-disk.ts'

let directory: string
let disk: Disk
let rebuilds: string[]

async function open(): Promise<void> {
  disk = await openLevelDisk(directory, (reason) => rebuilds.push(reason))
}

function fileOf(pattern: RegExp): string {
  return join(
    directory,
    readdirSync(directory).find((file) => pattern.test(file))!,
  )
}

function overwrite(pattern: RegExp, text: string): void {
  const bytes = readFileSync(fileOf(pattern))
  bytes.write('?', bytes.indexOf(text))
  writeFileSync(fileOf(pattern), bytes)
}

/** Reopening moves the entries from LevelDB's log to a table file. */
beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'kavka-state-'))
  rebuilds = []
  await open()
  await disk.write([['key', 'precious']])
  await disk.close()
  await open()
})

afterEach(async () => {
  await disk.close()
  rmSync(directory, { recursive: true })
})

test('keeps binary keys in byte order', async () => {
  const keys = ['x', 'x\0', 'x\u007f', 'x\u0080', 'x\u00ff', 'x\u00ff\u00ff']
  await disk.write(keys.toReversed().map((key) => [key, `${key}\u0100`]))
  await disk.clear({ from: 'x\0', to: 'x\u0080' })
  const found = []
  for await (const entry of disk.scan(rangeOfPrefix('x'))) found.push(entry)
  expect(found).toEqual(keys.toSpliced(1, 2).map((key) => [key, `${key}\u0100`]))
  expect([disk.get('key'), disk.get('x\0'), rebuilds]).toEqual(['precious', undefined, []])
})

test('rejects a second instance', async () => {
  await expect(open()).rejects.toThrow(`Cannot open state directory ${directory}: another instance`)
  expect(disk.get('key')).toBe('precious')
})

test('stops at a corrupt value, and is empty after a restart', async () => {
  await disk.close()
  overwrite(/\.ldb$/, 'precious')
  await open()
  expect(() => disk.get('key')).toThrow('checksum mismatch. Restart the application')
  await disk.close()
  await open()
  expect([disk.get('key'), rebuilds.length]).toEqual([undefined, 1])
})

test.each<[string, () => unknown]>([
  ['a table file is missing', () => rmSync(fileOf(/\.ldb$/))],
  ['the manifest is missing', () => rmSync(fileOf(/^MANIFEST/))],
  ['CURRENT is missing', () => rmSync(fileOf(/^CURRENT/))],
  ['the manifest is corrupt', () => overwrite(/^MANIFEST/, 'leveldb')],
  ['a batch in the middle of the log is corrupt', () => overwrite(/\.log$/, 'early')],
  [
    'it has another format version',
    async () => {
      const database = new Level(directory)
      await database.put('!format', '0')
      await database.close()
    },
  ],
])('starts empty if %s', async (_, damage) => {
  await disk.write([['early', 'x'.repeat(40_000)]])
  await disk.write([['late', 'x']])
  await disk.close()
  await damage()
  await open()
  expect([disk.get('key'), disk.get('late'), rebuilds.length]).toEqual([undefined, undefined, 1])
})

test('finds keys of every length whose bytes are not ASCII', async () => {
  const keys = Array.from({ length: 400 }, (_, i) => 'x'.repeat(i % 2) + '\u00ff'.repeat(1 + (i >> 2)))
  const even = keys.filter((key) => !key.startsWith('x'))
  await disk.write(keys.map((key) => [key, key]))
  expect([...even, ...keys].filter((key) => disk.get(key) !== key)).toEqual([])
})
