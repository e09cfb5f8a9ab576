/**
 * Lets a node start on a full disk, far enough that the operator can delete data. The file `space-reserve` holds the
 * room that a start needs. A start that finds the disk full removes the file. The directory then takes no new records
 * until space is freed, because waiting producers would fill that room at once.
 */
import { isDiskError, roomForCopies } from '@kavka/kernel'
import type { FileSystem, Logger, Random } from '@kavka/kernel'
import { openAuxiliaryFile, removeAuxiliaryFile } from '../files/auxiliary-files.ts'
import { listJournalFiles } from '../log/journal/journal-files.ts'
import type { LogDirectory } from '../log-directory.ts'

const FILE = 'space-reserve'
/** The recovery of each log can add a few blocks to its indexes and snapshots. */
const LOGS_PER_UNIT = 256
const DISK_SHARE_MAX = 1 / 32
/** Random bytes take their space also on a file system that compresses. */
const PATTERN_BYTES = 128 * 1024

export interface ReservePorts {
  readonly fs: FileSystem
  readonly random: Random
  readonly logger: Logger
}

/** Returns true if the disk is full. Call this before anything is written. Throws file system errors. */
export function releaseReserveIfFull(fs: FileSystem, directory: string, unitBytes: number): boolean {
  const reservedBytes = reservedBytesIn(fs, directory)
  const { totalBytes, usableBytes } = fs.space(directory)
  // A disk without room for a reserve is full too, because its next start would have none.
  if (usableBytes >= (reservedBytes > 0 ? reservedBytes : 2 * wantedBytes(unitBytes, 0, totalBytes))) return false
  if (reservedBytes > 0) removeAuxiliaryFile(fs, `${directory}/${FILE}`)
  return true
}

export class SpaceReserve {
  readonly #directory: LogDirectory
  readonly #unitBytes: number
  readonly #ports: ReservePorts
  /** The size of the journal that the start has removed. It grows back, so its room does not end a shortage. */
  #journalBytes = 0

  constructor(directory: LogDirectory, options: { readonly unitBytes: number }, ports: ReservePorts) {
    this.#directory = directory
    this.#unitBytes = options.unitBytes
    this.#ports = ports
  }

  /** Call this if `releaseReserveIfFull` has returned true, before the journal is replayed. */
  rejectRecords(): void {
    const { fs } = this.#ports
    const { path } = this.#directory
    for (const name of listJournalFiles(fs, path)) this.#journalBytes += fs.sizeBytes(`${path}/${name}`)
    const problem = `Log directory ${path} is full, and accepts no records until space is freed`
    this.#directory.spaceShortage = problem
    this.#ports.logger.error(
      { event: 'log-directory-full', directory: path },
      `${problem}. Delete a topic or its records, or enlarge the disk`,
    )
  }

  /** Ends a shortage, and keeps the reserve at its size. Throws file system errors. */
  review(logCount: number): void {
    const { fs, logger } = this.#ports
    const { path, spaceShortage } = this.#directory
    const { totalBytes, usableBytes } = fs.space(path)
    const missingBytes = wantedBytes(this.#unitBytes, logCount, totalBytes) - reservedBytesIn(fs, path)
    const roomBytes = roomForCopies({ totalBytes, freeBytes: usableBytes }) - this.#journalBytes
    if (spaceShortage !== null && roomBytes < missingBytes) return
    if (missingBytes > 0 && usableBytes >= 2 * missingBytes) this.#extend(missingBytes)
    if (spaceShortage === null) return
    this.#directory.spaceShortage = null
    logger.info(
      { event: 'log-directory-has-space', directory: path, freeBytes: usableBytes },
      `Log directory ${path} has ${usableBytes} bytes free, and accepts records again`,
    )
  }

  /** Synced, because the disk can fill up between a power failure and the next start. */
  #extend(bytes: number): void {
    const { fs, random } = this.#ports
    const pattern = random.bytes(Math.min(PATTERN_BYTES, bytes))
    try {
      const file = openAuxiliaryFile(fs, `${this.#directory.path}/${FILE}`)
      try {
        const pieces = []
        for (let left = bytes; left > 0; left -= pattern.length) pieces.push(pattern.subarray(0, left))
        file.writevSync(pieces, file.sizeBytes())
        file.syncSync()
      } finally {
        file.close()
      }
      fs.syncDirectory(this.#directory.path)
    } catch (error) {
      if (!isDiskError(error) || !['ENOSPC', 'EDQUOT', 'EMFILE', 'ENFILE'].includes(error.code!)) throw error
    }
  }
}

function wantedBytes(unitBytes: number, logCount: number, totalBytes: number): number {
  return Math.min(unitBytes * (1 + Math.floor(logCount / LOGS_PER_UNIT)), Math.floor(totalBytes * DISK_SHARE_MAX))
}

function reservedBytesIn(fs: FileSystem, directory: string): number {
  const path = `${directory}/${FILE}`
  return fs.exists(path) ? fs.sizeBytes(path) : 0
}
