import { assert, assertPresent } from '@kavka/kernel'

import type { Header } from '../types/record.ts'
import { binaryOf } from './binary-string.ts'
import { Cells } from './cells.ts'
import { Changelog, foreignRecordError, watermarkOf } from './changelog.ts'
import type { ChangelogRecord, LoggedStore } from './changelog.ts'
import { cellPrefixOf, checkpointWrite, deleteStore, layoutOf } from './checkpoints.ts'
import type { Checkpoint } from './checkpoints.ts'
import type { Disk, DiskWrite } from './disk.ts'
import { JoinStore } from './join-store.ts'
import { KeyValueStore, KeyValueView } from './key-value-store.ts'
import type { CellCache } from './cell-cache.ts'
import { Segments } from './segments.ts'
import { SessionStore, SessionView } from './session-store.ts'
import type { SegmentedStoreSpec, StoreSpec } from './store-spec.ts'
import { UndoLog } from './undo-log.ts'
import { encodeUnmatchedList, UnmatchedStore } from './unmatched-store.ts'
import { WindowStore, WindowView } from './window-store.ts'

/** A record that was read from a changelog topic. */
export interface RestoredRecord {
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly timestamp: number
  readonly headers?: readonly Header[]
}

interface OpenStore {
  readonly spec: StoreSpec
  readonly cells: Cells
  readonly changelog: Changelog
  readonly store: LoggedStore
  /** The deletion of the segments before this key has begun. */
  expiredTo: string
}

function createStore(spec: StoreSpec, cells: Cells, changelog: Changelog): LoggedStore {
  switch (spec.kind) {
    case 'keyValue':
      return new KeyValueStore(cells, changelog)
    case 'unmatched':
      return new UnmatchedStore(spec.name, cells, changelog)
    case 'window':
      return new WindowStore(spec, cells, changelog)
    case 'session':
      return new SessionStore(spec, cells, changelog)
    case 'join':
      return new JoinStore(spec, cells, changelog)
  }
}

/**
 * All stores of one task. Writes stay in memory until `commit`, so the disk holds only committed state. The stores
 * remain valid after `discard` and `wipe`. Commits, writes and wipes must not overlap.
 */
export class TaskState {
  readonly undo = new UndoLog()
  readonly #task: string
  readonly #disk: Disk
  readonly #cache: CellCache
  readonly #checkpoints: Map<string, Checkpoint>
  /** The stores whose checkpoint is newer than that on the disk. */
  readonly #unwrittenCheckpoints = new Set<string>()
  readonly #stores = new Map<string, OpenStore>()
  /** Deleting a segment takes time in proportion to its size, so commits do not wait for it. */
  #expiry = Promise.resolve()
  /** Never rejects. */
  #writing = Promise.resolve()
  /** The error of a write or a deletion. The task then writes nothing more. */
  #failure: unknown

  /** `StateDirectory.openTask` calls this. With an empty disk, it can be called directly. */
  constructor(
    task: string,
    specs: readonly StoreSpec[],
    disk: Disk,
    cache: CellCache,
    checkpoints = new Map<string, Checkpoint>(),
  ) {
    this.#task = task
    this.#disk = disk
    this.#cache = cache
    this.#checkpoints = checkpoints
    for (const spec of specs) {
      const cells = new Cells(disk, cache, cellPrefixOf(task, spec.name), this.undo)
      const changelog = new Changelog(this.undo, spec.kind === 'unmatched' ? encodeUnmatchedList : undefined)
      this.#stores.set(spec.name, { spec, cells, changelog, store: createStore(spec, cells, changelog), expiredTo: '' })
    }
    this.#noteUnusedSegments()
  }

  /** For operators, as in `store('counts', KeyValueStore)`. Reads see uncommitted writes. */
  store<Store>(name: string, kind: new (...parameters: never[]) => Store): Store {
    const { store } = this.#open(name)
    assert(store instanceof kind, 'a store is used as the kind that its spec names')
    return store
  }

  /** For the application's queries. Reads see only committed writes. The stores of a join have no view. */
  view(name: string): KeyValueView | WindowView | SessionView | undefined {
    const { spec, cells } = this.#open(name)
    if (spec.kind === 'window') return new WindowView(spec, cells.committed)
    if (spec.kind === 'session') return new SessionView(spec, cells.committed)
    return spec.kind === 'keyValue' ? new KeyValueView(cells.committed) : undefined
  }

