/**
 * Loads the log in a partition directory. It first completes the swaps and deletions that the previous process had
 * committed. It then gathers evidence without writing, computes a plan, applies it, and restores the derived state.
 */
import type { Offset } from '@kavka/protocol'
import { formatLeaderEpochs } from '../../files/checkpoint-text.ts'
import { corruptPlace, NO_CORRUPTION } from '../corruption/log-integrity.ts'
import type { CorruptPlace } from '../corruption/log-integrity.ts'
import { LeaderEpochs } from '../epochs/leader-epochs.ts'
import { withEpochsFrom } from '../epochs/missing-epochs.ts'
import { ProducerSnapshots } from '../producers/producer-snapshots.ts'
import { ProducerState } from '../producers/producer-state.ts'
import type { CompletedTransaction } from '../producers/producer-state.ts'
import { SegmentList } from '../segment/segment-list.ts'
import type { Segment } from '../segment/segment.ts'
import { LostOffsets } from '../state/lost-offsets.ts'
import { applyPlan, createSegment } from './apply-plan.ts'
import type { LoadOptions, LoadPorts, NewLogOptions } from './load-options.ts'
import type { LoadedLog } from './loaded-log.ts'
import { gatherEvidence } from './log-evidence.ts'
import type { Gathering, LogEvidence } from './log-evidence.ts'
import { placesOfMissing } from './missing-segments.ts'
import { raiseToSealedEpoch } from './recovered-epochs.ts'
import { planRecovery } from './recovery-plan.ts'
import type { RecoveryPlan } from './recovery-plan.ts'
import { replayProducers } from './replay-producers.ts'
import { tidyDirectory } from './tidy-directory.ts'
import type { VerifiedTail } from './verified-tail.ts'
import { writeTailAgain } from './write-again.ts'

/** Creates an empty log in a new directory. */
export function newLog(options: NewLogOptions, ports: LoadPorts): LoadedLog {
  return {
    segments: new SegmentList([createSegment(0, options, ports)]),
    listedSegments: [],
    epochs: new LeaderEpochs(),
    producers: new ProducerState(options.partition, ports.producerLimit),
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
  const steps = load(options, ports)
  let step = steps.next()
  for (; step.done !== true; step = steps.next()) await ports.readAhead.fetch(...step.value)
  return step.value
}

/** Like `loadLog`, within one event-loop tick, so that nothing else can change the files of a running node. */
export function loadLogAtOnce(options: LoadOptions, ports: LoadPorts): LoadedLog {
  const steps = load(options, ports)
  for (let step = steps.next(); ; step = steps.next()) if (step.done === true) return step.value
}

function* load(options: LoadOptions, ports: LoadPorts): Gathering<LoadedLog> {
  const evidence = yield* gatherEvidence(tidyDirectory(options, ports), options, ports)
  const plan = planRecovery(evidence, options)
  applyPlan(plan, evidence, options, ports)
  return restoreState(plan, evidence, options, ports)
}

/** Rebuilds the leader epochs, the producer state and the transaction indexes. It changes no record. */
function restoreState(plan: RecoveryPlan, evidence: LogEvidence, options: LoadOptions, ports: LoadPorts): LoadedLog {
  const { logStartOffset, logEndOffset, isEpochStartStale, isWiped, missingEndOffset } = plan
  const { names, segments, listedSegments, known, verified } = evidence
  const isTrusted = evidence.scanned.length === 0
  // Transaction indexes and snapshots are valid below this offset. Above it they are rebuilt from the batches.
  const trustedBelow = isTrusted ? Infinity : options.recoveryPoint
  const corrupt = [...placesOfMissing(evidence.missing, listedSegments ?? [], segments), ...evidence.corrupt]
  known.epochs.truncateFromEnd(logEndOffset as Offset)
  raiseToSealedEpoch(known.epochs, segments, ports)
  const epochs = withEpochsFrom({ logStartOffset, logEndOffset }, known.epochs, segments, ports.files)
  epochs.truncateFromStart(logStartOffset as Offset)
  const snapshots = new ProducerSnapshots(options.directory, names, ports)
  const producers = new ProducerState(options.partition, ports.producerLimit)
  const highWatermark = Math.min(options.highWatermark, logEndOffset)
  const parts = { segments, snapshots, producers, logEndOffset, highWatermark, trustedBelow, verified }
  const inReplay = loadProducers(parts, ports)
  const places = [...corrupt, ...(inReplay === null ? [] : [inReplay])].filter(({ segment }) => segments.has(segment))
  if (places.length > 0) producers.noteGap()
  const lostOffsets = new LostOffsets(options.directory, names, ports)
  lostOffsets.dropFrom(logEndOffset)
  const recoveryPoint = Math.min(trustedBelow, logEndOffset)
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
    hasUnsyncedNames: !isTrusted || !evidence.hasSegments || isWiped,
    hasUnsyncedCut: !isTrusted,
    isRecovered: !isTrusted && isBehindPoint(segments, logEndOffset, recoveryPoint),
    epochsChanged: isEpochStartStale || formatLeaderEpochs(epochs.entries) !== known.text,
    epochsHideLogStart: isEpochStartStale || known.startOffset === null,
    corruption: { places, missingEndOffset },
  }
}

interface ProducerParts {
  readonly segments: SegmentList
  readonly snapshots: ProducerSnapshots
  readonly producers: ProducerState
  readonly logEndOffset: number
  readonly highWatermark: number
  readonly trustedBelow: number
  readonly verified: VerifiedTail
}

function loadProducers(parts: ProducerParts, ports: LoadPorts): CorruptPlace | null {
  const { segments, snapshots, producers, logEndOffset, highWatermark, trustedBelow, verified } = parts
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
  const foundCorruption = replayProducers(segments, ports.files, producers, logEndOffset, {
    highWatermark,
    onCompleted,
    verified,
  })
  snapshots.removeStrays(new Set(segments.all.map((segment) => segment.baseOffset)))
  return foundCorruption === null
    ? null
    : corruptPlace({ ...foundCorruption, problem: foundCorruption.message }, ports.files)
}

/** Returns true if there are records or a sealed segment above the recovery point. */
function isBehindPoint(segments: SegmentList, logEndOffset: number, recoveryPoint: number): boolean {
  return logEndOffset > recoveryPoint || (segments.count > 1 && segments.active.baseOffset >= recoveryPoint)
}
