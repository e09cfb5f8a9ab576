/** The changes of a linked partition. Pure. The caller increases the version. */
import { assert } from '@kavka/kernel'
import type { LinkChoice, Uuid } from '@kavka/protocol'
import { cutEndOf, cutOf, cutOffsetOf, storedStop } from './linked-partition.ts'
import type {
  CopyingPartition,
  CopyProof,
  EpochEnd,
  LinkedPartition,
  PartitionStop,
  ReleasingPartition,
  StoppedPartition,
  TombstoneCoverage,
  WritablePartition,
} from './linked-partition.ts'

export type LeaderTransition =
  /** Precedes the append of batches with a new source epoch or a gap. Null keeps the stored value. */
  | {
      readonly kind: 'append'
      readonly sourceEpochs: LinkedPartition['sourceEpochs']
      readonly tombstones: TombstoneCoverage | null
      readonly reliesOn: EpochEnd | null
    }
  | { readonly kind: 'checkpoint'; readonly tombstones: TombstoneCoverage | null; readonly hasCaughtUp: boolean }
  /** The ISR has committed a record after the rewind. */
  | { readonly kind: 'rewound' }
  /** Precedes the deletion of the records below the offset. */
  | { readonly kind: 'trim'; readonly groupStartOffset: number }
  /** The source has deleted all copied records and some more. The replicas empty their logs. */
  | { readonly kind: 'restart'; readonly startOffset: number }
  | { readonly kind: 'stop'; readonly stop: PartitionStop }
  | CutTransition

interface CutTransition {
  readonly kind: 'cut'
  readonly leaderEpoch: number
  readonly logEndOffset: number
  readonly timeMs: number
  readonly groupStartOffset: number
  /** The log needs no further marker or empty batch. */
  readonly isComplete: boolean
}

export interface PlannedReversal {
  /** In this local epoch, both clusters had the same records below `offset`. */
  readonly leaderEpoch: number
  readonly offset: number
  /** The number of offsets that are set aside. */
  readonly records: number
  /** The source reports the end of the shared records for this epoch, also after it has lost some of them. */
  readonly sharedEpoch: number
  readonly tombstonesMs: number
  readonly tombstonesOffset: number
}

const EARLIER_ENDS_MAX = 32

export function newLinkedPartition(
  { topicId, partition }: { readonly topicId: Uuid; readonly partition: number },
  firstEpoch: number,
  startOffset: number,
  nowMs: number,
): CopyingPartition {
  const tombstones = { timeMs: nowMs, offset: 0 }
  return {
    state: 'copying',
    topicId,
    partition,
    version: 0,
    firstEpoch,
    copyEpoch: firstEpoch - 1,
    sourceEpochs: [],
    startOffset,
    groupStartOffset: startOffset,
    history: { reversal: null, rewind: null, replacedEpoch: null, rewoundEnds: [], hasAcceptedDifference: false },
    proof: { isFirstCopy: true, tombstones, reliesOn: null, hasGaps: false, acceptedOffset: null, acceptsGaps: false },
  }
}

/** Returns null if the state does not permit the transition, which a concurrent cutover can cause. */
export function afterLeaderTransition(before: LinkedPartition, transition: LeaderTransition): LinkedPartition | null {
  if (transition.kind === 'trim') return { ...before, groupStartOffset: transition.groupStartOffset }
  if (transition.kind === 'cut') return before.state === 'releasing' ? afterCut(before, transition) : null
  if (before.state !== 'copying') return null
  const { proof, history } = before
  switch (transition.kind) {
    case 'append': {
      const tombstones = transition.tombstones ?? proof.tombstones
      const reliesOn = transition.reliesOn ?? proof.reliesOn
      const hasGaps = proof.hasGaps || transition.reliesOn !== null
      return { ...before, sourceEpochs: transition.sourceEpochs, proof: { ...proof, tombstones, reliesOn, hasGaps } }
    }
    case 'checkpoint': {
      const tombstones = transition.tombstones ?? proof.tombstones
      return { ...before, proof: { ...proof, tombstones, isFirstCopy: proof.isFirstCopy && !transition.hasCaughtUp } }
    }
    case 'rewound':
      return history.rewind && { ...before, history: { ...history, rewind: { ...history.rewind, isPending: false } } }
    case 'restart':
      return restarted(before, transition.startOffset)
    case 'stop':
      return { ...before, state: 'stopped', stop: transition.stop }
  }
}

