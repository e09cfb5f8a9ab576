/**
 * I/O for index files. They are append-only, so synced entries survive a crash. After a crash, only the ascending
 * prefix is used.
 */
import { replaceFileDurably } from '@kavka/kernel'
import type { File, FileSystem } from '@kavka/kernel'
import { isDiskReadable, isReadError } from '../../files/bad-block-file.ts'
import { readFileIfExists } from '../../files/read-file-if-exists.ts'
import { openAuxiliaryFile, truncateAuxiliaryFile } from '../../files/auxiliary-files.ts'

/** The `heldBytes` of a file whose content is unknown or stale. Such a file is replaced entirely. */
export const UNKNOWN = -1

/** Updates a file to hold exactly `content`, given that its first `heldBytes` bytes already match. */
export function updateFile(fs: FileSystem, path: string, content: Buffer, heldBytes: number): void {
  // Recovery trusts index files below the recovery point, so a crash must never leave the file shorter.
  if (heldBytes === UNKNOWN && content.length > 0) return replaceFileDurably(fs, path, content)
  const file = openAuxiliaryFile(fs, path)
  try {
    const position = Math.max(0, heldBytes)
    if (heldBytes === UNKNOWN || file.sizeBytes() > content.length)
      truncateAuxiliaryFile(file, Math.min(position, content.length))
    if (content.length > position) file.writevSync([content.subarray(position)], position)
  } finally {
    file.close()
  }
}

/** Replaces the file's content from `position` with `rest`. A crash can leave it partly written. */
export function writeFileFrom(fs: FileSystem, path: string, rest: Buffer, position: number): void {
  const file = openAuxiliaryFile(fs, path)
  try {
    if (file.sizeBytes() > position) truncateAuxiliaryFile(file, position)
    if (rest.length > 0) file.writevSync([rest], position)
  } finally {
    file.close()
  }
}

/** The least common multiple of the entry sizes (8 and 12 bytes). */
const ENTRIES_BYTES = 24
/** Slightly more than a page, so that a lost or misplaced last page is inconsistent with the preceding entries. */
export const END_BYTES = 4_096 + 2 * ENTRIES_BYTES

/** Reads the last entries of an index file. Returns null if the file is missing. */
export function readEndIfExists(fs: FileSystem, path: string): Buffer | null {
  const file = openIfExists(fs, path)
  if (file === null) return null
  try {
    const sizeBytes = file.sizeBytes()
    const start = Math.max(0, Math.floor((sizeBytes - END_BYTES) / ENTRIES_BYTES) * ENTRIES_BYTES)
    const content = Buffer.allocUnsafe(sizeBytes - start)
    return content.subarray(0, file.readSync(content, 0, content.length, start))
  } finally {
    file.close()
  }
}

/** For an index that can be rebuilt from its segment. Returns null if the file has an unreadable block. */
export function readIfReadable(fs: FileSystem, path: string, read = readIfExists): Buffer | null {
  for (let attempt = 0; attempt < 2; attempt++) {
    try {
      return read(fs, path)
    } catch (error) {
      if (!isReadError(error) || !isDiskReadable(fs, path)) throw error
    }
  }
  return null
}

function openIfExists(fs: FileSystem, path: string): File | null {
  try {
    return fs.open(path, 'read')
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
    return null
  }
}

const EMPTY = Buffer.alloc(0)
/** Smaller reads use Node's shared buffer pool, and retaining one would pin the whole pool block. */
const SHARED_BYTES_MAX = 4_096

/** Reads a file into its own buffer, which can be retained. Returns null if the file is missing. */
export function readIfExists(fs: FileSystem, path: string): Buffer | null {
  const content = readFileIfExists(fs, path)
  if (content === null) return null
  if (content.length === 0) return EMPTY
  return content.length > SHARED_BYTES_MAX ? content : ownCopy(content)
}

function ownCopy(content: Buffer): Buffer {
  const copy = Buffer.allocUnsafeSlow(content.length)
  content.copy(copy)
  return copy
}
