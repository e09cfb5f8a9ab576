import { nodeFileSystem, replaceFileDurably, seededRandom } from '@kavka/kernel'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileSystemConformance } from './conformance/file-system.ts'
import { MemoryFileSystem } from './memory-file-system.ts'
import { VirtualScheduler } from './virtual-scheduler.ts'

fileSystemConformance('MemoryFileSystem', () => {
  const fs = new MemoryFileSystem()
  fs.makeDirectory('/work')
  return { fs, directory: '/work', remove: () => {} }
})

// The kernel package must not import the testkit, so its implementation is tested here.
fileSystemConformance('nodeFileSystem', () => {
  const directory = mkdtempSync(join(tmpdir(), 'file-system-'))
  return { fs: nodeFileSystem, directory, remove: () => rmSync(directory, { recursive: true }) }
})

function synced(content: string): MemoryFileSystem {
  const fs = new MemoryFileSystem()
  fs.makeDirectory('/d')
  replaceFileDurably(fs, '/d/f', content)
  fs.syncDirectory('/')
  return fs
}

test('a crash undoes an unsynced overwrite', () => {
  const fs = synced('base')
  fs.open('/d/f', 'read-write').writevSync([Buffer.from('c')], 0)
  expect(fs.readFile('/d/f').toString()).toBe('case')
  fs.crash()
  expect(fs.readFile('/d/f').toString()).toBe('base')
})

test('a crash loses unsynced data and directory entries and invalidates open files', () => {
  const fs = synced('base')
  const file = fs.open('/d/f', 'read-write')
  file.writevSync([Buffer.from('more')], 4)
  file.truncateSync(6)
  fs.writeFile('/d/new', 'x')
  fs.rename('/d/f', '/d/g')
  fs.crash()
  expect(fs.list('/d')).toEqual(['f'])
  expect(fs.readFile('/d/f').toString()).toBe('base')
  expect(() => file.sizeBytes()).toThrow('EIO')
})

test('file content and directory entries are synced independently', () => {
  const fs = synced('base')
  fs.writeFile('/d/named', 'lost')
  fs.syncDirectory('/d')
  const file = fs.open('/d/unnamed', 'create')
  file.writevSync([Buffer.from('kept')], 0)
  file.syncSync()
  fs.crash()
  expect(fs.list('/d')).toEqual(['f', 'named'])
  expect(fs.sizeBytes('/d/named')).toBe(0)
})

test('a background directory sync persists the entries that existed when it started', async () => {
  const scheduler = new VirtualScheduler({ wallMsAtStart: 1_000 })
  const fs = new MemoryFileSystem({ syncDelayMs: 5 }, { scheduler })
  fs.makeDirectory('/d')
  fs.syncDirectory('/')
  fs.writeFile('/d/before', '')
  const synced = fs.syncDirectoryInBackground('/d')
  fs.writeFile('/d/after', '')
  await scheduler.advance(5)
  await synced
  expect(fs.modifiedMs('/d/before')).toBe(1_000)
  const file = fs.open('/d/before', 'read-write')
  file.writevSync([Buffer.from('x')], 0)
  expect(fs.modifiedMs('/d/before')).toBe(1_005)
  const interrupted = fs.syncDirectoryInBackground('/d')
  fs.crash()
  expect(fs.list('/d')).toEqual(['before'])
  await Promise.all([expect(interrupted).rejects.toMatchObject({ code: 'EIO' }), scheduler.advance(5)])
})

test('a randomized crash keeps any subset of writes, possibly torn, and renames are atomic', () => {
  const contents = new Set<string>()
  const names = new Set<string>()
  for (let seed = 0; seed < 400; seed++) {
    const fs = synced('....')
    const file = fs.open('/d/f', 'read-write')
    file.writevSync([Buffer.from('ab')], 0)
    file.writevSync([Buffer.from('cd')], 2)
    fs.rename('/d/f', '/d/g')
    fs.crash(seededRandom(seed))
    names.add(fs.list('/d').join())
    contents.add(fs.readFile(`/d/${fs.list('/d')[0]}`).toString())
  }
  expect([...names].toSorted()).toEqual(['f', 'g'])
  expect([...contents].toSorted()).toEqual(['....', '..c.', '..cd', 'a...', 'a.c.', 'a.cd', 'ab..', 'abc.', 'abcd'])
})

test('replaceFileDurably leaves the old or the new content after any crash', () => {
  for (let seed = 0; seed < 200; seed++) {
    const fs = synced('old')
    const lift = fs.inject({ operation: 'sync-directory', code: 'EIO' })
    expect(() => replaceFileDurably(fs, '/d/f', 'new')).toThrow('EIO')
    lift()
    fs.crash(seededRandom(seed))
    expect(['old', 'new']).toContain(fs.readFile('/d/f').toString())
  }
})

test('a sync covers only earlier writes, and a crash can interrupt it', async () => {
  const scheduler = new VirtualScheduler()
  const fs = new MemoryFileSystem({ syncDelayMs: 5 }, { scheduler })
  const file = fs.open('/f', 'create')
  fs.syncDirectory('/')
  file.writevSync([Buffer.from('a')], 0)
  const first = file.sync()
  file.writevSync([Buffer.from('b')], 1)
  await scheduler.advance(5)
  await first
  const second = expect(file.sync()).rejects.toThrow('EIO')
  fs.crash()
  await scheduler.advance(5)
  await second
  expect(fs.readFile('/f').toString()).toBe('a')
})

