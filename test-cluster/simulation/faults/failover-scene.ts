/** Scripted scenarios in which one node fails, with default settings. */
import assert from 'node:assert/strict'
import { ApiKey, buildBatch, ErrorCode, GROUP_METADATA_TOPIC, TRANSACTION_STATE_TOPIC } from '@kavka/protocol'
import type {
  InitProducerIdResponse,
  MetadataResponse,
  NodeId,
  OffsetCommitResponse,
  ProduceResponse,
} from '@kavka/protocol'
import { ask } from '../clients/ask.ts'
import { withTieredCluster } from '../tiering/tiered-cluster.ts'
import type { TieredCluster } from '../tiering/tiered-cluster.ts'
import { makeSick } from './sick-node.ts'

export const COST_MS_MAX = 5_000
/** The client's own timeout is short, so that the times are those of the cluster. */
const REQUEST_TIMEOUT_MS = 250

/** Each node leads one topic with three replicas, and one with two. Nodes 1 to 3 are the voters. */
export function withNodes(nodeCount: number, scenario: (scene: Scene) => Promise<void>): Promise<void> {
  return withTieredCluster({ nodeCount, voterCount: 3 }, async (test) => {
    const ids = test.cluster.nodeIds
    for (const [at, id] of ids.entries()) {
      await test.createTopic(`three-${id}`, { 'min.insync.replicas': '2' }, [...ids, ...ids].slice(at, at + 3))
      await test.createTopic(`two-${id}`, {}, [...ids, ...ids].slice(at, at + 2))
    }
    for (const keyType of [0, 1]) await test.ask(1, ApiKey.FindCoordinator, 6, { keyType, coordinatorKeys: ['id'] })
    await test.sleep(1_000)
    const scene = new Scene(test)
    await scene.writeAll()
    await scenario(scene)
  })
}

class Scene {
  readonly test: TieredCluster
  /** The client cannot reach this node. */
  victim: NodeId | null = null

  constructor(test: TieredCluster) {
    this.test = test
  }

  /** Writes one record to every topic, including those of the coordinators. */
  async writeAll(): Promise<void> {
    const topics = [...this.test.hosts.image.topics.byName.keys()]
    await Promise.all(topics.map((name) => this.test.until(async () => (await this.#write(name)) === ErrorCode.NONE)))
  }

  async restartAll(): Promise<void> {
    const { test } = this
    for (const id of test.cluster.nodeIds) {
      await test.hosts.stop(id, 'clean')
      await test.heal()
    }
    await this.recover()
  }

  async recover(): Promise<void> {
    const { test } = this
    this.victim = null
    await test.until(() => test.cluster.nodeIds.every((id) => test.leaderOf(`three-${id}`) === id))
    await test.heal()
  }

  async #write(name: string): Promise<number | undefined> {
    const healthy = this.test.cluster.nodeIds.findLast((id) => id !== this.victim)!
    const metadata = await this.#ask<MetadataResponse>(healthy, ApiKey.Metadata, 12, { topics: [{ name }] })
    const leader = metadata?.topics[0]!.partitions[0]!.leaderId ?? -1
    if (leader < 0 || leader === this.victim) return ErrorCode.LEADER_NOT_AVAILABLE
    if (name === TRANSACTION_STATE_TOPIC) {
      const body = { transactionalId: 'id', transactionTimeoutMs: 60_000 }
      return (await this.#ask<InitProducerIdResponse>(leader, ApiKey.InitProducerId, 4, body))?.errorCode
    }
    if (name === GROUP_METADATA_TOPIC) {
      const body = {
        groupId: 'id',
        topics: [{ name: 'two-1', partitions: [{ partitionIndex: 0, committedOffset: 1 }] }],
      }
      return (await this.#ask<OffsetCommitResponse>(leader, ApiKey.OffsetCommit, 8, body))?.topics[0]!.partitions[0]!
        .errorCode
    }
    const timestamp = Math.floor(this.test.client.process.wallMs())
    const records = buildBatch([{ timestamp, key: null, value: Buffer.alloc(1) }])
    const body = { acks: -1, timeoutMs: 5_000, topicData: [{ name, partitionData: [{ index: 0, records }] }] }
    return (await this.#ask<ProduceResponse>(leader, ApiKey.Produce, 12, body))?.responses[0]!.partitionResponses[0]!
      .errorCode
  }

  #ask<Response extends object>(to: number, apiKey: number, apiVersion: number, body: object) {
    return ask<Response>(this.test.client, to as NodeId, { apiKey, apiVersion, body }, REQUEST_TIMEOUT_MS)
  }
}

/** Each returns the function that ends the fault. */
const faults = {
  freezes({ cluster }: TieredCluster, id: NodeId) {
    const node = cluster.node(id)!
    node.process.pause()
    return () => {
      assert(!node.isCurrentBroker, 'a broker resumes without its lease')
      node.process.resume()
    }
  },
  'has its port closed'({ cluster }: TieredCluster, id: NodeId) {
    return makeSick(cluster, 'closed-port', id, id)
  },
  'loses its network'({ cluster: { network, nodeIds } }: TieredCluster, id: NodeId) {
    for (const other of nodeIds) {
      network.block(id, other, 'cut')
      network.block(other, id, 'cut')
    }
    return () => network.heal()
  },
}

/** Every node is also a leader and a follower. */
const roles = {
  'the active controller': ({ cluster }: TieredCluster) => cluster.activeController!.id,
  'a standby controller': ({ cluster }: TieredCluster) => ((cluster.activeController!.id % 3) + 1) as NodeId,
  'the group coordinator': (test: TieredCluster) => test.leaderOf(GROUP_METADATA_TOPIC),
  'the transaction coordinator': (test: TieredCluster) => test.leaderOf(TRANSACTION_STATE_TOPIC),
  'a broker without the controller role': () => 4 as NodeId,
}

export type Failure = [
  role: keyof typeof roles,
  fault: keyof typeof faults,
  nodeCount: number,
  load: 'busy' | 'idle',
  history: 'new' | 'restarted',
]

/** Returns the time from the fault until every partition has taken a write. The cluster must also recover. */
export async function costMsOf(...[role, fault, nodeCount, load, history]: Failure): Promise<number> {
  let costMs = Infinity
  await withNodes(nodeCount, async (scene) => {
    const { test } = scene
    if (history === 'restarted') await scene.restartAll()
    scene.victim = roles[role](test)
    const cure = faults[fault](test, scene.victim)
    const idleMs = load === 'idle' ? COST_MS_MAX - REQUEST_TIMEOUT_MS : 0
    costMs = (await test.timed(test.sleep(idleMs).then(() => scene.writeAll()))).elapsedMs
    cure()
    await scene.recover()
  })
  return costMs
}
