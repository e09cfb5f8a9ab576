import { silentLogger } from '@kavka/kernel'
import type { Random } from '@kavka/kernel'
import { MemoryFileSystem, VirtualScheduler } from '@kavka/testkit'
import { DelayedRemovals } from './delayed-removals.ts'

const DELAY_MS = 1_000
const DIRECTORIES = Array.from({ length: 20 }, (_, at) => `/data/topic-${at}.deleted`)

/** A disk with four files per directory, on which each removal takes a millisecond. */
function diskOf(scheduler: VirtualScheduler): { readonly fs: MemoryFileSystem; readonly mostAtOnce: () => number } {
  const fs = new MemoryFileSystem({ syncDelayMs: 1 }, { scheduler })
  for (const directory of DIRECTORIES) {
    fs.makeDirectory(directory)
    for (const name of ['log', 'index', 'timeindex', 'metadata']) fs.writeFile(`${directory}/${name}`, name)
  }
  const remove = fs.removeInBackground.bind(fs)
  let running = 0
  let most = 0
  fs.removeInBackground = async (path) => {
    most = Math.max(most, ++running)
    await new Promise<void>((resolve) => void scheduler.after(1, resolve))
    await remove(path)
    running--
  }
  return { fs, mostAtOnce: () => most }
}

function leftIn(fs: MemoryFileSystem): number {
  return DIRECTORIES.filter((directory) => fs.exists(directory)).length
}

test('removes files that are due together one at a time', async () => {
  const scheduler = new VirtualScheduler()
  const { fs, mostAtOnce } = diskOf(scheduler)
  const removals = new DelayedRemovals({ fs, scheduler, logger: silentLogger })
  for (const directory of DIRECTORIES) removals.directory(directory, DELAY_MS)
  await scheduler.advance(DELAY_MS - 1)
  expect(leftIn(fs)).toBe(DIRECTORIES.length)
  await scheduler.advance(DELAY_MS)
  expect([leftIn(fs), mostAtOnce()]).toEqual([0, 1])
})

test('a failed removal does not block the others, and cancel leaves the rest for the next startup', async () => {
  const scheduler = new VirtualScheduler()
  const { fs } = diskOf(scheduler)
  const removals = new DelayedRemovals({ fs, scheduler, logger: silentLogger })
  const remove = fs.removeInBackground
  fs.removeInBackground = (path) =>
    path.startsWith(DIRECTORIES[0]!) ? Promise.reject(new Error('EACCES')) : remove(path)
  for (const directory of DIRECTORIES) removals.directory(directory, DELAY_MS)
  await scheduler.advance(DELAY_MS + 12)
  expect(fs.exists(DIRECTORIES[1]!)).toBe(false)
  removals.cancel()
  const left = leftIn(fs)
  await scheduler.advance(DELAY_MS)
  expect([fs.exists(DIRECTORIES[0]!), leftIn(fs)]).toEqual([true, left])
})

test('a power failure during the delay does not restore the old name of a directory', async () => {
  const scheduler = new VirtualScheduler()
  const fs = new MemoryFileSystem({}, { scheduler })
  fs.makeDirectory('/data/orders-0')
  for (const path of ['/', '/data']) fs.syncDirectory(path)
  fs.rename('/data/orders-0', '/data/orders-0.1f-delete')
  new DelayedRemovals({ fs, scheduler, logger: silentLogger }).directory('/data/orders-0.1f-delete', DELAY_MS)
  await scheduler.advance(10)
  fs.crash()
  expect(fs.list('/data')).toEqual(['orders-0.1f-delete'])
})

test('a power failure during the removal of a renamed directory does not restore its old name', async () => {
  const scheduler = new VirtualScheduler()
  const fs = new MemoryFileSystem({}, { scheduler })
  fs.makeDirectory('/data/orders-0')
  for (const name of ['0.log', '7.log', '9.log']) fs.writeFile(`/data/orders-0/${name}`, name)
  for (const path of ['/', '/data', '/data/orders-0']) fs.syncDirectory(path)
  fs.rename('/data/orders-0', '/data/orders-0.1-delete')
  const removals = new DelayedRemovals({ fs, scheduler, logger: silentLogger })
  removals.directory('/data/orders-0.1-delete', DELAY_MS)
  await scheduler.advance(DELAY_MS)
  // The disk loses only the first unsynced change.
  let changes = 0
  const forgetful: Random = {
    below: () => (changes++ === 0 ? 1 : 0),
    unit: () => 0,
    bytes: (length) => new Uint8Array(length),
  }
  fs.crash(forgetful)
  expect(fs.exists('/data/orders-0')).toBe(false)
})

test('files that a compaction replaces during the shutdown start no timer', () => {
  const scheduler = new VirtualScheduler()
  const removals = new DelayedRemovals({ fs: diskOf(scheduler).fs, scheduler, logger: silentLogger })
  removals.cancel()
  const after = jest.spyOn(scheduler, 'after')
  removals.files([`${DIRECTORIES[0]}/log`], DELAY_MS)
  expect(after).not.toHaveBeenCalled()
})
