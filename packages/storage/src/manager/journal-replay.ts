/**
 * Replays the journal of a log directory into its segment files, before any log is loaded. The segments are then synced
 * and the journal is removed, so the recovery of a log sees only ordinary segments. A replay can be repeated.
 *
 * A replay only fills gaps. It never replaces an intact batch, and skips a log that has another history.
 */
import { assert, replaceFileDurably } from '@kavka/kernel'
import type { FileSystem, Logger, Random } from '@kavka/kernel'
import { batchBaseOffset } from '@kavka/protocol'
import type { Uuid } from '@kavka/protocol'
import { removeAuxiliaryFile } from '../files/auxiliary-files.ts'
import { offsetFileName, parsePartitionDirectory, parseSegmentFile } from '../files/log-directory-names.ts'
import { isMarkedAsJournaled } from '../files/meta-properties.ts'
import type { OpenFiles } from '../files/open-files.ts'
import { isCorruptTopicId } from '../files/partition-metadata.ts'
import { manifestPath, readManifest, trashedDirectoryName } from '../files/trash-manifest.ts'
import { listJournalFiles, removeJournal } from '../log/journal/journal-files.ts'
import { decodeAddress, hasCorruptBatch, logKey, matchesChecksum } from '../log/journal/journal-frame.ts'
import type { JournalEntry, SegmentAddress } from '../log/journal/journal-frame.ts'
import { journalFilesIn, readJournal } from '../log/journal/journal-reader.ts'
import {
  formatReplayCheckpoint,
  NOTHING_TO_REPLAY,
  readReplayCheckpoint,
  REPLAY_CHECKPOINT_FILE,
} from '../log/journal/replay-checkpoint.ts'
import type { ReadJournalFile } from '../log/journal/replay-checkpoint.ts'
import { conflictWith } from '../log/journal/segment-history.ts'
import type { SegmentFacts } from '../log/journal/segment-history.ts'
import { readIfReadable } from '../log/index/index-files.ts'
import { OffsetIndex } from '../log/index/offset-index.ts'
import { syncOpenFile } from '../log/sync/background-sync.ts'
import { forEachConcurrently } from './for-each-concurrently.ts'
import { findLogs, readTopicId } from './found-logs.ts'
import type { LogDirectoryStore } from './log-directory-store.ts'

const SYNCS_AT_ONCE = 32
/** An operator creates this file in a log directory to let one replay continue past unreadable blocks. */
const SKIP_UNREADABLE_FILE = 'skip-unreadable-journal'

export interface ReplayPorts {
  readonly fs: FileSystem
  readonly files: OpenFiles
  readonly random: Random
  readonly logger: Logger
}

interface Target extends SegmentFacts {
  readonly log: string
  readonly path: string
  sizeBytes: number
  knownEnd: number | null
  /** The end offset of the last replayed entry, or 0. */
  endOffset: number
}

interface CommittedRange {
  readonly logPath: string
  readonly firstOffset: number
  readonly endOffset: number
}

/** Throws file system errors. */
export async function replayJournal(store: LogDirectoryStore, ports: ReplayPorts): Promise<void> {
  const { fs, logger } = ports
  const { path: directory } = store.directory
  const consent = `${directory}/${SKIP_UNREADABLE_FILE}`
  const tolerant = journalFilesIn(fs, directory)
  // Without a reboot, the segments have all records of the journal.
  const read = store.wasKilled || fs.exists(consent) ? tolerant : rejectingUnreadable(tolerant, directory)
  // One readable half of the checkpoint is enough.
  const found = readReplayCheckpoint(tolerant)
  const stored = typeof found === 'string' ? readReplayCheckpoint(read) : found
  const hadJournal = isMarkedAsJournaled(fs, directory) || listJournalFiles(fs, directory).length > 0
  if (stored === 'missing' && !hadJournal) return
  const checkpoint = typeof stored === 'string' ? NOTHING_TO_REPLAY : stored
  const journal = readJournal(read, checkpoint)
  const gaps = typeof stored === 'string' ? [`${REPLAY_CHECKPOINT_FILE} is ${stored}`] : journal.gaps
  const replay = new Replay(store, ports)
  if (gaps.length > 0) replay.distrustAllLogs()
  for (const { entry, mayBeTorn } of journal.entries()) replay.apply(entry, mayBeTorn)
  await replay.sync()
  const incomplete = new Map([...checkpoint.incomplete, ...replay.incomplete()])
  const isCorrupt = gaps.length > 0 || replay.distrusted.size > 0
  if (isCorrupt || replay.conflicts.size > 0 || replay.unplaced.size > 0) {
    const suffix = `.${Buffer.from(ports.random.bytes(4)).toString('hex')}.corrupt`
    for (const { path, problem } of replay.conflicts.values())
      logger.warn(
        { event: 'journal-entries-skipped', path },
        `Skipping journal entries that were not written for ${path}: ${problem}. The partition's directory was ` +
          `probably replaced. The journal files in ${directory} are renamed to *${suffix}`,
      )
    for (const path of replay.unplaced)
      logger.warn(
        { event: 'journal-entries-skipped', path },
        `Skipping journal entries, because ${path} is missing, is too short or belongs to another ` +
          `topic. The journal files in ${directory} are renamed to *${suffix}`,
      )
    if (isCorrupt)
      logger.error(
        { event: 'journal-corrupt', directory, partitions: replay.distrusted.size },
        `The journal of log directory ${directory} is corrupt: ${gaps.join('; ') || 'records have a checksum mismatch'}. ` +
          `Replicas that may lack acknowledged records: ${replay.distrusted.size}. Other replicas repair them if possible. ` +
          `Any journal files are renamed to *${suffix}, and may hold the only copy of records that are reported as lost`,
      )
    const replayed = formatReplayCheckpoint({ ...NOTHING_TO_REPLAY, incomplete: [...incomplete] })
    replaceFileDurably(fs, `${directory}/${REPLAY_CHECKPOINT_FILE}`, replayed)
    for (const name of listJournalFiles(fs, directory))
      fs.rename(`${directory}/${name}`, `${directory}/${name}${suffix}`)
  }
  removeJournal(fs, directory, [...incomplete])
  store.journal.setIncomplete(incomplete)
  if (fs.exists(consent)) removeAuxiliaryFile(fs, consent)
}

