/**
 * Finds segments whose log file has disappeared. Startup would otherwise take a missing first segment for retention,
 * and the followers would delete their intact copies. An empty file takes the place of each one until it is repaired.
 */
import { offsetFileName, parseSegmentFile } from '../../files/log-directory-names.ts'
import type { OffsetRange } from '../../partition-log.ts'
import type { CorruptPlace } from '../corruption/log-integrity.ts'
import type { SegmentList } from '../segment/segment-list.ts'
import type { LoadOptions, LoadPorts } from './load-options.ts'
import { endOf } from './swap-files.ts'

/** What shows that a segment has existed. */
interface Evidence {
  /** The directory entries. */
  readonly names: readonly string[]
  /** See `KnownEpochs.startOffset`. */
  readonly epochStartOffset: number | null
  /** The entries of `segment-checkpoint`. */
  readonly listed: readonly OffsetRange[]
}

/** Returns their base offsets. */
export function findMissingSegments(evidence: Evidence, options: LoadOptions, { files }: LoadPorts): number[] {
  const { names, listed } = evidence
  const { directory } = options
  const logs = offsetsOf(names, '.log')
  const hasLog = new Set(logs)
  const orphans = offsetsOf(names, '.index').filter((offset) => !hasLog.has(offset))
  const absent = new Set([
    ...orphans,
    ...listed.flatMap(({ firstOffset }) => (hasLog.has(firstOffset) ? [] : firstOffset)),
  ])
  // A missing last segment is a missing tail.
  const between = [...absent].filter((offset) => offset > logs[0]! && offset < logs.at(-1)!)
  const previousOf = (offset: number): number => logs.findLast((base) => base < offset)!
  const inner = [...new Set(between.map(previousOf))].flatMap((previous) => {
    const next = logs[logs.indexOf(previous) + 1]!
    const offsets = between.filter((offset) => offset > previous && offset < next)
    // Compaction merges segments, but keeps the header of the last batch. A merged segment therefore reaches beyond
    // the base offsets of all its sources. So does a segment that another replica has rolled at other offsets.
    const file = files.file(`${directory}/${offsetFileName(previous, '.log')}`)
    const { nextOffset, isWhole } = endOf(offsets.some((one) => orphans.includes(one)) ? file.strict : file, previous)
    // The list may be stale, so it is no evidence if corruption hides the end of the previous segment.
    return offsets.filter((offset) => nextOffset <= offset && (isWhole || orphans.includes(offset)))
  })
  const hasHead = options.isEpochStartCurrent && logs.length > 0
  const head = hasHead ? missingHead(logs[0]!, orphans, evidence, options) : []
  return [...head, ...inner]
}

/**
 * Marks the recreated segments as corrupt, unless recovery has ended the log before them. An empty segment that
 * once had records is marked too, so that the replica does not rejoin the ISR without them.
 */
export function placesOfMissing(
  missing: readonly number[],
  listed: readonly OffsetRange[],
  segments: SegmentList,
): CorruptPlace[] {
  return segments.all.slice(0, -1).flatMap((segment, index) => {
    const wasMissing = missing.includes(segment.baseOffset)
    if (segment.sizeBytes > 0) return []
    const isListed = listed.some(({ firstOffset }) => firstOffset === segment.baseOffset)
    if (!wasMissing && !isListed && segment.namedEnd <= segment.baseOffset) return []
    segment.noteCorrupt(0, segments.all[index + 1]!.baseOffset, false)
    const problem = wasMissing ? 'the file was missing' : 'the file is empty, but it once had records'
    return [{ segment, position: 0, offset: segment.baseOffset, problem, isUnreadable: false }]
  })
}

/** The first leader epoch starts at the log start offset, and its file is written before any segment is deleted. */
function missingHead(
  firstBase: number,
  orphans: readonly number[],
  { epochStartOffset, listed }: Evidence,
  { logStartOffset }: LoadOptions,
): number[] {
  const startOffset = Math.max(logStartOffset, epochStartOffset ?? firstBase)
  if (startOffset >= firstBase) return []
  const bases = [
    ...new Set([...orphans, ...listed.flatMap((one) => (one.endOffset > startOffset ? one.firstOffset : []))]),
  ]
  const first = bases.toSorted((a, b) => a - b).findLast((offset) => offset <= startOffset) ?? startOffset
  return [first, ...bases.filter((offset) => offset > startOffset && offset < firstBase)]
}

export function offsetsOf(names: readonly string[], suffix: '.log' | '.index'): number[] {
  return names
    .flatMap((name) => {
      const file = parseSegmentFile(name)
      return file?.suffix === suffix && file.state === '' ? [file.offset] : []
    })
    .toSorted((a, b) => a - b)
}
