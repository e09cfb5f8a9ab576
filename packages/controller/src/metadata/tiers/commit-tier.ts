/** Decides the requests with which brokers change tiers. They are the only way to make an object count. */
import { ErrorCode } from '@kavka/protocol'
import type { CommitTierRequest, RemoveTierRequest } from '@kavka/protocol'
import { decided } from '../decision.ts'
import type { Decision, DecisionContext } from '../decision.ts'
import { currentTopicId } from '../trash/restored-topics-part.ts'
import { tierRecord } from '../tiers-part.ts'
import type { TierPartition } from '../tiers-part.ts'

type Outcome = Decision<{ readonly errorCode: number }>

const NOTHING_UPLOADED = {
  startOffset: 0,
  endOffset: 0,
  lastEpoch: -1,
  sizeBytes: 0,
  maxTimestampMs: -1,
  manifestVersion: 0,
  manifestAttempt: '',
  spanningTransactions: [],
}

/**
 * Only the current leader can commit, and each manifest version is committed once. Offsets never decrease, so a late
 * or repeated request is harmless, and an upload cannot undo a DeleteRecords request that overtook it.
 */
export function decideCommitTier({ image }: DecisionContext, request: CommitTierRequest): Outcome {
  const { tierId, partition, leaderEpoch, manifestVersion } = request
  const tier = image.tiers.byId.get(tierId)
  const topic = tier?.isDeleting === false ? image.topics.byId.get(currentTopicId(image, tier.topicId)) : undefined
  const registration = topic?.partitions[partition]
  if (tier === undefined || registration === undefined) return refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  if (registration.leader !== request.brokerId || registration.leaderEpoch !== leaderEpoch)
    return refused(ErrorCode.FENCED_LEADER_EPOCH)
  const before = tier.partitions.get(partition) ?? { ...NOTHING_UPLOADED, tierId, partition }
  if (manifestVersion >= 0 && manifestVersion <= before.manifestVersion)
    return refused(ErrorCode.INVALID_UPDATE_VERSION)
  return decided([{ ...changed(before, request), kind: 'tier-partition' }], { errorCode: ErrorCode.NONE })
}

function changed(before: TierPartition, request: CommitTierRequest): TierPartition {
  const startOffset = Math.max(before.startOffset, request.startOffset)
  const endOffset = Math.max(before.endOffset, request.endOffset, startOffset)
  const { lastEpoch, spanningTransactions } =
    [before, request].find((one) => one.endOffset === endOffset) ?? NOTHING_UPLOADED
  const { manifestVersion, manifestAttempt, sizeBytes, maxTimestampMs } = request.manifestVersion < 0 ? before : request
  const { tierId, partition } = before
  return {
    tierId,
    partition,
    startOffset,
    endOffset,
    lastEpoch,
    sizeBytes,
    maxTimestampMs,
    manifestVersion,
    manifestAttempt,
    spanningTransactions,
  }
}

export function decideRemoveTier({ image }: DecisionContext, { tierId }: RemoveTierRequest): Outcome {
  const tier = image.tiers.byId.get(tierId)
  if (tier?.isDeleting === false) return refused(ErrorCode.INVALID_REQUEST)
  return decided(tier === undefined ? [] : [tierRecord(tier, 'removed')], { errorCode: ErrorCode.NONE })
}

function refused(errorCode: number): Outcome {
  return decided([], { errorCode })
}
