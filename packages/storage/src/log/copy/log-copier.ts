/**
 * Copies the files of a live log, byte for byte, into a directory on another disk. Each call of `catchUp` copies what
 * has changed since the previous one, and `finish` copies the rest synchronously. Compaction is suspended meanwhile, so
 * a segment file only grows, unless the log is truncated. Retention continues.
 */
import { assert } from '@kavka/kernel'
import type { File, FileSystem } from '@kavka/kernel'
import { BadBlockFile, readIrreplaceable, readWithFiller } from '../../files/bad-block-file.ts'
import { formatLeaderEpochs } from '../../files/checkpoint-text.ts'
import { parseSegmentFile } from '../../files/log-directory-names.ts'
import type { SegmentFile } from '../../files/log-directory-names.ts'
import { PARTITION_METADATA_FILE, TOPIC_ID_LOSS } from '../../files/partition-metadata.ts'
import { LEADER_EPOCH_FILE } from '../epochs/leader-epoch-file.ts'
import { writeFileFrom } from '../index/index-files.ts'
import type { LogState } from '../log-state.ts'
import { SNAPSHOT_LOSS } from '../producers/producer-snapshots.ts'
import { LOST_OFFSETS_FILE, LOST_OFFSETS_LOSS } from '../state/lost-offsets.ts'
import { SEGMENT_CHECKPOINT_FILE } from '../state/stored-segments.ts'
import { syncFile } from '../sync/background-sync.ts'

/** As in `LogWriter`, larger synchronous writes can block the event loop. */
const CHUNK_BYTES = 256 * 1024
/** Bounds the dirty pages, which would delay the syncs of other logs on the target disk. */
const UNSYNCED_BYTES_MAX = 16 * 1024 * 1024

/** Wraps an error of the source disk. All other errors come from the target disk. */
export class SourceError extends Error {}

export interface CopyPace {
  /** The largest number of bytes to copy before the next call of `copied`. */
  chunkBytes(): number
  /** Waits for the throttle. Resolves with false if the copy must stop. */
  copied(bytes: number): Promise<boolean>
}

interface FileCopy {
  /** The length of the prefix of a segment file that matches the source. */
  bytes: number
  /** The size and modification time of a source file that is not expected to change again, or null. */
  version: string | null
}

export class LogCopier {
  readonly path: string
  readonly #log: LogState
  readonly #fs: FileSystem
  /** By file name. Every change to a copy is synced before `catchUp` resolves with true. */
  readonly #copies = new Map<string, FileCopy>()
  readonly #chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES)
  #truncations = 0

  constructor(log: LogState, path: string) {
    this.path = path
    this.#log = log
    this.#fs = log.ports.fs
    log.access.beginMove(this)
  }

  /** False until a compaction that was running has stopped. */
  get canStart(): boolean {
    return this.#log.access.canCopy
  }

  /** The bytes of the log that have been copied. */
  get copiedBytes(): number {
    const { directory, segments } = this.#log
    let sum = 0
    for (const { logPath } of segments.all) sum += this.#copies.get(logPath.slice(directory.length + 1))?.bytes ?? 0
    return sum
  }

  /** Resumes compaction. */
  close(): void {
    // Later truncations are not reported, so a read that is in flight must be discarded.
    this.#truncations++
    this.#log.access.endMove(this)
  }

  /** For SegmentAccess. The active segment has been cut, and the names of later files can be used again. */
  truncated(): void {
    const { baseOffset, sizeBytes } = this.#log.segments.active
    this.#truncations++
    for (const [name, copy] of this.#copies) {
      const offset = parseSegmentFile(name)?.offset ?? -1
      if (offset < baseOffset) continue
      copy.bytes = offset === baseOffset ? Math.min(copy.bytes, sizeBytes) : 0
      copy.version = null
    }
  }

