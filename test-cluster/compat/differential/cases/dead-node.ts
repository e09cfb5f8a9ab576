/**
 * Cases for a three-node cluster whose third node was killed. `spread` has replicas and a leader on every node;
 * `lonely` exists only on the dead node.
 */
import {
  alterPartitionReassignmentsRequestCodec,
  createTopicsRequestCodec,
  describeClusterRequestCodec,
  describeConfigsRequestCodec,
  describeQuorumRequestCodec,
  describeQuorumResponseCodec,
  describeTopicPartitionsRequestCodec,
  electLeadersRequestCodec,
  fetchRequestCodec,
  listOffsetsRequestCodec,
  listPartitionReassignmentsRequestCodec,
  metadataRequestCodec,
  metadataResponseCodec,
  unregisterBrokerRequestCodec,
} from '@kavka/protocol'
import { eventually } from '../../../support/process/eventually.ts'
import { casesOf, scenario } from '../case.ts'
import { MARKER } from '../side.ts'
import type { Node, Side } from '../side.ts'
import { named } from './prepared.ts'

const DEAD = 3

export async function prepareAndKill(side: Side): Promise<void> {
  const assignments = [
    [1, 2, 3],
    [2, 3, 1],
    [3, 1, 2],
  ].map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds }))
  const byHand = { numPartitions: -1, replicationFactor: -1 }
  await side.createTopic({ name: 'spread', ...byHand, assignments })
  await side.createTopic({ name: 'lonely', ...byHand, assignments: [{ partitionIndex: 0, brokerIds: [DEAD] }] })
  await side.createTopic({ name: MARKER, ...byHand, assignments: [{ partitionIndex: 0, brokerIds: [1] }] })
  await side.cluster.kill(DEAD)
  for (const node of side.cluster.nodes.slice(0, 2))
    await eventually(
      async () => {
        const { brokers, topics } = await side.ask(
          metadataRequestCodec,
          metadataResponseCodec,
          12,
          { topics: [{ name: 'spread' }], allowAutoTopicCreation: false },
          node,
        )
        return brokers.length === 2 && topics[0]!.partitions.every(({ isrNodes }) => !isrNodes.includes(DEAD))
      },
      { what: 'the dead node is fenced', withinMs: 60_000 },
    )
}

/** Returns a live standby controller. */
async function inactiveController(side: Side): Promise<Node> {
  const { topics } = await side.ask(describeQuorumRequestCodec, describeQuorumResponseCodec, 0, METADATA)
  const { leaderId } = topics[0]!.partitions[0]!
  return side.cluster.controllers[leaderId === 1 ? 1 : 0]!
}

const METADATA = { topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] }
const CREATION = { timeoutMs: 5000 }
const byHand = (...brokerIds: number[]) => ({
  numPartitions: -1,
  replicationFactor: -1,
  assignments: [{ partitionIndex: 0, brokerIds }],
})

export const deadNodeCases = [
  casesOf(metadataRequestCodec, { 'replicas on a dead node': { topics: [{ name: 'spread' }, { name: 'lonely' }] } }),
  casesOf(describeTopicPartitionsRequestCodec, {
    'replicas on a dead node': { topics: [{ name: 'spread' }, { name: 'lonely' }], responsePartitionLimit: 100 },
  }),
  casesOf(describeClusterRequestCodec, { 'a dead node': { includeFencedBrokers: true } }),
  casesOf(describeConfigsRequestCodec, {
    'another broker': { resources: [{ resourceType: 4, resourceName: '2', configurationKeys: null }] },
  }),
  casesOf(listOffsetsRequestCodec, {
    'at a follower, and without a leader': {
      replicaId: -1,
      topics: [
        { name: 'spread', partitions: [{ partitionIndex: 1, timestamp: -1 }] },
        { name: 'lonely', partitions: [{ partitionIndex: 0, timestamp: -1 }] },
      ],
    },
  }),
  casesOf(fetchRequestCodec, {
    'at a follower, and without a leader': (setting) => ({
      maxWaitMs: 0,
      minBytes: 0,
      maxBytes: 1000,
      sessionId: 0,
      sessionEpoch: -1,
      topics: [
        ['spread', 1],
        ['lonely', 0],
      ].map(([topic, partition]) => ({
        ...named(topic as string, setting, 13),
        partitions: [{ partition: partition as number, fetchOffset: 0, partitionMaxBytes: 1000 }],
      })),
    }),
  }),
  casesOf(createTopicsRequestCodec, {
    'on a dead node': ({ fresh }) => ({ ...CREATION, topics: [{ name: fresh('t'), ...byHand(DEAD) }] }),
    'on a dead node among others': ({ fresh }) => ({ ...CREATION, topics: [{ name: fresh('t'), ...byHand(DEAD, 1) }] }),
    'as many replicas as nodes': ({ fresh }) => ({
      ...CREATION,
      topics: [{ name: fresh('t'), numPartitions: 1, replicationFactor: 3 }],
    }),
    'more replicas than nodes': ({ fresh }) => ({
      ...CREATION,
      topics: [{ name: fresh('t'), numPartitions: 1, replicationFactor: 4 }],
    }),
  }),
  casesOf(electLeadersRequestCodec, {
    'a leader that is dead': {
      electionType: 0,
      timeoutMs: 5000,
      topicPartitions: [
        { topic: 'spread', partitions: [2] },
        { topic: 'lonely', partitions: [0] },
      ],
    },
    'an unclean leader that is dead': {
      electionType: 1,
      timeoutMs: 5000,
      topicPartitions: [{ topic: 'lonely', partitions: [0] }],
    },
  }),
  casesOf(alterPartitionReassignmentsRequestCodec, {
    'away from the only replica': {
      timeoutMs: 5000,
      topics: [{ name: 'lonely', partitions: [{ partitionIndex: 0, replicas: [1] }] }],
    },
  }),
  casesOf(listPartitionReassignmentsRequestCodec, {
    'a move that cannot end': { topics: null },
    'at a controller that does not lead': scenario({ request: () => ({ topics: null }), to: inactiveController }),
  }),
  casesOf(describeQuorumRequestCodec, {
    'at a controller that does not lead': scenario({ request: () => METADATA, to: inactiveController }),
  }),
  casesOf(unregisterBrokerRequestCodec, { 'a node that lives': { brokerId: 2 }, 'the dead node': { brokerId: DEAD } }),
]