/** Lower committed offsets are raised, or `auto.offset.reset` would make their groups skip the later records too. */
function restarted(before: CopyingPartition, startOffset: number): CopyingPartition {
  // Groups stay at the offset of a rewind, so the source must still keep the records below it.
  const reliesOn = startOffset < (before.history.rewind?.offset ?? 0) ? before.proof.reliesOn : null
  return {
    ...before,
    startOffset,
    groupStartOffset: startOffset,
    sourceEpochs: [],
    proof: { ...before.proof, reliesOn },
  }
}

/** A promotion or failover of the topic. */
export function released(before: LinkedPartition): ReleasingPartition | WritablePartition {
  if (before.state === 'releasing' || before.state === 'writable') return before
  const { proof: _, ...log } = before
  return { ...log, state: 'releasing', stop: storedStop(before), cut: null }
}

/**
 * A rewind can empty a compacted log, while its consumers keep their offsets. They would skip new records that got
 * lower offsets. Returns the first offset that is safe for new records if the copy ends at `logEndOffset`.
 */
export function safeOffsetAfter(partition: LinkedPartition, logEndOffset: number): number {
  const cut = cutOf(partition)
  // After an unclean election, the log can end below a cut that is already stored.
  if (cut !== null) return Math.max(logEndOffset, cutEndOf(cut))
  const { rewind } = partition.history
  return Math.max(logEndOffset, rewind?.isPending === true ? rewind.offset : 0)
}

function afterCut(before: ReleasingPartition, transition: CutTransition): ReleasingPartition | WritablePartition {
  const { leaderEpoch, logEndOffset, timeMs, groupStartOffset, isComplete } = transition
  const offset = Math.min(before.cut?.offset ?? logEndOffset, logEndOffset)
  const safeOffset = safeOffsetAfter(before, offset)
  assert(!isComplete || safeOffset <= logEndOffset, 'a partition is writable only after the offsets of its groups')
  const cut = { offset, gapEndOffset: safeOffset > offset ? safeOffset : null, timeMs }
  // A follower can still have further batches from an earlier leader, and must drop them before it leads.
  const rewind = { epoch: leaderEpoch, offset: logEndOffset, isPending: before.history.rewind?.isPending ?? false }
  const log = { ...before, groupStartOffset, history: { ...before.history, rewind } }
  return isComplete ? { ...log, state: 'writable', cut: { ...cut, nextOffset: logEndOffset } } : { ...log, cut }
}

/** The first choice is the usual one. A rewind cannot replace the records below `rewindFloor`. */
export function choicesFor({ stop: { reason, offset }, proof }: StoppedPartition, rewindFloor: number): LinkChoice[] {
  switch (reason) {
    case 'truncated':
      return offset !== null && offset >= Math.max(rewindFloor, proof.hasGaps ? (proof.reliesOn?.endOffset ?? 0) : 0)
        ? ['rewind', 'recopy', 'retry']
        : ['recopy', 'retry']
    case 'expired':
      return offset === null ? ['recopy', 'retry'] : ['skip', 'recopy', 'retry']
    case 'tombstones':
      return offset === null ? ['recopy'] : ['recopy', 'skip']
    case 'different':
      return ['recopy', 'accept', 'retry']
    case 'recreated':
    case 'deleted':
      return ['recopy', 'retry']
    case 'unreadable':
      return ['retry', 'recopy']
    case 'gap':
      return offset === null ? ['retry', 'recopy'] : ['retry', 'skip', 'recopy']
  }
}

/** `nextEpoch` is the leader epoch in which the replicas apply a rewind. */
export function resolved(
  stopped: StoppedPartition,
  choice: Exclude<LinkChoice, 'recopy'>,
  nextEpoch: number,
): CopyingPartition {
  assert(choicesFor(stopped, 0).includes(choice), 'the stop offers the choice')
  const { stop, ...log } = stopped
  const copying: CopyingPartition = { ...log, state: 'copying' }
  const withProof = (proof: Partial<CopyProof>) => ({ ...copying, proof: { ...copying.proof, ...proof } })
  if (choice === 'retry') return copying
  if (choice === 'accept') return { ...copying, history: { ...copying.history, hasAcceptedDifference: true } }
  if (choice === 'rewind') return rewound(copying, stop.offset!, nextEpoch)
  if (stop.reason === 'gap') return withProof({ acceptsGaps: true })
  if (stop.reason === 'tombstones') return withProof({ acceptedOffset: stop.offset })
  return restarted(copying, stop.offset!)
}

