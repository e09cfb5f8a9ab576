import { replaceFileDurably, seededRandom } from '@kavka/kernel'
import { MemoryFileSystem } from '@kavka/testkit'
import { rollBackInterruptedRenames, StepwiseRenameFileSystem } from './stepwise-rename.ts'

const FILES = ['0.index', '0.index.new', '0.log']
const filesIn = (directory: string) => FILES.map((name) => `/data/${directory}/${name}=${name}`)

function diskWithOpenFile(): MemoryFileSystem {
  const disk = new MemoryFileSystem({ isWindowsDrive: true })
  disk.makeDirectory('/data/a-0')
  for (const name of FILES) replaceFileDurably(disk, `/data/a-0/${name}`, name)
  disk.writeBackNames()
  disk.open('/data/a-0/0.index', 'read')
  return disk
}

function contentOf(disk: MemoryFileSystem, path = '/data'): string[] {
  if (!disk.isDirectory(path)) return [`${path}=${disk.readFile(path).toString()}`]
  const names = disk.list(path)
  return names.length === 0 ? [path] : names.flatMap((name) => contentOf(disk, `${path}/${name}`))
}

/** Fails all changes after the first `count`. Returns true if `work` has completed. */
function runSteps(disk: MemoryFileSystem, count: number, work: () => void): boolean {
  let left = count
  const operations = ['write', 'sync', 'sync-directory', 'rename', 'remove', 'make-directory'] as const
  const lifts = operations.map((operation) => disk.inject({ operation, code: 'EIO', appliesWhile: () => --left < 0 }))
  try {
    work()
  } catch (error) {
    if (left >= 0) throw error
  }
  for (const lift of lifts) lift()
  return left >= 0
}

test.each([
  ['renaming a directory with an open file', 'a-0', 'b-0', filesIn('b-0')],
  [
    'replacing an open file',
    'a-0/0.index.new',
    'a-0/0.index',
    ['/data/a-0/0.index=0.index.new', '/data/a-0/0.log=0.log'],
  ],
])('%s is atomic if the host crashes at any step, and again during the rollback', (_, from, to, renamed) => {
  for (let seed = 0; seed < 20; seed++) {
    const random = seededRandom(seed)
    for (let steps = 0, isComplete = false; !isComplete; steps++) {
      const disk = diskWithOpenFile()
      const fs = new StepwiseRenameFileSystem({ logDirs: ['/data'] }, { disk })
      isComplete = runSteps(disk, steps, () => fs.rename(`/data/${from}`, `/data/${to}`, 'replace'))
      if (seed % 2 === 0) disk.abandonOpenFiles()
      else disk.crash(random)
      runSteps(disk, random.below(10), () => rollBackInterruptedRenames(disk, '/data'))
      disk.crash(random)
      rollBackInterruptedRenames(disk, '/data')
      expect(isComplete ? [renamed] : [renamed, filesIn('a-0')]).toContainEqual(contentOf(disk))
    }
  }
})

test.each(['EACCES', 'EIO'] as const)('a persistent %s is thrown', (code) => {
  const disk = diskWithOpenFile()
  disk.inject({ operation: 'rename', code })
  const fs = new StepwiseRenameFileSystem({ logDirs: ['/data'] }, { disk })
  expect(() => fs.rename('/data/a-0', '/data/b-0')).toThrow(code)
})

test('a rename skips a file that another thread removes meanwhile', () => {
  const disk = diskWithOpenFile()
  disk.writeFile('/data/a-0/1.log.deleted', '')
  const removeInBackground = (): boolean => {
    disk.removeFile('/data/a-0/1.log.deleted')
    return false
  }
  disk.inject({ operation: 'rename', code: 'EIO', pathIncludes: '1.log.deleted', appliesWhile: removeInBackground })
  new StepwiseRenameFileSystem({ logDirs: ['/data'] }, { disk }).rename('/data/a-0', '/data/b-0')
  expect(contentOf(disk)).toEqual(filesIn('b-0'))
})

test('a rollback overwrites no file', () => {
  const disk = diskWithOpenFile()
  disk.makeDirectory('/data/b-0')
  disk.writeFile('/data/b-0/0.log', 'other')
  disk.writeFile('/data/.pending-rename-0', 'a-0\nb-0')
  rollBackInterruptedRenames(disk, '/data')
  expect(contentOf(disk)).toEqual([...filesIn('a-0'), '/data/b-0/0.log=other'])
})
