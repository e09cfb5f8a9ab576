import { buildBatch } from '@kavka/protocol'
import type { LeaderEpoch } from '@kavka/protocol'
import { MemoryFileSystem, VirtualScheduler } from '@kavka/testkit'
import { LogFixture, PARTITION, TOPIC_ID } from '../testing/log-fixture.ts'
import { BoundFileSystem } from './bound-file-system.ts'

const DATA = '/disk/data'

const displacements: Record<string, (fs: MemoryFileSystem) => void> = {
  'its disk is unmounted': (fs) => fs.unmount('/disk'),
  'another disk is mounted above it': (fs) => {
    fs.unmount('/disk')
    fs.mount('/disk')
    fs.makeDirectory(DATA)
  },
  'a disk is mounted on it': (fs) => fs.mount(DATA),
  'it is removed': (fs) => fs.removeDirectory(DATA),
  'it is renamed': (fs) => fs.rename(DATA, '/disk/moved'),
  'it is replaced': (fs) => {
    fs.rename(DATA, '/disk/moved')
    fs.makeDirectory(DATA)
  },
}

function treeOf(fs: MemoryFileSystem, path: string): unknown {
  if (!fs.exists(path)) return null
  if (!fs.isDirectory(path)) return fs.readFile(path).toString()
  return fs.list(path).map((name) => [name, treeOf(fs, `${path}/${name}`)])
}

function boundDisk() {
  const [disk, clock] = [new MemoryFileSystem(), new VirtualScheduler()]
  disk.makeDirectory(DATA)
  disk.writeFile('/disk/data2', '')
  const fs = new BoundFileSystem({ disk, clock })
  fs.bind(DATA)
  return { disk, clock, fs }
}

const changes: Record<string, (fs: BoundFileSystem) => unknown> = {
  create: (fs) => fs.open(`${DATA}/new`, 'create'),
  open: (fs) => fs.open(`${DATA}/file`, 'read-write'),
  'open to read': (fs) => fs.open(`${DATA}/file`, 'read'),
  readFile: (fs) => fs.readFile(`${DATA}/file`),
  'read of a missing file': (fs) => fs.readFile(`${DATA}/new`),
  writeFile: (fs) => fs.writeFile(`${DATA}/file`, 'changed'),
  makeDirectory: (fs) => fs.makeDirectory(`${DATA}/new`),
  createDirectory: (fs) => fs.createDirectory(`${DATA}/new`),
  'rename from it': (fs) => fs.rename(`${DATA}/file`, '/disk/new'),
  'rename into it': (fs) => fs.rename('/disk/data2', `${DATA}/new`),
  removeFile: (fs) => fs.removeFile(`${DATA}/file`),
  removeDirectory: (fs) => fs.removeDirectory(DATA),
  removeInBackground: (fs) => fs.removeInBackground(`${DATA}/file`),
  setModifiedMs: (fs) => fs.setModifiedMs(`${DATA}/file`, 1),
  syncDirectory: (fs) => fs.syncDirectory(DATA),
  syncDirectoryInBackground: (fs) => fs.syncDirectoryInBackground(DATA),
}

test.each(Object.entries(changes))('%s fails at once in a displaced directory', async (_, change) => {
  const { disk, fs } = boundDisk()
  disk.mount(DATA)
  disk.writeFile(`${DATA}/file`, 'other')
  await expect(async () => change(fs)).rejects.toMatchObject({ code: 'ESTALE' })
  expect(treeOf(disk, DATA)).toEqual([['file', 'other']])
  fs.writeFile('/disk/data2', 'a path with the same prefix is not bound')
})

test('writes to an open file check the directory at most every 100 ms, and a failure is permanent', async () => {
  const { disk, clock, fs } = boundDisk()
  const file = fs.open(`${DATA}/file`, 'create')
  const write = (): void => file.writevSync([Buffer.from('x')], 0)
  const identityOf = jest.spyOn(disk, 'identityOf')
  for (let elapsedMs = 0; elapsedMs < 300; elapsedMs++) {
    await clock.advance(1)
    write()
  }
  expect(identityOf).toHaveBeenCalledTimes(3)
  disk.mount(DATA)
  await clock.advance(100)
  expect(write).toThrow('ESTALE')
  disk.unmount(DATA)
  expect(write).toThrow('ESTALE')
})

describe.each(Object.entries(displacements))('a log directory goes offline if %s', (_, displace) => {
  async function displaced() {
    const fixture = new LogFixture({ config: { flushMessages: 1 }, manager: { logDirs: [DATA, '/other'] } })
    const { fs, scheduler } = fixture
    fs.makeDirectory('/disk')
    fs.mount('/disk')
    const log = await fixture.log()
    const write = async (): Promise<void> => {
      const batch = buildBatch([{ timestamp: scheduler.wallMs(), key: null, value: Buffer.alloc(10) }])
      log.appendAsLeader(batch, 0 as LeaderEpoch, 'client')
      await fixture.settle()
    }
    await write()
    expect(log.directory).toBe(`${DATA}/golden-0`)
    displace(fs)
    if (fs.exists(DATA)) fs.writeFile(`${DATA}/.lock`, 'of another node')
    const found = treeOf(fs, DATA)
    const expectOfflineAndUntouched = async (): Promise<void> => {
      expect(fixture.manager.directories.map(({ state }) => state)).toEqual(['offline', 'online'])
      expect(fixture.manager.getOrCreate(PARTITION, TOPIC_ID, fixture.config)).toMatchObject({
        error: { message: expect.stringContaining(`${DATA} is no longer the directory`) },
      })
      await fixture.close()
      expect(treeOf(fs, DATA)).toEqual(found)
    }
    return { scheduler, log, write, expectOfflineAndUntouched }
  }

  test('within a second on an idle node', async () => {
    const { scheduler, expectOfflineAndUntouched } = await displaced()
    await scheduler.advance(1_000)
    await expectOfflineAndUntouched()
  })

  test('before it acknowledges a record 100 ms later', async () => {
    const { scheduler, log, write, expectOfflineAndUntouched } = await displaced()
    await scheduler.advance(100)
    await write()
    expect(log.durableEndOffset).toBe(1)
    await expectOfflineAndUntouched()
  })
})
