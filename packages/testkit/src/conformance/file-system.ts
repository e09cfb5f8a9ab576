/** Conformance tests for FileSystem implementations. They do not cover power loss. */
import { replaceFileDurably } from '@kavka/kernel'
import type { FileSystem } from '@kavka/kernel'

export interface FileSystemFixture {
  readonly fs: FileSystem
  /** An existing, empty directory for the test, as an absolute path. */
  readonly directory: string
  remove(): void
}

/** Registers the suite with Jest. */
export function fileSystemConformance(name: string, open: () => FileSystemFixture): void {
  describe(`${name} as FileSystem`, () => {
    let fixture: FileSystemFixture
    let fs: FileSystem
    const at = (path: string): string => `${fixture.directory}/${path}`
    const codeOf = (action: () => unknown): string => {
      try {
        action()
      } catch (error) {
        return (error as NodeJS.ErrnoException).code ?? 'no code'
      }
      return 'nothing thrown'
    }

    beforeEach(() => {
      fixture = open()
      fs = fixture.fs
    })

    afterEach(() => fixture.remove())

    test('a missing path results in ENOENT or false', () => {
      expect(codeOf(() => fs.open(at('no'), 'read'))).toBe('ENOENT')
      expect(codeOf(() => fs.open(at('no'), 'read-write'))).toBe('ENOENT')
      expect(codeOf(() => fs.open(at('no/no'), 'create'))).toBe('ENOENT')
      expect(codeOf(() => fs.createDirectory(at('no/no')))).toBe('ENOENT')
      expect(codeOf(() => fs.readFile(at('no')))).toBe('ENOENT')
      expect(codeOf(() => fs.list(at('no')))).toBe('ENOENT')
      expect(codeOf(() => fs.removeFile(at('no')))).toBe('ENOENT')
      expect(codeOf(() => fs.space(at('no')))).toBe('ENOENT')
      expect(codeOf(() => fs.rename(at('no'), at('no2')))).toBe('ENOENT')
      expect(codeOf(() => fs.sizeBytes(at('no')))).toBe('ENOENT')
      expect(codeOf(() => fs.modifiedMs(at('no')))).toBe('ENOENT')
      expect(codeOf(() => fs.syncDirectory(at('no')))).toBe('ENOENT')
      expect(codeOf(() => fs.realPath(at('no')))).toBe('ENOENT')
      expect(fs.exists(at('no'))).toBe(false)
      expect(fs.isDirectory(at('no'))).toBe(false)
      fs.removeDirectory(at('no'))
    })

    test('writes, reads, partially reads and overwrites a file', () => {
      fs.writeFile(at('a'), 'hello')
      expect(fs.readFile(at('a')).toString()).toBe('hello')
      expect(fs.sizeBytes(at('a'))).toBe(5)
      const file = fs.open(at('a'), 'read')
      const target = Buffer.alloc(8, '.')
      expect(file.readSync(target, 2, 3, 1)).toBe(3)
      expect(target.toString()).toBe('..ell...')
      expect(file.readSync(target, 0, 8, 3)).toBe(2)
      expect(file.readSync(target, 0, 8, 99)).toBe(0)
      file.close()
      fs.writeFile(at('a'), Buffer.from('hi'))
      expect(fs.readFile(at('a')).toString()).toBe('hi')
    })

    test('positional writes concatenate buffers and zero-fill gaps; asynchronous reads return the same data', async () => {
      const file = fs.open(at('a'), 'create')
      file.writevSync([Buffer.from('ab'), Buffer.alloc(0), Buffer.from('cd')], 3)
      file.writevSync([Buffer.from('X')], 4)
      expect(file.sizeBytes()).toBe(7)
      const target = Buffer.alloc(7)
      expect(await file.read(target, 0, 7, 0)).toBe(7)
      expect(target).toEqual(Buffer.from('\0\0\0aXcd'))
      await file.sync()
      file.syncSync()
      file.close()
    })

    test.each(['file', 'directory', 'empty'])('creating or renaming onto an existing %s fails with EEXIST', (name) => {
      fs.writeFile(at('file'), 'kept')
      fs.createDirectory(at('directory'))
      fs.writeFile(at('directory/file'), 'kept')
      fs.createDirectory(at('empty'))
      fs.writeFile(at('other-file'), 'other')
      fs.createDirectory(at('other-directory'))
      const names = fs.list(fixture.directory)
      expect(codeOf(() => fs.open(at(name), 'create'))).toBe('EEXIST')
      expect(codeOf(() => fs.createDirectory(at(name)))).toBe('EEXIST')
      expect(codeOf(() => fs.rename(at('other-file'), at(name)))).toBe('EEXIST')
      expect(codeOf(() => fs.rename(at('other-directory'), at(name)))).toBe('EEXIST')
      expect(fs.list(fixture.directory)).toEqual(names)
      expect(`${fs.readFile(at('file'))} ${fs.readFile(at('directory/file'))}`).toBe('kept kept')
    })

    test('the identity of a directory follows a rename, and differs from that of its replacement', () => {
      fs.createDirectory(at('a'))
      const identity = fs.identityOf(at('a'))
      fs.writeFile(at('a/file'), '')
      fs.rename(at('a'), at('b'))
      expect(fs.identityOf(at('a'))).toBeNull()
      fs.createDirectory(at('a'))
      expect(fs.identityOf(at('b'))).toBe(identity)
      expect([null, identity]).not.toContain(fs.identityOf(at('a')))
    })

    test('a file opened for reading cannot be written', () => {
      fs.writeFile(at('a'), 'x')
      const file = fs.open(at('a'), 'read')
      expect(codeOf(() => file.writevSync([Buffer.from('y')], 0))).toBe('EBADF')
      file.close()
    })

    test('truncate shrinks a file or extends it with zeros', () => {
      fs.writeFile(at('a'), 'hello')
      const file = fs.open(at('a'), 'read-write')
      file.truncateSync(2)
      file.truncateSync(4)
      file.close()
      expect(fs.readFile(at('a'))).toEqual(Buffer.from('he\0\0'))
    })

    test('directories: parents are made, names are sorted, removal takes all', () => {
      fs.makeDirectory(at('x/y/z'))
      fs.makeDirectory(at('x/y/z'))
      fs.writeFile(at('x/y/b'), '')
      fs.writeFile(at('x/y/a'), '')
      expect(fs.list(at('x/y'))).toEqual(['a', 'b', 'z'])
      expect(fs.isDirectory(at('x/y'))).toBe(true)
      expect(fs.isDirectory(at('x/y/a'))).toBe(false)
      fs.syncDirectory(at('x/y'))
      fs.removeDirectory(at('x'))
      expect(fs.exists(at('x'))).toBe(false)
    })

    test('all paths to a directory resolve to the same real path', () => {
      fs.makeDirectory(at('x/y'))
      expect(fs.realPath(at('x//y/'))).toBe(`${fs.realPath(fixture.directory)}/x/y`)
    })

    test('background removal deletes a file or a directory tree and ignores missing paths', async () => {
      fs.makeDirectory(at('x/y'))
      fs.writeFile(at('x/y/a'), 'a')
      fs.writeFile(at('b'), 'b')
      await fs.removeInBackground(at('x'))
      await fs.removeInBackground(at('b'))
      await fs.removeInBackground(at('b'))
      expect(fs.exists(at('x'))).toBe(false)
      expect(fs.exists(at('b'))).toBe(false)
    })

    test('reports the modification time, which renames and reads do not change', async () => {
      fs.writeFile(at('a'), '1')
      const modifiedMs = fs.modifiedMs(at('a'))
      expect(Number.isInteger(modifiedMs)).toBe(true)
      fs.rename(at('a'), at('b'))
      fs.readFile(at('b'))
      await fs.syncDirectoryInBackground(fixture.directory)
      expect(fs.modifiedMs(at('b'))).toBe(modifiedMs)
      const file = fs.open(at('b'), 'read-write')
      file.writevSync([Buffer.from('2')], 0)
      file.close()
      expect(fs.modifiedMs(at('b'))).toBeGreaterThanOrEqual(modifiedMs)
      fs.setModifiedMs(at('b'), 1_700_000_000_123)
      expect(fs.modifiedMs(at('b'))).toBe(1_700_000_000_123)
      expect(codeOf(() => fs.setModifiedMs(at('no'), 0))).toBe('ENOENT')
    })

    test('a directory is synced in the background; a missing one fails with ENOENT', async () => {
      await expect(fs.syncDirectoryInBackground(fixture.directory)).resolves.toBeUndefined()
      await expect(fs.syncDirectoryInBackground(at('no'))).rejects.toMatchObject({ code: 'ENOENT' })
    })

    test('a rename replaces its target on request; open files stay valid; directories move with their content', () => {
      fs.writeFile(at('a'), 'new')
      fs.writeFile(at('b'), 'old')
      const file = fs.open(at('a'), 'read-write')
      fs.rename(at('a'), at('b'), 'replace')
      file.writevSync([Buffer.from('NEW')], 0)
      file.close()
      expect(fs.exists(at('a'))).toBe(false)
      expect(fs.readFile(at('b')).toString()).toBe('NEW')
      fs.makeDirectory(at('d'))
      fs.writeFile(at('d/f'), '1')
      fs.rename(at('d'), at('e'))
      expect(fs.readFile(at('e/f')).toString()).toBe('1')
    })

    test('a removed file can still be read through an open handle', () => {
      fs.writeFile(at('a'), 'ghost')
      const file = fs.open(at('a'), 'read')
      fs.removeFile(at('a'))
      expect(fs.exists(at('a'))).toBe(false)
      const target = Buffer.alloc(5)
      expect(file.readSync(target, 0, 5, 0)).toBe(5)
      expect(target.toString()).toBe('ghost')
      file.close()
    })

    test('replaceFileDurably replaces a file and leaves no temporary file', () => {
      replaceFileDurably(fs, at('a'), 'one')
      replaceFileDurably(fs, at('a'), 'two')
      expect(fs.readFile(at('a')).toString()).toBe('two')
      expect(fs.list(fixture.directory)).toEqual(['a'])
    })

    test('reports disk space', () => {
      const { totalBytes, usableBytes } = fs.space(fixture.directory)
      expect(totalBytes).toBeGreaterThan(0)
      expect(usableBytes).toBeLessThanOrEqual(totalBytes)
    })
  })
}
