/**
 * A Windows drive cannot rename a directory with an open file, or replace an open file. A read or a sync in flight is
 * enough for that. The drive can rename the open file itself, so this file system then takes several steps.
 *
 * Callers rely on an atomic rename. A marker in the log directory therefore names the original path and the path that
 * its content is moving to, until the last step is durable. The next start rolls an interrupted rename back.
 */
import { dirname } from 'node:path'
import { assert, ForwardingFileSystem, isSharingError, replaceFileDurably } from '@kavka/kernel'
import type { FileSystem } from '@kavka/kernel'
import { removeAuxiliaryDirectory, removeAuxiliaryFile } from './auxiliary-files.ts'
import { readIrreplaceable } from './bad-block-file.ts'

const MARKER_PREFIX = '.pending-rename-'
const MARKER_LOSS = 'the files of a partition can then stay split between two directories'
const REPLACED_SUFFIX = '.replaced'

export class StepwiseRenameFileSystem extends ForwardingFileSystem {
  /** Longest first, because a log directory can contain another one. */
  readonly #logDirs: readonly string[]
  /** Each rename has its own marker, because making room for a marker can rename a log in the trash. */
  #markerCount = 0

  constructor(options: { readonly logDirs: readonly string[] }, dependencies: { readonly disk: FileSystem }) {
    super(dependencies.disk)
    this.#logDirs = options.logDirs.toSorted((a, b) => b.length - a.length)
  }

  override rename: FileSystem['rename'] = (from, to, existing) => {
    const fs = this.disk
    try {
      fs.rename(from, to, existing)
    } catch (error) {
      if (!isSharingError(error)) throw error
      if (fs.isDirectory(from) && !fs.exists(to)) this.#moveDirectory(from, to)
      else if (existing === 'replace' && !fs.isDirectory(from) && fs.exists(to)) this.#replaceFile(from, to)
      else throw error
    }
  }

  /** The removal of the old directory is the commit point. */
  #moveDirectory(from: string, to: string): void {
    const fs = this.disk
    const marker = this.#writeMarker(from, to)
    fs.createDirectory(to)
    fs.syncDirectory(dirname(to))
    moveFiles(fs, from, to)
    removeMarker(fs, marker)
  }

  #replaceFile(from: string, to: string): void {
    const fs = this.disk
    const marker = this.#writeMarker(to, to + REPLACED_SUFFIX)
    fs.syncDirectory(dirname(to))
    fs.rename(to, to + REPLACED_SUFFIX, 'replace')
    fs.syncDirectory(dirname(to))
    fs.rename(from, to)
    endReplacement(fs, to)
    removeMarker(fs, marker)
  }

  #writeMarker(original: string, moved: string): string {
    const logDir = this.#logDirs.find((path) => original.startsWith(`${path}/`) && moved.startsWith(`${path}/`))
    assert(logDir !== undefined, 'a rename stays within one log directory', { original, moved })
    const marker = `${logDir}/${MARKER_PREFIX}${this.#markerCount++}`
    replaceFileDurably(this.disk, marker, [original, moved].map((path) => path.slice(logDir.length + 1)).join('\n'))
    return marker
  }
}

/** Call this after locking the log directory, and before reading its logs. */
export function rollBackInterruptedRenames(fs: FileSystem, logDir: string): void {
  for (const name of fs.list(logDir).filter((one) => one.startsWith(MARKER_PREFIX))) {
    const marker = `${logDir}/${name}`
    const [original, moved] = name.endsWith('.tmp')
      ? []
      : readIrreplaceable(fs, marker, MARKER_LOSS).toString('utf8').split('\n')
    if (original && moved) rollBack(fs, `${logDir}/${original}`, `${logDir}/${moved}`)
    removeMarker(fs, marker)
  }
}

function rollBack(fs: FileSystem, original: string, moved: string): void {
  // A killed process may have left its last step only in the page cache.
  if (fs.isDirectory(dirname(original))) fs.syncDirectory(dirname(original))
  if (!fs.exists(moved)) return
  if (moved === original + REPLACED_SUFFIX) return endReplacement(fs, original)
  if (!fs.isDirectory(original)) return
  // Both directories can have a file of the same name if an older release has run since. Nothing is overwritten.
  if (!fs.list(moved).some((name) => fs.exists(`${original}/${name}`))) moveFiles(fs, moved, original)
}

/** Removes the old file if the new one is in place, and otherwise restores it. */
function endReplacement(fs: FileSystem, path: string): void {
  fs.syncDirectory(dirname(path))
  if (fs.exists(path)) removeAuxiliaryFile(fs, path + REPLACED_SUFFIX)
  else fs.rename(path + REPLACED_SUFFIX, path)
  fs.syncDirectory(dirname(path))
}

function moveFiles(fs: FileSystem, from: string, to: string): void {
  // If the creation of a file became durable after its move, a power failure would leave it in both directories.
  fs.syncDirectory(from)
  for (const name of fs.list(from)) {
    try {
      fs.rename(`${from}/${name}`, `${to}/${name}`)
    } catch (error) {
      // The log cleaner and the removal of deleted segments run on other threads, and can remove a listed file.
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT' || fs.exists(`${from}/${name}`)) throw error
    }
  }
  fs.syncDirectory(to)
  removeAuxiliaryDirectory(fs, from)
}

/** A marker must outlast its rename, and must be gone before a new log can take the old name. */
function removeMarker(fs: FileSystem, marker: string): void {
  fs.syncDirectory(dirname(marker))
  removeAuxiliaryFile(fs, marker)
  fs.syncDirectory(dirname(marker))
}
