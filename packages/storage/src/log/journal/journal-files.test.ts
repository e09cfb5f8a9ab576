import { assertPresent } from '@kavka/kernel'
import { MemoryFileSystem } from '@kavka/testkit'
import { JournalFiles } from './journal-files.ts'
import { JOURNAL_ID_BYTES } from './journal-frame.ts'

const STALE = 0xff
const PATH = '/data/00.journal'

/** Writes frames of these sizes into a file that is full of stale bytes, and returns the file's content. */
async function contentAfter(frameSizes: readonly number[], fileBytes: number): Promise<Buffer> {
  const fs = new MemoryFileSystem()
  fs.makeDirectory('/data')
  const files = new JournalFiles('/data', { fileBytes, filesMax: 1 }, fs)
  files.offer(assertPresent(await files.create(Buffer.alloc(JOURNAL_ID_BYTES, 1), () => true), 'the disk has room'))
  fs.corrupt(PATH, JOURNAL_ID_BYTES, Buffer.alloc(fileBytes - JOURNAL_ID_BYTES, STALE))
  for (const size of frameSizes) {
    files.reserve(size)
    files.write([Buffer.alloc(size, 1)])
  }
  return fs.peek(PATH)
}

test.each([
  ['a frame that enters a block overwrites all of it', [5000], 8192],
  ['a frame that starts at a block boundary overwrites that block', [4088, 10], 8192],
  ['the next frame follows without a gap', [5000, 100, 4000], 12_288],
  ['a frame that ends at a block boundary needs no zeros', [8184], 8192],
])('%s', async (_title, frameSizes, staleFrom) => {
  const content = await contentAfter(frameSizes, 16_384)
  const framesEnd = frameSizes.reduce((sum, size) => sum + size, JOURNAL_ID_BYTES)
  expect(content.subarray(0, framesEnd)).toEqual(Buffer.alloc(framesEnd, 1))
  expect(content.indexOf(STALE)).toBe(staleFrom)
})

test('the zeros do not extend the file', async () => {
  expect(await contentAfter([5000], 6000)).toHaveLength(6000)
})

test('a reused file is not left before its first frame, which would postpone the erasure of its stale frames', async () => {
  const fs = new MemoryFileSystem()
  fs.makeDirectory('/data')
  const files = new JournalFiles('/data', { fileBytes: 16_384, filesMax: 2 }, fs)
  for (let count = 0; count < 2; count++)
    files.offer(assertPresent(await files.create(Buffer.alloc(JOURNAL_ID_BYTES, 1), () => true), 'the disk has room'))
  files.reserve(10_000)
  files.write([Buffer.alloc(10_000, STALE)])
  files.leaveEarly()
  files.freeBelow(1)
  files.reserve(100)
  files.leaveEarly()
  files.write([Buffer.alloc(100, 1)])
  files.leaveEarly()
  files.eraseTails()
  expect(fs.peek(PATH).includes(STALE)).toBe(false)
})
