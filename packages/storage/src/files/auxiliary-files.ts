/**
 * Removes and truncates files that hold no records of a log: indexes, snapshots, markers, temporary files and
 * unfinished compaction output. Records are destroyed only by `DeletionGate`.
 */
import { assert } from '@kavka/kernel'
import type { File, FileSystem } from '@kavka/kernel'

const HOLDS_RECORDS = /\.log(\.swap|\.deleted)?$/

function holdsRecords(path: string): boolean {
  return HOLDS_RECORDS.test(path)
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
