/** Marks an empty log that replaces lost files. After a restart, it would otherwise look as if it was never written. */
import type { FileSystem } from '@kavka/kernel'
import { removeAuxiliaryFile } from './auxiliary-files.ts'

const REPLACEMENT_FILE = 'replacement-log'

export function hasReplacementMarker(fs: FileSystem, directory: string): boolean {
  return fs.exists(`${directory}/${REPLACEMENT_FILE}`)
}

/** The removal is not synced, because a stale marker only makes an election wait. */
export function setReplacementMarker(fs: FileSystem, directory: string, isSet: boolean): void {
  if (hasReplacementMarker(fs, directory) === isSet) return
  if (!isSet) return removeAuxiliaryFile(fs, `${directory}/${REPLACEMENT_FILE}`)
  fs.writeFile(`${directory}/${REPLACEMENT_FILE}`, '')
  fs.syncDirectory(directory)
}
