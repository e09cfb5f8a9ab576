/**
 * Translates between a `LinkedPartition` and its stored record, in which -1 stands for none. The record keeps the
 * fields and the meanings that it had in release 0.4.0.
 */
import type { LinkedPartitionRecord, LinkStopReason } from '@kavka/protocol'
import { cutOf, EMPTY_END_EPOCH, storedStop } from './linked-partition.ts'
import type { CopyProof, LinkedPartition, LogHistory, PartitionStop } from './linked-partition.ts'

/** The reason `different` has its own fields. */
const STORED_REASONS: readonly LinkStopReason[] = [
  'truncated',
  'recreated',
  'deleted',
  'expired',
  'tombstones',
  'unreadable',
  'gap',
]
/** Values of `tombstonesBrokerId`. Release 0.4.0 also stores a broker ID during a first copy. */
const [CAUGHT_UP, FIRST_COPY] = [-1, -2]

/** The fields that only release 0.4.0 uses. The automatic verification covers its warnings. */
const RETIRED = {
  reportedLosses: [],
  lacksEpochCheck: false,
  emptyStartOffset: -1,
  emptyEndOffset: -1,
  deletedOffsets: 0,
  unverifiedVersion: -1,
  replicaStarts: [],
} as const

/** The record does not show a cutover until the leader has stored the cut, so `isReleased` comes from the topic. */
export function decodePartition(record: LinkedPartitionRecord, isReleased: boolean): LinkedPartition {
  const { topicId, partition, version, firstEpoch, startOffset, groupStartOffset, cutOffset, nextOffset } = record
  const log = {
    topicId,
    partition,
    version,
    firstEpoch,
    copyEpoch: orNull(record.copyEpoch) ?? firstEpoch - 1,
    sourceEpochs: decodeSourceEpochs(record),
    startOffset,
    groupStartOffset,
    history: decodeHistory(record),
  }
  const stop = decodeStop(record)
  const cut = { offset: cutOffset, gapEndOffset: orNull(record.gapEndOffset), timeMs: record.tombstonesMs }
  if (nextOffset >= 0) return { ...log, state: 'writable', stop, cut: { ...cut, nextOffset } }
  if (isReleased || cutOffset >= 0) return { ...log, state: 'releasing', stop, cut: cutOffset < 0 ? null : cut }
  const proof = decodeProof(record)
  return stop === null ? { ...log, state: 'copying', proof } : { ...log, state: 'stopped', proof, stop }
}

/** Release 0.4.0 has filled an empty end of the source at the promotion. */
function decodeSourceEpochs({ sourceEpochs, emptyStartOffset, emptyEndOffset, cutOffset }: LinkedPartitionRecord) {
  const isFilled = emptyStartOffset >= 0 && emptyStartOffset < cutOffset && cutOffset <= emptyEndOffset
  return isFilled ? [...sourceEpochs, { epoch: EMPTY_END_EPOCH, startOffset: emptyStartOffset }] : sourceEpochs
}

function decodeHistory(record: LinkedPartitionRecord): LogHistory {
  const { formerEpoch, rewindEpoch, rewoundEnds, hasAcceptedDifference } = record
  const reversal = {
    epoch: formerEpoch,
    endOffset: record.formerEndOffset,
    divergedEndOffset: orNull(record.divergedEndOffset),
    earlier: record.earlierEnds,
  }
  return {
    reversal: formerEpoch < 0 ? null : reversal,
    rewind: rewindEpoch < 0 ? null : { epoch: rewindEpoch, offset: record.rewindOffset, isPending: record.isRewinding },
    replacedEpoch: orNull(record.replacedEpoch),
    rewoundEnds,
    hasAcceptedDifference,
  }
}

function decodeProof(record: LinkedPartitionRecord): CopyProof {
  const { tombstonesMs: timeMs, tombstonesOffset: offset, successorEpoch, successorEnd } = record
  return {
    isFirstCopy: record.tombstonesBrokerId !== CAUGHT_UP && record.rewindEpoch < 0,
    tombstones: timeMs < 0 || offset === Number.MAX_SAFE_INTEGER ? null : { timeMs, offset },
    reliesOn: successorEnd < 0 ? null : { epoch: successorEpoch, endOffset: successorEnd },
    hasGaps: record.hasUntrackedGaps,
    acceptedOffset: orNull(record.acceptedOffset),
    acceptsGaps: record.acceptsGaps,
  }
}

