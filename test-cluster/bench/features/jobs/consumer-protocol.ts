/** Rebalances of the consumer protocol (KIP-848). The members send heartbeats without a pause until they settle. */
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { throwUnlessNone } from '@kavka/client'
import type { BrokerConnection } from '@kavka/client'
import { ConfigResourceType } from '@kavka/protocol'
import type { ConsumerGroupHeartbeatResponse } from '@kavka/protocol'
import { openConnection } from '../../../support/client/open-connection.ts'
import { comparedTopic } from '../../compare/compared-topic.ts'
import { coordinatorOf } from '../../compare/load/classic-group.ts'
import { counted } from '../feature.ts'
import type { ClusterFeature, FeatureBench, Timing } from '../feature.ts'
import { until } from '../filled-log.ts'
import { repeated } from '../stopwatch.ts'

const PARTITIONS_PER_MEMBER = 4
const JOIN_EPOCH = 0
const LEAVE_EPOCH = -1

export const consumerProtocol: ClusterFeature = {
  name: 'consumer-protocol',
  title: 'Rebalances of a group with the consumer protocol (KIP-848)',
  async measure(bench) {
    const timings: Timing[] = []
    for (const size of [50, 2]) {
      const partitions = size * PARTITIONS_PER_MEMBER
      const topic = await comparedTopic(bench, `consumer-protocol-${size}`, { partitions })
      const connections = await connectToCoordinator(bench, topic, size)
      try {
        const members = connections.map((connection) => new Member(connection, topic))
        await until('the coordinator is loaded', () => members[0]!.heartbeat().then(() => true))
        await settle(members, partitions)
        const cost = await repeated(bench, async () => {
          const leaver = members.shift()!
          await leaver.leave()
          await settle(members, partitions)
          members.push(new Member(leaver.connection, topic))
          await settle(members, partitions)
          return 2
        })
        timings.push({ job: `Rebalance with the consumer protocol, ${counted(size, 'member')}`, ...cost })
      } finally {
        for (const connection of connections) connection.close()
      }
    }
    return timings
  },
}

/** Also removes the group's minimum time between assignments, which would hide the coordinator's own time. */
async function connectToCoordinator(
  { client }: FeatureBench,
  group: string,
  count: number,
): Promise<BrokerConnection[]> {
  const connection = await client.anyConnection()
  const configs = [{ name: 'consumer.assignment.interval.ms', configOperation: 0, value: '0' }]
  const { responses } = await connection.requestInVersion('IncrementalAlterConfigs', 1, {
    resources: [{ resourceType: ConfigResourceType.GROUP, resourceName: group, configs }],
  })
  throwUnlessNone(responses[0]!.errorCode, responses[0]!.errorMessage)
  const { host, port } = await coordinatorOf(client, group)
  return Promise.all(Array.from({ length: count }, () => openConnection(host, port)))
}

/** Resolves when all members have the same epoch and a partition, and each partition has one owner. */
async function settle(members: readonly Member[], partitions: number): Promise<void> {
  const deadline = performance.now() + 30_000
  do {
    assert(performance.now() < deadline, `A group of ${members.length} members did not settle within 30 s`)
    await Promise.all(members.map((member) => member.heartbeat()))
  } while (
    members.some(({ epoch, owned }) => epoch !== members[0]!.epoch || owned.length === 0) ||
    members.flatMap(({ owned }) => owned).length !== partitions
  )
}

/** Its group has the name of its topic. */
class Member {
  readonly connection: BrokerConnection
  epoch = JOIN_EPOCH
  readonly #topic: string
  readonly #memberId = randomUUID()
  #assignment: NonNullable<ConsumerGroupHeartbeatResponse['assignment']>['topicPartitions'] = []

  constructor(connection: BrokerConnection, topic: string) {
    this.connection = connection
    this.#topic = topic
  }

  get owned(): number[] {
    return this.#assignment.flatMap(({ partitions }) => partitions)
  }

  /** Acknowledges the last assignment, and receives the next one. */
  async heartbeat(): Promise<void> {
    const response = await this.connection.requestInVersion('ConsumerGroupHeartbeat', 1, {
      groupId: this.#topic,
      memberId: this.#memberId,
      memberEpoch: this.epoch,
      topicPartitions: this.#assignment,
      ...(this.epoch === JOIN_EPOCH && { subscribedTopicNames: [this.#topic], rebalanceTimeoutMs: 60_000 }),
    })
    throwUnlessNone(response.errorCode, response.errorMessage)
    this.epoch = response.memberEpoch
    this.#assignment = response.assignment?.topicPartitions ?? this.#assignment
  }

  leave(): Promise<void> {
    this.epoch = LEAVE_EPOCH
    return this.heartbeat()
  }
}
