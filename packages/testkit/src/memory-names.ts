/** The directory tree of the in-memory file system, with the current and the durable entries of each directory. */
import { assert } from '@kavka/kernel'
import type { Random } from '@kavka/kernel'
import { fileError } from './file-faults.ts'
import { MemoryFileContent } from './memory-file-content.ts'

export type MemoryNode = MemoryDirectory | MemoryFileContent

export class MemoryDirectory {
  names = new Map<string, MemoryNode>()
  durableNames = new Map<string, MemoryNode>()
  /** The root of the volume that is mounted on this directory, and hides its entries. */
  mounted: MemoryDirectory | null = null
}

/** Adds or removes one directory entry. */
interface Edit {
  readonly directory: MemoryDirectory
  readonly name: string
  readonly node: MemoryNode | null
}

/** The edits of one call. They survive a crash together or not at all, which makes a rename atomic. */
type NameChange = readonly Edit[]

interface NumberedChange {
  readonly number: number
  readonly edits: NameChange
}

export class MemoryNames {
  readonly #root = new MemoryDirectory()
  /** The roots of all volumes, including the unmounted ones. */
  readonly #volumes = new Set([this.#root])
  readonly #inodes = new WeakMap<MemoryNode, number>()
  #inodeCount = 0
  #unsynced: NumberedChange[] = []
  #changes = 0
  /** A cache of split paths. */
  readonly #parts = new Map<string, readonly string[]>()

  find(path: string): MemoryNode | null {
    return this.#walk(this.#partsOf(path))
  }

  #walk(parts: readonly string[]): MemoryNode | null {
    let node: MemoryNode = this.#root
    for (const name of parts) {
      if (!(node instanceof MemoryDirectory)) return null
      const next = node.names.get(name)
      if (next === undefined) return null
      node = next instanceof MemoryDirectory ? (next.mounted ?? next) : next
    }
    return node
  }

  identityOf(path: string): string | null {
    const node = this.find(path)
    if (node === null) return null
    if (!this.#inodes.has(node)) this.#inodes.set(node, ++this.#inodeCount)
    return String(this.#inodes.get(node))
  }

  mount(path: string, volume: MemoryDirectory): void {
    const mountPoint = this.#mountPointAt(path)
    assert(mountPoint.mounted === null, 'mounts are not stacked', { path })
    mountPoint.mounted = volume
    this.#volumes.add(volume)
  }

  unmount(path: string): MemoryDirectory {
    const mountPoint = this.#mountPointAt(path)
    const volume = mountPoint.mounted
    assert(volume !== null, 'only a mounted volume is unmounted', { path })
    mountPoint.mounted = null
    return volume
  }

  mountPointOf(path: string): string {
    const parts = [...this.#partsOf(path)]
    const isVolume = (node: MemoryNode | null): boolean => node instanceof MemoryDirectory && this.#volumes.has(node)
    while (!isVolume(this.#walk(parts))) parts.pop()
    return `/${parts.join('/')}`
  }

  #mountPointAt(path: string): MemoryDirectory {
    const { directory, name } = this.#parentOf(path, 'mount')
    const node = directory.names.get(name)
    if (!(node instanceof MemoryDirectory)) throw fileError('ENOTDIR', 'mount', path)
    return node
  }

  /** Calls `beforeCreating` for each missing directory. */
  makeDirectory(path: string, beforeCreating: () => void): void {
    let directory = this.#root
    for (const name of this.#partsOf(path)) {
      let next = directory.names.get(name)
      if (next instanceof MemoryFileContent) throw fileError('EEXIST', 'mkdir', path)
      if (next === undefined) {
        beforeCreating()
        next = new MemoryDirectory()
        this.#change([{ directory, name, node: next }])
      }
      directory = next.mounted ?? next
    }
  }

  link(path: string, node: MemoryNode): void {
    this.#change([{ ...this.#parentOf(path, 'open'), node }])
  }

  unlink(path: string): void {
    this.#change([{ ...this.#parentOf(path, 'unlink'), node: null }])
  }

  rename(from: string, to: string): void {
    const node = this.find(from)
    if (node === null) throw fileError('ENOENT', 'rename', from)
    const source = this.#parentOf(from, 'rename')
    const target = this.#parentOf(to, 'rename')
    if (source.directory === target.directory && source.name === target.name) return
    this.#change([
      { ...source, node: null },
      { ...target, node },
    ])
  }

  /** Returns a marker for the changes made so far, for use with `sync`. */
  mark(): number {
    return this.#changes
  }

  /** Makes one directory's changes up to the mark durable, including the other half of any rename. */
  sync(directory: MemoryDirectory, mark = this.#changes): void {
    if (this.#unsynced.length === 0) return
    const left: NumberedChange[] = []
    for (const change of this.#unsynced) {
      if (change.number < mark && change.edits.some((edit) => edit.directory === directory)) applyDurably(change.edits)
      else left.push(change)
    }
    this.#unsynced = left
  }

  /** Makes all changes durable and releases the memory for paths that no longer exist. */
  writeBack(): void {
    for (const { edits } of this.#unsynced.splice(0)) applyDurably(edits)
    this.#parts.clear()
  }

  crash(random: Random | undefined): void {
    for (const change of this.#unsynced) {
      if (random !== undefined && random.below(2) === 0) applyDurably(change.edits)
    }
    this.#unsynced = []
    for (const root of this.#volumes) restore(root)
  }

  /** Yields every file that has a directory entry, by default on all volumes. */
  *contents(directory?: MemoryDirectory): Iterable<MemoryFileContent> {
    if (directory === undefined) {
      for (const root of this.#volumes) yield* this.contents(root)
      return
    }
    for (const node of directory.names.values()) {
      if (node instanceof MemoryDirectory) yield* this.contents(node)
      else yield node
    }
  }

  /** Returns every file and directory that has a directory entry, on all volumes. */
  nodes(): MemoryNode[] {
    const nodes = [...this.#volumes].flatMap((root) => [...root.names.values()])
    for (const node of nodes) if (node instanceof MemoryDirectory) nodes.push(...node.names.values())
    return nodes
  }

  #parentOf(path: string, call: string): { readonly directory: MemoryDirectory; readonly name: string } {
    const parts = this.#partsOf(path)
    const name = parts.at(-1)
    if (name === undefined) throw fileError('EISDIR', call, path)
    const directory = this.#walk(parts.slice(0, -1))
    if (directory === null) throw fileError('ENOENT', call, path)
    if (!(directory instanceof MemoryDirectory)) throw fileError('ENOTDIR', call, path)
    return { directory, name }
  }

  #partsOf(path: string): readonly string[] {
    let parts = this.#parts.get(path)
    if (parts === undefined) this.#parts.set(path, (parts = path.split('/').filter((part) => part !== '')))
    return parts
  }

  #change(change: NameChange): void {
    for (const { directory, name, node } of change) setName(directory.names, name, node)
    this.#unsynced.push({ number: this.#changes++, edits: change })
  }
}

function applyDurably(change: NameChange): void {
  for (const { directory, name, node } of change) setName(directory.durableNames, name, node)
}

function setName(names: Map<string, MemoryNode>, name: string, node: MemoryNode | null): void {
  if (node === null) names.delete(name)
  else names.set(name, node)
}

function restore(directory: MemoryDirectory): void {
  directory.names = new Map(directory.durableNames)
  for (const node of directory.names.values()) if (node instanceof MemoryDirectory) restore(node)
}
