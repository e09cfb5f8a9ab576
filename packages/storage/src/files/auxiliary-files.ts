/**
 * Opens, removes and truncates files that hold no records of a log: indexes, snapshots, markers, temporary files and
 * unfinished compaction output. Records are destroyed only by `DeletionGate`.
 */
import { assert } from '@kavka/kernel'
import type { File, FileSystem, RenameMode } from '@kavka/kernel'

const HOLDS_RECORDS = /\.log(\.swap|\.deleted)?$/

function holdsRecords(path: string): boolean {
  return HOLDS_RECORDS.test(path)
}

/** Opens a file for writing, and creates it if it is missing. A segment file is either new or known to exist. */
export function openAuxiliaryFile(fs: Pick<FileSystem, 'open' | 'exists'>, path: string): File {
  assert(!holdsRecords(path), 'a segment file is either created or opened', { path })
  return fs.open(path, fs.exists(path) ? 'read-write' : 'create')
}

/** Only a file without records may be replaced by a rename. */
export function renameModeFor(target: string): RenameMode {
  return holdsRecords(target) ? 'keep' : 'replace'
}

export function removeAuxiliaryFile(fs: Pick<FileSystem, 'removeFile'>, path: string): void {
  assert(!holdsRecords(path), 'only the deletion gate removes a segment file', { path })
  fs.removeFile(path)
}

export function removeAuxiliaryDirectory(fs: FileSystem, path: string): void {
  assert(!fs.list(path).some(holdsRecords), 'only the deletion gate removes a directory with segment files', { path })
  fs.removeDirectory(path)
}

export function truncateAuxiliaryFile(file: File, sizeBytes: number): void {
  assert(!holdsRecords(file.path), 'only the deletion gate truncates a segment file', { path: file.path })
  file.truncateSync(sizeBytes)
}