  /** Returns false if `pace` stopped the copy. */
  async catchUp(pace: CopyPace): Promise<boolean> {
    for (const name of this.#removeObsolete()) {
      if (!this.#fromSource(() => this.#fs.exists(this.#sourcePath(name)))) continue
      const goesOn = name.endsWith('.log') ? await this.#streamSegment(name, pace) : await this.#streamFile(name, pace)
      if (!goesOn) return false
    }
    await this.#fs.syncDirectoryInBackground(this.path)
    return pace.copied(0)
  }

  /**
   * Makes the copy equal to the log, and syncs its files. The caller must sync the directory. The indexes and leader
   * epochs are complete, so the copy can be loaded after a clean as well as after an unclean shutdown. Returns false if
   * the source disk has failed.
   */
  finish(): boolean {
    const log = this.#log
    assert(this.canStart, 'a log is not moved while it is compacted', { log: log.name })
    // A write can complete requests, whose callbacks can append again.
    do if (!log.writer.write()) return false
    while (log.writer.writtenEndOffset < log.logEndOffset)
    for (const path of this.#fromSource(() => log.segments.active.writeIndexes())) {
      log.writer.coverPath(path)
      log.writer.coverDirectory(log.directory)
    }
    for (const name of this.#removeObsolete()) {
      if (name.endsWith('.log') ? this.#copySegmentRest(name) : this.#copyFile(name) !== null) this.#syncNow(name)
    }
    this.#fs.writeFile(`${this.path}/${LEADER_EPOCH_FILE}`, formatLeaderEpochs(log.epochs.entries))
    this.#syncNow(LEADER_EPOCH_FILE)
    if (log.segments.count > 1) {
      this.#fs.writeFile(`${this.path}/${SEGMENT_CHECKPOINT_FILE}`, log.storedSegments.currentText)
      this.#syncNow(SEGMENT_CHECKPOINT_FILE)
    }
    // Windows cannot rename a directory that has open files.
    log.forgetFiles()
    return true
  }

  /** Removes the copies of deleted files. Returns the names of the files to copy. */
  #removeObsolete(): readonly string[] {
    const names = this.#fromSource(() => this.#fs.list(this.#log.directory)).filter(
      (name) => name === PARTITION_METADATA_FILE || name === LOST_OFFSETS_FILE || parseSegmentFile(name)?.state === '',
    )
    const present = new Set(names)
    for (const name of this.#copies.keys()) {
      if (present.has(name)) continue
      this.#copies.delete(name)
      this.#log.ports.gate.deleteFile(`${this.path}/${name}`, 'disk-move')
    }
    return names
  }

