import { silentLogger } from '@kavka/kernel'
import type { NodeId } from '@kavka/protocol'
import { LogManager } from '../manager/log-manager.ts'
import { LogFixture } from '../testing/log-fixture.ts'
import { unmountedDiskProblem } from './known-log-dirs.ts'

/** A host with mountable disks. Unmounting a disk exposes the empty directory beneath it. */
function machine(mounted: Set<string>) {
  const fixture = new LogFixture({ manager: { logDirs: ['/a', '/disk/b'], placesAlsoKnownIn: ['/metadata'] } })
  const mountPointOf = (path: string): string =>
    [...mounted].find((mount) => path === mount || path.startsWith(`${mount}/`)) ?? '/'
  const { fs, scheduler, random } = fixture
  const open = async (logDirs = ['/a', '/disk/b'], voterDirectory: string | null = null) => {
    const options = { ...fixture.managerOptions, logDirs, voterDirectory, nodeId: 1 as NodeId }
    const opened = await LogManager.open(options, { fs, scheduler, random, logger: silentLogger, mountPointOf })
    if (!opened.ok) return opened.error.message
    const states = opened.value.directories.map(({ path, state }) => `${path} ${state}`)
    await opened.value.close(1)
    return states
  }
  return { fs, open }
}

test('does not write to the mount point of an unmounted disk', async () => {
  const mounted = new Set(['/disk'])
  const { fs, open } = machine(mounted)
  expect(await open()).toEqual(['/a online', '/disk/b online'])
  mounted.delete('/disk')
  fs.rename('/disk', '/unmounted')
  fs.makeDirectory('/disk')
  for (let start = 0; start < 2; start++)
    expect([await open(), fs.list('/disk')]).toEqual([['/a online', '/disk/b offline'], []])
  // If this is the only log directory, the list of known log directories in the metadata directory is used.
  expect(await open(['/disk/b'])).toMatch(
    /^\/disk\/b was on a disk mounted at \/disk, but no disk is mounted there, .* remove the directory from log\.dirs/,
  )
  fs.removeDirectory('/disk')
  fs.rename('/unmounted', '/disk')
  mounted.add('/disk')
  expect(await open()).toEqual(['/a online', '/disk/b online'])
})

test.each([
  ['the first log directory', ['/disk/b', '/a'], '/disk/b'],
  ['a directory of its own', ['/a', '/disk/b'], '/disk/metadata'],
  ['the mount point', ['/a', '/disk/b'], '/disk'],
])('a controller does not start without the disk of its metadata log, which is in %s', async (_, logDirs, voter) => {
  const mounted = new Set(['/disk'])
  const { fs, open } = machine(mounted)
  await open(logDirs, voter)
  mounted.delete('/disk')
  fs.rename('/disk', '/unmounted')
  fs.makeDirectory('/disk')
  expect(await open(logDirs, voter)).toEqual(expect.stringContaining(`The metadata log in ${voter} was on a disk`))
  expect(fs.list('/disk')).toEqual([])
  expect(await open(logDirs, '/disk2')).toContain('/disk/b offline')
})

test('after one start without it, the path is treated as a new log directory', async () => {
  const mounted = new Set(['/disk'])
  const { fs, open } = machine(mounted)
  await open()
  mounted.delete('/disk')
  fs.removeDirectory('/disk')
  expect(await open(['/a'])).toEqual(['/a online'])
  expect(await open()).toEqual(['/a online', '/disk/b online'])
})

test.each([
  ['another disk is mounted there', 'new', '/disk', false],
  ['its data was moved into the directory', 'id', '/', false],
  ['nothing is mounted, and there is other data', 'other', '/', true],
  ['nothing is mounted, and there is none', null, '/', true],
  ['only the disk above it is mounted', null, '/disk', true],
  ['it was moved elsewhere', null, '/elsewhere', false],
  ['mount information is unavailable', null, null, false],
])('%s', (_, foundId, mountPoint, isAbsent) => {
  const known = {
    path: '/disk/b/data',
    directoryId: 'id',
    mountPoint: mountPoint === '/disk' && isAbsent ? '/disk/b' : '/disk',
  }
  expect(unmountedDiskProblem(known, foundId, () => mountPoint) !== null).toBe(isAbsent)
})