function rewound(before: CopyingPartition, offset: number, epoch: number): CopyingPartition {
  const { history, proof } = before
  const { reversal } = history
  const sourceEpochs = before.sourceEpochs.filter(({ startOffset }) => startOffset < offset)
  const earlierEnds = history.rewoundEnds.filter(({ endOffset }) => endOffset < offset)
  return {
    ...before,
    sourceEpochs,
    startOffset: Math.min(before.startOffset, offset),
    groupStartOffset: Math.min(before.groupStartOffset, offset),
    history: {
      ...history,
      reversal: reversal && { ...reversal, endOffset: Math.min(reversal.endOffset, offset) },
      rewind: { epoch, offset, isPending: true },
      replacedEpoch: epoch,
      rewoundEnds: [...earlierEnds, { epoch: epoch - 1, endOffset: offset }].slice(-EARLIER_ENDS_MAX),
    },
    proof: {
      ...proof,
      isFirstCopy: false,
      // The source's new records can be older than the rewound ones.
      tombstones: null,
      reliesOn: keptOffsets(sourceEpochs.at(-1)?.epoch ?? -1, offset),
      acceptedOffset: null,
    },
  }
}

/** Groups stay at the offset of a rewind even if it empties the log, so the source must keep the records below it. */
function keptOffsets(epoch: number, endOffset: number): EpochEnd | null {
  return epoch < 0 ? null : { epoch, endOffset }
}

/** Makes a writable partition a copy of its former copy. `before` is undefined if it has never been linked. */
export function reversed(
  id: { readonly topicId: Uuid; readonly partition: number },
  before: LinkedPartition | undefined,
  { leaderEpoch, offset, records, sharedEpoch, tombstonesMs, tombstonesOffset }: PlannedReversal,
  firstEpoch: number,
): CopyingPartition {
  assert(firstEpoch > leaderEpoch, 'a reversal begins a new leader epoch')
  const fresh = newLinkedPartition(id, firstEpoch, 0, 0)
  const earlier = before === undefined ? [] : earlierEndsOf(before, offset)
  return {
    ...fresh,
    version: before?.version ?? 0,
    sourceEpochs: offset > 0 ? [{ epoch: sharedEpoch, startOffset: 0 }] : [],
    groupStartOffset: Math.min(before?.groupStartOffset ?? 0, offset),
    history: {
      reversal: { epoch: leaderEpoch, endOffset: offset, divergedEndOffset: offset + records, earlier },
      rewind: { epoch: firstEpoch, offset, isPending: true },
      replacedEpoch: firstEpoch,
      rewoundEnds: before?.history.rewoundEnds ?? [],
      hasAcceptedDifference: false,
    },
    proof: {
      ...fresh.proof,
      isFirstCopy: false,
      tombstones: tombstonesMs < 0 ? null : { timeMs: tombstonesMs, offset: tombstonesOffset },
      reliesOn: keptOffsets(sharedEpoch, offset),
    },
  }
}

/**
 * Continues the copy that a failover has ended. Unlike a reversal, it keeps the source's leader epochs, which are below
 * the local ones. The replicas apply the rewind in `epoch`.
 */
export function resumedAfterDrill(before: LinkedPartition, offset: number, epoch: number): CopyingPartition {
  assert(before.state === 'writable' && offset <= before.cut.offset, 'a drill keeps only copied records')
  const { cut, stop: _, ...log } = before
  const { proof } = newLinkedPartition(before, before.firstEpoch, 0, cut.timeMs)
  const copying = rewound({ ...log, state: 'copying', proof }, offset, epoch)
  return { ...copying, proof: { ...copying.proof, tombstones: { timeMs: cut.timeMs, offset } } }
}

/** The log cannot show where an epoch ended once a reversal has copied it again. The new end covers higher ones. */
function earlierEndsOf(before: LinkedPartition, sharedEndOffset: number): EpochEnd[] {
  const { reversal } = before.history
  if (reversal === null) return []
  const latest = { epoch: reversal.epoch, endOffset: Math.min(reversal.endOffset, cutOffsetOf(before) ?? Infinity) }
  return [...reversal.earlier.filter(({ endOffset }) => endOffset < latest.endOffset), latest]
    .filter(({ endOffset }) => endOffset < sharedEndOffset)
    .slice(-EARLIER_ENDS_MAX)
}
