import { MemoryFileSystem } from '@kavka/testkit'
import { lockDirectory, withoutFileLock } from './directory-lock.ts'
import type { LockFile } from './directory-lock.ts'

/** A container sees only its own processes. */
const inContainer = (host: string, id: number) => ({
  id,
  host,
  incarnation: (other: number) => (other === id ? 'now' : null),
})

/** One kernel for all containers. */
function kernel(): LockFile {
  const locked = new Set<string>()
  return (path) => {
    if (locked.has(path)) return null
    locked.add(path)
    return () => locked.delete(path)
  }
}

test('a process in another container holds the lock until it unlocks', () => {
  const disk = new MemoryFileSystem()
  disk.makeDirectory('/data')
  const lockFile = kernel()
  const first = lockDirectory('/data', { disk, processes: inContainer('one', 1), lockFile })
  const other = { disk, processes: inContainer('two', 2), lockFile }
  expect(lockDirectory('/data', other)).toEqual({
    ok: false,
    error: expect.stringMatching(
      '^/data is in use by another process, perhaps in another container .* does not support locks',
    ),
  })
  expect(disk.readFile('/data/.lock').toString()).toBe('1 now one ?\n')
  if (first.ok) first.value()
  expect(lockDirectory('/data', other).ok).toBe(true)
})

test('releases the lock even if the disk has become read-only', () => {
  const disk = new MemoryFileSystem()
  disk.makeDirectory('/data')
  const ports = { disk, processes: inContainer('one', 1), lockFile: kernel() }
  const locked = lockDirectory('/data', ports)
  const lift = disk.inject({ operation: 'remove', code: 'EROFS' })
  expect(() => locked.ok && locked.value()).toThrow('EROFS')
  lift()
  expect(lockDirectory('/data', ports).ok).toBe(true)
})

describe('on a host without /proc, where some process has the ID of the last holder', () => {
  let disk: MemoryFileSystem
  const lock = (id: number, lockFile: LockFile) =>
    lockDirectory('/data', { disk, processes: { id, host: 'mac', incarnation: () => '?' }, lockFile })
  const rejection = (text: string) => ({ ok: false, error: expect.stringContaining(text) })

  beforeEach(() => {
    disk = new MemoryFileSystem()
    disk.makeDirectory('/data')
    disk.writeFile('/data/.process-lock', '')
  })

  test('the kernel lock tells a live node from a reused ID', () => {
    const beforeReboot = kernel()
    lock(1, beforeReboot)
    // Release 0.5.0 writes and expects the same content.
    expect(disk.readFile('/data/.lock').toString()).toBe('1 ? mac ?\n')
    expect(lock(2, beforeReboot)).toEqual(rejection('in use by process 1'))
    expect(lock(2, kernel()).ok).toBe(true)
  })

  test.each([
    ['the holder', withoutFileLock, kernel()],
    ['the new node', kernel(), withoutFileLock],
  ])('the directory stays locked if %s gets no kernel lock', (_, first, second) => {
    lock(1, first)
    expect(lock(2, second)).toEqual(rejection('if that process is not a Kavka node, delete the .lock file'))
  })

  test('the directory stays locked if the file of the kernel lock was deleted', () => {
    lock(1, kernel())
    disk.removeFile('/data/.process-lock')
    expect(lock(2, kernel())).toEqual(rejection('in use by process 1'))
  })
})
