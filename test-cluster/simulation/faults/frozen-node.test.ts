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

const COST_MS_MAX = 5_000
/** The client's own timeout is short, so that the times are those of the cluster. */
const REQUEST_TIMEOUT_MS = 250

/** Each node leads one topic with three replicas, and one with two. Nodes 1 to 3 are the voters. */
function withNodes(nodeCount: number, scenario: (scene: Scene) => Promise<void>): Promise<void> {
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
      expect(node.isCurrentBroker).toBe(false)
      node.process.resume()
    }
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

describe.each(Object.entries(faults))('writes resume within 5 s if a node %s', (_, inject) => {
  test.each([
    ['the active controller', 3, 'busy', 'restarted'],
    ['the active controller', 4, 'idle', 'new'],
    ['a standby controller', 3, 'busy', 'new'],
    ['the group coordinator', 3, 'idle', 'restarted'],
    ['the transaction coordinator', 3, 'busy', 'new'],
    ['a broker without the controller role', 4, 'idle', 'new'],
  ] as const)('%s of %d %s, %s nodes', (role, nodeCount, load, history) =>
    withNodes(nodeCount, async (scene) => {
      const { test } = scene
      if (history === 'restarted') await scene.restartAll()
      scene.victim = roles[role](test)
      const cure = inject(test, scene.victim)
      const idleMs = load === 'idle' ? COST_MS_MAX - REQUEST_TIMEOUT_MS : 0
      const { elapsedMs } = await test.timed(test.sleep(idleMs).then(() => scene.writeAll()))
      expect(elapsedMs).toBeLessThan(COST_MS_MAX)
      cure()
      await scene.recover()
    }),
  )
})

test.each([
  ['one node has ticks of 800 ms', [2], 800, 12],
  ['all nodes have ticks of 400 ms', [1, 2, 3], 400, 20],
  ['one node pauses for 2.9 s', [2], 2_900, 1],
  ['all nodes pause for 6 s and resume one by one', [1, 2, 3], 6_000, 1],
])('no broker is fenced if %s', (_, ids, pauseMs, count) =>
  withNodes(3, async ({ test }) => {
    const processes = ids.map((id) => test.cluster.node(id as NodeId)!.process)
    for (let round = 0; round < count; round++) {
      for (const process of processes) process.pause()
      await test.sleep(pauseMs)
      for (const process of processes) {
        process.resume()
        await test.sleep(pauseMs / 6)
      }
    }
    expect([...test.cluster.nodes()].map((node) => node.controller!.metrics.silentBrokersFencedTotal)).toEqual([
      0, 0, 0,
    ])
  }),
)
