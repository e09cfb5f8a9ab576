import { MemoryFileSystem } from '@kavka/testkit'
import { OpenFiles } from './open-files.ts'

function openFiles(): { fs: MemoryFileSystem; files: OpenFiles } {
  const fs = new MemoryFileSystem()
  fs.createDirectory('/log')
  return { fs, files: new OpenFiles({ openFilesMax: 4 }, { fs }) }
}

test('a missing file reads as empty, rejects changes, and is found when it is put back', () => {
  const { fs, files } = openFiles()
  const borrowed = files.borrow('/log/0.log')
  expect(borrowed.file.readSync(Buffer.alloc(1), 0, 1, 0)).toBe(0)
  expect(() => borrowed.file.writevSync([Buffer.from('new')], 0)).toThrow('ENOENT')
  borrowed.release()
  expect(fs.list('/log')).toEqual([])
  fs.writeFile('/log/0.log', 'old')
  expect(files.file('/log/0.log').sizeBytes()).toBe(3)
  expect(() => files.file('/other/0.log')).toThrow('ENOENT')
})

test('a new file does not use the descriptor of a removed file with its name', () => {
  const { fs, files } = openFiles()
  files.create('/log/0.log')
  fs.removeFile('/log/0.log')
  files.create('/log/0.log')
  files.file('/log/0.log').writevSync([Buffer.from('new')], 0)
  expect(fs.readFile('/log/0.log').toString()).toBe('new')
})