  /** A purge must not rely on a write that can still be undone. */
  committedSegments(spec: SegmentedStoreSpec): Segments {
    return new Segments(this.#open(spec.name).cells.committed, spec)
  }

  /** Measures a store's retention from this time instead of its newest entry. Undefined removes the watermark. */
  setWatermark(name: string, time: number | undefined): void {
    const { store, cells } = this.#open(name)
    store.segments?.setWatermark(cells, time)
  }

  /** Lowers a store's watermark. `completeExpiry` must precede it. */
  rewind(name: string, time: number): void {
    const { store, cells } = this.#open(name)
    store.segments?.rewind(cells, time)
  }

  /** The highest time from which a store's retention is or will be measured, or -1. */
  horizonOf(name: string): number {
    const { segments } = this.#open(name).store
    return segments?.watermark ?? segments?.storeTime ?? -1
  }

  /** Removes every trace of a store's expired segments, so that they can be written again. */
  async completeExpiry(name: string): Promise<void> {
    const open = this.#open(name)
    await this.write()
    this.#deleteExpiredSegments(open)
    await this.#expiry
    open.expiredTo = ''
    this.#cache.evict(cellPrefixOf(this.#task, name))
  }

  /** Whether `restore` would lower the store's watermark. `completeExpiry` must then precede it. */
  isRewoundBy(name: string, records: readonly RestoredRecord[]): boolean {
    const horizon = this.horizonOf(name)
    return horizon >= 0 && records.some((record) => (watermarkOf(record) ?? Infinity) < horizon)
  }

  /** An estimate of the heap that uncommitted writes use. The caller bounds it by committing early. */
  get uncommittedBytes(): number {
    let bytes = 0
    for (const { cells, changelog } of this.#stores.values()) bytes += cells.uncommittedBytes + changelog.bytes
    return bytes
  }

  /** The records of the writes since the last call, by store. The next `commit` includes exactly the writes taken. */
  takeChangelog(): Map<string, ChangelogRecord[]> {
    assert(this.undo.position === 0, 'writes that can still be undone are not committed')
    const taken = new Map<string, ChangelogRecord[]>()
    for (const [name, { cells, changelog, store }] of this.#stores) {
      cells.stage()
      if (changelog.bytes > 0) taken.set(name, changelog.take(store.segments?.watermark))
    }
    return taken
  }

  /** Applies committed changelog records. The next `commit` includes them. */
  restore(name: string, records: Iterable<RestoredRecord>): void {
    const { spec, store, cells, changelog } = this.#open(name)
    assert(changelog.bytes === 0, 'a store with uncommitted writes is not restored')
    for (const record of records) {
      const { key, value, timestamp } = record
      if (key === null) throw foreignRecordError(name, spec.kind)
      const watermark = watermarkOf(record)
      if (watermark !== undefined && watermark < this.horizonOf(name)) store.segments?.rewind(cells, watermark)
      else store.segments?.setWatermark(cells, watermark)
      store.restore(binaryOf(key), value === null ? null : binaryOf(value), timestamp)
    }
    cells.stage()
  }

  /** Writes the taken and restored changes with the checkpoints in one batch. Other stores keep their checkpoint. */
  async commit(checkpoints: ReadonlyMap<string, Checkpoint>): Promise<void> {
    this.#commitInMemory(checkpoints)
    await this.write()
  }

  /**
   * As `commit`, but while the cache has room, the changes wait for `write` or `close`. A key that changes in several
   * commits is then written once. A crash loses nothing, because the checkpoints wait too.
   */
  async commitLazily(checkpoints: ReadonlyMap<string, Checkpoint>): Promise<void> {
    this.#commitInMemory(checkpoints)
    if (this.#cache.needsWrite || this.#stores.values().some(({ cells }) => cells.wasScanned)) await this.write()
  }

  /** Writes the committed changes and checkpoints that the disk lacks, in one batch. */
  async write(): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure
    const batch: DiskWrite[] = []
    for (const { cells } of this.#stores.values()) cells.beginWrite(batch)
    for (const store of this.#unwrittenCheckpoints) {
      const checkpoint = assertPresent(this.#checkpoints.get(store), 'a committed checkpoint')
      batch.push(checkpointWrite({ task: this.#task, store, layout: layoutOf(this.#open(store).spec), checkpoint }))
    }
    this.#unwrittenCheckpoints.clear()
    if (batch.length === 0) return this.#stores.forEach(({ cells }) => cells.endWrite())
    const writing = this.#disk.write(batch).then(() => {
      for (const open of this.#stores.values()) {
        open.cells.endWrite()
        this.#deleteExpiredSegments(open)
      }
    })
    this.#writing = writing.catch(this.#fail)
    await writing
  }

  /** Returns to the last commit. */
  discard(): void {
    this.undo.clear()
    for (const { cells, changelog } of this.#stores.values()) {
      cells.discard()
      changelog.clear()
    }
  }

  /** Without a checkpoint, the store is restored from the beginning of its changelog. */
  checkpoint(name: string): Checkpoint | undefined {
    return this.#checkpoints.get(name)
  }

  /** Empties a store and removes its checkpoint. */
  async wipe(name: string): Promise<void> {
    const open = this.#open(name)
    open.cells.reset()
    open.changelog.clear()
    open.expiredTo = ''
    this.#checkpoints.delete(name)
    this.#unwrittenCheckpoints.delete(name)
    await this.#expiry
    await deleteStore(this.#disk, this.#cache, this.#task, name)
  }

  /** Discards uncommitted writes, writes the committed state, and waits for deletions in progress. */
  async close(): Promise<void> {
    this.discard()
    await this.#writing
    // The changelogs have what a failed write lacks. The next owner of the cache must not see more than the disk has.
    await this.write().catch(() => this.#stores.forEach(({ cells }) => cells.reset()))
    await this.#expiry
  }

  #commitInMemory(checkpoints: ReadonlyMap<string, Checkpoint>): void {
    if (this.#failure !== undefined) throw this.#failure
    for (const { cells } of this.#stores.values()) cells.commit()
    this.#noteUnusedSegments()
    for (const [store, checkpoint] of checkpoints) {
      this.#checkpoints.set(store, checkpoint)
      this.#unwrittenCheckpoints.add(store)
    }
  }

  #noteUnusedSegments(): void {
    for (const { spec, cells } of this.#stores.values())
      if ('retentionMs' in spec) cells.noteUnused(() => this.committedSegments(spec).unused())
  }

  readonly #fail = (error: unknown): void => {
    this.#failure ??= error
  }

  #open(name: string): OpenStore {
    return assertPresent(this.#stores.get(name), 'a store of the task')
  }

  #deleteExpiredSegments(open: OpenStore): void {
    if (!('retentionMs' in open.spec)) return
    const { from, to } = this.committedSegments(open.spec).expired()
    if (to === open.expiredTo) return
    const range = open.cells.diskRange({ from: open.expiredTo || from, to })
    open.expiredTo = to
    this.#expiry = this.#expiry.then(() => this.#disk.clear(range)).catch(this.#fail)
  }
}
