import fs from 'node:fs'
import { promisify } from 'node:util'
import { checkDirectorySync } from './directory-sync.ts'
import { PRIVATE_DIRECTORY_MODE, PRIVATE_FILE_MODE, restrictDirectory } from './file-modes.ts'
import { linuxDirectReads } from './linux-direct-reads.ts'
import { isDirectory, makeDirectory } from './make-directory.ts'
import { isDiskError, isSharingError } from './file-system.ts'
import type { File, FileMode, FileSystem, RenameMode } from './file-system.ts'
import { namingErrors } from './system-errors.ts'

/** Half a second in total. */
const RENAME_PAUSES_MS = [1, 4, 15, 80, 400]
/** The paths of this thread's open files, by descriptor. */
const openPaths = new Map<number, string>()

const flagsByMode: Record<FileMode, number> = {
  read: fs.constants.O_RDONLY,
  'read-write': fs.constants.O_RDWR,
  create: fs.constants.O_RDWR | fs.constants.O_CREAT | fs.constants.O_EXCL,
}

/** The real file system. */
export const nodeFileSystem = namingErrors<FileSystem>({
  // Other systems ignore O_DIRECT or take it as a hint, and no error reveals that.
  directReads: process.platform === 'linux' ? linuxDirectReads : undefined,
  open: (path, mode) => openFile(path, mode),
  readFile: (path) => addingPath(path, () => fs.readFileSync(path)),
  writeFile: (path, content) => fs.writeFileSync(path, content, { mode: PRIVATE_FILE_MODE }),
  exists: (path) => fs.existsSync(path),
  list: (path) => fs.readdirSync(path).toSorted(),
  isDirectory,
  realPath: (path) => fs.realpathSync(path),
  identityOf,
  makeDirectory: (path) => makeDirectory(path, PRIVATE_DIRECTORY_MODE),
  createDirectory: (path) => fs.mkdirSync(path, PRIVATE_DIRECTORY_MODE),
  restrictDirectory,
  rename,
  removeFile: (path) => fs.unlinkSync(path),
  removeDirectory: (path) => fs.rmSync(path, { recursive: true, force: true }),
  removeInBackground: (path) => promisify(fs.rm)(path, { recursive: true, force: true }),
  sizeBytes: (path) => fs.statSync(path).size,
  sizeBytesInBackground: async (path) => (await fs.promises.stat(path)).size,
  modifiedMs: (path) => Math.floor(fs.statSync(path).mtimeMs),
  setModifiedMs: (path, modifiedMs) => fs.utimesSync(path, modifiedMs / 1_000, modifiedMs / 1_000),
  syncDirectory,
  syncDirectoryInBackground,
  space: (path) => ({ ...spaceOf(fs.statfsSync(path)), device: String(fs.statSync(path).dev) }),
})

/** Inode numbers can exceed the precision of a `number`. */
function identityOf(path: string): string | null {
  const stats = fs.statSync(path, { bigint: true, throwIfNoEntry: false })
  return stats === undefined ? null : `${stats.dev}:${stats.ino}`
}

/**
 * Retries while another process, such as a virus scanner, has the file open. Waiting cannot help if this thread has
 * the file open, which is also the usual cause for a directory.
 */
function rename(from: string, to: string, existing: RenameMode = 'keep'): void {
  // Node.js has no RENAME_NOREPLACE, and not every file system has hard links, so the check is a separate call.
  if (existing === 'keep' && fs.lstatSync(to, { throwIfNoEntry: false }) !== undefined) {
    const message = `EEXIST: file already exists, rename '${from}' -> '${to}'`
    throw Object.assign(new Error(message), { code: 'EEXIST', syscall: 'rename', path: from, dest: to })
  }
  for (const pauseMs of RENAME_PAUSES_MS) {
    try {
      return fs.renameSync(from, to)
    } catch (error) {
      if (!isSharingError(error) || nodeFileSystem.isDirectory(from) || [...openPaths.values()].includes(to))
        throw error
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs)
    }
  }
  fs.renameSync(from, to)
}

