import { makeDirectoryDurably, silentLogger } from '@kavka/kernel'
import type { MemoryFileSystem } from '@kavka/testkit'
import { hostRecordPath } from '../files/host-record.ts'
import { LogFixture } from '../testing/log-fixture.ts'
import { LogManager } from './log-manager.ts'

const STATE = '/home/state'
const recordOf = (metadataDirectory: string): string => hostRecordPath(STATE, 'host', metadataDirectory)

/** A host with a disk at /mnt/disk. */
function machine() {
  const { fs, scheduler, random, managerOptions } = new LogFixture()
  const info = jest.fn()
  makeDirectoryDurably(fs, '/mnt/disk')
  fs.mount('/mnt/disk')
  /** Starts and stops a node. Returns the states of its log directories, or the startup error. */
  const start = async (logDirs: readonly string[], voterDirectory: string | null = null) => {
    const metadata = voterDirectory ?? logDirs[0]!
    const placesAlsoKnownIn = logDirs.includes(metadata) ? [] : [metadata]
    const options = { ...managerOptions, logDirs, voterDirectory, placesAlsoKnownIn, hostRecord: recordOf(metadata) }
    const mountPointOf = (path: string): string => fs.mountPointOf(path)
    const logger = { ...silentLogger, info }
    const opened = await LogManager.open(options, { fs, scheduler, random, logger, mountPointOf })
    if (!opened.ok) return opened.error.message
    const states = opened.value.directories.map(({ state }) => state)
    await opened.value.close(1)
    return states
  }
  return { fs, start, info }
}

function filesIn(fs: MemoryFileSystem, directory: string): Map<string, Buffer> {
  return new Map(fs.list(directory).map((name) => [`${directory}/${name}`, fs.readFile(`${directory}/${name}`)]))
}

function deleteNamedFiles(fs: MemoryFileSystem, error: unknown): void {
  for (const file of /delete (.*) to start/.exec(String(error))![1]!.split(' and ')) fs.removeFile(file)
}

describe.each([
  ['a broker', '/mnt/disk/data', false],
  ['a controller', '/mnt/disk/data', true],
  ['a controller on the mount point', '/mnt/disk', true],
])('%s with one disk', (_, path, isVoter) => {
  async function usedMachine() {
    const { fs, start } = machine()
    const restart = () => start([path], isVoter ? path : null)
    expect(await restart()).toEqual(['online'])
    return { fs, restart }
  }

  test('does not start without the disk, also after a power failure, and writes nothing', async () => {
    const { fs, restart } = await usedMachine()
    fs.crash()
    const disk = fs.unmount('/mnt/disk')
    for (let attempt = 0; attempt < 2; attempt++)
      expect(await restart()).toContain(`${path} was on a disk mounted at /mnt/disk, but no disk is mounted there`)
    expect(fs.list('/mnt/disk')).toEqual([])
    fs.mount('/mnt/disk', disk)
    expect(await restart()).toEqual(['online'])
  })

  test('starts on an emptied directory, and on a new disk', async () => {
    const { fs, restart } = await usedMachine()
    for (const name of fs.list('/mnt/disk')) fs.removeDirectory(`/mnt/disk/${name}`)
    expect(await restart()).toEqual(['online'])
    fs.unmount('/mnt/disk')
    fs.mount('/mnt/disk')
    expect(await restart()).toEqual(['online'])
  })

  test('starts if the data was moved from the disk to the same path, and then forgets the disk', async () => {
    const { fs, restart } = await usedMachine()
    const files = filesIn(fs, path)
    fs.unmount('/mnt/disk')
    fs.makeDirectory(path)
    for (const [file, content] of files) fs.writeFile(file, content)
    expect(await restart()).toEqual(['online'])
    expect(fs.list(STATE)).toEqual([])
  })

  test('does not start on the stale original that the disk had hidden', async () => {
    const { fs, start } = machine()
    const restart = () => start([path], isVoter ? path : null)
    const disk = fs.unmount('/mnt/disk')
    await restart()
    const files = filesIn(fs, path)
    fs.mount('/mnt/disk', disk)
    fs.makeDirectory(path)
    for (const [file, content] of files) fs.writeFile(file, content)
    expect(await restart()).toEqual(['online'])
    fs.unmount('/mnt/disk')
    expect(await restart()).toContain('no disk is mounted there')
  })

  test('starts empty after the operator has deleted the file that the error names', async () => {
    const { fs, restart } = await usedMachine()
    fs.unmount('/mnt/disk')
    deleteNamedFiles(fs, await restart())
    expect(await restart()).toEqual(['online'])
  })
})

