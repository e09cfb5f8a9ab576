/**
 * A file system that writes only to the directories that a node identified at its start. After a mount, an unmount or a
 * rename, the same path can lead to another directory, whose files the node has neither locked nor recovered.
 *
 * Every change or read by path first compares the directory's device and inode. A write to an open file cannot reach
 * another directory, so it repeats the comparison only after `RECHECK_MS`. A mismatch is permanent, and fails with
 * ESTALE.
 */
import { ForwardingFile, ForwardingFileSystem, isDiskError } from '@kavka/kernel'
import type { Clock, File, FileSystem } from '@kavka/kernel'

/** The longest time for which appends continue in a directory that has been hidden or removed. */
const RECHECK_MS = 100

class Binding {
  readonly path: string
  readonly identity: string | null
  readonly #disk: FileSystem
  readonly #clock: Clock
  #checkedMs: number
  /** Never becomes false again, because a read may have returned the other directory's content. */
  #isDisplaced = false

  constructor(
    path: string,
    identity: string | null,
    dependencies: { readonly disk: FileSystem; readonly clock: Clock },
  ) {
    this.path = path
    this.identity = identity
    this.#disk = dependencies.disk
    this.#clock = dependencies.clock
    this.#checkedMs = this.#clock.monotonicMs()
  }

  contains(path: string): boolean {
    return path.startsWith(this.path) && (path.length === this.path.length || path[this.path.length] === '/')
  }

  /** Compares the identity, unless the last comparison is younger than `ageMsMax`. */
  refresh(ageMsMax: number): void {
    const nowMs = this.#clock.monotonicMs()
    if (this.#isDisplaced || (ageMsMax > 0 && nowMs - this.#checkedMs < ageMsMax)) return
    this.#isDisplaced = this.#disk.identityOf(this.path) !== this.identity
    this.#checkedMs = nowMs
  }

  verify(ageMsMax: number): void {
    this.refresh(ageMsMax)
    if (!this.#isDisplaced) return
    const message =
      `${this.path} is no longer the directory that the node opened at its start (ESTALE): a disk was mounted or unmounted there, ` +
      'or the directory was moved, replaced or removed. Make sure that the path leads to the data of this node, and restart the node'
    throw Object.assign(new Error(message), { code: 'ESTALE', path: this.path })
  }
}

export class BoundFileSystem extends ForwardingFileSystem {
  readonly #clock: Clock
  /** Longest path first, because a directory can contain another one. */
  #bindings: readonly Binding[] = []

  constructor(dependencies: { readonly disk: FileSystem; readonly clock: Clock }) {
    super(dependencies.disk)
    this.#clock = dependencies.clock
  }

  /** Binds an existing directory. A second call changes nothing. Paths outside all bindings are not checked. */
  bind(path: string, identity = this.identityOf(path)): void {
    if (this.#bindingOf(path)?.path === path) return
    const binding = new Binding(path, identity, { disk: this.disk, clock: this.#clock })
    this.#bindings = [...this.#bindings, binding].toSorted((a, b) => b.path.length - a.path.length)
  }

  /** Throws ESTALE if the bound directory that contains `path` has been displaced. */
  verify(path: string): void {
    this.#bindingOf(path)?.verify(0)
  }

  /** For a bound directory, returns the identity that it had when it was bound. */
  override identityOf: FileSystem['identityOf'] = (path) => {
    const binding = this.#bindingOf(path)
    return binding?.path === path ? binding.identity : this.disk.identityOf(path)
  }

  override open: FileSystem['open'] = (path, mode) => {
    const binding = this.#bindingOf(path)
    binding?.verify(0)
    const file = this.disk.open(path, mode)
    return binding === undefined || mode === 'read' ? file : new BoundFile(file, binding)
  }

  /** Without the comparison, a transaction index would seem to be missing, and so to list no aborted records. */
  override readFile: FileSystem['readFile'] = (path) => this.#diskFor(path).readFile(path)

  /** Callers expect no error. A wrong answer is harmless, because the change that depends on it then fails. */
  override exists: FileSystem['exists'] = (path) => {
    try {
      this.#bindingOf(path)?.refresh(RECHECK_MS)
    } catch (error) {
      if (!isDiskError(error)) throw error
    }
    return this.disk.exists(path)
  }

  override writeFile: FileSystem['writeFile'] = (path, content) => this.#diskFor(path).writeFile(path, content)
  override makeDirectory: FileSystem['makeDirectory'] = (path) => this.#diskFor(path).makeDirectory(path)
  override createDirectory: FileSystem['createDirectory'] = (path) => this.#diskFor(path).createDirectory(path)
  override removeFile: FileSystem['removeFile'] = (path) => this.#diskFor(path).removeFile(path)
  override removeDirectory: FileSystem['removeDirectory'] = (path) => this.#diskFor(path).removeDirectory(path)
  override syncDirectory: FileSystem['syncDirectory'] = (path) => this.#diskFor(path).syncDirectory(path)

  override space: FileSystem['space'] = (path) => this.#diskFor(path).space(path)

  override setModifiedMs: FileSystem['setModifiedMs'] = (path, modifiedMs) =>
    this.#diskFor(path).setModifiedMs(path, modifiedMs)

  override rename: FileSystem['rename'] = (from, to, existing) => {
    if (this.#bindingOf(to) !== this.#bindingOf(from)) this.verify(to)
    this.#diskFor(from).rename(from, to, existing)
  }

  override removeInBackground: FileSystem['removeInBackground'] = async (path) =>
    this.#diskFor(path).removeInBackground(path)

  override syncDirectoryInBackground: FileSystem['syncDirectoryInBackground'] = async (path) =>
    this.#diskFor(path).syncDirectoryInBackground(path)

  #diskFor(path: string): FileSystem {
    this.verify(path)
    return this.disk
  }

  #bindingOf(path: string): Binding | undefined {
    return this.#bindings.find((binding) => binding.contains(path))
  }
}

class BoundFile extends ForwardingFile {
  readonly #binding: Binding

  constructor(file: File, binding: Binding) {
    super(file)
    this.#binding = binding
  }

  override writevSync(buffers: readonly Uint8Array[], position: number): void {
    this.#binding.verify(RECHECK_MS)
    this.file.writevSync(buffers, position)
  }
}
