/** The last step of loading a log: changes its files as the plan says. It makes no decision about records. */
import type { Offset } from '@kavka/protocol'
import { offsetFileName } from '../../files/log-directory-names.ts'
import { setReplacementMarker } from '../../files/replacement-marker.ts'
import { LeaderEpochFile } from '../epochs/leader-epoch-file.ts'
import type { SegmentList } from '../segment/segment-list.ts'
import type { Segment } from '../segment/segment.ts'
import type { LoadOptions, LoadPorts, NewLogOptions } from './load-options.ts'
import type { LogEvidence } from './log-evidence.ts'
import { distrustMissingIndexes } from './missing-indexes.ts'
import { durableEndOf } from './recovery-plan.ts'
import type { RecoveryPlan } from './recovery-plan.ts'
import { removeOrphans } from './tidy-directory.ts'
import { dropTornAborted } from './torn-aborted.ts'

export function applyPlan(plan: RecoveryPlan, evidence: LogEvidence, options: LoadOptions, ports: LoadPorts): void {
  const { directory } = options
  const { fs, files } = ports
  const { names, segments, known, end } = evidence
  const created = evidence.missing.map((offset) => offsetFileName(offset, '.log'))
  for (const name of created) files.create(`${directory}/${name}`)
  if (created.length > 0) fs.syncDirectory(directory)
  removeOrphans(directory, [...names, ...created], ports)
  distrustMissingIndexes(names, options, ports)
  if (!evidence.hasSegments) {
    setReplacementMarker(fs, directory, true)
    segments.replaceAll(createSegment(plan.logStartOffset, options, ports))
  }
  for (const segment of evidence.scanned.filter((one) => segments.has(one))) {
    segment.keepAbortedBelow(options.recoveryPoint)
    const hasCorruptRange = evidence.corrupt.some(
      (place) => place.segment === segment && (place.isUnreadable || place.position < segment.sizeBytes),
    )
    if (!hasCorruptRange) dropTornAborted(segment, files.file(segment.logPath))
  }
  if (plan.tail === 'keep') segments.active.noteCorrupt(end.tail!.end, plan.logEndOffset, false)
  else cut(plan, evidence, options, ports)
  if (plan.isEpochStartStale) {
    known.epochs.truncateFromStart(plan.logStartOffset as Offset)
    new LeaderEpochFile(directory, ports).write(known.epochs.entries)
  }
  if (plan.isWiped) startAgainAt(plan.logStartOffset, segments, options, ports)
}

/** Creates an empty segment and its file. */
export function createSegment(baseOffset: number, options: NewLogOptions, ports: LoadPorts): Segment {
  const { directory, indexIntervalBytes } = options
  const segment = ports.segment({ directory, baseOffset, sizeBytes: 0, indexIntervalBytes })
  segment.create()
  return segment
}

/** Removes whatever follows the end of the log. */
function cut(plan: RecoveryPlan, { segments, end }: LogEvidence, options: LoadOptions, ports: LoadPorts): void {
  const { gate, logger, fs } = ports
  const { partition, directory } = options
  const { index, nextOffset, tail } = end
  const segment = segments.all[index]!
  const reason = plan.tail === 'set-aside' ? 'set-aside' : 'torn-tail'
  const what = `the bytes after offset ${nextOffset - 1}`
  const aside = reason === 'set-aside' ? gate.setAside(options, 'corruption', what) : null
  if (tail !== null) aside?.copyRange(segment.logPath, tail, nextOffset)
  while (segments.active !== segment) {
    const dropped = segments.takeLast()
    logger.warn({ path: dropped.logPath }, 'Removing a segment beyond the end of the recovered log')
    aside?.moveFile(dropped.logPath, dropped.baseOffset)
    gate.deleteSegment(dropped, reason)
    fs.syncDirectory(directory)
  }
  if (tail === null) return
  if (nextOffset >= durableEndOf(options))
    logger.warn(
      { event: 'log-recovered', partition, path: segment.logPath, position: tail.start, bytes: tail.end - tail.start },
      `Truncating an incomplete write from the end of partition ${partition} during recovery: ${tail.problem}`,
    )
  gate.truncateSegment(segment, tail.start, reason)
}

/** Segments are deleted durably, newest first, so that a crash cannot leave a gap. */
function startAgainAt(offset: number, segments: SegmentList, options: NewLogOptions, ports: LoadPorts): void {
  for (const segment of segments.all.toReversed()) {
    ports.gate.deleteSegment(segment, 'log-start-offset')
    ports.fs.syncDirectory(options.directory)
  }
  segments.replaceAll(createSegment(offset, options, ports))
}