/** Release 0.4.0 keeps copying after a difference, and can then stop for another reason. */
function decodeStop(record: LinkedPartitionRecord): PartitionStop | null {
  const { stopReason, stopMessage: message, difference } = record
  if (difference !== '')
    return stopReason === ''
      ? { reason: 'different', message: difference, offset: record.differenceEnd }
      : { reason: 'different', message: `${difference}. ${message}`, offset: record.differenceEnd }
  if (stopReason === '') return null
  const reason = STORED_REASONS.find((one) => one === stopReason)
  return reason === undefined
    ? { reason: 'unreadable', message, offset: null }
    : { reason, message, offset: orNull(record.stopOffset) }
}

export function encodePartition(linked: LinkedPartition): LinkedPartitionRecord {
  const { topicId, partition, version, firstEpoch, copyEpoch, sourceEpochs, startOffset, groupStartOffset } = linked
  const cut = cutOf(linked)
  return {
    ...RETIRED,
    topicId,
    partition,
    version,
    firstEpoch,
    copyEpoch: copyEpoch === firstEpoch - 1 ? -1 : copyEpoch,
    sourceEpochs,
    startOffset,
    groupStartOffset,
    ...encodeHistory(linked.history),
    ...encodeProof(linked.state === 'copying' || linked.state === 'stopped' ? linked.proof : null),
    ...encodeStop(storedStop(linked)),
    ...(cut !== null && { tombstonesMs: cut.timeMs }),
    cutOffset: cut?.offset ?? -1,
    gapEndOffset: cut?.gapEndOffset ?? -1,
    nextOffset: linked.state === 'writable' ? linked.cut.nextOffset : -1,
  }
}

function encodeHistory({ reversal, rewind, replacedEpoch, rewoundEnds, hasAcceptedDifference }: LogHistory) {
  return {
    formerEpoch: reversal?.epoch ?? -1,
    formerEndOffset: reversal?.endOffset ?? -1,
    divergedEndOffset: reversal?.divergedEndOffset ?? -1,
    earlierEnds: reversal?.earlier ?? [],
    rewindEpoch: rewind?.epoch ?? -1,
    rewindOffset: rewind?.offset ?? -1,
    isRewinding: rewind?.isPending ?? false,
    replacedEpoch: replacedEpoch ?? -1,
    rewoundEnds,
    hasAcceptedDifference,
  }
}

function encodeProof(proof: CopyProof | null) {
  return {
    tombstonesBrokerId: proof?.isFirstCopy === true ? FIRST_COPY : CAUGHT_UP,
    hasChosenStart: proof?.isFirstCopy !== true,
    tombstonesMs: proof?.tombstones?.timeMs ?? -1,
    tombstonesOffset: proof?.tombstones?.offset ?? 0,
    successorEpoch: proof?.reliesOn?.epoch ?? -1,
    successorEnd: proof?.reliesOn?.endOffset ?? -1,
    hasUntrackedGaps: proof?.hasGaps ?? false,
    acceptedOffset: proof?.acceptedOffset ?? -1,
    acceptsGaps: proof?.acceptsGaps ?? false,
  }
}

/** Release 0.4.0 does not know the reason `different`, but rejects a promotion for the field `difference`. */
function encodeStop(stop: PartitionStop | null) {
  const none = { stopReason: '', stopMessage: '', stopOffset: -1, difference: '', differenceEnd: 0 }
  if (stop === null) return none
  return stop.reason === 'different'
    ? { ...none, difference: stop.message, differenceEnd: stop.offset ?? 0 }
    : { ...none, stopReason: stop.reason, stopMessage: stop.message, stopOffset: stop.offset ?? -1 }
}

/** Whether both are stored with the same fields, apart from their versions. */
export function isStoredAlike(one: LinkedPartition, other: LinkedPartition): boolean {
  return JSON.stringify(encodePartition({ ...one, version: other.version })) === JSON.stringify(encodePartition(other))
}

function orNull(value: number): number | null {
  return value < 0 ? null : value
}