/** Block counts are in units of `frsize`, which Node.js 26.0 lacks. `bsize` is the preferred size of a write. */
export function spaceOf(
  stats: Pick<fs.StatsFs, 'bsize' | 'blocks' | 'bavail'> & Partial<Record<'frsize' | 'files' | 'ffree', number>>,
): ReturnType<FileSystem['space']> {
  const { frsize = 0, bsize, blocks, bavail, files = 0, ffree = 0 } = stats
  const unitBytes = frsize > 0 ? frsize : bsize
  const bytes = { totalBytes: blocks * unitBytes, usableBytes: bavail * unitBytes }
  // Btrfs and most network file systems report no inodes. CephFS reports -1 free ones.
  return files > 0 && ffree >= 0 && ffree <= files ? { ...bytes, totalInodes: files, freeInodes: ffree } : bytes
}

function syncDirectory(path: string): void {
  const descriptor = fs.openSync(path, fs.constants.O_RDONLY)
  try {
    checkDirectorySync(fs.fstatSync(descriptor).dev, errorOfSync(descriptor))
  } finally {
    fs.closeSync(descriptor)
  }
}

function errorOfSync(descriptor: number): unknown {
  try {
    fs.fsyncSync(descriptor)
    return null
  } catch (error) {
    return error
  }
}

async function syncDirectoryInBackground(path: string): Promise<void> {
  const descriptor = fs.openSync(path, fs.constants.O_RDONLY)
  try {
    const { dev } = fs.fstatSync(descriptor)
    checkDirectorySync(dev, await new Promise((resolve) => fs.fsync(descriptor, resolve)))
  } finally {
    fs.closeSync(descriptor)
  }
}

function openFile(path: string, mode: FileMode): File {
  const descriptor = fs.openSync(path, flagsByMode[mode], PRIVATE_FILE_MODE)
  openPaths.set(descriptor, path)
  return namingErrors<File>({
    path,
    sizeBytes: () => fs.fstatSync(descriptor).size,
    readSync: (target, targetOffset, length, position) =>
      addingPath(path, () => readFully(descriptor, target, targetOffset, length, position)),
    read: (target, targetOffset, length, position) =>
      new Promise((resolve, reject) => {
        fs.read(descriptor, target, targetOffset, length, position, (error, bytesRead) => {
          if (error) reject(withPath(error, path))
          else resolve(bytesRead)
        })
      }),
    writevSync: (buffers, position) => writeFully(descriptor, buffers, position),
    truncateSync: (sizeBytes) => fs.ftruncateSync(descriptor, sizeBytes),
    sync: () =>
      new Promise((resolve, reject) => fs.fdatasync(descriptor, (error) => (error ? reject(error) : resolve()))),
    syncSync: () => fs.fdatasyncSync(descriptor),
    close: () => {
      openPaths.delete(descriptor)
      fs.closeSync(descriptor)
    },
  })
}

function addingPath<Result>(path: string, read: () => Result): Result {
  try {
    return read()
  } catch (error) {
    throw isDiskError(error) ? withPath(error, path) : error
  }
}

/** Node.js omits the path from the errors of operations on a descriptor. */
function withPath(error: NodeJS.ErrnoException, path: string): Error {
  return error.path === undefined ? Object.assign(error, { path, message: `${error.message} '${path}'` }) : error
}

function readFully(descriptor: number, target: Buffer, targetOffset: number, length: number, position: number): number {
  let done = 0
  while (done < length) {
    const count = fs.readSync(descriptor, target, targetOffset + done, length - done, position + done)
    if (count === 0) break
    done += count
  }
  return done
}

/** Continues after a partial `writev` (full disk, signal), so the caller sees either a complete write or an error. */
function writeFully(descriptor: number, buffers: readonly Uint8Array[], position: number): void {
  let pending = buffers
  let at = position
  while (pending.length > 0) {
    let written =
      pending.length === 1
        ? fs.writeSync(descriptor, pending[0]!, 0, pending[0]!.length, at)
        : fs.writevSync(descriptor, pending as Uint8Array[], at)
    at += written
    let index = 0
    while (index < pending.length && written >= pending[index]!.length) written -= pending[index++]!.length
    if (index === pending.length) return
    pending = pending.slice(index)
    if (written > 0) pending = [pending[0]!.subarray(written), ...pending.slice(1)]
  }
}
