/**
 * An in-memory file system that models unsynced data. It tracks a cached and a durable version of each file and
 * directory. `crash` discards the difference or keeps a random part of it.
 */
import type { File, FileMode, FileSystem, Random, RenameMode, Scheduler } from '@kavka/kernel'
import { FaultInjector, fileError } from './file-faults.ts'
import type { FileFault } from './file-faults.ts'
import { MemoryDirectory, MemoryNames } from './memory-names.ts'
import type { MemoryNode } from './memory-names.ts'
import { MemoryFile } from './memory-file.ts'
import { MemoryFileContent } from './memory-file-content.ts'
import { BLOCK_BYTES, MemorySpace } from './memory-space.ts'
import type { Allocation, OtherProgram, SpaceLimits } from './memory-space.ts'

export interface MemoryFileSystemOptions extends SpaceLimits {
  /** How long `File.sync` and `syncDirectoryInBackground` take; needs a scheduler. */
  readonly syncDelayMs?: number
  readonly hasDirectReads?: boolean
  /** A rename then fails if it would move a directory with an open file, or replace an open file. */
  readonly isWindowsDrive?: boolean
}

/** The root directory of a file system that can be mounted. */
export type MemoryVolume = MemoryDirectory

/** Simulated logs are small. */
const DIRECT_BYTES_MIN = 16

/** Paths are absolute or relative to the root. `.` and `..` are not supported. */
export class MemoryFileSystem implements FileSystem {
  readonly #options: MemoryFileSystemOptions
  readonly #scheduler: Scheduler | null
  readonly #faults = new FaultInjector()
  readonly #names = new MemoryNames()
  readonly #lies = new Set<{ readonly pathIncludes: string }>()
  /** The files whose syncs were lost. Each file is mapped to the path that it had at the time of the lost sync. */
  readonly #behind = new Map<MemoryFileContent, string>()
  /** An open file keeps its space after its removal. */
  readonly #openFiles = new Map<File, MemoryFileContent>()
  /** Incremented on each crash to invalidate open files. */
  #crashes = 0
  readonly #space: MemorySpace
  /** Called before each operation that needs space, so that a test can fill the disk at that moment. */
  onAllocate: ((allocation: Allocation) => void) | null = null

