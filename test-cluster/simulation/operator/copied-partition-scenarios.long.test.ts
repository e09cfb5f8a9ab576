/** An operator copies a partition to a node whose journal has records of another history. Node 1 is the controller. */
import type { NodeId } from '@kavka/protocol'
import { replaceDirectory } from '../faults/copy-partitions.ts'
import { withTieredCluster } from '../tiering/tiered-cluster.ts'

const [FORMER_LEADER, NEW_LEADER] = [2, 3] as [NodeId, NodeId]
const SEGMENT = '00000000000000000000.log'
/** Long enough for a sync of the journal. */
const SYNC_MS = 50

test.each([
  ['kill', 1_000],
  ['kill', 300],
  ['power', 1_700],
] as const)('after a %s failure, the replay leaves copied batches of %d bytes as they are', (how, valueBytes) =>
  withTieredCluster({ nodeCount: 3 }, async (tiered) => {
    const { cluster, hosts } = tiered
    await tiered.createTopic('orders', {}, [FORMER_LEADER, NEW_LEADER])
    // A log uses the journal only if another one on its disk is busy too.
    for (const topic of ['jobs', 'payments', 'refunds']) {
      await tiered.createTopic(topic, {}, [FORMER_LEADER])
      await tiered.produce(topic, 2)
    }
    await tiered.produce('orders', 2)
    await tiered.sleep(SYNC_MS)
    cluster.network.block(FORMER_LEADER, NEW_LEADER, 'cut')
    await tiered.produce('orders', 2, { acks: 1, value: Buffer.alloc(1_000, 'u') })
    await tiered.sleep(SYNC_MS)
    await hosts.stop(FORMER_LEADER, how)
    cluster.network.unblock(FORMER_LEADER, NEW_LEADER)
    await tiered.until(() => hosts.image.topics.byName.get('orders')!.partitions[0]!.leader === NEW_LEADER)
    await tiered.sleep(500)
    await tiered.produce('orders', 8, { value: Buffer.alloc(valueBytes, 'a') })

    const [source, target] = [NEW_LEADER, FORMER_LEADER].map((id) => {
      const { disk } = cluster.machine(id)
      return { disk, directory: ['/data/orders-0', '/data2/orders-0'].find((path) => disk.exists(path))! }
    })
    replaceDirectory(source!, target!)
    await tiered.heal()
    await tiered.until(() => hosts.image.topics.byName.get('orders')!.partitions[0]!.isr.length === 2)

    const [original, copy] = [source!, target!].map(({ disk, directory }) => disk.readFile(`${directory}/${SEGMENT}`))
    expect(copy!.equals(original!)).toBe(true)
    expect(cluster.world.probes.counts.get('journal entries of another history skipped')).toBe(1)
  }),
)
