/** Cleans up partially created or deleted files in a partition directory at startup. */
import { parseSegmentFile } from '../../files/log-directory-names.ts'
import type { LoadOptions, LoadPorts } from './load-options.ts'
import { completeSwaps, dropUnfinishedSwaps } from './swap-files.ts'
import { removeAuxiliaryFile } from '../../files/auxiliary-files.ts'
import { eraseMarked } from '../deletion/deletion-gate.ts'

/** Returns the remaining file names. */
export function tidyDirectory(log: LoadOptions, ports: LoadPorts): readonly string[] {
  const { directory } = log
  const { fs } = ports
  let names = fs.list(directory)
  if (names.some((name) => name.endsWith('.cleaned'))) {
    dropUnfinishedSwaps(directory, ports)
    names = fs.list(directory)
  }
  const leftovers = new Set(names.filter(isLeftover))
  for (const name of leftovers) {
    if (name.endsWith('.tmp')) removeAuxiliaryFile(fs, `${directory}/${name}`)
    else eraseMarked(fs, `${directory}/${name}`)
  }
  if (names.some((name) => parseSegmentFile(name)?.state === '.swap')) {
    completeSwaps(log, ports)
    names = fs.list(directory)
  }
  return names.filter((name) => !leftovers.has(name))
}

/** Matches temporary files and files marked for deletion. */
function isLeftover(name: string): boolean {
  return name.endsWith('.tmp') || parseSegmentFile(name)?.state === '.deleted'
}

/** Removes index files that have no log file. */
export function removeOrphans(directory: string, names: readonly string[], { fs, logger }: LoadPorts): void {
  for (const name of names) {
    const file = parseSegmentFile(name)
    if (file === null || file.suffix === '.log' || file.suffix === '.snapshot') continue
    if (names.includes(`${name.slice(0, name.indexOf('.'))}.log`)) continue
    logger.warn({ path: `${directory}/${name}` }, 'Removing an index file without a log file')
    removeAuxiliaryFile(fs, `${directory}/${name}`)
  }
}
