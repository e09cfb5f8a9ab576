/**
 * Replays the journal of a log directory into its segment files, before any log is loaded. The segments are then synced
 * and the journal is removed, so the recovery of a log sees only ordinary segments. A replay can be repeated.
 */
import { replaceFileDurably } from '@kavka/kernel'
import type { FileSystem, Logger, Random } from '@kavka/kernel'
import type { Uuid } from '@kavka/protocol'
import { offsetFileName, parsePartitionDirectory } from '../files/log-directory-names.ts'
import { isMarkedAsJournaled } from '../files/meta-properties.ts'
import type { OpenFiles } from '../files/open-files.ts'
import { isCorruptTopicId } from '../files/partition-metadata.ts'
import { trashedDirectoryName } from '../files/trash-manifest.ts'
import { listJournalFiles, removeJournal } from '../log/journal/journal-files.ts'
import { decodeAddress, logKey, matchesChecksum } from '../log/journal/journal-frame.ts'
import type { JournalEntry, SegmentAddress } from '../log/journal/journal-frame.ts'
import { readJournal } from '../log/journal/journal-reader.ts'
import {
  formatReplayCheckpoint,
  NOTHING_TO_REPLAY,
  readReplayCheckpoint,
  REPLAY_CHECKPOINT_FILE,
} from '../log/journal/replay-checkpoint.ts'
import { syncOpenFile } from '../log/sync/background-sync.ts'
import { forEachConcurrently } from './for-each-concurrently.ts'
import { findLogs, readTopicId } from './found-logs.ts'
import type { LogDirectoryStore } from './log-directory-store.ts'

const SYNCS_AT_ONCE = 32

export interface ReplayPorts {
  readonly fs: FileSystem
  readonly files: OpenFiles
  readonly random: Random
  readonly logger: Logger
}

interface Target {
  readonly log: string
  readonly path: string
  sizeBytes: number
  endOffset: number
}

/** Throws file system errors. */
export async function replayJournal(store: LogDirectoryStore, ports: ReplayPorts): Promise<void> {
  const { fs, logger } = ports
  const { path: directory } = store.directory
  const stored = readReplayCheckpoint(fs, directory)
  const hadJournal = isMarkedAsJournaled(fs, directory) || listJournalFiles(fs, directory).length > 0
  if (stored === 'missing' && !hadJournal) return
  const checkpoint = typeof stored === 'string' ? NOTHING_TO_REPLAY : stored
  const journal = readJournal(fs, directory, checkpoint)
  const gaps = typeof stored === 'string' ? [`${REPLAY_CHECKPOINT_FILE} is ${stored}`] : journal.gaps
  const replay = new Replay(store, ports)
  if (gaps.length > 0) replay.distrustAllLogs()
  for (const { entry, mayBeTorn } of journal.entries()) replay.apply(entry, mayBeTorn)
  await replay.sync()
  const incomplete = new Map([...checkpoint.incomplete, ...replay.incomplete()])
  if (gaps.length > 0 || replay.distrusted.size > 0) {
    const suffix = `.${Buffer.from(ports.random.bytes(4)).toString('hex')}.corrupt`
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
}

class Replay {
  /** The logs that may lack records, by `logKey`. */
  readonly distrusted = new Set<string>()
  readonly #store: LogDirectoryStore
  readonly #ports: ReplayPorts
  /** Null if the file has been deleted. */
  readonly #bySegmentId = new Map<number, Target | null>()
  readonly #byPath = new Map<string, Target>()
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
    if (target === null) return
    // The log was still syncing the bytes before this entry itself, so the entry was never acknowledged.
    if (position > target.sizeBytes && !this.distrusted.has(target.log)) return
    const file = this.#ports.files.file(target.path)
    let { records } = entry
    if (!matchesChecksum(records, crc)) {
      const inSegment = Buffer.alloc(records.length)
      file.readSync(inSegment, 0, inSegment.length, position)
      if (matchesChecksum(inSegment, crc)) records = inSegment
      else if (mayBeTorn) return
      // The recovery of the log finds out which batches are corrupt, and keeps the others.
      else this.distrusted.add(target.log)
    }
    // Bytes that the file already has are written too, because a failed sync leaves them only in the page cache.
    file.writevSync([records], position)
    target.sizeBytes = Math.max(target.sizeBytes, position + records.length)
    target.endOffset = entry.endOffset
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
    const endOffsets = new Map(Array.from(this.distrusted, (log) => [log, 0]))
    for (const { log, endOffset } of this.#byPath.values())
      if (endOffset > (endOffsets.get(log) ?? Infinity)) endOffsets.set(log, endOffset)
    return endOffsets
  }

  #find(address: SegmentAddress): Target | null {
    const { fs } = this.#ports
    const { name, topicId, baseOffset } = address
    const parsed = parsePartitionDirectory(name)
    if (parsed?.kind !== 'partition') return null
    const liveId = this.#topicId(name)
    const isLive = liveId !== null && (liveId === topicId || isCorruptTopicId(liveId, topicId))
    const directory = isLive ? name : trashedDirectoryName(topicId, parsed.topicPartition)
    const path = `${this.#store.directory.path}/${directory}/${offsetFileName(baseOffset, '.log')}`
    if (!fs.exists(path)) return null
    const target = this.#byPath.get(path) ?? { log: logKey(address), path, sizeBytes: fs.sizeBytes(path), endOffset: 0 }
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
