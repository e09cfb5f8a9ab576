/**
 * A file that survives unreadable blocks. Such a block reads as filler bytes, which no checksum or parser accepts, so
 * the file is repaired like any other corrupt file. If no other block of the disk is readable either, the disk has
 * failed, and the read throws.
 */
import { dirname } from 'node:path'
import { isDiskError } from '@kavka/kernel'
import type { File, FileSystem } from '@kavka/kernel'
import { readFileIfExists } from './read-file-if-exists.ts'

const BLOCK_BYTES = 4096
/** One bad sector can fail a whole 2 MiB unit of the page cache. More than that in one file counts as a failed disk. */
const UNREADABLE_BLOCKS_MAX = 512
/** Invalid as an offset, a length and a magic byte. Recovery would take zeros for a torn write. */
const FILLER = 0xff
/** Medium errors, and the checksum errors of file systems and block devices. */
const READ_ERRORS = ['EIO', 'ENODATA', 'EBADMSG', 'EILSEQ']
const PROBED_FILES_MAX = 4
const PROBED_DIRECTORIES_MAX = 100

interface Read {
  readonly file: File
  readonly target: Buffer
  readonly position: number
}

/** Yields reads and receives their results, so that the synchronous and the asynchronous path share the logic. */
type Reads<Result> = Generator<Read, Result, number | Error>

export function isReadError(error: unknown): error is NodeJS.ErrnoException {
  return isDiskError(error) && READ_ERRORS.includes(error.code!)
}

/** Whether the disk still returns the data of any file near `path`. */
export function isDiskReadable(fs: FileSystem, path: string): boolean {
  return runSync(probeOtherFiles(fs, path, true))
}

/** Like `FileSystem.readFile`, with filler bytes in place of unreadable blocks. */
export function readWithFiller(fs: FileSystem, path: string): Buffer {
  try {
    return fs.readFile(path)
  } catch (error) {
    if (!isReadError(error)) throw error
  }
  const file = new BadBlockFile(fs.open(path, 'read'), fs)
  try {
    const content = Buffer.alloc(file.sizeBytes())
    return content.subarray(0, file.readSync(content, 0, content.length, 0))
  } finally {
    file.close()
  }
}

/** Returns null if the file is missing. */
export function readWithFillerIfExists(fs: FileSystem, path: string): Buffer | null {
  return readFileIfExists({ readFile: () => readWithFiller(fs, path) }, path)
}

export class BadBlockFile implements File {
  readonly #file: File
  readonly #fs: FileSystem
  /** The positions of the unreadable blocks. They are not read again, because each attempt can take seconds. */
  #unreadable: Set<number> | null = null

  constructor(file: File, fs: FileSystem) {
    this.#file = file
    this.#fs = fs
  }

  get path(): string {
    return this.#file.path
  }

  /** The position of the first block that reads have found unreadable, or null. */
  get unreadablePosition(): number | null {
    return this.#unreadable === null ? null : Math.min(...this.#unreadable)
  }

