/** Brokers that share a host (`kavka.processes`, `kavka.host.id`). */
import type { NodeId } from '@kavka/protocol'
import type { MetadataImage } from './image.ts'

type Brokers = Pick<MetadataImage, 'brokers'>

/** A host is identified by the ID of its first broker, so a broker that names no host is its own host. */
export function hostOf({ brokers }: Brokers, brokerId: number): number {
  return brokers.get(brokerId as NodeId)?.hostId ?? brokerId
}

/** The highest replication factor that these brokers allow. */
export function hostCount(image: Brokers, brokerIds: Iterable<number> = image.brokers.keys()): number {
  return new Set(Array.from(brokerIds, (id) => hostOf(image, id))).size
}
