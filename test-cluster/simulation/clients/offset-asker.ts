/**
 * Requests latest offsets, epoch end offsets and offsets by timestamp from leaders. Like real clients, this client
 * sends these requests immediately after a leader fails.
 */
import { ApiKey, ErrorCode } from '@kavka/protocol'
import type {
  FetchResponse,
  ListOffsetsResponse,
  NodeId,
  OffsetForLeaderEpochResponse,
  TopicPartition,
} from '@kavka/protocol'
import type { Cluster } from '../cluster.ts'
import type { AnsweringReplica, OffsetAnswered } from '../invariants/replication/leader-answer-checks.ts'
import type { SimulatedNode } from '../node/simulated-node.ts'
import { ask } from './ask.ts'
import type { Witness } from './ask.ts'
import { Client } from './client.ts'
import type { PartitionInfo } from './client.ts'
import { fetchRequest } from './fetch.ts'

const TIMEOUT_MS = 1_000
const LATEST = -1
const AGE_MS_MAX = 20_000

interface AskedOffset {
  readonly topicPartition: TopicPartition
  readonly timestamp: number
  readonly leaderEpoch: number
}

/** Runs until the simulation ends. */
export function startOffsetAsker(name: string, address: number, cluster: Cluster): void {
  void new OffsetAsker(name, address, cluster).loop()
}

class OffsetAsker {
  readonly client: Client
  readonly #paceMs: number

  constructor(name: string, address: number, cluster: Cluster) {
    this.client = new Client(name, address, cluster)
    this.#paceMs = [40, 200][this.client.random.below(2)]!
  }

