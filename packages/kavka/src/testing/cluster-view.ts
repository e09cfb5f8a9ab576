/** Finds leaders, coordinators and reachable nodes by inspecting the nodes' state. It sends no requests. */
import type { NodeParts } from '@kavka/node'
import { GROUP_METADATA_TOPIC, TRANSACTION_STATE_TOPIC } from '@kavka/protocol'
import type { NodeId, TopicPartition } from '@kavka/protocol'
import type { Member } from './member.ts'
import type { NetworkFaults } from './network-faults.ts'

type Broker = NonNullable<NodeParts['broker']>

export class ClusterView {
  readonly members: ReadonlyMap<NodeId, Member>
  readonly #networkFaults: NetworkFaults

  constructor(members: ReadonlyMap<NodeId, Member>, networkFaults: NetworkFaults) {
    this.members = members
    this.#networkFaults = networkFaults
  }

  /**
   * Returns the responsive node that can reach the largest number of other nodes. If a network partition has a majority
   * side, the node is on that side.
   */
  contactNode(): Member | null {
    const responsive = [...this.members.values()].filter(isResponsive)
    const reachedBy = ({ id }: Member): number =>
      responsive.filter((other) => this.#networkFaults.reaches(id, other.id)).length
    return responsive.toSorted((one, other) => reachedBy(other) - reachedBy(one))[0] ?? null
  }

  leading(topic: string, partition: number): { readonly id: NodeId; readonly broker: Broker } | null {
    let newest: { readonly id: NodeId; readonly broker: Broker; readonly epoch: number } | null = null
    for (const { id, parts } of this.members.values()) {
      const broker = parts?.broker ?? null
      const view = broker?.replicas.partition({ topic, partition }) ?? null
      if (broker !== null && view?.role === 'leader' && view.leaderEpoch > (newest?.epoch ?? -1))
        newest = { id, broker, epoch: view.leaderEpoch }
    }
    return newest
  }

  coordinatorOf(group: string): { readonly id: NodeId; readonly partition: number; readonly broker: Broker } | null {
    const count = this.partitionCount(GROUP_METADATA_TOPIC)
    for (let partition = 0; partition < count; partition++) {
      const leading = this.leading(GROUP_METADATA_TOPIC, partition)
      if (leading?.broker.groups.partitionOf(group) === partition) return { ...leading, partition }
    }
    return null
  }

  partitionCount(topic: string): number {
    let count = 0
    for (const { parts } of this.members.values()) {
      count = Math.max(count, parts?.metadata.loader.publishedImage.topics.byName.get(topic)?.partitions.length ?? 0)
    }
    return count
  }

  /** Whether all reachable nodes know the topic and every partition has a leader. */
  isServed(topic: string, partitions: number): boolean {
    const contactNode = this.contactNode()
    const reachable = [...this.members.values()].filter(
      (member) => isResponsive(member) && this.#networkFaults.reaches(contactNode!.id, member.id),
    )
    const isKnown = reachable.every(({ parts }) => parts!.metadata.loader.publishedImage.topics.byName.has(topic))
    return (
      isKnown &&
      Array.from({ length: partitions }, (_, partition) => this.leading(topic, partition)).every(
        (leading) => leading !== null,
      )
    )
  }

  awaitsFencing(): boolean {
    const contactNode = this.contactNode()
    if (contactNode === null) return false
    const { brokers } = contactNode.parts!.metadata.loader.publishedImage
    const isUnreachable = ({ id, isPaused }: Member): boolean =>
      isPaused || !this.#networkFaults.reaches(contactNode.id, id)
    return [...this.members.values()].some(
      (member) => isUnreachable(member) && brokers.get(member.id)?.fenced === false,
    )
  }

  /** A coordinator acknowledges a commit before it has written the markers that make the records visible. */
  awaitsMarker(topicPartition: TopicPartition): boolean {
    return [...this.members.values()].some(
      (member) =>
        this.#leads(member, TRANSACTION_STATE_TOPIC) &&
        member.parts!.broker!.transactions.markers.isPendingFor(topicPartition),
    )
  }

  #leads({ id }: Member, topic: string): boolean {
    return Array.from(
      { length: this.partitionCount(topic) },
      (_, partition) => this.leading(topic, partition)?.id,
    ).includes(id)
  }
}

/** Whether the node is running and not paused. */
export function isResponsive({ isUp, isPaused }: Member): boolean {
  return isUp && !isPaused
}