function rejectingUnreadable(read: ReadJournalFile, directory: string): ReadJournalFile {
  return (name) => {
    const file = read(name)
    if (file === null || file.unreadablePosition === null) return file
    const path = `${directory}/${name}`
    const message =
      `EIO: ${path} has an unreadable block at byte ${file.unreadablePosition}, which may hold the only copy of ` +
      `acknowledged records. Check the disk and restart the node. To give up that block, first run \`touch ${directory}/${SKIP_UNREADABLE_FILE}\``
    throw Object.assign(new Error(message), { code: 'EIO', syscall: 'read', path })
  }
}

class Replay {
  /** The logs that may lack records, by `logKey`. */
  readonly distrusted = new Set<string>()
  /** The logs with another history, by `logKey`. They get no further entries, and may lack acknowledged records. */
  readonly conflicts = new Map<string, { readonly path: string; readonly problem: string }>()
  /** The segment files that could not take their entries. The journal may have the only copy of these records. */
  readonly unplaced = new Set<string>()
  readonly #store: LogDirectoryStore
  readonly #ports: ReplayPorts
  /** Null if the file has been deleted. */
  readonly #bySegmentId = new Map<number, Target | null>()
  readonly #byPath = new Map<string, Target>()
  /** By `logKey`. Null if the log is gone. */
  readonly #committed = new Map<string, CommittedRange | null>()
  #bytes = 0

  constructor(store: LogDirectoryStore, ports: ReplayPorts) {
    this.#store = store
    this.#ports = ports
  }

