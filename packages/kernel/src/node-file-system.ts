import * as fs from 'node:fs'
import { linuxDirectReads } from './linux-direct-reads.ts'
import { makeDirectory } from './make-directory.ts'
import { isDiskError } from './file-system.ts'
import type { File, FileMode, FileSystem } from './file-system.ts'
import { renameOnWindows } from './windows-rename.ts'

/**
 * Windows refuses to sync a directory (EPERM). NTFS records file name changes in its journal, and Kafka also skips the
 * sync on Windows.
 */
const IS_WINDOWS = process.platform === 'win32'

const flagsByMode: Record<FileMode, number> = {
  read: fs.constants.O_RDONLY,
  'read-write': fs.constants.O_RDWR,
  create: fs.constants.O_RDWR | fs.constants.O_CREAT,
}

/** The real file system. */
export const nodeFileSystem: FileSystem = {
  directReads: process.platform === 'linux' ? linuxDirectReads : undefined,
  open: (path, mode) => openFile(path, mode),
  readFile: (path) => naming(path, () => fs.readFileSync(path)),
  writeFile: (path, content) => fs.writeFileSync(path, content),
  exists: (path) => fs.existsSync(path),
  list: (path) => fs.readdirSync(path).toSorted(),
  isDirectory: (path) => fs.statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false,
  realPath: (path) => fs.realpathSync(path),
  makeDirectory: (path) => makeDirectory(path),
  rename: (from, to) => (IS_WINDOWS ? renameOnWindows(from, to, windowsPorts) : fs.renameSync(from, to)),
  removeFile: (path) => fs.unlinkSync(path),
  removeDirectory: (path) => fs.rmSync(path, { recursive: true, force: true }),
  removeInBackground: (path) =>
    new Promise((resolve, reject) => {
      fs.rm(path, { recursive: true, force: true }, (error) => {
        if (error) reject(error)
        else resolve()
      })
    }),
  sizeBytes: (path) => fs.statSync(path).size,
  sizeBytesInBackground: async (path) => (await fs.promises.stat(path)).size,
  modifiedMs: (path) => Math.floor(fs.statSync(path).mtimeMs),
  setModifiedMs: (path, modifiedMs) => fs.utimesSync(path, modifiedMs / 1_000, modifiedMs / 1_000),
  syncDirectory: (path) => {
    if (IS_WINDOWS) return
    const descriptor = fs.openSync(path, fs.constants.O_RDONLY)
    try {
      fs.fsyncSync(descriptor)
    } finally {
      fs.closeSync(descriptor)
    }
  },
  syncDirectoryInBackground: (path) => syncDirectoryInBackground(path),
  space: (path) => ({ ...spaceOf(fs.statfsSync(path)), device: String(fs.statSync(path).dev) }),
}

const windowsPorts = {
  fs: { ...nodeFileSystem, rename: (from: string, to: string) => fs.renameSync(from, to) },
  pause: (ms: number) => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms),
}

/**
 * Block counts are in units of `frsize`; `bsize` is the preferred size of a write. Older Node.js versions lack
 * `frsize`.
 */
export function spaceOf(
  stats: Pick<fs.StatsFs, 'bsize' | 'blocks' | 'bavail'> & { readonly frsize?: number },
): ReturnType<FileSystem['space']> {
  const { frsize = 0, bsize, blocks, bavail } = stats
  const unitBytes = frsize > 0 ? frsize : bsize
  return { totalBytes: blocks * unitBytes, usableBytes: bavail * unitBytes }
}

async function syncDirectoryInBackground(path: string): Promise<void> {
  if (IS_WINDOWS) return
  const descriptor = fs.openSync(path, fs.constants.O_RDONLY)
  try {
    await new Promise<void>((resolve, reject) => {
      fs.fsync(descriptor, (error) => {
        if (error) reject(error)
        else resolve()
      })
    })
  } finally {
    fs.closeSync(descriptor)
  }
}

function openFile(path: string, mode: FileMode): File {
  const descriptor = fs.openSync(path, flagsByMode[mode], 0o644)
  return {
    path,
    sizeBytes: () => fs.fstatSync(descriptor).size,
    readSync: (target, targetOffset, length, position) =>
      naming(path, () => readFully(descriptor, target, targetOffset, length, position)),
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
      new Promise((resolve, reject) => {
        fs.fdatasync(descriptor, (error) => {
          if (error) reject(error)
          else resolve()
        })
      }),
    syncSync: () => fs.fdatasyncSync(descriptor),
    close: () => fs.closeSync(descriptor),
  }
}

function naming<Result>(path: string, read: () => Result): Result {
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
