/** Broker addresses and partition leaders, as seen by the clients of one listener. */
import { directoryOf, hasOnlineDirectory } from '@kavka/controller'
import type { BrokerRegistration, Endpoint, MetadataImage, PartitionRegistration } from '@kavka/controller'
import { ErrorCode } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'

/** A broker entry in a Metadata response or in NodeEndpoints (KIP-951). */
export interface BrokerAddress {
  readonly nodeId: NodeId
  readonly host: string
  readonly port: number
  readonly rack: string | null
}

export function endpointOn(broker: BrokerRegistration, listener: string): Endpoint | null {
  return broker.endpoints.find((endpoint) => endpoint.listener === listener) ?? null
}

/** Returns the broker's address on `listener`, or null if the broker is unknown, fenced or lacks the listener. */
export function addressOf(image: MetadataImage, nodeId: NodeId, listener: string): BrokerAddress | null {
  const broker = image.brokers.get(nodeId)
  if (broker === undefined || broker.fenced) return null
  const endpoint = endpointOn(broker, listener)
  return endpoint === null ? null : { nodeId, host: endpoint.host, port: endpoint.port, rack: broker.rack }
}

/** Returns the unfenced brokers that have the listener, sorted by ID. */
export function brokersOn(image: MetadataImage, listener: string): BrokerAddress[] {
  const addresses: BrokerAddress[] = []
  for (const nodeId of image.brokers.keys()) {
    const address = addressOf(image, nodeId, listener)
    if (address !== null) addresses.push(address)
  }
  return addresses.toSorted((one, other) => one.nodeId - other.nodeId)
}

const NO_REPLICAS: readonly NodeId[] = []

/** Describes many partitions, so it checks each broker only once. */
export class PartitionView {
  readonly #image: MetadataImage
  /** The unfenced brokers that have the listener. */
  readonly #reachable: ReadonlyMap<NodeId, BrokerRegistration>

  constructor(image: MetadataImage, listener: string) {
    this.#image = image
    this.#reachable = new Map(brokersOn(image, listener).map(({ nodeId }) => [nodeId, image.brokers.get(nodeId)!]))
  }

  isReachable(nodeId: NodeId): boolean {
    return this.#reachable.has(nodeId)
  }

  /** Returns -1 if clients of the listener cannot reach the leader. */
  leaderId({ leader }: PartitionRegistration): number {
    return leader !== null && this.isReachable(leader) ? leader : -1
  }

  /** Returns the reason why `leaderId` is -1. */
  leaderError({ leader }: PartitionRegistration): number {
    const isLive = leader !== null && this.#image.brokers.get(leader)?.fenced === false
    return isLive ? ErrorCode.LISTENER_NOT_FOUND : ErrorCode.LEADER_NOT_AVAILABLE
  }

  /** Returns the replicas whose broker is unreachable, or whose log directory is offline (KIP-112). */
  offlineReplicas(partition: PartitionRegistration): readonly NodeId[] {
    let offline = NO_REPLICAS
    for (const replica of partition.replicas) {
      const broker = this.#reachable.get(replica)
      if (broker === undefined || !hasOnlineDirectory(broker, directoryOf(partition, replica)))
        offline = [...offline, replica]
    }
    return offline
  }
}
