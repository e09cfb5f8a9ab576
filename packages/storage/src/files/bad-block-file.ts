/**
 * A file that can be read around unreadable blocks. Such a block reads as filler bytes, which no checksum or parser
 * accepts. Filler proves nothing about the bytes on the disk, because the error can pass. Code that destroys or copies
 * bytes must therefore read `strict`, or ask `isUnreadable`. If no file nearby is readable either, the disk has failed,
 * and the read throws.
 */
import { dirname } from 'node:path'
import { isDiskError, minOf } from '@kavka/kernel'
import type { File, FileSystem } from '@kavka/kernel'
import { parsePartitionDirectory } from './log-directory-names.ts'
import { readFileIfExists } from './read-file-if-exists.ts'

const BLOCK_BYTES = 4096
/** One bad sector can fail a whole 2 MiB unit of the page cache. After more, the rest of the file is not tried. */
const UNREADABLE_BLOCKS_MAX = 512
/** For the first bad block of a file, which makes its replica leave the ISR. */
const ATTEMPTS_MAX = 3
/** Invalid as an offset, a length and a magic byte. Recovery would take zeros for a torn write. */
const FILLER = 0xff
/** Medium errors, and the checksum errors of file systems and block devices. */
const READ_ERRORS = ['EIO', 'ENODATA', 'EBADMSG', 'EILSEQ']
const PROBED_FILES_MAX = 4
const PROBED_DIRECTORIES_MAX = 100
/** The lock files and `meta.properties` are always in the page cache, and the files that reserve inodes are empty. */
const NEVER_PROBED = /lock$|^meta\.properties$|-reserve\.\d+$/

export function isReadError(error: unknown): error is NodeJS.ErrnoException {
  return isDiskError(error) && READ_ERRORS.includes(error.code!)
}

/** Whether the disk still returns the data of any file near `path`. */
export function isDiskReadable(fs: FileSystem, path: string): boolean {
  return filesNear(fs, path)
    .take(PROBED_FILES_MAX)
    .some((other) => {
      const file = fs.open(other, 'read')
      try {
        return typeof tryRead(file, Buffer.alloc(1), 0) === 'number'
      } finally {
        file.close()
      }
    })
}

export interface FilledContent {
  readonly content: Buffer
  /** True if `content` has filler bytes. */
  readonly isUnreadable: boolean
}

/** Like `FileSystem.readFile`, with filler bytes in place of unreadable blocks. For files without records. */
export function readSmallFile(fs: FileSystem, path: string): FilledContent {
  try {
    return { content: fs.readFile(path), isUnreadable: false }
  } catch (error) {
    if (!isReadError(error)) throw error
  }
  const file = new BadBlockFile(fs.open(path, 'read'), fs)
  try {
    const content = Buffer.alloc(file.sizeBytes())
    const sizeBytes = file.readSync(content, 0, content.length, 0)
    return { content: content.subarray(0, sizeBytes), isUnreadable: file.unreadablePosition !== null }
  } finally {
    file.close()
  }
}

/** Returns null if the file is missing. */
export function readSmallFileIfExists(fs: FileSystem, path: string): FilledContent | null {
  return readFileIfExists({ readFile: () => readSmallFile(fs, path) }, path)
}

/** Makes an unreadable file look corrupt. Only for a file whose loss destroys nothing. */
export function readWithFiller(fs: FileSystem, path: string): Buffer {
  return readSmallFile(fs, path).content
}

/** Returns null if the file is missing. */
export function readWithFillerIfExists(fs: FileSystem, path: string): Buffer | null {
  return readSmallFileIfExists(fs, path)?.content ?? null
}

/** For a file that cannot be rebuilt. Throws `unreadableFileError` if a block is unreadable. */
export function readIrreplaceable(fs: FileSystem, path: string, loss: string): Buffer {
  const { content, isUnreadable } = readSmallFile(fs, path)
  if (isUnreadable) throw unreadableFileError(path, loss)
  return content
}

/** A disk error, which takes the log directory offline. `loss` says what happens if the operator empties the file. */
export function unreadableFileError(path: string, loss: string): Error {
  const message =
    `EIO: ${path} is unreadable and cannot be rebuilt. Check the disk and restart the node. ` +
    `To give up the file, first run \`truncate -s 0 ${path}\`; ${loss}`
  return Object.assign(new Error(message), { code: 'EIO', syscall: 'read', path })
}

export class BadBlockFile implements File {
  /** The same file without filler. Its reads throw. */
  readonly strict: File
  readonly #fs: FileSystem
  /** These ranges are not read again, because each attempt can take seconds. Only a write removes them. */
  #unreadable: { readonly start: number; readonly end: number }[] | null = null

  constructor(file: File, fs: FileSystem) {
    this.strict = file
    this.#fs = fs
  }

  get path(): string {
    return this.strict.path
  }

  /** The position of the first block that reads have found unreadable, or null. */
  get unreadablePosition(): number | null {
    return this.#unreadable === null ? null : minOf(this.#unreadable.map(({ start }) => start))
  }

