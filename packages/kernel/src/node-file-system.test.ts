import { tmpdir } from 'node:os'
import { nodeFileSystem, spaceOf } from './node-file-system.ts'

test('disk sizes count fragments, which are smaller than the block size on Docker Desktop and on NFS', () => {
  expect(spaceOf({ bsize: 1_048_576, frsize: 4_096, blocks: 1_000, bavail: 10 })).toEqual({
    totalBytes: 4_096_000,
    usableBytes: 40_960,
  })
})

test.each([{}, { frsize: 0 }])('without a fragment size (%j) they count blocks', (fragment) => {
  expect(spaceOf({ ...fragment, bsize: 512, blocks: 1_000, bavail: 10 })).toEqual({
    totalBytes: 512_000,
    usableBytes: 5_120,
  })
})

describe('a rename', () => {
  afterEach(() => jest.restoreAllMocks())
  const failWith = (...codes: string[]) =>
    jest.spyOn(process.getBuiltinModule('node:fs'), 'renameSync').mockImplementation(() => {
      const code = codes.shift()
      if (code !== undefined) throw Object.assign(new Error(code), { code })
    })

  test('is retried while another process briefly holds the file', () => {
    const renames = failWith('EPERM', 'EBUSY', 'EACCES')
    nodeFileSystem.rename('a', 'b')
    expect(renames).toHaveBeenCalledTimes(4)
  })

  test('is not retried after another error, for a directory, or if this thread holds the target', () => {
    failWith('EIO', 'EACCES', 'EPERM')
    expect(() => nodeFileSystem.rename('a', 'b')).toThrow('EIO')
    expect(() => nodeFileSystem.rename(tmpdir(), 'b')).toThrow('EACCES')
    const target = nodeFileSystem.open(__filename, 'read')
    expect(() => nodeFileSystem.rename('a', target.path, 'replace')).toThrow('EPERM')
    target.close()
  })
})