test('after a failed sync, the data stays readable until a crash but never becomes durable', () => {
  const fs = synced('base')
  const file = fs.open('/d/f', 'read-write')
  fs.inject({ operation: 'sync', code: 'EIO', times: 1 })
  file.writevSync([Buffer.from('BASE')], 0)
  expect(() => file.syncSync()).toThrow('EIO')
  file.syncSync()
  expect(fs.readFile('/d/f').toString()).toBe('BASE')
  fs.crash()
  expect(fs.readFile('/d/f').toString()).toBe('base')
})

describe('a limited disk', () => {
  const BLOCK = 4_096

  test('accepts a partial write, fails with ENOSPC, and reuses freed space', () => {
    const fs = new MemoryFileSystem({ capacityBytes: 2 * BLOCK, inodeCount: 5 })
    fs.writeFile('/a', 'x')
    const file = fs.open('/b', 'create')
    expect(() => file.writevSync([Buffer.alloc(BLOCK + 1)], 0)).toThrow('ENOSPC')
    expect(fs.sizeBytes('/b')).toBe(BLOCK)
    expect(fs.space('/')).toEqual({ totalBytes: 2 * BLOCK, usableBytes: 0, totalInodes: 5, freeInodes: 3 })
    fs.removeFile('/a')
    file.writevSync([Buffer.alloc(BLOCK + 1)], 0)
    file.truncateSync(BLOCK)
    expect(fs.space('/').usableBytes).toBe(BLOCK)
  })

  test('without bytes allows overwrites, appends within a block and empty files, but no directory', () => {
    const fs = new MemoryFileSystem()
    fs.writeFile('/a', 'old')
    fs.otherProgram.takeAll('bytes')
    fs.open('/a', 'read-write').writevSync([Buffer.alloc(BLOCK)], 0)
    expect(() => fs.open('/b', 'create').writevSync([Buffer.alloc(1)], 0)).toThrow('ENOSPC: write')
    expect(() => fs.makeDirectory('/d')).toThrow('ENOSPC: mkdir')
    fs.otherProgram.returnAll()
    fs.makeDirectory('/d')
  })

  test('without inodes allows appends and renames, but no new file or directory', () => {
    const fs = new MemoryFileSystem()
    fs.writeFile('/a', '')
    fs.otherProgram.takeAll('inodes')
    fs.writeFile('/a', Buffer.alloc(2 * BLOCK))
    fs.rename('/a', '/b')
    expect(() => fs.open('/c', 'create')).toThrow('ENOSPC: open')
    expect(() => fs.createDirectory('/d')).toThrow('ENOSPC: mkdir')
    expect(fs.list('/')).toEqual(['b'])
    fs.removeFile('/b')
    fs.createDirectory('/d')
  })

  test.each(['removal', 'truncation'])('does not undo a %s in a crash once its space is reused', (how) => {
    const fs = new MemoryFileSystem({ capacityBytes: BLOCK })
    replaceFileDurably(fs, '/a', 'old')
    if (how === 'removal') fs.removeFile('/a')
    else fs.open('/a', 'read-write').truncateSync(0)
    fs.otherProgram.takeAll('bytes')
    fs.crash()
    expect(fs.exists('/a') ? fs.sizeBytes('/a') : 0).toBe(0)
  })

  test.each(['closed', 'abandoned'])('frees a removed file only when it is %s', (how) => {
    const fs = new MemoryFileSystem({ capacityBytes: BLOCK, inodeCount: 1 })
    const file = fs.open('/a', 'create')
    file.writevSync([Buffer.alloc(1)], 0)
    fs.removeFile('/a')
    expect(fs.space('/')).toMatchObject({ usableBytes: 0, freeInodes: 0 })
    if (how === 'closed') file.close()
    else fs.abandonOpenFiles()
    expect(fs.space('/')).toMatchObject({ usableBytes: BLOCK, freeInodes: 1 })
  })
})

test('faults can be restricted to paths and removed', () => {
  const fs = synced('base')
  fs.writeFile('/d/other', 'x')
  const lift = fs.inject({ operation: 'read', code: 'EIO', pathIncludes: 'other' })
  expect(fs.readFile('/d/f').toString()).toBe('base')
  expect(() => fs.readFile('/d/other')).toThrow('EIO')
  lift()
  expect(fs.readFile('/d/other').toString()).toBe('x')
})

test('corruption is visible immediately and survives a crash', () => {
  const fs = synced('base')
  fs.corrupt('/d/f', 1, Buffer.from('?'))
  expect(fs.readFile('/d/f').toString()).toBe('b?se')
  fs.crash()
  expect(fs.readFile('/d/f').toString()).toBe('b?se')
})

test('lost writes stay readable until power loss, and become durable if the fault is removed first', () => {
  const lost = synced('base')
  lost.loseSyncs('/d/')
  const file = lost.open('/d/f', 'read-write')
  file.writevSync([Buffer.from('more')], 4)
  file.syncSync()
  expect(lost.readFile('/d/f').toString()).toBe('basemore')
  lost.crash()
  expect(lost.readFile('/d/f').toString()).toBe('base')

  const late = synced('base')
  const lift = late.loseSyncs('/d/')
  const other = late.open('/d/f', 'read-write')
  other.writevSync([Buffer.from('more')], 4)
  other.syncSync()
  lift()
  late.crash()
  expect(late.readFile('/d/f').toString()).toBe('basemore')
})
