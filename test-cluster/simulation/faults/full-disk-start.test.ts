/** Scripted scenarios in which a node starts on a full disk. */
import { ErrorCode } from '@kavka/protocol'
import type { NodeId } from '@kavka/protocol'
import { Position, withTieredCluster } from '../tiering/tiered-cluster.ts'
import type { TieredCluster } from '../tiering/tiered-cluster.ts'

/** Returns a function that frees the space. */
async function restartOnFullDisk({ hosts, cluster }: TieredCluster, id: NodeId): Promise<() => void> {
  await hosts.stop(id, 'kill')
  const space = jest.spyOn(cluster.machine(id).disk, 'space').mockReturnValue({ totalBytes: 2 ** 30, usableBytes: 0 })
  hosts.start(id)
  return () => space.mockRestore()
}

test('a leader on a full disk rejects producers, serves consumers and deletes records', () =>
  withTieredCluster({}, async (cluster) => {
    await cluster.createTopic('orders', {})
    await cluster.produce('orders', 2)
    const free = await restartOnFullDisk(cluster, 1 as NodeId)
    await cluster.heal()
    await expect(cluster.produce('orders', 1)).rejects.toThrow(`"errorCode":${ErrorCode.KAFKA_STORAGE_ERROR}`)
    expect(await cluster.readAll('orders')).toEqual([0, 1])
    await cluster.configure('orders', { 'retention.ms': '1' })
    await cluster.until(async () => (await cluster.offsetAt('orders', Position.earliest)) === 2)
    free()
    await cluster.sleep(1_000)
    await cluster.produce('orders', 1)
  }))

test.each([
  ['an idle', 0],
  ['a busy', 3],
])('a follower of %s partition stays out of the ISR while its disk is full, and follows retention', (_, laterCount) =>
  withTieredCluster({ nodeCount: 2 }, async (cluster) => {
    const follower = 2 as NodeId
    const isr = () => cluster.hosts.image.topics.byName.get('orders')!.partitions[0]!.isr
    const log = () => cluster.cluster.node(follower)?.replicas?.partition({ topic: 'orders', partition: 0 })?.log
    await cluster.createTopic('orders', {}, [1, 2])
    await cluster.produce('orders', 2)
    const free = await restartOnFullDisk(cluster, follower)
    await cluster.until(() => cluster.hosts.isServing(follower) && isr().length === 1)
    await cluster.produce('orders', laterCount)
    await cluster.sleep(5_000)
    expect([isr(), log()?.logEndOffset]).toEqual([[1], 2])
    await cluster.configure('orders', { 'retention.ms': '1' })
    await cluster.until(() => log()?.sizeBytes === 0)
    free()
    await cluster.until(() => isr().length === 2)
  }),
)
