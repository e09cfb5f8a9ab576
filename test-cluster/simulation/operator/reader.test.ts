import { withTieredCluster } from '../tiering/tiered-cluster.ts'
import { Reader } from './reader.ts'
import { Scene } from './scene.ts'

test('the log start offset of another topic with the same name does not become a position', () =>
  withTieredCluster({}, async (cluster) => {
    const scene = new Scene(cluster.cluster.swarm.operator!, cluster.cluster)
    const { commands, ledger } = scene
    const reader = new Reader(scene, 101)
    const create = async () => {
      await commands.kavka(`topic create orders -p 1 -c ${ledger.newTag()}`)
      await reader.client.refresh()
      const target = { topic: scene.topics[0]!.name, partition: 0 }
      return { ...target, ...(await reader.client.infoOf(target))! }
    }
    const deleted = await create()
    await commands.kavka('topic delete orders --yes --purge')
    const live = await create()
    await cluster.produce('orders', 3)
    await commands.kavka('topic trim orders -p 0 --before 3 --yes')
    expect((await reader.read(deleted, null, 'committed')).nextOffset).toBe(-1)
    expect((await reader.read(live, null, 'committed')).nextOffset).toBe(3)
  }))
