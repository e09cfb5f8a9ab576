import { cpSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { silentLogger } from '@kavka/kernel'
import type { Logger } from '@kavka/kernel'
import { VirtualScheduler } from '@kavka/testkit'
import { Level } from 'level'
import { CorruptStoreError, LevelStore } from '../level-store.ts'
import { readPosition } from './write-position.ts'

let home: string
let directory: string
let scheduler: VirtualScheduler
let events: unknown[]

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'write-position-'))
  directory = join(home, 'store')
  scheduler = new VirtualScheduler()
  events = []
})

afterEach(() => rmSync(home, { recursive: true }))

function open(path = directory): Promise<LevelStore> {
  const error = (fields: { readonly event: string }): void => void events.push(fields.event)
  return LevelStore.open(path, { owner: { logger: { ...silentLogger, error } as Logger, scheduler } })
}

function put(store: LevelStore, key: string, sizeBytes = 10): Promise<void> {
  return store.write([{ kind: 'put', key, value: Buffer.alloc(sizeBytes, key) }])
}

/** Opens the store, writes the keys, and returns all its keys. */
async function run(keys: readonly string[], path = directory): Promise<string> {
  const store = await open(path)
  for (const key of keys) await put(store, key)
  const entries = await store.range('', '~')
  await store.close()
  return entries.map(([key]) => key).join('')
}

function fileIn(path: string, pattern: RegExp): string {
  return join(
    path,
    readdirSync(path).findLast((name) => pattern.test(name))!,
  )
}

const logIn = (path: string): string => fileIn(path, /\.log$/)
const filesIn = (path: string): unknown => readdirSync(path).map((name) => [name, readFileSync(join(path, name))])

async function until(holds: () => Promise<boolean> | boolean): Promise<void> {
  while (!(await holds())) await setTimeout(1)
}

const FAULTS: Record<string, (log: string) => void> = {
  removed: (log) => rmSync(log),
  emptied: (log) => writeFileSync(log, ''),
  'cut after its first write': (log) => writeFileSync(log, readFileSync(log).subarray(0, statSync(log).size / 2)),
  "replaced with another store's": (log) => renameSync(logIn(join(home, 'other')), log),
}

describe.each(Object.entries(FAULTS))('a log file that is %s', (_, fault) => {
  beforeEach(async () => {
    await run(['x', 'y', 'z'], join(home, 'other'))
  })

  test.each([
    ['its first run', 0],
    ['a later run', 2],
  ])('after %s keeps the store from opening, and nothing is changed', async (_when, earlierRuns) => {
    for (let count = 0; count < earlierRuns; count++) await run(['a'])
    await run(['b', 'c'])
    const log = logIn(directory)
    fault(log)
    const before = filesIn(directory)
    await expect(open()).rejects.toThrow(CorruptStoreError)
    await expect(open()).rejects.toThrow(basename(log))
    expect(filesIn(directory)).toEqual(before)
  })

  test.each(['a write', 'the timer', 'close'])('while the store is open is written again by %s', async (trigger) => {
    await run(['a'])
    const store = await open()
    for (const key of ['b', 'c']) await put(store, key)
    fault(logIn(directory))
    if (trigger === 'a write') await put(store, 'c', 1_000)
    if (trigger === 'the timer') await scheduler.advance(1_000)
    if (trigger !== 'close') await until(() => events.length > 0)
    await store.close()
    expect(await run([])).toBe('abc')
    expect(events).toEqual(['metadata-file-rewritten'])
  })
})

test('the position follows the writes without a close, and its files keep their size and inode', async () => {
  const store = await open()
  const paths = [join(directory, 'write-position'), `${directory}.write-position`]
  const identities = (): unknown => paths.map((path) => [statSync(path).ino, statSync(path).size])
  const before = identities()
  // The writes fill several logs.
  for (const key of 'abcdefghij') await put(store, key, 2 ** 20)
  const log = logIn(directory)
  for (const path of paths) await until(async () => (await readPosition(path))?.sizeBytes === statSync(log).size)
  expect(identities()).toEqual(before)
  await store.close()
  expect(await run([])).toBe('abcdefghij')
  expect(events).toEqual([])
})

test('a store whose log cannot be written again fails its writes', async () => {
  const store = await open()
  await put(store, 'a')
  const log = logIn(directory)
  rmSync(log)
  rmSync(fileIn(directory, /^MANIFEST-/))
  await expect(put(store, 'b')).rejects.toThrow(log)
  await store.close()
})

test('an older manifest keeps the store from opening, because LevelDB would delete the newer tables', async () => {
  await run(['a'])
  const older = readFileSync(fileIn(directory, /^MANIFEST-/))
  await run(['b'])
  writeFileSync(fileIn(directory, /^MANIFEST-/), older)
  await expect(open()).rejects.toThrow(/\d+\.log is missing, although MANIFEST-\d+ names it/)
})

test('a power failure that leaves a torn write and stale or torn positions is no loss', async () => {
  await run(['a'])
  const position = join(directory, 'write-position')
  const stale = readFileSync(position)
  await run(['b'])
  const torn = Buffer.concat([readFileSync(position).subarray(0, 30), stale.subarray(30)])
  for (const content of [torn, stale, Buffer.alloc(0), Buffer.alloc(stale.length)]) {
    writeFileSync(logIn(directory), Buffer.of(1, 2, 3), { flag: 'a' })
    for (const path of [position, `${directory}.write-position`]) writeFileSync(path, content)
    expect(await run(['c'])).toBe('abc')
  }
  expect(events).toEqual([])
})

test('a release that ignores the positions can use the store in between', async () => {
  await run(['a', 'b'])
  const level = new Level(directory)
  await level.del('b', { sync: true })
  await level.close()
  expect(await run(['c'])).toBe('ac')
  expect(events).toEqual([])
})

test('a directory that is restored from a backup opens, and is reported once', async () => {
  await run(['a'])
  cpSync(directory, join(home, 'backup'), { recursive: true })
  await run(['b'])
  rmSync(directory, { recursive: true })
  cpSync(join(home, 'backup'), directory, { recursive: true })
  expect([await run(['c']), await run([])]).toEqual(['ac', 'ac'])
  expect(events).toEqual(['metadata-log-restored'])
})

test('removing the position accepts the loss, which is reported', async () => {
  await run(['a'])
  await run(['b'])
  rmSync(logIn(directory))
  rmSync(join(directory, 'write-position'))
  expect(await run([])).toBe('a')
  expect(events).toEqual(['metadata-log-restored'])
})

test('a new store in the place of a removed one is not reported', async () => {
  for (const key of ['a', 'b']) await run([key])
  rmSync(directory, { recursive: true })
  expect([await run(['c']), await run([])]).toEqual(['c', 'c'])
  expect(events).toEqual([])
})
