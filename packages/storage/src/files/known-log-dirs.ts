/**
 * `known-log-dirs` records the mount point of each directory of a node that is on its own disk. Every directory stores
 * the full list, and so does a file on the host (`host-record.ts`). Without this list, the empty mount point of an
 * unmounted disk would be treated as a new directory. New records would then be hidden when the disk is mounted again,
 * and re-replication could fill the system disk. Kafka ignores this file.
 */
import { isDiskError } from '@kavka/kernel'
import type { FileSystem } from '@kavka/kernel'
import { readFileIfExists } from './read-file-if-exists.ts'

/** Returns the mount point of a path, or null if it is unknown. */
export type MountPointOf = (path: string) => string | null

export interface KnownLogDir {
  readonly path: string
  readonly mountPoint: string
  readonly directoryId: string
}

export const KNOWN_LOG_DIRS_FILE = 'known-log-dirs'
const ROOT = '/'

/** A missing, corrupt or unreadable file has no entries. */
export function readKnownLogDirs(fs: FileSystem, file: string): KnownLogDir[] {
  try {
    const text = readFileIfExists(fs, file)?.toString('utf8') ?? ''
    return Array.from(
      text.matchAll(/^([\w-]{22})\t([^\t\n]+)\t([^\t\n]+)$/gm),
      ([, directoryId, mountPoint, path]) => ({ path: path!, mountPoint: mountPoint!, directoryId: directoryId! }),
    )
  } catch (error) {
    if (!isDiskError(error)) throw error
    return []
  }
}

export function formatKnownLogDirs(entries: readonly KnownLogDir[]): string {
  return entries.map(({ directoryId, mountPoint, path }) => `${directoryId}\t${mountPoint}\t${path}\n`).join('')
}

/** Returns the directories that are not on the root file system. */
export function logDirsOnOwnDisks(
  directories: Iterable<{ readonly path: string; readonly directoryId: string }>,
  mountPointOf: MountPointOf,
): KnownLogDir[] {
  return Array.from(directories, ({ path, directoryId }) => ({
    path,
    directoryId,
    mountPoint: mountPointOf(path) ?? ROOT,
  })).filter(({ mountPoint }) => mountPoint !== ROOT)
}

/** Whether the path has fallen back to a file system above its mount point. Any disk there counts as mounted. */
export function isUnmounted(known: KnownLogDir, mountPointOf: MountPointOf): boolean {
  const mountPoint = mountPointOf(known.path)
  return (
    mountPoint !== null &&
    mountPoint !== known.mountPoint &&
    `${known.mountPoint}/`.startsWith(mountPoint === ROOT ? ROOT : `${mountPoint}/`)
  )
}
