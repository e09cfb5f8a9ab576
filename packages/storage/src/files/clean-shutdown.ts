/** `.kafka_cleanshutdown` records a clean shutdown and its broker epoch. Startup must remove it after reading it. */
import { replaceFileDurably } from '@kavka/kernel'
import type { FileSystem } from '@kavka/kernel'
import { readWithFiller } from './bad-block-file.ts'
import { removeAuxiliaryFile } from './auxiliary-files.ts'

const CLEAN_SHUTDOWN_FILE = '.kafka_cleanshutdown'
export const UNCLEAN_BROKER_EPOCH = -1

export function hasCleanShutdown(fs: FileSystem, directory: string): boolean {
  return fs.exists(`${directory}/${CLEAN_SHUTDOWN_FILE}`)
}

/** Returns -1 if the shutdown was unclean or the file has no epoch. */
export function readBrokerEpoch(fs: FileSystem, directory: string): number {
  if (!hasCleanShutdown(fs, directory)) return UNCLEAN_BROKER_EPOCH
  const match = /"brokerEpoch"\s*:\s*(-?\d+)/.exec(
    readWithFiller(fs, `${directory}/${CLEAN_SHUTDOWN_FILE}`).toString('utf8'),
  )
  return match === null ? UNCLEAN_BROKER_EPOCH : Number(match[1])
}

/** The removal is synced, so that a crash cannot restore the marker after logs have been written. */
export function removeCleanShutdown(fs: FileSystem, directory: string): void {
  if (!hasCleanShutdown(fs, directory)) return
  removeAuxiliaryFile(fs, `${directory}/${CLEAN_SHUTDOWN_FILE}`)
  fs.syncDirectory(directory)
}

export function writeCleanShutdown(fs: FileSystem, directory: string, brokerEpoch: number): void {
  replaceFileDurably(fs, `${directory}/${CLEAN_SHUTDOWN_FILE}`, JSON.stringify({ version: 0, brokerEpoch }))
}