  /** Copies a segment file up to its current size. A truncation leaves the rest to the next round. */
  async #streamSegment(name: string, pace: CopyPace): Promise<boolean> {
    const files = this.#openSegment(name)
    if (files === null) return true
    const { source, target, copy, sizeBytes, modifiedMs } = files
    const truncations = this.#truncations
    try {
      let syncedBytes = copy.bytes
      while (copy.bytes < sizeBytes && truncations === this.#truncations) {
        const length = Math.min(sizeBytes - copy.bytes, CHUNK_BYTES, pace.chunkBytes())
        const count = await source.read(this.#chunk, 0, length, copy.bytes).catch(throwAsSourceError)
        if (truncations === this.#truncations) this.#append(files, count)
        if (copy.bytes - syncedBytes >= UNSYNCED_BYTES_MAX) {
          syncedBytes = copy.bytes
          await target.sync()
        }
        if (!(await pace.copied(count))) return false
      }
      this.#fs.setModifiedMs(target.path, modifiedMs)
      await target.sync()
      return await pace.copied(0)
    } finally {
      source.close()
      target.close()
    }
  }

  /** Returns whether the copy has changed. */
  #copySegmentRest(name: string): boolean {
    const files = this.#openSegment(name)
    if (files === null) return false
    const { source, target, copy, sizeBytes, modifiedMs } = files
    try {
      while (copy.bytes < sizeBytes) {
        const length = Math.min(sizeBytes - copy.bytes, CHUNK_BYTES)
        this.#append(
          files,
          this.#fromSource(() => source.readSync(this.#chunk, 0, length, copy.bytes)),
        )
      }
      this.#fs.setModifiedMs(target.path, modifiedMs)
      return true
    } finally {
      source.close()
      target.close()
    }
  }

  /** Returns null if the copy is complete. The modification time is kept, because retention can depend on it. */
  #openSegment(
    name: string,
  ): { source: BadBlockFile; target: File; copy: FileCopy; sizeBytes: number; modifiedMs: number } | null {
    const [fs, sourcePath, targetPath] = [this.#fs, this.#sourcePath(name), `${this.path}/${name}`]
    const sizeBytes = this.#fromSource(() => fs.sizeBytes(sourcePath))
    if (this.#copies.get(name)?.bytes === sizeBytes && fs.sizeBytes(targetPath) === sizeBytes) return null
    const modifiedMs = this.#fromSource(() => fs.modifiedMs(sourcePath))
    const target = fs.open(targetPath, this.#copies.has(name) ? 'read-write' : 'create')
    try {
      const copy = this.#copyOf(name)
      if (target.sizeBytes() > copy.bytes) this.#log.ports.gate.truncateFile(target, copy.bytes, 'disk-move')
      const source = this.#fromSource(() => new BadBlockFile(fs.open(sourcePath, 'read'), fs))
      return { source, target, copy, sizeBytes, modifiedMs }
    } catch (error) {
      target.close()
      throw error
    }
  }

  #append({ source, target, copy }: { source: BadBlockFile; target: File; copy: FileCopy }, count: number): void {
    this.#reportUnreadable(source)
    if (count === 0)
      throwAsSourceError(Object.assign(new Error('EIO: a segment file is shorter than its size'), { code: 'EIO' }))
    target.writevSync([this.#chunk.subarray(0, count)], copy.bytes)
    copy.bytes += count
  }

  /** A corrupt log ends its move, so the filler bytes of the copy never replace the source. */
  #reportUnreadable({ path, unreadablePosition: position }: BadBlockFile): void {
    if (position === null) return
    const { segments, integrity } = this.#log
    const segment = segments.all.find(({ logPath }) => logPath === path)
    if (segment !== undefined) integrity.markCorrupt(segment, position, segment.baseOffset, 'a read failed', position)
  }

  async #streamFile(name: string, pace: CopyPace): Promise<boolean> {
    const bytes = this.#copyFile(name)
    if (bytes === null) return true
    await syncFile(this.#fs, `${this.path}/${name}`)
    return pace.copied(bytes)
  }

  /**
   * Copies a file that is not a segment, such as an index. Returns the number of bytes written, or null if the copy was
   * up to date. Files of the active segment can change without a new size or time, so their content is compared.
   */
  #copyFile(name: string): number | null {
    const [fs, sourcePath, targetPath] = [this.#fs, this.#sourcePath(name), `${this.path}/${name}`]
    const version = this.#fromSource(() => `${fs.sizeBytes(sourcePath)} ${fs.modifiedMs(sourcePath)}`)
    if (this.#copies.get(name)?.version === version) return null
    const loss = lossWithout(name)
    const content = this.#fromSource(() =>
      loss === null ? readWithFiller(fs, sourcePath) : readIrreplaceable(fs, sourcePath, loss),
    )
    const held = this.#copies.has(name) ? readWithFiller(fs, targetPath) : null
    const position = held !== null && content.subarray(0, held.length).equals(held) ? held.length : 0
    const isSame = held?.length === content.length && position === content.length
    if (!isSame) writeFileFrom(fs, targetPath, content.subarray(position), position)
    this.#copyOf(name).version = this.#isSealed(parseSegmentFile(name)) ? version : null
    return isSame ? null : content.length - position
  }

  #isSealed(file: SegmentFile | null): boolean {
    return file !== null && file.offset < this.#log.segments.active.baseOffset
  }

  #copyOf(name: string): FileCopy {
    return this.#copies.getOrInsert(name, { bytes: 0, version: null })
  }

  #syncNow(name: string): void {
    const file = this.#fs.open(`${this.path}/${name}`, 'read-write')
    try {
      file.syncSync()
    } finally {
      file.close()
    }
  }

  #sourcePath(name: string): string {
    return `${this.#log.directory}/${name}`
  }

  #fromSource<T>(read: () => T): T {
    try {
      return read()
    } catch (error) {
      return throwAsSourceError(error)
    }
  }
}

/** Returns null for a file that is rebuilt from the records, so that its copy may have filler bytes. */
function lossWithout(name: string): string | null {
  if (name === PARTITION_METADATA_FILE) return TOPIC_ID_LOSS
  if (name === LOST_OFFSETS_FILE) return LOST_OFFSETS_LOSS
  return name.endsWith('.snapshot') ? SNAPSHOT_LOSS : null
}

function throwAsSourceError(cause: unknown): never {
  throw new SourceError('Failed to read the source of a move', { cause })
}