  distrustAllLogs(): void {
    for (const { name } of findLogs(this.#store.directory.path, this.#ports.fs)) {
      const topicId = this.#topicId(name)
      if (topicId !== null) this.distrusted.add(logKey({ topicId, name }))
    }
  }

  apply(entry: JournalEntry, mayBeTorn: boolean): void {
    const { segmentId, position, crc } = entry
    if (!this.#bySegmentId.has(segmentId)) this.#bySegmentId.set(segmentId, this.#find(decodeAddress(entry.address)))
    const target = this.#bySegmentId.get(segmentId)!
    if (target === null) return this.#skip(entry)
    if (this.conflicts.has(target.log)) return
    // The log was still syncing the bytes before this entry itself, so the entry was never acknowledged.
    if (position > target.sizeBytes && !this.distrusted.has(target.log)) return this.#skip(entry)
    const file = this.#ports.files.file(target.path)
    let { records } = entry
    let isIntact = matchesChecksum(records, crc)
    if (!isIntact) {
      const inSegment = Buffer.alloc(records.length)
      file.readSync(inSegment, 0, inSegment.length, position)
      isIntact = matchesChecksum(inSegment, crc)
      if (isIntact) records = inSegment
      else if (mayBeTorn) return
      // The recovery of the log finds out which batches are corrupt, and keeps the others.
      else this.distrusted.add(target.log)
    }
    assert(position >= (target.knownEnd ?? 0), 'the entries of a segment do not overlap', { path: target.path })
    const problem = conflictWith(file, { ...entry, records, isIntact }, target)
    if (problem !== null) return void this.conflicts.set(target.log, { path: target.path, problem })
    target.endOffset = entry.endOffset
    // An offset or a leader epoch is corrupt, which the recovery could not see. It finds the gap instead.
    if (!isIntact && !hasCorruptBatch(records)) return
    // Bytes that the file already has are written too, because a failed sync leaves them only in the page cache.
    file.writevSync([records], position)
    target.knownEnd = position + records.length
    target.sizeBytes = Math.max(target.sizeBytes, target.knownEnd)
    this.#bytes += records.length
  }

  async sync(): Promise<void> {
    const { fs, files, logger } = this.#ports
    await forEachConcurrently(this.#byPath.keys(), SYNCS_AT_ONCE, async (path) => {
      await syncOpenFile(files, fs, path)
      files.forget(path)
    })
    const facts = { directory: this.#store.directory.path, bytes: this.#bytes, segments: this.#byPath.size }
    if (facts.bytes > 0)
      logger.info(
        { event: 'journal-replayed', ...facts },
        `Replayed ${facts.bytes} bytes from the journal of log directory ${facts.directory} into ${facts.segments} segments`,
      )
  }

  /** Returns the highest replayed offset of each distrusted log. */
  incomplete(): Map<string, number> {
    const endOffsets = new Map([...this.distrusted, ...this.conflicts.keys()].map((log) => [log, 0]))
    for (const { log, endOffset } of this.#byPath.values())
      if (endOffset > (endOffsets.get(log) ?? Infinity)) endOffsets.set(log, endOffset)
    return endOffsets
  }

  /** If a log had committed all earlier records, they were durable. Another program then changed the segment. */
  #skip({ address, records, endOffset }: JournalEntry): void {
    const { name, topicId, baseOffset } = decodeAddress(address)
    const key = logKey({ topicId, name })
    if (!this.#committed.has(key)) this.#committed.set(key, this.#committedRange(name, topicId))
    const range = this.#committed.get(key)!
    if (range !== null && endOffset > range.firstOffset && batchBaseOffset(records, 0) <= range.endOffset)
      this.unplaced.add(`${range.logPath}/${offsetFileName(baseOffset, '.log')}`)
  }

  #committedRange(name: string, topicId: Uuid): CommittedRange | null {
    const { fs } = this.#ports
    const { directory, topicIds, highWatermarks } = this.#store
    const parsed = parsePartitionDirectory(name)
    if (parsed?.kind !== 'partition') return null
    const inTrash = `${directory.path}/${trashedDirectoryName(topicId, parsed.topicPartition)}`
    const manifest = manifestPath(directory.path, topicId)
    const isTrashed = fs.exists(inTrash) && fs.exists(manifest)
    const logPath = isTrashed ? inTrash : `${directory.path}/${name}`
    if (!isTrashed && (topicIds.get(name) !== topicId || !fs.isDirectory(logPath))) return null
    const endOffset = isTrashed
      ? readManifest(fs, manifest)?.find(({ partition }) => partition === parsed.topicPartition.partition)
          ?.highWatermark
      : highWatermarks.get(name)
    // A checkpoint without the log, or a log without committed records, proves nothing.
    if (endOffset === undefined || endOffset === 0) return null
    // Retention has deleted the segments below the first one.
    const firstOffset = nextBaseOffsetIn(fs, logPath, -1)
    return { logPath, firstOffset: firstOffset === Infinity ? 0 : firstOffset, endOffset }
  }

  #find(address: SegmentAddress): Target | null {
    const { fs } = this.#ports
    const { name, topicId, baseOffset } = address
    const parsed = parsePartitionDirectory(name)
    if (parsed?.kind !== 'partition') return null
    const liveId = this.#topicId(name)
    const isLive = liveId !== null && (liveId === topicId || isCorruptTopicId(liveId, topicId))
    const directory = isLive ? name : trashedDirectoryName(topicId, parsed.topicPartition)
    const logPath = `${this.#store.directory.path}/${directory}`
    const path = `${logPath}/${offsetFileName(baseOffset, '.log')}`
    if (!fs.exists(path)) return null
    const target = this.#byPath.get(path) ?? {
      log: logKey(address),
      path,
      sizeBytes: fs.sizeBytes(path),
      knownEnd: null,
      endOffset: 0,
      nextBaseOffset: nextBaseOffsetIn(fs, logPath, baseOffset),
      readIndex: () =>
        new OffsetIndex(
          baseOffset,
          readIfReadable(fs, `${logPath}/${offsetFileName(baseOffset, '.index')}`) ?? undefined,
        ),
    }
    this.#byPath.set(path, target)
    return target
  }

  #topicId(name: string): Uuid | null {
    const { directory, topicIds } = this.#store
    const path = `${directory.path}/${name}`
    if (!this.#ports.fs.isDirectory(path)) return null
    const read = readTopicId(path, 'unclean', topicIds.get(name) ?? null, this.#ports)
    return read.ok ? read.value : null
  }
}

function nextBaseOffsetIn(fs: FileSystem, logPath: string, baseOffset: number): number {
  const segments = fs.list(logPath).filter((name) => name.endsWith('.log'))
  return segments.map((name) => parseSegmentFile(name)?.offset ?? -1).find((base) => base > baseOffset) ?? Infinity
}