  async loop(): Promise<void> {
    const { client } = this
    let again: string | null = null
    for (;;) {
      await client.pause(again === null ? this.#paceMs * (0.5 + client.random.unit()) : 5 + 20 * client.random.unit())
      if (client.partitions.size === 0 || again !== null) await client.refresh()
      const names = [...client.partitions.keys()]
      const name: string | undefined = again ?? names[client.random.below(Math.max(1, names.length))]
      const info: PartitionInfo | undefined = name === undefined ? undefined : client.partitions.get(name)
      if (name === undefined || info === undefined) again = null
      else again = (await this.#ask(name, info)) ? null : name
    }
  }

  /** Returns false if no leader responded. */
  async #ask(name: string, info: PartitionInfo): Promise<boolean> {
    if (info.leader === null) return false
    const at = name.lastIndexOf('-')
    const topicPartition = { topic: name.slice(0, at), partition: Number(name.slice(at + 1)) }
    const die = this.client.random.unit()
    if (die < 0.6) return await this.#askEnd(topicPartition, info.leader, info)
    if (die < 0.75) return await this.#askEpochEnd(topicPartition, info.leader, info)
    if (die < 0.85) return await this.#askWithWrongEpoch(topicPartition, info.leader, info)
    return await this.#askTime(topicPartition, info.leader, info)
  }

  #askEnd(topicPartition: TopicPartition, leader: NodeId, { leaderEpoch }: PartitionInfo): Promise<boolean> {
    const { world, replication } = this.client.cluster
    return this.#list(
      leader,
      { topicPartition, timestamp: LATEST, leaderEpoch },
      {
        answering: ({ errorCode, offset }, node) => {
          if (errorCode === ErrorCode.OFFSET_NOT_AVAILABLE) world.probes.hit('offset not available')
          const topicId = errorCode === ErrorCode.NONE ? node.replicas?.partition(topicPartition)?.topicId : undefined
          if (topicId !== undefined) replication.endExposed(node.id, topicPartition, topicId, offset)
        },
      },
    )
  }

  /** Requests the end offset of the current epoch or of an earlier one that the client may have read. */
  async #askEpochEnd(
    topicPartition: TopicPartition,
    leader: NodeId,
    { topicId, leaderEpoch }: PartitionInfo,
  ): Promise<boolean> {
    const { random, cluster } = this.client
    const { topic, partition } = topicPartition
    const { committed } = cluster.replication.truth.of(topicId, topic, partition)
    const asked =
      random.unit() < 0.5 ? leaderEpoch : (committed[random.below(Math.max(1, committed.length))]?.epoch ?? leaderEpoch)
    const body = {
      replicaId: -1,
      topics: [{ topic, partitions: [{ partition, currentLeaderEpoch: leaderEpoch, leaderEpoch: asked }] }],
    }
    const request = { apiKey: ApiKey.OffsetForLeaderEpoch, apiVersion: 4, oldestApiVersion: 3, body }
    let before: AnsweringReplica | null = null
    const answer = await ask<OffsetForLeaderEpochResponse>(this.client, leader, request, TIMEOUT_MS, {
      arriving: (node) => {
        before = answering(node, topicPartition)
      },
      answering: ({ topics }, node) => {
        const replica = answering(node, topicPartition)
        const end = topics[0]?.partitions[0]
        if (before === null || replica === null || end === undefined || before.leaderEpoch !== replica.leaderEpoch)
          return
        cluster.answers.epochEnd(replica, asked, end, before.logEndOffset)
      },
    })
    return answer?.topics[0]?.partitions[0]?.errorCode === ErrorCode.NONE
  }

  async #askWithWrongEpoch(topicPartition: TopicPartition, leader: NodeId, info: PartitionInfo): Promise<boolean> {
    const { random, cluster } = this.client
    const leaderEpoch = Math.max(0, info.leaderEpoch + (random.unit() < 0.5 ? -1 : 1))
    const judge = (errorCode: number, node: SimulatedNode): void => {
      const replica = answering(node, topicPartition)
      const isOther = errorCode === ErrorCode.INCONSISTENT_TOPIC_ID || errorCode === ErrorCode.UNKNOWN_TOPIC_ID
      // The epoch may have been valid for a leader that the client does not know about.
      if (replica !== null && replica.leaderEpoch !== leaderEpoch && !isOther)
        cluster.answers.fencing(replica, leaderEpoch, errorCode)
    }
    if (random.unit() < 0.5) {
      await this.#list(
        leader,
        { topicPartition, timestamp: LATEST, leaderEpoch },
        { answering: ({ errorCode }, node) => judge(errorCode, node) },
      )
      return true
    }
    const request = fetchRequest({ topicPartition, topicId: info.topicId, leaderEpoch, fetchOffset: 0 }, 0)
    await ask<FetchResponse>(this.client, leader, request, TIMEOUT_MS, {
      answering: ({ responses }, node) => {
        const errorCode = responses[0]?.partitions[0]?.errorCode
        if (errorCode !== undefined) judge(errorCode, node)
      },
    })
    return true
  }

  #askTime(topicPartition: TopicPartition, leader: NodeId, { leaderEpoch }: PartitionInfo): Promise<boolean> {
    const { random, cluster, process } = this.client
    const timestamp = Math.floor(process.wallMs() - AGE_MS_MAX * random.unit())
    let before: AnsweringReplica | null = null
    let visibleEnd = 0
    return this.#list(
      leader,
      { topicPartition, timestamp, leaderEpoch },
      {
        arriving: (node) => {
          const asked = cluster.replication.disks.hasRotten(node.id)
            ? null
            : withBothTiers(cluster, node, topicPartition)
          // Take a copy, because the log can change while its files are read.
          before = asked === null ? null : { ...asked, batches: [...asked.batches] }
          visibleEnd = node.replicas?.partition(topicPartition)?.highWatermark ?? 0
        },
        answering: (answer, node) => {
          const after = before === null ? null : withBothTiers(cluster, node, topicPartition)
          if (before === null || after === null || after.leaderEpoch !== before.leaderEpoch) return
          cluster.answers.timestampFound(before, after, timestamp, visibleEnd, answer)
        },
      },
    )
  }

  /** Returns false if there was no response or it contained no offset. */
  async #list(
    leader: NodeId,
    { topicPartition, timestamp, leaderEpoch }: AskedOffset,
    witness: Witness<OffsetAnswered>,
  ): Promise<boolean> {
    const { topic: name, partition: partitionIndex } = topicPartition
    const partitions = [{ partitionIndex, currentLeaderEpoch: leaderEpoch, timestamp }]
    const body = { replicaId: -1, isolationLevel: 0, topics: [{ name, partitions }] }
    const request = { apiKey: ApiKey.ListOffsets, apiVersion: 11, oldestApiVersion: 5, body }
    const answer = await ask<ListOffsetsResponse>(this.client, leader, request, TIMEOUT_MS, {
      ...witness,
      answering: ({ topics }, node) => witness.answering?.(topics[0]!.partitions[0]!, node),
    })
    return answer?.topics[0]?.partitions[0]?.errorCode === ErrorCode.NONE
  }
}

/** Like `answering`, with the committed batches that only the bucket has. */
function withBothTiers(cluster: Cluster, node: SimulatedNode, topicPartition: TopicPartition): AnsweringReplica | null {
  const local = answering(node, topicPartition)
  if (local === null || cluster.tierHistory === null) return local
  const { topicId, records } = node.replicas!.partition(topicPartition)!
  const { committed } = cluster.replication.truth.of(topicId, topicPartition.topic, topicPartition.partition)
  const remote = committed.filter(({ base }) => base < (local.batches[0]?.base ?? local.logStartOffset))
  return { ...local, logStartOffset: records.startOffset, batches: [...remote, ...local.batches] }
}

/** Returns null unless the node is the leader. */
function answering(node: SimulatedNode, topicPartition: TopicPartition): AnsweringReplica | null {
  const view = node.replicas?.partition(topicPartition) ?? null
  const replica = node.logs?.replica(topicPartition) ?? null
  if (view === null || replica === null || view.role !== 'leader') return null
  const { log, shadow } = replica
  return {
    node: node.id,
    partition: `${topicPartition.topic}-${topicPartition.partition}`,
    leaderEpoch: view.leaderEpoch,
    logStartOffset: log.logStartOffset,
    logEndOffset: log.logEndOffset,
    batches: shadow.batches,
  }
}
