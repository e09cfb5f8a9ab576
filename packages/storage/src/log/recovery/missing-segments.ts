/**
 * Finds segments whose log file has disappeared. Startup would otherwise take a missing first segment for retention,
 * and the followers would delete their intact copies. An empty file takes the place of each one until it is repaired.
 */
import { offsetFileName, parseSegmentFile } from '../../files/log-directory-names.ts'
import type { CorruptPlace } from '../corruption/log-integrity.ts'
import type { LeaderEpochs } from '../epochs/leader-epochs.ts'
import type { SegmentList } from '../segment/segment-list.ts'
import type { LoadOptions, LoadPorts } from './load-options.ts'
import { nextOffsetOf } from './swap-files.ts'

/** `names` are the directory entries. Returns the names of the files that it has created. */
export function recreateMissingSegments(
  names: readonly string[],
  epochs: LeaderEpochs,
  options: LoadOptions,
  { fs, files }: LoadPorts,
): string[] {
  const { directory } = options
  const logs = offsetsOf(names, '.log')
  const hasLog = new Set(logs)
  const orphans = offsetsOf(names, '.index').filter((offset) => !hasLog.has(offset))
  const inner = orphans.filter((offset) => {
    const previous = logs.findLast((base) => base < offset)
    // A missing last segment is a missing tail. An index within another segment is left over from a compaction.
    if (previous === undefined || offset > logs.at(-1)!) return false
    return nextOffsetOf(`${directory}/${offsetFileName(previous, '.log')}`, previous, files) <= offset
  })
  const hasHead = options.isEpochStartCurrent && logs.length > 0
  const head = hasHead ? missingHead(logs[0]!, orphans, epochs, options) : []
  const created = [...head, ...inner].map((offset) => offsetFileName(offset, '.log'))
  for (const name of created) fs.writeFile(`${directory}/${name}`, '')
  if (created.length > 0) fs.syncDirectory(directory)
  return created
}

/**
 * Marks the recreated segments as corrupt, unless recovery has ended the log before them. An empty segment whose
 * indexes reference records is marked too, so that the replica does not rejoin the ISR without them.
 */
export function placesOfMissing(created: readonly string[], segments: SegmentList): CorruptPlace[] {
  const offsets = offsetsOf(created, '.log')
  return segments.all.slice(0, -1).flatMap((segment, index) => {
    const wasMissing = offsets.includes(segment.baseOffset)
    if (!wasMissing && (segment.sizeBytes > 0 || segment.namedEnd <= segment.baseOffset)) return []
    segment.noteCorrupt(0, segments.all[index + 1]!.baseOffset, false)
    const problem = wasMissing ? 'the file was missing' : 'the file is empty, but its indexes reference records'
    return [{ segment, position: 0, offset: segment.baseOffset, problem }]
  })
}

/** The first leader epoch starts at the log start offset, and its file is written before any segment is deleted. */
function missingHead(
  firstBase: number,
  orphans: readonly number[],
  epochs: LeaderEpochs,
  { logStartOffset }: LoadOptions,
): number[] {
  const startOffset = Math.max(logStartOffset, epochs.entries[0]?.startOffset ?? firstBase)
  if (startOffset >= firstBase) return []
  const first = orphans.findLast((offset) => offset <= startOffset) ?? startOffset
  return [first, ...orphans.filter((offset) => offset > startOffset && offset < firstBase)]
}

function offsetsOf(names: readonly string[], suffix: '.log' | '.index'): number[] {
  return names
    .flatMap((name) => {
      const file = parseSegmentFile(name)
      return file?.suffix === suffix && file.state === '' ? [file.offset] : []
    })
    .toSorted((a, b) => a - b)
}
