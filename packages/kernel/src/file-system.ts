import { dirname } from 'node:path'

/**
 * The file system interface of the storage layer. Writes can be lost in a crash until `sync`. Creating, renaming or
 * removing a file is durable only after `syncDirectory` on its parent. Failures are Node.js errors (`code`: ENOENT,
 * EEXIST, ENOSPC, EDQUOT, EIO, EMFILE …).
 *
 * A new file is new: `open` with mode `create`, `createDirectory` and `rename` fail with EEXIST if the name is in use.
 * Only `writeFile` and a rename with `replace` discard an existing file.
 */
export interface FileSystem {
  /** Absent if the platform cannot bypass the page cache. */
  readonly directReads?: DirectReads | undefined
  /** Mode `create` throws EEXIST if the path exists. The other modes throw ENOENT if it does not. */
  open(path: string, mode: FileMode): File
  /** Reads the whole file. Throws ENOENT if it is missing. */
  readFile(path: string): Buffer
  /** Creates or overwrites; not durable. Use `replaceFileDurably` for files that must survive. */
  writeFile(path: string, content: string | Uint8Array): void
  exists(path: string): boolean
  /** Returns the sorted entries of a directory. Throws ENOENT if it is missing. */
  list(path: string): string[]
  isDirectory(path: string): boolean
  /** Returns the canonical absolute path, with symbolic links resolved. Throws ENOENT if it is missing. */
  realPath(path: string): string
  /**
   * Returns the device and inode of a path, or null if it is missing. The value changes if the path is replaced, or if
   * a mount appears or disappears above it. It is comparable only while a file at or below the path is open.
   */
  identityOf(path: string): string | null
  /** Also creates missing parents. Succeeds if the directory exists, so use `createDirectory` for a log. */
  makeDirectory(path: string): void
  /** Throws EEXIST if the path exists, and ENOENT if its parent is missing. */
  createDirectory(path: string): void
  /** Closes an existing directory to other accounts, as far as possible. Absent if there are no accounts. */
  readonly restrictDirectory?: (path: string, ownNames: RegExp) => Promise<void>
  /** Throws EEXIST if `to` exists, unless `existing` is `replace`. */
  rename(from: string, to: string, existing?: RenameMode): void
  /** Throws ENOENT if the file is missing. */
  removeFile(path: string): void
  /** Removes a directory recursively. Succeeds if it is missing. */
  removeDirectory(path: string): void
  /**
   * Removes a file or directory tree without blocking the event loop, because freeing a large file is slow. Succeeds if
   * it is missing.
   */
  removeInBackground(path: string): Promise<void>
  sizeBytes(path: string): number
  /** Asynchronous `sizeBytes`, for a file whose inode may not be cached. */
  sizeBytesInBackground(path: string): Promise<number>
  /** Returns the modification time in milliseconds since the Unix epoch. Throws ENOENT if the file is missing. */
  modifiedMs(path: string): number
  /** Sets the modification time. Not durable. */
  setModifiedMs(path: string, modifiedMs: number): void
  syncDirectory(path: string): void
  /** Asynchronous `syncDirectory`. The entries that exist at the time of the call are durable when it resolves. */
  syncDirectoryInBackground(path: string): Promise<void>
  /**
   * Returns the size and free space of the file system that holds `path`. Throws ENOENT if it is missing. `device` is
   * the same for all paths on one file system.
   */
  space(path: string): FileSystemSpace
}

export interface FileSystemSpace {
  readonly totalBytes: number
  readonly usableBytes: number
  /** Both are absent if the file system has no fixed number of inodes. */
  readonly totalInodes?: number
  readonly freeInodes?: number
  readonly device?: string
}

/** Reads that return what the disk has. The page cache can also hold data that a failed sync has never stored. */
export interface DirectReads {
  /** Several pages. A direct read of fewer bytes does not pay. */
  readonly bytesMin: number
  /** Returns null if direct reads are not possible for this file. */
  open(path: string): DirectFile | null
}

/** A read first writes the pending changes of its range, without making them durable. An error ends the read early. */
export type DirectFile = Pick<File, 'readSync' | 'close'>

export type FileMode = 'read' | 'read-write' | 'create'

/** What a rename does with a file that already has the new name. The default is `keep`. */
export type RenameMode = 'keep' | 'replace'

/** An open file. All reads and writes take an explicit position. */
export interface File {
  readonly path: string
  sizeBytes(): number
  /** Returns the bytes read, fewer than `length` only at the end of the file. */
  readSync(target: Buffer, targetOffset: number, length: number, position: number): number
  read(target: Buffer, targetOffset: number, length: number, position: number): Promise<number>
  /** Writes all of `buffers` or throws. If it throws, any prefix of the data may have been written. */
  writevSync(buffers: readonly Uint8Array[], position: number): void
  truncateSync(sizeBytes: number): void
  /** Resolves when all earlier writes are durable. Never retry after a failure: the state on disk is unknown. */
  sync(): Promise<void>
  syncSync(): void
  close(): void
}

/**
 * Returns true for errors from the operating system. Programming errors, such as an out-of-range buffer offset, have
 * `ERR_…` codes.
 */
export function isDiskError(error: unknown): error is NodeJS.ErrnoException {
  const code = (error as { readonly code?: unknown } | null | undefined)?.code
  return typeof code === 'string' && !code.startsWith('ERR_')
}

/** Returns true if the disk or a quota has no bytes or no inodes left. */
export function isOutOfSpace(error: unknown): boolean {
  return isDiskError(error) && (error.code === 'ENOSPC' || error.code === 'EDQUOT')
}

/** Returns true if the node lacks space, file descriptors or memory. Such an error does not indicate a failed disk. */
export function isResourceShortage(error: unknown): boolean {
  return isOutOfSpace(error) || (isDiskError(error) && ['EMFILE', 'ENFILE', 'ENOMEM'].includes(error.code!))
}

/**
 * Returns true for the errors with which a Windows drive rejects a rename because a file is open. Linux gets them too,
 * under WSL 2 and in Docker Desktop.
 */
export function isSharingError(error: unknown): boolean {
  return isDiskError(error) && ['EPERM', 'EACCES', 'EBUSY'].includes(error.code!)
}

/**
 * Replaces `path` atomically, so a crash leaves either the old or the new content: write a temporary file, sync,
 * rename, sync the directory.
 */
export function replaceFileDurably(fs: FileSystem, path: string, content: string | Uint8Array): void {
  const temporary = `${path}.tmp`
  fs.writeFile(temporary, content)
  const file = fs.open(temporary, 'read-write')
  try {
    file.syncSync()
  } finally {
    file.close()
  }
  fs.rename(temporary, path, 'replace')
  fs.syncDirectory(dirname(path))
}

/**
 * Creates a directory and syncs all its parents. If the directory entry of a parent were lost, everything below that
 * parent would be lost too.
 */
export function makeDirectoryDurably(fs: FileSystem, path: string): void {
  if (fs.exists(path)) return
  fs.makeDirectory(path)
  for (let child = path; dirname(child) !== child; child = dirname(child)) fs.syncDirectory(dirname(child))
}