describe('a node with two disks', () => {
  const BOTH = ['/a', '/mnt/disk/b']

  test('serves from the other one, and does not write to the mount point', async () => {
    const { fs, start } = machine()
    await start(BOTH, '/a')
    const disk = fs.unmount('/mnt/disk')
    fs.removeDirectory(STATE)
    for (let attempt = 0; attempt < 2; attempt++)
      expect([await start(BOTH, '/a'), fs.list('/mnt/disk')]).toEqual([['online', 'offline'], []])
    fs.mount('/mnt/disk', disk)
    expect(await start(BOTH, '/a')).toEqual(['online', 'online'])
  })

  test('treats the path as a new log directory after one start without it', async () => {
    const { fs, start } = machine()
    await start(BOTH)
    fs.unmount('/mnt/disk')
    expect(await start(['/a'])).toEqual(['online'])
    expect(await start(BOTH)).toEqual(['online', 'online'])
  })

  test.each([
    ['the first log directory', ['/mnt/disk/b', '/a'], '/mnt/disk/b'],
    ['a directory beside a log directory', BOTH, '/mnt/disk/metadata'],
    ['the mount point', BOTH, '/mnt/disk'],
    ['a disk of its own', ['/a'], '/mnt/disk/metadata'],
  ])('does not start without the disk of its metadata log, which is in %s', async (_, logDirs, voter) => {
    const { fs, start } = machine()
    await start(logDirs, voter)
    fs.unmount('/mnt/disk')
    const error = await start(logDirs, voter)
    expect(error).toContain(`The metadata log in ${voter} was on a disk`)
    expect(fs.list('/mnt/disk')).toEqual([])
    deleteNamedFiles(fs, error)
    expect(await start(logDirs, voter)).toEqual(logDirs.map(() => 'online'))
  })
})

describe('the state directory', () => {
  test('is not created for data on the root file system or on its own file system', async () => {
    const { fs, start } = machine()
    await start(['/a'])
    fs.makeDirectory('/home')
    expect(fs.list('/home')).toEqual([])
    fs.mount('/home')
    await start(['/home/data'])
    expect(fs.list('/home')).toEqual(['data'])
  })

  test('may be read-only', async () => {
    const { fs, start, info } = machine()
    fs.inject({ operation: 'make-directory', code: 'EROFS', pathIncludes: STATE })
    expect(await start(['/mnt/disk/data'])).toEqual(['online'])
    expect(info).toHaveBeenCalledWith(expect.anything(), expect.stringContaining('Set XDG_STATE_HOME'))
  })

  test('loses the records of deleted data, and keeps those of unmounted disks', async () => {
    const { fs, start } = machine()
    for (const mountPoint of ['/media/usb', '/test/loop']) {
      fs.makeDirectory(mountPoint)
      fs.mount(mountPoint)
      await start([`${mountPoint}/data`])
      fs.unmount(mountPoint)
    }
    for (const name of ['deleted', 'kept']) await start([`/mnt/disk/${name}`])
    for (const path of ['/media/usb', '/test', '/mnt/disk/deleted']) fs.removeDirectory(path)
    await start(['/mnt/disk/new'])
    expect(fs.list(STATE).map((name) => `${STATE}/${name}`)).toEqual(
      ['/media/usb/data', '/mnt/disk/kept', '/mnt/disk/new'].map(recordOf).toSorted(),
    )
  })
})
