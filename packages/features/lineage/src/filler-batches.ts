/** Batches that a replica appends in place of records and transaction markers that it lacks. */
import type { PartitionLineage, TierPartition } from '@kavka/controller'
import { buildBatch, buildEndTransactionMarker } from '@kavka/protocol'
import type { LogTiering, PartitionLog, ProducerStateView } from '@kavka/storage'

interface Stamp {
  readonly partitionLeaderEpoch: number
  readonly timestamp: number
}

export interface Marker extends Pick<ProducerStateView, 'producerId' | 'producerEpoch' | 'coordinatorEpoch'> {
  readonly outcome: 'commit' | 'abort'
}

export interface TransactionFacts extends Pick<PartitionLog, 'activeProducers'> {
  readonly tiering?: Pick<LogTiering, 'producersWithoutMarker'> | undefined
}

/** The offset delta of a batch is a 32-bit integer. */
const OFFSETS_PER_BATCH_MAX = 2 ** 30

/** Batches without records that cover the offsets in [startOffset, nextOffset). */
export function emptyBatches(
  startOffset: number,
  nextOffset: number,
  { partitionLeaderEpoch, timestamp }: Stamp,
): Buffer[] {
  const batches: Buffer[] = []
  for (let baseOffset = startOffset; baseOffset < nextOffset; baseOffset += OFFSETS_PER_BATCH_MAX) {
    const lastOffsetDelta = Math.min(OFFSETS_PER_BATCH_MAX, nextOffset - baseOffset) - 1
    batches.push(buildBatch([], { baseOffset, partitionLeaderEpoch, lastOffsetDelta, maxTimestamp: timestamp }))
  }
  return batches
}

export function openTransactionsOf(log: TransactionFacts): ProducerStateView[] {
  return log.activeProducers.filter(({ currentTransactionStartOffset }) => currentTransactionStartOffset >= 0)
}

/**
 * The markers that an unclean election has lost, of transactions that have uploaded records. The bucket serves those
 * records with the original outcome, so a replica or cluster link that has them must get the same one.
 */
function lostMarkers(log: TransactionFacts, tier: TierPartition | null): Marker[] {
  if (tier === null || tier.spanningTransactions.length === 0) return []
  const producerIds = tier.spanningTransactions.map(({ producerId }) => producerId)
  const lost = new Set(log.tiering?.producersWithoutMarker(producerIds, tier.endOffset))
  if (lost.size === 0) return []
  const producers = new Map(log.activeProducers.map((one) => [one.producerId, one]))
  return tier.spanningTransactions.flatMap(({ producerId, producerEpoch, isAborted }) => {
    const known = producers.get(producerId)
    // A marker must not end a later transaction.
    if (!lost.has(producerId) || (known?.producerEpoch ?? producerEpoch) !== producerEpoch) return []
    const coordinatorEpoch = known?.coordinatorEpoch ?? 0
    return { producerId, producerEpoch, coordinatorEpoch, outcome: isAborted ? 'abort' : 'commit' }
  })
}

/** The lost markers, and an abort marker for each other transaction in `open`. */
export function closingMarkers(
  log: TransactionFacts,
  tier: TierPartition | null,
  open = openTransactionsOf(log),
): Marker[] {
  const markers = new Map<number, Marker>(open.map((one) => [one.producerId, { ...one, outcome: 'abort' }]))
  for (const marker of lostMarkers(log, tier)) markers.set(marker.producerId, marker)
  return [...markers.values()]
}

/** Empty batches from the log end offset up to `markersOffset`, and then the markers. */
export function gapAndMarkers(
  log: PartitionLog,
  markersOffset: number,
  stamp: Stamp,
  markers: readonly Marker[],
): Buffer {
  const batches = markers.map(({ producerId, producerEpoch, coordinatorEpoch, outcome }, index) =>
    buildEndTransactionMarker({
      ...stamp,
      outcome,
      baseOffset: markersOffset + index,
      producerId,
      producerEpoch,
      coordinatorEpoch: Math.max(0, coordinatorEpoch),
    }),
  )
  return Buffer.concat([...emptyBatches(log.logEndOffset, markersOffset, { ...stamp, timestamp: -1 }), ...batches])
}

/** The missing transaction markers, and empty batches for the offsets of lost records, which must not be reused. */
export function closingBatches(closing: NonNullable<PartitionLineage['closing']>): Buffer {
  const { endOffset, nextOffset, markers } = closing
  const stamp = { partitionLeaderEpoch: closing.restoreEpoch, timestamp: closing.timestamp }
  const batches = markers.map((marker, index) => {
    const outcome = marker.isCommitted ? 'commit' : 'abort'
    return buildEndTransactionMarker({ ...marker, ...stamp, outcome, baseOffset: endOffset + index })
  })
  return Buffer.concat([...batches, ...emptyBatches(endOffset + markers.length, nextOffset, stamp)])
}
