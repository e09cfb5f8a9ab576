import { join } from 'node:path'
import { peerVersion } from '../../bench/compare/clusters/compared-cluster.ts'
import { startBrokers } from '../../streams/brokers.ts'
import type { BrokerKind } from '../../streams/brokers.ts'
import { SHOP_STORES } from '../../streams/shop.ts'
import { withShop } from '../../streams/shop-deployment.ts'
import type { ShopDeployment } from '../../streams/shop-deployment.ts'
import type { ShopCommand, ShopProcess } from '../../streams/shop-process.ts'
import { streamsClasspath, toolFlags } from '../../support/apache-kafka/kafka-tools.ts'
import { same } from '../check.ts'
import type { CompatSuite } from '../check.ts'

/** Kafka Streams 4.4 and `kavka/streams` run one application, whose results must stay exact. */
export const mixedGroupSuite: CompatSuite = {
  name: 'kavka/streams in a mixed group with Kafka Streams',
  pace: 'long',
  hasOwnClusters: true,
  install: () => Promise.resolve(void streamsClasspath()),
  checks: [
    { name: "Kavka: the instances share the tasks and restore each other's stores", run: () => run('kavka') },
    { name: `Apache Kafka ${peerVersion}: the same`, run: () => run('kafka') },
  ],
}

async function run(kind: BrokerKind): Promise<void> {
  const brokers = await startBrokers(kind, 1)
  try {
    // Java forgets the time of a windowed operator when its task moves, so it would accept some late records.
    await withShop(
      { bootstrap: brokers.bootstrap, seed: 1, lateShare: 0, log: (line) => console.log(line) },
      exchangeTasks,
    )
  } finally {
    await brokers.dispose()
  }
}

async function exchangeTasks(shop: ShopDeployment): Promise<void> {
  const source = join(import.meta.dirname, 'Shop.java')
  const command: ShopCommand = ['java', ...toolFlags, '-cp', streamsClasspath(), source]
  const java = shop.launch('Java', command)
  await shop.untilProcessing('Java alone', java)
  const node = shop.launch('Node.js')
  await shop.untilProcessing('Node.js has joined', java, node)
  await replace(shop, java, node)
  java.launch()
  await shop.untilProcessing('Java has joined', java, node)
  await replace(shop, node, java)
}

/** The survivor restarts without state, so that it restores everything that the killed instance wrote. */
async function replace(shop: ShopDeployment, killed: ShopProcess, survivor: ShopProcess): Promise<void> {
  await survivor.end('SIGTERM')
  survivor.deleteState()
  await shop.untilProcessing(`${survivor.name} has left`, killed)
  await killed.end('SIGKILL')
  await shop.untilGroupIsEmpty()
  survivor.launch()
  await shop.untilProcessing(`kill -9 of ${killed.name}`, survivor)
  same(survivor.restoredStores, SHOP_STORES, `the stores that ${survivor.name} restored`)
}
