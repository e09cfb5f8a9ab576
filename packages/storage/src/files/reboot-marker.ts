/**
 * Marks a log directory whose recovery after a reboot has not ended. The lock file then has the current boot ID, so the
 * next process would take the torn writes of the power failure for corruption. The marker is not synced, because it
 * matters only until the next reboot.
 */
import type { FileSystem } from '@kavka/kernel'
import { removeAuxiliaryFile } from './auxiliary-files.ts'

const FILE = '.recovering-after-reboot'

export function hasRebootMarker(fs: FileSystem, directory: string): boolean {
  return fs.exists(`${directory}/${FILE}`)
}

export function setRebootMarker(fs: FileSystem, directory: string, isSet: boolean): void {
  if (hasRebootMarker(fs, directory) === isSet) return
  if (isSet) fs.writeFile(`${directory}/${FILE}`, '')
  else removeAuxiliaryFile(fs, `${directory}/${FILE}`)
}
