/** Three combined nodes and one broker, each in its own network namespace, with default timeouts. */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { buildBatch } from '@kavka/protocol'
import { NodeNetwork } from '../../chaos/machine/node-network.ts'
import { ClusterClient } from '../../support/client/cluster-client.ts'
import { earlyFencings } from '../../support/process/early-fencings.ts'
import { eventually } from '../../support/process/eventually.ts'
import { ProcessCluster } from '../../support/process/process-cluster.ts'

export const VOTERS: readonly number[] = [1, 2, 3]
export const PLAIN_BROKER = 4
const NODE_IDS = [...VOTERS, PLAIN_BROKER]
/** A broker can be fenced early from its second ping on. */
const SETTLE_MS = 1_200

export class Stage {
  readonly network: NodeNetwork
  readonly cluster: ProcessCluster
  #topics = 0

  private constructor(network: NodeNetwork, cluster: ProcessCluster) {
    this.network = network
    this.cluster = cluster
  }

  static async create(properties: Readonly<Record<string, string>>): Promise<Stage> {
    const network = NodeNetwork.create(NODE_IDS.length)
    try {
      const cluster = await ProcessCluster.create({
        properties,
        hosts: NODE_IDS.map((id) => network.host(id)),
        launching: (id) => ({ wrapper: network.wrapper(id) }),
      })
      await cluster.defineNode({ roles: 'broker', autoJoin: false })
      return new Stage(network, cluster)
    } catch (error) {
      network.remove()
      throw error
    }
  }

  get earlyFencings(): string[] {
    return earlyFencings(this.cluster.nodes)
  }

  addressOf(nodeId: number): { readonly host: string; readonly port: number } {
    const { host, client } = this.cluster.ports[nodeId - 1]!
    return { host, port: client }
  }

  /** Runs `use` with a client that bootstraps from this node only. */
  async through<T>(nodeId: number, use: (client: ClusterClient) => Promise<T>): Promise<T> {
    const { host, port } = this.addressOf(nodeId)
    const client = new ClusterClient(`${host}:${port}`)
    try {
      return await use(client)
    } finally {
      client.close()
    }
  }

  /** Waits until every node sees all brokers, and returns the active controller. */
  async settle(): Promise<number> {
    for (const id of NODE_IDS) {
      await eventually(async () => (await this.through(id, (client) => client.metadata([]))).brokers.length === 4, {
        what: `node ${id} sees all brokers`,
        everyMs: 100,
      })
    }
    await sleep(SETTLE_MS)
    const quorum = { topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] }
    const { topics } = await this.through(1, async (client) =>
      (await client.anyConnection()).requestInVersion('DescribeQuorum', 1, quorum),
    )
    return topics[0]!.partitions[0]!.leaderId
  }

  /** Creates a topic with one partition, whose leader is `leader`. `successor` is next in line. */
  async topicLedBy(leader: number): Promise<{ readonly topic: string; readonly successor: number }> {
    const topic = `topic-${this.#topics++}`
    const brokerIds = [leader, ...VOTERS.filter((id) => id !== leader)].slice(0, 3)
    const assignments = [{ partitionIndex: 0, brokerIds }]
    const configs = [{ name: 'message.timestamp.type', value: 'LogAppendTime' }]
    const { topics } = await this.through(leader, async (client) =>
      (await client.anyConnection()).requestInVersion('CreateTopics', 7, {
        topics: [{ name: topic, numPartitions: -1, replicationFactor: -1, assignments, configs }],
        timeoutMs: 10_000,
      }),
    )
    assert.equal(topics[0]!.errorCode, 0)
    await this.untilWritten(leader, topic)
    return { topic, successor: brokerIds[1]! }
  }

  async untilLeads(nodeId: number, topic: string): Promise<void> {
    await this.through(nodeId, (client) =>
      eventually(async () => (await client.partitions(topic))[0]!.leaderId === nodeId, {
        what: `broker ${nodeId} leads ${topic}`,
        everyMs: 100,
      }),
    )
  }

  /** Retries a write on one broker until it is acknowledged. */
  async untilWritten(nodeId: number, topic: string): Promise<void> {
    await this.through(nodeId, (client) =>
      eventually(async () => (await write(client, topic, -1)) === 0, {
        what: `broker ${nodeId} acknowledges a write to ${topic}`,
        everyMs: 10,
      }),
    )
  }

  async dispose(): Promise<void> {
    try {
      await this.cluster.dispose()
    } finally {
      this.network.remove()
    }
  }
}

/** Writes one record through the client's bootstrap broker, and returns the error code. */
export async function write(client: ClusterClient, topic: string, acks: -1 | 1): Promise<number> {
  const records = buildBatch([{ timestamp: Date.now(), key: null, value: Buffer.from('value') }], {})
  const connection = await client.anyConnection()
  const { responses } = await connection.requestInVersion('Produce', 9, {
    acks,
    timeoutMs: 10_000,
    topicData: [{ name: topic, partitionData: [{ index: 0, records }] }],
  })
  return responses[0]!.partitionResponses[0]!.errorCode
}
