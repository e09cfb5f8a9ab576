import { seededRandom } from '@kavka/kernel'

import { int32 } from './binary-string.ts'
import { Cells } from './cells.ts'
import { byKey, isInRange, rangeOfPrefix } from './disk.ts'
import type { DiskWrite } from './disk.ts'
import { MemoryDisk } from './memory-disk.ts'
import { CellCache } from './cell-cache.ts'
import { SortedMap } from './sorted-map.ts'

function createMap() {
  const disk = new MemoryDisk()
  const cells = new Cells(disk, new CellCache(4096), '')
  const flush = async (): Promise<DiskWrite[]> => {
    const batch: DiskWrite[] = []
    cells.stage()
    cells.commit()
    cells.beginWrite(batch)
    await disk.write(batch)
    cells.endWrite()
    return batch
  }
  return { disk, flush, map: new SortedMap(cells, 'm') }
}

test('matches a sorted model through splits and removals, and leaves no page when it is empty', async () => {
  const { disk, flush, map } = createMap()
  const random = seededRandom(1)
  const model = new Map<string, string>()
  for (let step = 0; step < 3000; step++) {
    const key = int32(random.below(1000))
    const value = random.below(4) === 0 ? null : `${step}\u00ff`.repeat(random.below(100))
    map.set(key, value)
    if (value === null) model.delete(key)
    else model.set(key, value)
    if (step % 100 !== 0) continue
    await flush()
    const range = { from: int32(random.below(500)), to: int32(random.below(1100)) }
    expect([...map.range(range)]).toEqual([...model].filter(([each]) => isInRange(each, range)).toSorted(byKey))
    expect(map.get(range.from)).toBe(model.get(range.from))
  }
  const removed = []
  for (const entry of map.range(rangeOfPrefix(''))) {
    removed.push(entry)
    map.set(entry[0], null)
  }
  await flush()
  expect(removed).toEqual([...model].toSorted(byKey))
  expect((await disk.scan(rangeOfPrefix('')).next()).done).toBe(true)
})

test('writes a bounded number of bytes for an insertion into a large map', async () => {
  const { flush, map } = createMap()
  for (let i = 0; i < 5000; i++) map.set(int32(2 * i), 'x'.repeat(100))
  await flush()
  map.set(int32(5001), 'y')
  expect((await flush()).flat().join('').length).toBeLessThan(3000)
})
