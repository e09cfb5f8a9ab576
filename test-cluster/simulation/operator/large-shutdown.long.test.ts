import type { MetadataImage } from '@kavka/controller'
import { ApiKey, buildBatch, ErrorCode } from '@kavka/protocol'
import type { ListOffsetsResponse, NodeId, ProduceResponse } from '@kavka/protocol'
import { Position, withTieredCluster } from '../tiering/tiered-cluster.ts'
import type { TieredCluster } from '../tiering/tiered-cluster.ts'

const name = 'large'
/** A controlled shutdown takes two steps. */
const PARTITIONS = 600

const partitionsIn = (image: MetadataImage) => image.topics.byName.get(name)?.partitions ?? []
const isrCount = (image: MetadataImage, id: NodeId) => partitionsIn(image).filter(({ isr }) => isr.includes(id)).length
const ledBy = ({ hosts }: TieredCluster, id: NodeId) => partitionsIn(hosts.image).filter(({ leader }) => leader === id)

/** Appends a record to each partition, and checks that the partition then has `count` records. */
async function writeAll(test: TieredCluster, count: number): Promise<void> {
  const records = buildBatch([{ timestamp: Math.floor(test.client.process.wallMs()), key: null, value: null }])
  const ends: number[] = []
  for (const id of test.cluster.nodeIds) {
    const indexes = ledBy(test, id).map(({ partition }) => partition)
    if (indexes.length === 0) continue
    const topicData = [{ name, partitionData: indexes.map((index) => ({ index, records })) }]
    const { responses } = await test.ask<ProduceResponse>(id, ApiKey.Produce, 12, {
      acks: -1,
      timeoutMs: 30_000,
      topicData,
    })
    expect(responses[0]!.partitionResponses.filter(({ errorCode }) => errorCode !== ErrorCode.NONE)).toEqual([])
    const partitions = indexes.map((partitionIndex) => ({ partitionIndex, timestamp: Position.latest }))
    const { topics } = await test.ask<ListOffsetsResponse>(id, ApiKey.ListOffsets, 11, {
      replicaId: -1,
      topics: [{ name, partitions }],
    })
    ends.push(...topics[0]!.partitions.map(({ offset }) => offset))
  }
  expect(ends).toEqual(Array.from({ length: PARTITIONS }, () => count))
}

test(
  'a broker leaves and rejoins many ISRs in steps, and a failure between the steps loses nothing',
  () =>
    withTieredCluster({ nodeCount: 3, voterCount: 3, properties: { 'min.insync.replicas': '2' } }, async (test) => {
      const { cluster, hosts } = test
      const topics = [{ name, numPartitions: PARTITIONS, replicationFactor: 3 }]
      await test.ask(1, ApiKey.CreateTopics, 7, { topics, timeoutMs: 5_000 })
      await test.heal()
      await test.sleep(1_000)
      let count = 1
      await writeAll(test, count)
      for (const failure of ['none', 'broker', 'controller', 'second shutdown'] as const) {
        const controller = cluster.activeController!
        const [leaving, other] = cluster.nodeIds.filter((id) => id !== controller.id) as [NodeId, NodeId]
        const stopped = hosts.stop(leaving, 'clean')
        while (isrCount(controller.loader!.image, leaving) === PARTITIONS) await test.sleep(0.1)
        const { image } = controller.loader!
        expect(isrCount(image, leaving) - image.index.handingOver.size).toBe(100)
        if (failure === 'broker') await hosts.stop(leaving, 'power')
        if (failure === 'controller') await hosts.stop(controller.id, 'power')
        if (failure === 'second shutdown') await hosts.stop(other, 'clean')
        if (failure !== 'broker') await stopped
        if (failure === 'none') expect(isrCount(hosts.image, leaving)).toBe(0)
        await test.heal()
        await test.until(() => partitionsIn(hosts.image).every(({ leader, replicas }) => leader === replicas[0]))
        await test.sleep(100)
        await writeAll(test, ++count)
      }
    }),
  60_000,
)
