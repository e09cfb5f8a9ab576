/**
 * The metadata logs that a node has set aside. They never expire: a corrupt log cannot be compared with the quorum's
 * log, which may have been restored from an older backup.
 */
import { isDiskError } from '@kavka/kernel'
import type { FileSystem } from '@kavka/kernel'
import { METADATA_FOLDER } from './metadata-directory.ts'

/** The number is the time of the rename. */
const KEPT_NAME = new RegExp(`^${METADATA_FOLDER}\\.\\d+\\.corrupt$`)

/** The names of the corrupt logs that were set aside. */
export function keptLogsIn(metadataDirectory: string, fs: FileSystem): string[] {
  return fs.list(metadataDirectory).filter((name) => KEPT_NAME.test(name))
}

/** Returns a function for the paths that the operator has not removed yet. Only a start sets a log aside. */
export function watchKeptLogs(metadataDirectory: string, fs: FileSystem): () => string[] {
  const paths = keptLogsIn(metadataDirectory, fs).map((name) => `${metadataDirectory}/${name}`)
  return () => {
    try {
      return paths.filter((path) => fs.exists(path))
    } catch (error) {
      if (!isDiskError(error)) throw error
      return paths
    }
  }
}
