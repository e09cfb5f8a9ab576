/** T1 and T3: a producer's committed sequences have no duplicates and no gaps, and its epoch never decreases. */
import { GROUP_METADATA_TOPIC, sequenceAfter } from '@kavka/protocol'
import { lastSequenceAfter } from '../../node/shadow-log.ts'
import type { ShadowBatch } from '../../node/shadow-log.ts'
import type { World } from '../../world/world.ts'
import type { PartitionTruth } from './truth.ts'

/** Records the batch as its producer's last one. A replica may lack the producer state below `deletedBelow`. */
export function judgeSequence(world: World, truth: PartitionTruth, batch: ShadowBatch, deletedBelow: number): void {
  if (batch.producerId < 0) return
  const known = truth.producers.get(batch.producerId)
  const next = known === undefined || known.epoch < batch.producerEpoch ? 0 : sequenceAfter(known.lastSequence, 1)
  const details = () => ({
    partition: `${truth.topic}-${truth.partition}`,
    base: batch.base,
    producer: batch.producerId,
    sequence: batch.baseSequence,
    last: known?.lastSequence ?? null,
    epoch: batch.producerEpoch,
    before: known?.epoch ?? null,
  })
  // As in Kafka, a new replica does not know a producer if the leader has deleted all of that producer's batches.
  const isForgotten = known !== undefined && known.lastOffset < deletedBelow
  const exemption = isForgotten ? 'producer state deleted' : null
  const isNewest = (known?.epoch ?? 0) <= batch.producerEpoch
  world.judgeUnless(exemption, 'T3 ProducerEpochMonotone', isNewest, details)
  // Markers have no sequence, and every coordinator batch starts at sequence 0.
  if (batch.marker === undefined && truth.topic !== GROUP_METADATA_TOPIC)
    world.judgeUnless(exemption, 'T1 SequenceContiguous', batch.baseSequence === next, details)
  truth.producers.set(batch.producerId, {
    epoch: batch.producerEpoch,
    lastSequence: lastSequenceAfter(known, batch),
    lastOffset: batch.last,
  })
}
