/**
 * A node's copy of `known-log-dirs` in the state directory of its host. A node with one disk has no other place that
 * remains when the disk is missing. The file exists only while the node has a directory on another file system.
 */
import { createHash } from 'node:crypto'
import { dirname, isAbsolute, resolve } from 'node:path'
import { makeDirectoryDurably, replaceFileDurably } from '@kavka/kernel'
import type { FileSystem } from '@kavka/kernel'
import { removeAuxiliaryFile } from './auxiliary-files.ts'
import { formatKnownLogDirs, isUnmounted, KNOWN_LOG_DIRS_FILE, readKnownLogDirs } from './known-log-dirs.ts'
import type { KnownLogDir, MountPointOf } from './known-log-dirs.ts'

const NAME = new RegExp(`^${KNOWN_LOG_DIRS_FILE}\\.[0-9a-f]{16}$`)

interface HostRecordPorts {
  readonly fs: FileSystem
  readonly mountPointOf: MountPointOf
}

/** Several nodes can share a state directory, and several hosts can share a home directory. */
export function hostRecordPath(stateDirectory: string, host: string, metadataDirectory: string): string {
  const hash = createHash('sha256').update(`${host}\n${resolve(metadataDirectory)}`)
  return `${stateDirectory}/${KNOWN_LOG_DIRS_FILE}.${hash.digest('hex').slice(0, 16)}`
}

/** Durable, because a disk often goes missing in a power failure. Throws file system errors. */
export function writeHostRecord(file: string, all: readonly KnownLogDir[], ports: HostRecordPorts): void {
  const { fs, mountPointOf } = ports
  const ownMountPoint = mountPointOf(file)
  const entries = all.filter(({ path, mountPoint }) => isAbsolute(path) && mountPoint !== ownMountPoint)
  const text = formatKnownLogDirs(entries)
  if (text === formatKnownLogDirs(readKnownLogDirs(fs, file))) return
  if (entries.length === 0) return removeAuxiliaryFile(fs, file)
  const isNew = !fs.exists(file)
  makeDirectoryDurably(fs, dirname(file))
  replaceFileDurably(fs, file, text)
  // Only now, because a look at the disk of another node can block.
  if (isNew) removeObsoleteRecords(file, ports)
}

/** Removes the records of nodes whose data has been deleted, such as those of tests. */
function removeObsoleteRecords(ownFile: string, { fs, mountPointOf }: HostRecordPorts): void {
  // An automounter removes the mount point together with the disk, but leaves its parent.
  const isNeeded = (entry: KnownLogDir): boolean =>
    fs.exists(entry.path) || (isUnmounted(entry, mountPointOf) && fs.exists(dirname(entry.mountPoint)))
  const directory = dirname(ownFile)
  for (const name of fs.list(directory)) {
    const file = `${directory}/${name}`
    const entries = NAME.test(name) && file !== ownFile ? readKnownLogDirs(fs, file) : []
    if (entries.length === 0 || entries.some(isNeeded)) continue
    try {
      removeAuxiliaryFile(fs, file)
    } catch (error) {
      // Another node may have removed it first.
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
    }
  }
}
