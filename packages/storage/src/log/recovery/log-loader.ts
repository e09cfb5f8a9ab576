/** Loads the log in a partition directory. It removes leftover files and runs recovery after an unclean shutdown. */
import type { Offset } from '@kavka/protocol'
import { formatLeaderEpochs } from '../../files/checkpoint-text.ts'
import { setReplacementMarker } from '../../files/replacement-marker.ts'
import { NO_CORRUPTION } from '../corruption/log-integrity.ts'
import type { CorruptPlace } from '../corruption/log-integrity.ts'
import { LeaderEpochFile } from '../epochs/leader-epoch-file.ts'
import { LeaderEpochs } from '../epochs/leader-epochs.ts'
import { withEpochsFrom } from '../epochs/missing-epochs.ts'
import { ProducerSnapshots } from '../producers/producer-snapshots.ts'
import { ProducerState } from '../producers/producer-state.ts'
import type { CompletedTransaction } from '../producers/producer-state.ts'
import { SegmentList } from '../segment/segment-list.ts'
import type { Segment } from '../segment/segment.ts'
import { LostOffsets } from '../state/lost-offsets.ts'
import { readListedSegments } from '../state/stored-segments.ts'
import { createSegment, findSegments, startAgainAt } from './found-segments.ts'
import { loadEpochs, logStartByEpochs } from './known-epochs.ts'
import type { LoadOptions, LoadPorts, NewLogOptions } from './load-options.ts'
import type { LoadedLog } from './loaded-log.ts'
import { distrustMissingIndexes } from './missing-indexes.ts'
import { placesOfMissing, recreateMissingSegments } from './missing-segments.ts'
import { raiseToSealedEpoch } from './recovered-epochs.ts'
import { replayProducers } from './replay-producers.ts'
import { durableEndOf, recoverTail, TRUST_ALL } from './tail-recovery.ts'
import { removeOrphans, tidyDirectory } from './tidy-directory.ts'
import { VerifiedTail } from './verified-tail.ts'
import { writeTailAgain } from './write-again.ts'

/** Creates an empty log in a new directory. */
export function newLog(options: NewLogOptions, ports: LoadPorts): LoadedLog {
  return {
    segments: new SegmentList([createSegment(0, options, ports)]),
    listedSegments: [],
    epochs: new LeaderEpochs(),
    producers: new ProducerState(options.partition),
    snapshots: new ProducerSnapshots(options.directory, [], ports),
    lostOffsets: new LostOffsets(options.directory, [], ports),
    logStartOffset: 0,
    logEndOffset: 0,
    recoveryPoint: 0,
    recordedPoint: 0,
    hasUnsyncedNames: true,
    hasUnsyncedCut: false,
    isRecovered: false,
    epochsChanged: true,
    epochsHideLogStart: false,
    corruption: NO_CORRUPTION,
  }
}