  readSync(target: Buffer, targetOffset: number, length: number, position: number): number {
    try {
      if (!this.#hasUnreadable(position, length)) return this.#file.readSync(target, targetOffset, length, position)
    } catch (error) {
      if (!isReadError(error)) throw error
    }
    return runSync(this.#readBlocks(target.subarray(targetOffset, targetOffset + length), position))
  }

  async read(target: Buffer, targetOffset: number, length: number, position: number): Promise<number> {
    let count = 0
    try {
      if (!this.#hasUnreadable(position, length)) count = await this.#file.read(target, targetOffset, length, position)
    } catch (error) {
      if (!isReadError(error)) throw error
    }
    if (count === length) return count
    // Linux returns the bytes before an unreadable block without an error.
    const rest = target.subarray(targetOffset + count, targetOffset + length)
    return count + (await run(this.#readBlocks(rest, position + count)))
  }

  /** Reads the unreadable blocks again. Returns true if one of them has become readable. */
  async retryUnreadable(): Promise<boolean> {
    for (const position of this.#unreadable ?? []) {
      if (!(await run(probe(this.#file, position)))) continue
      this.#unreadable = null
      return true
    }
    return false
  }

  /** Throws if a block that was read as filler bytes is readable now. The disk then had an outage, not a bad block. */
  confirmUnreadable(): void {
    const { path } = this
    for (const position of this.#unreadable ?? []) {
      if (!runSync(probe(this.#file, position))) continue
      const message = `EIO: the block at byte ${position} of ${path} failed, but is readable again. Check the disk`
      throw Object.assign(new Error(message), { code: 'EIO', syscall: 'read', path })
    }
  }

  sizeBytes(): number {
    return this.#file.sizeBytes()
  }

  writevSync(buffers: readonly Uint8Array[], position: number): void {
    if (this.#hasUnreadable(position, Infinity)) this.#unreadable = null
    this.#file.writevSync(buffers, position)
  }

  truncateSync(sizeBytes: number): void {
    this.#unreadable = null
    this.#file.truncateSync(sizeBytes)
  }

  sync(): Promise<void> {
    return this.#file.sync()
  }

  syncSync(): void {
    this.#file.syncSync()
  }

  close(): void {
    this.#file.close()
  }

  #hasUnreadable(position: number, length: number): boolean {
    if (this.#unreadable === null) return false
    return [...this.#unreadable].some((block) => block < position + length && block + BLOCK_BYTES > position)
  }

  *#readBlocks(target: Buffer, start: number): Reads<number> {
    const end = Math.min(start + target.length, this.sizeBytes())
    let position = start
    while (position < end) {
      const block = position - (position % BLOCK_BYTES)
      const part = target.subarray(position - start, Math.min(end, block + BLOCK_BYTES) - start)
      const count = yield* this.#readBlock({ file: this.#file, target: part, position }, block)
      if (count === 0) break
      position += count
    }
    return position - start
  }

  /** A block is unreadable if it fails both before and after a successful read of another block. */
  *#readBlock(read: Read, block: number): Reads<number> {
    if (this.#unreadable?.has(block) !== true) {
      const first = yield read
      if (typeof first === 'number') return first
      if (!(yield* this.#probeOtherBlocks(block))) throw first
      const second = yield read
      if (typeof second === 'number') return second
      this.#unreadable ??= new Set()
      if (this.#unreadable.size >= UNREADABLE_BLOCKS_MAX) throw second
      this.#unreadable.add(block)
    }
    return read.target.fill(FILLER).length
  }

  *#probeOtherBlocks(block: number): Reads<boolean> {
    for (const position of [0, Math.max(0, this.sizeBytes() - 1)]) {
      const isOther = position < block || position >= block + BLOCK_BYTES
      if (isOther && !this.#hasUnreadable(position, 1) && (yield* probe(this.#file, position))) return true
    }
    return yield* probeOtherFiles(this.#fs, this.path, this.sizeBytes() > BLOCK_BYTES)
  }
}

function* probe(file: File, position: number): Reads<boolean> {
  const length = Math.min(BLOCK_BYTES, file.sizeBytes() - position)
  return length > 0 && (yield { file, target: Buffer.alloc(length), position }) === length
}

function* probeOtherFiles(fs: FileSystem, path: string, hasOtherBlocks: boolean): Reads<boolean> {
  let probed = 0
  // The small files are usually in the page cache, so they count only if no other block of a segment exists.
  const hasSegmentBlocks = path.endsWith('.log') && (hasOtherBlocks || segmentsNear(fs, path).next().done !== true)
  for (const other of hasSegmentBlocks ? segmentsNear(fs, path) : filesNear(fs, path)) {
    const file = fs.open(other, 'read')
    try {
      if (yield* probe(file, 0)) return true
    } finally {
      file.close()
    }
    if (++probed === PROBED_FILES_MAX) break
  }
  return false
}

/** The other non-empty segments of the partition, and then those of other partitions in its log directory. */
function* segmentsNear(fs: FileSystem, path: string): Generator<string> {
  const own = dirname(path)
  const siblings = fs.list(dirname(own)).filter((name) => /-\d+$/.test(name))
  const others = siblings.slice(0, PROBED_DIRECTORIES_MAX).map((name) => `${dirname(own)}/${name}`)
  for (const directory of new Set([own, ...others])) {
    for (const name of fs.isDirectory(directory) ? fs.list(directory) : []) {
      const other = `${directory}/${name}`
      if (name.endsWith('.log') && other !== path && fs.exists(other) && fs.sizeBytes(other) > 0) yield other
    }
  }
}

/**
 * For a log directory that may have no other records. Yields the other non-empty files of the file's directory, of its
 * log directory, and of the partitions there. The lock files are always in the page cache.
 */
function* filesNear(fs: FileSystem, path: string): Generator<string> {
  const own = dirname(path)
  const root = fs.exists(`${own}/meta.properties`) ? own : dirname(own)
  const partitions = fs.list(root).filter((name) => /-\d+$/.test(name))
  const others = partitions.slice(0, PROBED_DIRECTORIES_MAX).map((name) => `${root}/${name}`)
  for (const directory of new Set(fs.exists(`${root}/meta.properties`) ? [own, root, ...others] : [own])) {
    for (const name of fs.isDirectory(directory) ? fs.list(directory) : []) {
      const other = `${directory}/${name}`
      if (other === path || name.endsWith('lock') || !fs.exists(other) || fs.isDirectory(other)) continue
      if (fs.sizeBytes(other) > 0) yield other
    }
  }
}

function runSync<Result>(reads: Reads<Result>): Result {
  let step = reads.next()
  while (step.done !== true) {
    const { file, target, position } = step.value
    let count: number
    try {
      count = file.readSync(target, 0, target.length, position)
    } catch (error) {
      step = isReadError(error) ? reads.next(error) : reads.throw(error)
      continue
    }
    step = reads.next(count)
  }
  return step.value
}

async function run<Result>(reads: Reads<Result>): Promise<Result> {
  let step = reads.next()
  while (step.done !== true) {
    const { file, target, position } = step.value
    step = await file.read(target, 0, target.length, position).then(
      (count) => reads.next(count),
      (error: unknown) => (isReadError(error) ? reads.next(error) : reads.throw(error)),
    )
  }
  return step.value
}
