import { ApiKey, ErrorCode } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { ENTRY_BYTES_MAX } from '../raft/messages.ts'
import { ControllerNode } from '../testing/controller-node.ts'
import { jsonRecordCodec } from '../testing/json-record-codec.ts'
import { emptyImage } from '../metadata/image.ts'
import { decideDeleteTopics } from '../metadata/topics/delete-topics.ts'
import type { DecisionContext } from '../metadata/decision.ts'
import { optionalFeatures } from '../metadata/optional-features.ts'
import { partsOf, RECORDS_PER_PART_MAX } from './entry-parts.ts'

describe('decisions with very many records', () => {
  const TOPICS = 2
  const PARTITIONS = 5_500

  /** Brokers 1 and 2 replicate all partitions, and broker 1 leads them. */
  async function withManyPartitions(): Promise<ControllerNode> {
    const node = await (await new ControllerNode().activate()).start(1, 2)
    for (let i = 0; i < TOPICS; i++) {
      const assignments = Array.from({ length: PARTITIONS }, (_, partitionIndex) => ({
        partitionIndex,
        brokerIds: [1, 2],
      }))
      const topic = { name: `t${i}`, numPartitions: -1, replicationFactor: -1, assignments, configs: [] }
      void node.request(ApiKey.CreateTopics, 7, { topics: [topic], timeoutMs: 0, validateOnly: false })
      await node.settle()
    }
    expect(node.loader.image.topics.byId.size).toBe(TOPICS)
    return node
  }

  const ledBy = (node: ControllerNode, id: number): number => {
    const topics = [...node.loader.image.topics.byId.values()]
    return topics.flatMap(({ partitions }) => partitions).filter(({ leader }) => leader === id).length
  }

  test('are split into several entries within the size limit', async () => {
    const node = await withManyPartitions()
    const { length } = node.quorum.log
    node.verdicts.set(9001, 'refused')
    node.controller.sessionLost(1 as NodeId, node.epochOf(1))
    await node.settle()
    const entries = node.quorum.log.slice(length)
    expect(entries.length).toBeGreaterThan(1)
    for (const { payload } of entries) {
      expect(payload.length).toBeLessThan(ENTRY_BYTES_MAX)
      expect(jsonRecordCodec.decode(payload).length).toBeLessThanOrEqual(RECORDS_PER_PART_MAX)
    }
    expect([node.isFenced(1), ledBy(node, 1), ledBy(node, 2)]).toEqual([true, 0, TOPICS * PARTITIONS])
  }, 60_000)

  test('the next controller completes a fencing that a controller crash interrupted', async () => {
    const node = await withManyPartitions()
    node.verdicts.set(9001, 'refused')
    node.controller.sessionLost(1 as NodeId, node.epochOf(1))
    const { length } = node.quorum.log
    await node.scheduler.advance(0)
    expect(node.quorum.log.length).toBeGreaterThan(length + 1)
    node.quorum.commit(length + 1)
    expect([node.isFenced(1), ledBy(node, 1) < TOPICS * PARTITIONS]).toEqual([false, true])
    node.quorum.follow(101)
    await node.activate()
    await node.settle()
    expect([node.isFenced(1), ledBy(node, 1), ledBy(node, 2)]).toEqual([true, 0, TOPICS * PARTITIONS])
  }, 60_000)

  test('a controller crash during an unfencing leaves no partition leaderless', async () => {
    const node = await withManyPartitions()
    for (const id of [2, 1]) {
      void node.heartbeat(id, { wantFence: true })
      await node.settle()
    }
    expect(ledBy(node, 1) + ledBy(node, 2)).toBe(0)
    const { length } = node.quorum.log
    void node.heartbeat(1)
    await node.scheduler.advance(0)
    node.quorum.commit(length + 1)
    const led = ledBy(node, 1)
    expect([node.isFenced(1), led > 0, led < TOPICS * PARTITIONS]).toEqual([false, true, true])
    node.quorum.follow(101)
    await node.activate()
    void node.heartbeat(1)
    for (let pass = 0; pass < 30; pass++) await node.settle()
    expect(ledBy(node, 1)).toBe(TOPICS * PARTITIONS)
  }, 60_000)

  test('a topic near the partition limit with four replicas fits into one entry', async () => {
    const node = await (await new ControllerNode().activate()).start(1, 2, 3, 4)
    const topic = { name: 't', numPartitions: 9_999, replicationFactor: 4, assignments: [], configs: [] }
    void node.request(ApiKey.CreateTopics, 7, { topics: [topic], timeoutMs: 0, validateOnly: false })
    await node.settle()
    expect(node.loader.image.topics.byName.get('t')?.partitions).toHaveLength(9_999)
  })

  test('an atomic batch that exceeds the entry size is rejected', async () => {
    const node = await (await new ControllerNode().activate()).start(1)
    const configs = [{ name: 'retention.ms', value: `${' '.repeat(30_000)}5` }]
    const topics = Array.from({ length: 200 }, (_, index) => ({
      name: `t${index}`,
      numPartitions: 1,
      replicationFactor: 1,
      assignments: [],
      configs,
    }))
    const reply = node.request(ApiKey.CreateTopics, 7, { topics, timeoutMs: 0, validateOnly: false })
    await node.settle()
    expect(await reply).toMatchObject({
      kind: 'answered',
      body: { topics: topics.map(({ name }) => ({ name, errorCode: ErrorCode.POLICY_VIOLATION })) },
    })
    expect(node.loader.image.topics.byId.size).toBe(0)
  })
})

test('all topics of a large cluster can be deleted by one request', () => {
  const topicNames = Array.from({ length: 50_000 }, (_, index) => `t${index}`)
  const byName = new Map(topicNames.map((name) => [name, { name, id: name, partitions: [] }]))
  const context = {
    image: { ...emptyImage, topics: { byName } },
    settings: { config: { deleteTopicEnable: true } },
    rules: optionalFeatures,
  } as unknown as DecisionContext
  const decision = decideDeleteTopics(context, { topics: [], topicNames, timeoutMs: 0 }, 5, 0)
  expect(partsOf(decision)?.flat()).toHaveLength(topicNames.length)
})
