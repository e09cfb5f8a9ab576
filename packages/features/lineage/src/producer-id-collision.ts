/** A producer that is redirected from the source of a link keeps its ID, and every Kafka cluster counts from 0. */
import { PRODUCER_ID_GAP } from '@kavka/controller'
import { batchProducerId } from '@kavka/protocol'
import type { Offset } from '@kavka/protocol'
import type { PartitionLog } from '@kavka/storage'

/**
 * `batch` has the sequence numbers of the batch at `offset`. Returns an error message unless it is known to be a retry,
 * because a duplicate does less harm than a lost batch.
 */
export function producerIdCollision(log: PartitionLog, offset: Offset, batch: Buffer): string | null {
  const producerId = batchProducerId(batch, 0)
  if (producerId >= PRODUCER_ID_GAP || log.hasBatch(offset, batch)) return null
  return `The batch has the sequence numbers of the batch at offset ${offset}, but the log does not have its records. Two producers may have producer ID ${producerId}. Restart the producers that have moved from the source of a cluster link`
}
