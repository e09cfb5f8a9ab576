import { seededRandom } from '@kavka/kernel'

import { CellCache } from './cell-cache.ts'
import { Cells } from './cells.ts'
import type { CellReader } from './cells.ts'
import { byKey, rangeOfPrefix } from './disk.ts'
import type { DiskWrite, KeyRange } from './disk.ts'
import { MemoryDisk } from './memory-disk.ts'
import { UndoLog } from './undo-log.ts'

type Model = Map<string, string | null>

test('evicts the cells that are not read, and keeps one that is', () => {
  const cache = new CellCache(10_000)
  const disk = new MemoryDisk()
  const cells = new Cells(disk, cache, 'store')
  const keys = Array.from({ length: 1000 }, (_, i) => `key${i}`)
  const read = jest.spyOn(disk, 'get')
  for (const key of keys) for (const each of ['hot', 'hot', key]) cells.get(each)
  expect(read).toHaveBeenCalledTimes(1 + keys.length)
  expect(cache.slots.all().filter(({ key }) => keys.slice(0, 900).includes(key))).toEqual([])
})

test('does not search the disk for most absent keys of an unused range, until the filter is full', async () => {
  const disk = new MemoryDisk()
  const cells = new Cells(disk, new CellCache(100_000), '')
  cells.noteUnused(() => rangeOfPrefix('k'))
  const read = jest.spyOn(disk, 'get')
  const write = async (from: number, to: number): Promise<string[]> => {
    const keys = Array.from({ length: to - from }, (_, i) => `k${from + i}`)
    expect(keys.filter((key) => cells.get(key) !== null)).toEqual([])
    for (const key of keys) cells.set(key, 'v')
    const batch: DiskWrite[] = []
    cells.stage()
    cells.commit()
    cells.beginWrite(batch)
    await disk.write(batch)
    cells.endWrite()
    return keys
  }
  const keys = [...(await write(0, 1_000)), ...(await write(1_000, 1_500))]
  expect(read.mock.calls.length).toBeLessThan(100)
  expect(keys.filter((key) => cells.get(key) !== 'v')).toEqual([])
  keys.push(...(await write(1_500, 5_000)))
  expect(keys.filter((key) => cells.get(key) !== 'v')).toEqual([])
})

test.each([0, 1_000, 5_000, 1e6])('matches a model of each version with a cache of %i bytes', async (cacheBytes) => {
  const random = seededRandom(cacheBytes + 1)
  const [disk, cache, undo] = [new MemoryDisk(), new CellCache(cacheBytes), new UndoLog()]
  const cells = new Cells(disk, cache, 'p', undo)
  const keys = Array.from({ length: 30 }, (_, i) => `k${i}`)
  let [written, committed, staged, open]: [Model, Model, Model, Model] = [new Map(), new Map(), new Map(), new Map()]
  const check = async (reader: CellReader, model: Model): Promise<void> => {
    const key = keys[random.below(keys.length)]!
    expect(reader.get(key)).toBe(model.get(key) ?? null)
    const entries = [...model].filter(([, value]) => value !== null).toSorted(byKey)
    expect(await Array.fromAsync(reader.scan(rangeOfPrefix('')))).toEqual(entries)
  }
  const change = (model: Model): void => {
    for (let count = random.below(6); count > 0; count--) {
      const key = keys[random.below(keys.length)]!
      const value = random.below(4) === 0 ? null : String(random.below(1000)).repeat(random.below(50))
      cells.set(key, value)
      model.set(key, value)
    }
  }
  const unused = (): KeyRange => ({ from: `${[...committed.keys(), ''].toSorted().at(-1)}\0`, to: 'l' })
  const write = async (): Promise<void> => {
    const batch: DiskWrite[] = []
    cells.beginWrite(batch)
    await check(cells.committed, committed)
    await disk.write(batch)
    cells.endWrite()
    written = committed
  }
  const steps: (() => void | Promise<void>)[] = [
    () => change(open),
    () => change(open),
    () => {
      undo.isRecording = true
      change(new Map())
      undo.rollBackTo(0)
      undo.clear()
    },
    () => {
      cells.stage()
      staged = new Map(open)
    },
    () => {
      cells.commit()
      committed = staged
    },
    write,
    () => cells.noteUnused(unused),
    () => cache.evict('p'),
    () => {
      const isReset = random.below(3) === 0
      cells[isReset ? 'reset' : 'discard']()
      staged = committed = isReset ? written : committed
      open = new Map(committed)
    },
  ]
  for (let step = 0; step < 1000; step++) {
    await steps[random.below(steps.length)]!()
    await check(cells, open)
    await check(cells.committed, committed)
  }
  cells.discard()
  await write()
  const slots = cache.slots.all()
  expect(slots.filter(({ committed, isQueued }) => committed === undefined || !isQueued)).toEqual([])
  expect(slots.reduce((sum, { bytes }) => sum + bytes, 0)).toBeLessThanOrEqual(cacheBytes)
  expect([cells.uncommittedBytes, cache.waitingBytes]).toEqual([0, 0])
})
