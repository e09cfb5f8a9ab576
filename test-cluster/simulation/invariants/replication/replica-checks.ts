/** Single-replica invariants: contiguous offsets, and derived state that matches the batches. */
import type { PartitionLog } from '@kavka/storage'
import type { ObservedReplica } from '../../node/observed-logs.ts'
import { isSameBatch, lastSequenceAfter } from '../../node/shadow-log.ts'
import type { World } from '../../world/world.ts'
import type { Remains } from './kept-on-disk.ts'

/** S2: recovery restores everything that was reported as durable. */
export function recoveryKeepsSynced(world: World, replica: ObservedReplica, remains: Remains): void {
  const { shadow, log, nodeId } = replica
  world.probes.hit('log recovered after a crash')
  if ((remains.batches.at(-1)?.last ?? -1) >= shadow.end) world.probes.hit('unsynced tail lost')
  for (const batch of remains.batches) {
    if (batch.last >= remains.durableEnd || batch.last < log.logStartOffset) continue
    const found = shadow.batches[shadow.indexOf(batch.base)]
    world.judge('S2 RecoveryKeepsSynced', isSameBatch(batch, found), {
      node: nodeId,
      partition: nameOf(replica),
      base: batch.base,
      durableEnd: remains.durableEnd,
      end: shadow.end,
    })
  }
}

/** P13, checked from the batch at index `from` on. */
export function offsetDensity(world: World, replica: ObservedReplica, from: number): void {
  const { nodeId, shadow, log, topicPartition } = replica
  for (let at = Math.max(1, from); at < shadow.batches.length; at++) {
    const [previous, batch] = [shadow.batches[at - 1]!, shadow.batches[at]!]
    const details = () => ({
      node: nodeId,
      partition: `${topicPartition.topic}-${topicPartition.partition}`,
      base: batch.base,
      previous: previous.last,
    })
    world.judge('P13 OffsetDensity', batch.base === previous.last + 1 && batch.epoch >= previous.epoch, details)
  }
  const ends = () => ({ node: nodeId, partition: nameOf(replica), end: shadow.end, log: log.logEndOffset })
  if (shadow.batches.length > 0 && log.awaitsRecovery !== true)
    world.judge('P13 OffsetDensity', shadow.end === log.logEndOffset, ends)
}

/** Exposes the first segment's offset, which the replication interface hides. */
interface SegmentedLog extends PartitionLog {
  readonly firstSegmentOffset: number
}

/** P13: the segments cover the log start offset, so an append must not remove readable data. */
export function filesReachLogStart(world: World, replica: ObservedReplica): void {
  const { firstSegmentOffset, logStartOffset } = replica.log as SegmentedLog
  world.judge('P13 OffsetDensity', firstSegmentOffset <= logStartOffset, {
    node: replica.nodeId,
    directory: replica.log.directory,
    firstSegmentOffset,
    logStartOffset,
  })
}

/**
 * Returns true if the log still holds batches below its start offset. The log must know the producers of those batches.
 */
export function startsInsideSegment({ log }: ObservedReplica): boolean {
  return (log as SegmentedLog).firstSegmentOffset < log.logStartOffset
}

/** P11: the leader epoch cache matches the batches. */
export function epochCache(
  world: World,
  { shadow, log, nodeId, topicPartition }: ObservedReplica,
  logStart: number,
): void {
  const { batches } = shadow
  for (let at = 0; at + 1 < batches.length; at++) {
    if (batches[at]!.epoch === batches[at + 1]!.epoch || batches[at]!.last < Math.max(log.logStartOffset, logStart))
      continue
    const found = log.endOffsetForEpoch(batches[at]!.epoch as never)
    const expected = batches[at + 1]!.base
    const details = {
      node: nodeId,
      partition: topicPartition.partition,
      epoch: batches[at]!.epoch,
      found: found?.endOffset ?? null,
      expected,
    }
    world.judge(
      'P11 EpochCache',
      found?.epoch === batches[at]!.epoch && found.endOffset === batches[at + 1]!.base,
      details,
    )
  }
}

/**
 * T2: the producer state matches the batches. This includes the batches below the log start offset, because that offset
 * may move back.
 */
export function producerState(world: World, { shadow, log, nodeId, topicPartition }: ObservedReplica): void {
  const expected = new Map<
    number,
    { readonly epoch: number; readonly lastSequence: number | null; readonly isOpen: boolean }
  >()
  const { firstSegmentOffset } = log as SegmentedLog
  const stored = [...shadow.belowStart, ...shadow.batches].filter(({ base }) => base >= firstSegmentOffset)
  for (const batch of stored) {
    if (batch.producerId < 0) continue
    const before = expected.get(batch.producerId)
    // A marker keeps the last sequence number of its producer epoch. The batches of that epoch may have been in
    // segments that were deleted. Null accepts any sequence number.
    const mayFollowRemoved =
      before === undefined ? stored[0]!.base > 0 : before.lastSequence === null && before.epoch === batch.producerEpoch
    const known =
      before === undefined || before.lastSequence === null
        ? undefined
        : { epoch: before.epoch, lastSequence: before.lastSequence }
    const lastSequence = batch.marker !== undefined && mayFollowRemoved ? null : lastSequenceAfter(known, batch)
    expected.set(batch.producerId, {
      epoch: batch.producerEpoch,
      lastSequence,
      isOpen: batch.isTransactional === true && batch.marker === undefined,
    })
  }
  const active = new Map(log.activeProducers.map((producer) => [producer.producerId, producer]))
  for (const [producerId, { lastSequence, isOpen }] of expected) {
    const found = active.get(producerId)
    const isRight =
      found !== undefined &&
      (lastSequence === null || found.lastSequence === lastSequence) &&
      found.currentTransactionStartOffset >= 0 === isOpen
    const details = () => ({
      node: nodeId,
      partition: `${topicPartition.topic}-${topicPartition.partition}`,
      producerId,
      lastSequence,
      isOpen,
      known: found ?? null,
    })
    world.judge('T2 ProducerState', isRight, details)
  }
}

/** Returns `topic-partition` for failure messages. */
export function nameOf({ topicPartition }: ObservedReplica): string {
  return `${topicPartition.topic}-${topicPartition.partition}`
}
