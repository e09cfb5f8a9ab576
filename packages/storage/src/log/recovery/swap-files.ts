/**
 * Completes interrupted swaps and splits: `.swap` files replace the segments, or the part of one, that they cover.
 * A read error throws before the swap changes a file.
 */
import type { File, FileSystem } from '@kavka/kernel'
import { BATCH_HEADER_BYTES } from '@kavka/protocol'
import { renameModeFor } from '../../files/auxiliary-files.ts'
import { parseSegmentFile } from '../../files/log-directory-names.ts'
import type { SegmentFile } from '../../files/log-directory-names.ts'
import { walkBatches } from '../batches/walk-batches.ts'
import { LostOffsets } from '../state/lost-offsets.ts'
import type { LoadOptions, LoadPorts } from './load-options.ts'

interface FoundFile extends SegmentFile {
  readonly path: string
}

/**
 * Deletes incomplete compaction output. If any `.cleaned` file remains, the related `.swap` files are deleted too,
 * because the original segments are still complete.
 */
export function dropUnfinishedSwaps(directory: string, { fs, gate }: LoadPorts): void {
  const found = filesIn(directory, fs)
  const cleaned = found.filter(({ state }) => state === '.cleaned')
  const from = Math.min(...cleaned.map(({ offset }) => offset))
  const unfinished = found.filter(({ state, offset }) => state === '.swap' && offset >= from)
  for (const { path } of unfinished) gate.deleteFile(path, 'compaction')
  // Sync first, because only the `.cleaned` files show that the swap was incomplete.
  if (unfinished.length > 0) fs.syncDirectory(directory)
  for (const { path } of cleaned) gate.deleteFile(path, 'compaction')
}

/**
 * If the `.log` file of an old segment still exists, its index files also exist. If no old `.log` file remains in the
 * range of a swap, any index files without a suffix belong to the new segment. They were renamed before the new
 * segment's `.log` file (`segment-swap.ts`).
 */
export function completeSwaps(log: LoadOptions, ports: LoadPorts): void {
  const { directory } = log
  const { fs, files, gate } = ports
  const found = filesIn(directory, fs)
  const swaps = found.filter(({ state }) => state === '.swap')
  for (const { path, offset: from } of swaps.filter(({ suffix }) => suffix === '.log')) {
    const to = endOf(files.file(path).strict, from).nextOffset
    files.forget(path)
    const replaced = found.filter(
      ({ state, suffix, offset }) =>
        state === '' && suffix !== '.snapshot' && offset >= from && offset < Math.max(to, from + 1),
    )
    if (!replaced.some(({ suffix }) => suffix === '.log')) {
      completeSplit({ directory, path, offset: from }, found, ports)
      continue
    }
    // The swap may be a repair that has skipped offsets. Only the old file still has their bytes.
    const lost = new LostOffsets(directory, fs.list(directory), ports).ranges
    const hasLoss = lost.some(({ firstOffset, endOffset }) => firstOffset < to && endOffset > from)
    // Delete the files durably, and delete the indexes first, in case this startup is also interrupted.
    for (const isLog of [false, true]) {
      for (const old of replaced.filter(({ suffix }) => (suffix === '.log') === isLog))
        if (isLog && hasLoss) gate.setAside(log, 'corruption', old.path).moveFile(old.path, old.offset)
        else gate.deleteFile(old.path, 'compaction')
      fs.syncDirectory(directory)
    }
  }
  for (const { path } of swaps) {
    const target = path.slice(0, -'.swap'.length)
    fs.rename(path, target, renameModeFor(target))
  }
  if (swaps.length > 0) fs.syncDirectory(directory)
}

/** Cuts the piece from the end of the previous segment, if it is still there. Its indexes are then rebuilt. */
function completeSplit(
  piece: { readonly directory: string; readonly path: string; readonly offset: number },
  found: readonly FoundFile[],
  { fs, files, gate }: LoadPorts,
): void {
  const live = found.filter(({ state, suffix }) => state === '' && suffix !== '.snapshot')
  const previous = live.findLast(({ suffix, offset }) => suffix === '.log' && offset < piece.offset)
  if (previous === undefined || !fs.exists(previous.path)) return
  // The piece's size gives the position. A walk from the start would end at any corruption in the deleted records.
  const position = fs.sizeBytes(previous.path) - fs.sizeBytes(piece.path)
  const header = headerAt(files.file(piece.path).strict, 0)
  files.forget(piece.path)
  if (
    position > 0 &&
    header !== null &&
    headerAt(files.file(previous.path).strict, position)?.equals(header) === true
  ) {
    for (const index of live)
      if (index.offset === previous.offset && index !== previous) gate.deleteFile(index.path, 'split')
    fs.syncDirectory(piece.directory)
    gate.truncateFile(files.file(previous.path), position, 'split')
  }
  // A killed process may have cut the file only in the page cache.
  files.file(previous.path).syncSync()
  files.forget(previous.path)
}

function headerAt(file: File, position: number): Buffer | null {
  const header = Buffer.alloc(BATCH_HEADER_BYTES)
  return file.readSync(header, 0, header.length, position) === header.length ? header : null
}

function filesIn(directory: string, fs: FileSystem): FoundFile[] {
  return fs.list(directory).flatMap((name) => {
    const file = parseSegmentFile(name)
    return file === null ? [] : [{ ...file, path: `${directory}/${name}` }]
  })
}

/** Returns the offset after the last batch. `isWhole` is false if a corrupt batch has ended the search early. */
export function endOf(file: File, baseOffset: number): { nextOffset: number; isWhole: boolean } {
  let nextOffset = baseOffset
  const { kind } = walkBatches(file, { start: 0, end: file.sizeBytes() }, (batch) => {
    nextOffset = batch.lastOffset + 1
    return null
  })
  return { nextOffset, isWhole: kind !== 'bad' }
}
