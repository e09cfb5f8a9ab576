/**
 * A segment without aborted transactions has no transaction index. If its offset index is missing too, the absence
 * proves nothing, and trusting it would serve aborted records.
 */
import { replaceFileDurably } from '@kavka/kernel'
import { offsetFileName, parseSegmentFile } from '../../files/log-directory-names.ts'
import { CHECKSUM_BYTES } from '../index/transaction-checksums.ts'
import type { LoadOptions, LoadPorts } from './load-options.ts'

const WITNESSES = ['.index', '.txnindex', '.txncheck'] as const

/**
 * Writes a checksum without an entry, so that the index counts as corrupt and is rebuilt on first use. The mark must be
 * durable, because the offset index can be rebuilt much earlier.
 */
export function distrustMissingIndexes(names: readonly string[], options: LoadOptions, { fs }: LoadPorts): void {
  const present = new Set(names)
  for (const name of names) {
    const file = parseSegmentFile(name)
    if (file?.suffix !== '.log' || file.state !== '') continue
    if (WITNESSES.some((suffix) => present.has(offsetFileName(file.offset, suffix)))) continue
    // Recovery replays the segments above the recovery point.
    if (options.shutdown !== 'clean' && file.offset >= options.recoveryPoint) continue
    const mark = `${options.directory}/${offsetFileName(file.offset, '.txncheck')}`
    if (fs.sizeBytes(`${options.directory}/${name}`) > 0) replaceFileDurably(fs, mark, Buffer.alloc(CHECKSUM_BYTES))
  }
}