  constructor(options: MemoryFileSystemOptions = {}, dependencies: { readonly scheduler?: Scheduler } = {}) {
    this.#options = options
    this.#scheduler = dependencies.scheduler ?? null
    this.#space = new MemorySpace(options, {
      nodes: () => new Set([...this.#names.nodes(), ...this.#openFiles.values()]),
      commit: () => {
        this.#names.writeBack()
        for (const content of this.#names.contents()) content.syncTruncations()
      },
    })
  }

  get otherProgram(): OtherProgram {
    return this.#space
  }

  /** Makes matching operations fail, at most `times` times. Returns a function that removes the fault. */
  inject(fault: FileFault): () => void {
    return this.#faults.inject(fault)
  }

  /** The number of injected faults that can still trigger. */
  get armedFaults(): number {
    return this.#faults.size
  }

  /** Whether an injected fault can still fail an operation as on a full disk. */
  get hasSpaceFault(): boolean {
    return this.#faults.has('ENOSPC') || this.#faults.has('EDQUOT')
  }

  /**
   * Simulates power loss. Open files fail with EIO and unsynced changes are lost. With `random`, a random subset of the
   * unsynced writes (possibly torn) and directory changes survives.
   */
  crash(random?: Random): void {
    this.abandonOpenFiles()
    this.#space.changed()
    this.#lies.clear()
    this.#behind.clear()
    this.#names.crash(random)
    for (const content of this.#names.contents()) content.crash(random)
  }

  /** Makes all directory changes durable, as the operating system eventually does without a sync. */
  writeBackNames(): void {
    this.#names.writeBack()
  }

  /** Simulates a killed process. Its open files fail with EIO, and its writes stay in the page cache. */
  abandonOpenFiles(): void {
    this.#crashes++
    this.#openFiles.clear()
    this.#space.shrunk()
  }

  /**
   * Simulates lost writes: syncs of matching files report success but persist nothing. Returns a function that removes
   * the fault. That function also persists the data, unless power was lost in the meantime.
   */
  loseSyncs(pathIncludes: string): () => void {
    const lie = { pathIncludes }
    this.#lies.add(lie)
    return () => {
      if (!this.#lies.delete(lie)) return
      for (const content of this.#behind.keys()) content.catchUp()
      this.#behind.clear()
    }
  }

  /** Files with data that was reported as synced but is not durable. */
  get lostPaths(): string[] {
    return [...this.#behind.values()]
  }

  /**
   * Mounts a volume, by default an empty one, on an existing directory. The directory's own entries are hidden until
   * `unmount`. Mounts outlast a `crash`, and all volumes share the capacity.
   */
  mount(path: string, volume: MemoryVolume = new MemoryDirectory()): void {
    this.#names.mount(this.realPath(path), volume)
  }

  /** Like `umount --lazy`: open files stay valid. Returns the volume, which can be mounted again. */
  unmount(path: string): MemoryVolume {
    return this.#names.unmount(this.realPath(path))
  }

  /** The path need not exist. */
  mountPointOf(path: string): string {
    return this.#names.mountPointOf(path)
  }

  /** Silently corrupts bytes of a file. */
  corrupt(path: string, position: number, bytes: Uint8Array): void {
    this.#fileAt(path).corrupt(position, bytes)
    this.#space.changed()
  }

  /**
   * Simulates a bad sector: reads that include this byte fail with EIO, until the file is truncated before it. Returns
   * a function that removes the fault.
   */
  makeUnreadable(path: string, position: number): () => void {
    const content = this.#fileAt(path)
    content.unreadable = [...content.unreadable, position]
    return () => {
      content.unreadable = content.unreadable.filter((other) => other !== position)
    }
  }

  get directReads(): FileSystem['directReads'] {
    if (this.#options.hasDirectReads !== true) return undefined
    return {
      bytesMin: DIRECT_BYTES_MIN,
      open: (path) => {
        const stored = this.#fileAt(path).copyWrittenBack()
        return {
          readSync: (target, offset, length, position) =>
            stored.subarray(position, position + length).copy(target, offset),
          close: () => {},
        }
      },
    }
  }

  open(path: string, mode: FileMode): File {
    this.#faults.check('open', path)
    const node = this.#names.find(path)
    if (node !== null && mode === 'create') throw fileError('EEXIST', 'open', path)
    if (node instanceof MemoryDirectory) throw fileError('EISDIR', 'open', path)
    if (node === null && mode !== 'create') throw fileError('ENOENT', 'open', path)
    const content = node ?? this.#createFile(path)
    return this.#openFile(path, content, mode)
  }

  readFile(path: string): Buffer {
    this.#faults.check('read', path)
    const content = this.#fileAt(path)
    if (content.unreadable.length > 0) throw fileError('EIO', 'read', path)
    return content.copy()
  }

  /** Returns the cached content for inspection, bypassing injected faults. */
  peek(path: string): Buffer {
    return this.#fileAt(path).copy()
  }

  /** Returns the content that would survive a power failure. */
  peekDurable(path: string): Buffer {
    return this.#fileAt(path).copyDurable()
  }

  writeFile(path: string, content: string | Uint8Array): void {
    const file = this.open(path, this.exists(path) ? 'read-write' : 'create')
    try {
      file.truncateSync(0)
      file.writevSync([typeof content === 'string' ? Buffer.from(content) : content], 0)
    } finally {
      file.close()
    }
  }

  exists(path: string): boolean {
    return this.#names.find(path) !== null
  }

  list(path: string): string[] {
    return [...this.#directoryAt(path, 'scandir').names.keys()].toSorted()
  }

  isDirectory(path: string): boolean {
    return this.#names.find(path) instanceof MemoryDirectory
  }

  realPath(path: string): string {
    if (!this.exists(path)) throw fileError('ENOENT', 'realpath', path)
    return `/${path
      .split('/')
      .filter((part) => part !== '')
      .join('/')}`
  }

  identityOf(path: string): string | null {
    return this.#names.identityOf(path)
  }

  createDirectory(path: string): void {
    this.#faults.check('make-directory', path)
    if (this.exists(path)) throw fileError('EEXIST', 'mkdir', path)
    this.#allocate('make-directory', path)
    this.#names.link(path, new MemoryDirectory())
  }

  makeDirectory(path: string): void {
    this.#faults.check('make-directory', path)
    this.#names.makeDirectory(path, () => this.#allocate('make-directory', path))
  }

  rename(from: string, to: string, existing: RenameMode = 'keep'): void {
    this.#faults.check('rename', from)
    if (existing === 'keep' && this.exists(to)) throw fileError('EEXIST', 'rename', to)
    if (this.#hasOpenFile(this.isDirectory(from) ? from : to)) throw fileError('EACCES', 'rename', from)
    this.#names.rename(from, to)
    this.#space.shrunk()
  }

  #hasOpenFile(path: string): boolean {
    if (this.#options.isWindowsDrive !== true || this.#openFiles.size === 0) return false
    const node = this.#names.find(path)
    const contents = new Set<MemoryNode | null>(node instanceof MemoryDirectory ? this.#names.contents(node) : [node])
    return this.#openFiles.values().some((content) => contents.has(content))
  }

  removeFile(path: string): void {
    this.#faults.check('remove', path)
    this.#fileAt(path)
    this.#names.unlink(path)
    this.#space.shrunk()
  }

  removeDirectory(path: string): void {
    this.#faults.check('remove', path)
    if (this.exists(path)) this.#names.unlink(path)
    this.#space.shrunk()
  }

  async removeInBackground(path: string): Promise<void> {
    this.removeDirectory(path)
  }

  sizeBytes(path: string): number {
    const node = this.#names.find(path)
    if (node === null) throw fileError('ENOENT', 'stat', path)
    return node instanceof MemoryDirectory ? BLOCK_BYTES : node.sizeBytes
  }

  async sizeBytesInBackground(path: string): Promise<number> {
    return this.sizeBytes(path)
  }

  modifiedMs(path: string): number {
    return this.#fileAt(path).modifiedMs
  }

  setModifiedMs(path: string, modifiedMs: number): void {
    this.#fileAt(path).modifiedMs = modifiedMs
  }

  syncDirectory(path: string): void {
    this.#faults.check('sync-directory', path)
    this.#names.sync(this.#directoryAt(path, 'fsync'))
  }

  async syncDirectoryInBackground(path: string): Promise<void> {
    const crashes = this.#crashes
    const directory = this.#directoryAt(path, 'fsync')
    const mark = this.#names.mark()
    await this.#syncDelay()
    if (crashes !== this.#crashes) throw fileError('EIO', 'fsync', path)
    this.#faults.check('sync-directory', path)
    this.#names.sync(directory, mark)
  }

  space(path: string): ReturnType<FileSystem['space']> {
    if (!this.exists(path)) throw fileError('ENOENT', 'statfs', path)
    return this.#space.describe()
  }

  #allocate(operation: 'open' | 'make-directory', path: string): void {
    this.onAllocate?.({ operation, path })
    const isFile = operation === 'open'
    if (!this.#space.add(isFile ? 'file' : 'directory')) throw fileError('ENOSPC', isFile ? 'open' : 'mkdir', path)
    // The operation can still fail for another reason.
    this.#space.shrunk()
  }

  #createFile(path: string): MemoryFileContent {
    this.#allocate('open', path)
    const content = new MemoryFileContent(this.#wallMs())
    this.#names.link(path, content)
    return content
  }

  #fileAt(path: string): MemoryFileContent {
    const node = this.#names.find(path)
    if (node === null) throw fileError('ENOENT', 'open', path)
    if (node instanceof MemoryDirectory) throw fileError('EISDIR', 'read', path)
    return node
  }

  #directoryAt(path: string, call: string): MemoryDirectory {
    const node: MemoryNode | null = this.#names.find(path)
    if (node === null) throw fileError('ENOENT', call, path)
    if (!(node instanceof MemoryDirectory)) throw fileError('ENOTDIR', call, path)
    return node
  }

  #openFile(path: string, content: MemoryFileContent, mode: FileMode): File {
    const crashes = this.#crashes
    const file: File = new MemoryFile(path, content, mode, {
      isDead: () => crashes !== this.#crashes,
      beforeRead: () => this.#faults.check('read', path),
      write: (bytes, position) => this.#write(path, content, bytes, position),
      truncate: (sizeBytes) => this.#truncate(path, content, sizeBytes),
      syncDelay: () => this.#syncDelay(),
      sync: (mark) => this.#sync(path, content, mark),
      closed: () => {
        this.#openFiles.delete(file)
        this.#space.shrunk()
      },
    })
    this.#openFiles.set(file, content)
    return file
  }

  #truncate(path: string, content: MemoryFileContent, sizeBytes: number): void {
    this.#faults.check('truncate', path)
    content.modifiedMs = this.#wallMs()
    if (sizeBytes > content.sizeBytes) this.#space.changed()
    else this.#space.shrunk()
    content.truncate(sizeBytes)
  }

  /** A failed write is partial: half is written on an I/O error, and as much as fits on a full disk. */
  #write(path: string, content: MemoryFileContent, bytes: Uint8Array, position: number): void {
    content.modifiedMs = this.#wallMs()
    if (bytes.length > 0 && position + bytes.length > content.sizeBytes) this.onAllocate?.({ operation: 'write', path })
    const fault = this.#faults.take('write', path)
    const wanted = fault === null ? bytes.length : bytes.length >> 1
    const fitting =
      wanted > 0 && position + wanted > content.sizeBytes
        ? this.#space.grow(content.sizeBytes, position + wanted) - position
        : wanted
    content.write(fitting === bytes.length ? bytes : bytes.subarray(0, Math.max(0, fitting)), position)
    if (fault === null && fitting === bytes.length) return
    this.#space.shrunk()
    throw fileError(fault ?? 'ENOSPC', 'write', path)
  }

  /**
   * As on Linux, a failed fsync marks the pages clean, so the pages are never written (see the ATC '20 paper on fsync
   * failures).
   */
  #sync(path: string, content: MemoryFileContent, mark: number): void {
    const fault = this.#faults.take('sync', path)
    if (fault === null) {
      if (![...this.#lies].some(({ pathIncludes }) => path.includes(pathIncludes))) return content.sync(mark)
      this.#behind.set(content, path)
      return content.forget(mark)
    }
    content.forget(mark)
    throw fileError(fault, 'fdatasync', path)
  }

  #wallMs(): number {
    return this.#scheduler?.wallMs() ?? 0
  }

  async #syncDelay(): Promise<void> {
    const scheduler = this.#scheduler
    if (scheduler === null) return
    await new Promise<void>((resolve) => {
      scheduler.after(this.#options.syncDelayMs ?? 0, resolve)
    })
  }
}