  /** Whether reads have returned filler for any byte from `start` up to `end`. */
  isUnreadable(start: number, end = Infinity): boolean {
    return this.#unreadable?.some((range) => range.start < end && range.end > start) === true
  }

  /** Whether an unreadable block has become readable. Reopen the file to get its bytes. */
  async hasRecovered(): Promise<boolean> {
    for (const { start } of this.#unreadable ?? []) {
      const block = Buffer.alloc(BLOCK_BYTES)
      if ((await tryReadInBackground(this.strict, block, start)) === Math.min(BLOCK_BYTES, this.sizeBytes() - start))
        return true
    }
    return false
  }

  readSync(target: Buffer, targetOffset: number, length: number, position: number): number {
    try {
      if (!this.isUnreadable(position, position + length))
        return this.strict.readSync(target, targetOffset, length, position)
    } catch (error) {
      if (!isReadError(error)) throw error
    }
    const reads = this.#readBlocks(target.subarray(targetOffset, targetOffset + length), position)
    let step = reads.next()
    while (step.done !== true) step = reads.next(tryRead(this.strict, ...step.value))
    return step.value
  }

  async read(target: Buffer, targetOffset: number, length: number, position: number): Promise<number> {
    let count = 0
    try {
      if (!this.isUnreadable(position, position + length))
        count = await this.strict.read(target, targetOffset, length, position)
    } catch (error) {
      if (!isReadError(error)) throw error
    }
    if (count === length) return count
    // Linux returns the bytes before an unreadable block without an error.
    const reads = this.#readBlocks(target.subarray(targetOffset + count, targetOffset + length), position + count)
    let step = reads.next()
    while (step.done !== true) step = reads.next(await tryReadInBackground(this.strict, ...step.value))
    return count + step.value
  }

  sizeBytes(): number {
    return this.strict.sizeBytes()
  }

  writevSync(buffers: readonly Uint8Array[], position: number): void {
    if (this.isUnreadable(position)) this.#unreadable = null
    this.strict.writevSync(buffers, position)
  }

  truncateSync(sizeBytes: number): void {
    if (this.isUnreadable(sizeBytes)) this.#unreadable = null
    this.strict.truncateSync(sizeBytes)
  }

  sync(): Promise<void> {
    return this.strict.sync()
  }

  syncSync(): void {
    this.strict.syncSync()
  }

  close(): void {
    this.strict.close()
  }

  /** Yields reads and receives their results, so that the synchronous and the asynchronous path share the logic. */
  *#readBlocks(target: Buffer, start: number): Generator<[target: Buffer, position: number], number, number | Error> {
    const end = Math.min(start + target.length, this.sizeBytes())
    let position = start
    for (let failures = 0, isProbed = false; position < end;) {
      const block = position - (position % BLOCK_BYTES)
      const part = target.subarray(position - start, Math.min(end, block + BLOCK_BYTES) - start)
      const result = this.isUnreadable(block, block + 1) ? part.fill(FILLER).length : yield [part, position]
      if (result === 0) break
      if (typeof result === 'number') position += result
      else if (this.#unreadable !== null || ++failures >= ATTEMPTS_MAX) {
        if (!(isProbed ||= isDiskReadable(this.#fs, this.path))) throw result
        const ranges = (this.#unreadable ??= [])
        ranges.push({ start: block, end: ranges.length < UNREADABLE_BLOCKS_MAX ? block + BLOCK_BYTES : Infinity })
      }
    }
    return position - start
  }
}

function tryRead(file: File, target: Buffer, position: number): number | Error {
  try {
    return file.readSync(target, 0, target.length, position)
  } catch (error) {
    if (!isReadError(error)) throw error
    return error
  }
}

function tryReadInBackground(file: File, target: Buffer, position: number): Promise<number | Error> {
  return file.read(target, 0, target.length, position).catch((error: unknown) => {
    if (!isReadError(error)) throw error
    return error
  })
}

/** Yields the other non-empty files of the log directory, of the file's own directory, and of the other partitions. */
function* filesNear(fs: FileSystem, path: string): Generator<string> {
  const own = dirname(path)
  const root = fs.exists(`${own}/meta.properties`) ? own : dirname(own)
  const partitions = fs.list(root).filter((name) => /-\d+$/.test(name))
  const others = partitions.slice(0, PROBED_DIRECTORIES_MAX).map((name) => `${root}/${name}`)
  for (const directory of new Set(fs.exists(`${root}/meta.properties`) ? [root, own, ...others] : [own])) {
    for (const name of fs.isDirectory(directory) ? fs.list(directory) : []) {
      const other = `${directory}/${name}`
      // Names come first, because an append can wait for this, and a log directory can have thousands of entries.
      if (other === path || NEVER_PROBED.test(name) || parsePartitionDirectory(name) !== null) continue
      if (fs.exists(other) && !fs.isDirectory(other) && fs.sizeBytes(other) > 0) yield other
    }
  }
}
