import type { Uuid } from '@kavka/protocol'
import { HeartbeatMembership } from './heartbeat-membership.ts'
import type { Heard, Heartbeats, Said } from './heartbeat-membership.ts'
import { byTopic, partitionName } from './membership.ts'
import type { KnownTopics, MemberRequest, MembershipOptions, PartitionName } from './membership.ts'

interface Answer {
  readonly assignment: {
    readonly topicPartitions: readonly { readonly topicId: Uuid; readonly partitions: readonly number[] }[]
  } | null
}

/** A member of the consumer protocol (KIP-848). */
export class ConsumerMembership extends HeartbeatMembership {
  constructor(memberId: string, options: MembershipOptions, topics: KnownTopics) {
    super(memberId, options, new ConsumerHeartbeats(options, topics))
  }
}

class ConsumerHeartbeats implements Heartbeats {
  readonly protocol = 'consumer'
  readonly #options: MembershipOptions
  readonly #topics: KnownTopics

  constructor(options: MembershipOptions, topics: KnownTopics) {
    this.#options = options
    this.#topics = topics
  }

  request({ memberId, memberEpoch, what, owned }: Said): MemberRequest {
    const all = what === 'everything'
    const { groupId, instanceId, topics, regex, rebalanceTimeoutMs } = this.#options
    const body = {
      groupId,
      memberId,
      memberEpoch,
      instanceId,
      rackId: null,
      rebalanceTimeoutMs: all ? rebalanceTimeoutMs : -1,
      subscribedTopicNames: all && regex === null ? topics : null,
      subscribedTopicRegex: all ? regex : null,
      serverAssignor: null,
      topicPartitions: all ? this.#byId(owned) : null,
    }
    return { api: 'ConsumerGroupHeartbeat', body }
  }

  heard(answer: object): Heard | null {
    const { assignment } = answer as Answer
    if (assignment === null) return null
    const assigned = assignment.topicPartitions.flatMap(({ topicId, partitions }) => {
      const topic = this.#topics.nameOf(topicId)
      return topic === null ? [] : partitions.map((partition) => partitionName(topic, partition))
    })
    return { assigned: new Set(assigned), mustConfirm: false }
  }

  #byId(owned: ReadonlySet<PartitionName>): { topicId: Uuid; partitions: number[] }[] {
    return [...byTopic(owned)].flatMap(([topic, partitions]) => {
      const topicId = this.#topics.idOf(topic)
      return topicId === null ? [] : [{ topicId, partitions }]
    })
  }
}