/** Throws file system errors. Corruption is reported in the result. */
export async function loadLog(options: LoadOptions, ports: LoadPorts): Promise<LoadedLog> {
  const present = tidyDirectory(options.directory, ports)
  const known = loadEpochs(options, ports)
  const listedSegments = readListedSegments(options.directory, present, ports)
  const listed = listedSegments ?? []
  const evidence = { names: present, epochStartOffset: known.startOffset, listed }
  const recreated = recreateMissingSegments(evidence, options, ports)
  const names = [...present, ...recreated]
  removeOrphans(options.directory, names, ports)
  distrustMissingIndexes(present, options, ports)
  const found = findSegments(names, options, ports)
  if (found === null) setReplacementMarker(ports.fs, options.directory, true)
  const segments = found ?? new SegmentList([createSegment(options.logStartOffset, options, ports)])
  const startMin = segments.first.baseOffset
  const storedStart = options.isLogStartLost ? logStartByEpochs(known.epochs, segments.first, options, ports) : 0
  const logStartOffset = Math.max(options.logStartOffset, storedStart, startMin)
  const verified = new VerifiedTail(options.recoveryPoint, ports.fs.directReads)
  const recovered = await recoverTail({ segments, epochs: known.epochs, verified }, options, ports)
  const { trustedBelow } = recovered
  const corrupt = [...placesOfMissing(recreated, listed, segments), ...recovered.corrupt]
  // The checkpointed log start offset is beyond all remaining records, so they are discarded.
  const isWiped = recovered.logEndOffset < logStartOffset
  // The next startup would take the deleted segments for missing ones.
  const epochStartOffset = known.text === '' ? 0 : (known.startOffset ?? Infinity)
  const isEpochStartStale = epochStartOffset < (isWiped ? logStartOffset : startMin)
  if (isEpochStartStale) {
    known.epochs.truncateFromStart(logStartOffset as Offset)
    new LeaderEpochFile(options.directory, ports).write(known.epochs.entries)
  }
  if (isWiped) startAgainAt(logStartOffset, segments, options, ports)
  const logEndOffset = isWiped ? logStartOffset : recovered.logEndOffset
  known.epochs.truncateFromEnd(logEndOffset as Offset)
  raiseToSealedEpoch(known.epochs, segments, ports)
  const epochs = withEpochsFrom({ logStartOffset, logEndOffset }, known.epochs, segments, ports.files)
  epochs.truncateFromStart(logStartOffset as Offset)
  const snapshots = new ProducerSnapshots(options.directory, names, ports)
  const producers = new ProducerState(options.partition)
  const inReplay = loadProducers({ segments, snapshots, producers, logEndOffset, trustedBelow, verified }, ports)
  const places = [...corrupt, ...(inReplay === null ? [] : [inReplay])].filter(({ segment }) => segments.has(segment))
  if (places.length > 0) producers.noteGap()
  const lostOffsets = new LostOffsets(options.directory, names, ports)
  lostOffsets.dropFrom(logEndOffset)
  const recoveryPoint = Math.min(trustedBelow === TRUST_ALL ? logEndOffset : options.recoveryPoint, logEndOffset)
  if (recoveryPoint < logEndOffset) writeTailAgain(segments, recoveryPoint, ports.files, verified)
  // These calls block, so they are not left to the next roll.
  segments.active.writeRebuiltIndexes()
  segments.active.removeEmptyAborted()
  return {
    segments,
    listedSegments,
    epochs,
    producers,
    snapshots,
    lostOffsets,
    logStartOffset,
    logEndOffset,
    recoveryPoint,
    recordedPoint: options.recoveryPoint,
    hasUnsyncedNames: trustedBelow !== TRUST_ALL || found === null || isWiped,
    hasUnsyncedCut: trustedBelow !== TRUST_ALL,
    isRecovered: trustedBelow !== TRUST_ALL && isBehindPoint(segments, logEndOffset, recoveryPoint),
    epochsChanged: isEpochStartStale || formatLeaderEpochs(epochs.entries) !== known.text,
    epochsHideLogStart: isEpochStartStale || known.startOffset === null,
    corruption: { places, missingEndOffset: missingEndOffset(options, logEndOffset, recovered.hasUnreadableTail) },
  }
}

function missingEndOffset(options: LoadOptions, logEndOffset: number, hasUnreadableTail: boolean): number | null {
  const durableEnd = durableEndOf(options)
  if (durableEnd > logEndOffset) return durableEnd
  return hasUnreadableTail || options.incompleteEndOffset !== null ? logEndOffset : null
}

interface ProducerParts {
  readonly segments: SegmentList
  readonly snapshots: ProducerSnapshots
  readonly producers: ProducerState
  readonly logEndOffset: number
  readonly trustedBelow: number
  readonly verified: VerifiedTail
}

function loadProducers(parts: ProducerParts, ports: LoadPorts): CorruptPlace | null {
  const { segments, snapshots, producers, logEndOffset, trustedBelow, verified } = parts
  const { baseOffset } = segments.first
  snapshots.removeAbove(logEndOffset)
  // Replay includes batches below the log start offset. The state of deleted segments is available only from the
  // snapshot.
  snapshots.load(producers, baseOffset, Math.max(baseOffset, Math.min(logEndOffset, trustedBelow)))
  const onCompleted = (completed: CompletedTransaction, segment: Segment): void => {
    // A corrupt transaction index is rebuilt completely on first use.
    if (completed.outcome !== 'abort' || completed.lastOffset < trustedBelow || segment.aborted === null) return
    segment.noteAborted({ ...completed, lastStableOffset: producers.lastStableOffsetAfter(completed) })
  }
  const foundCorruption = replayProducers(segments, ports.files, producers, logEndOffset, onCompleted, verified)
  snapshots.removeStrays(new Set(segments.all.map((segment) => segment.baseOffset)))
  return foundCorruption === null ? null : { ...foundCorruption, problem: foundCorruption.message }
}

/** Returns true if there are records or a sealed segment above the recovery point. */
function isBehindPoint(segments: SegmentList, logEndOffset: number, recoveryPoint: number): boolean {
  return logEndOffset > recoveryPoint || (segments.count > 1 && segments.active.baseOffset >= recoveryPoint)
}
